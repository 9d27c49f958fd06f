use lightcone_nodes::transfer::Transfer;
use lightcone_sim::ids::MsgId;
use lightcone_sim::scenario::How;
use lightcone_sim::{Action, NodeId, Ns, Run, Scenario};
use lightcone_story::*;

const C1: NodeId = NodeId::client(0);
const END: Ns = Ns::s(3);

fn one_order(guard: &str) -> Scenario {
    let mut scenario = with(Transfer::scenario(None), "guard", guard);
    scenario.network.corrupt_ppm = 0;
    scenario.workload.ops.clear();
    scenario.push(Ns::ms(100), Action::Op { client: C1, op: "pay 10 to 7".to_owned(), node: None });
    scenario
}

fn rewrite(copy: u32, field: &str, value: i64) -> Action {
    Action::Rewrite { message: MsgId { node: C1, seq: 1, copy }, field: field.to_owned(), value }
}

fn paid(story: &Played) -> Vec<String> {
    story.field(A, END, "paid in all")
}

#[test]
fn an_order_is_paid_once_though_it_comes_again_and_again() {
    for guard in ["none", "checksum", "signature"] {
        let mut scenario = one_order(guard);
        scenario.network.duplicate_ppm = 1_000_000;
        let (how, to, field, value, until) = (How::Replay, None, None, None, None);
        scenario.push(Ns::ZERO, Action::Byzantine { node: C1, how, to, field, value, until });
        let story = play::<Transfer>(scenario);
        assert_eq!((paid(&story), story.answers()), (vec!["10".to_owned()], vec![Some("paid".to_owned())]));
    }
}

#[test]
fn without_a_guard_the_bank_believes_what_it_reads() {
    let mut scenario = one_order("none");
    scenario.push(Ns::ms(105), rewrite(1, "amount", 900));
    let story = play::<Transfer>(scenario);
    assert_eq!((paid(&story), story.broken()), (vec!["900".to_owned()], vec!["integrity"]));
    // Copy 1 is the message as sent. Copy 4 is the forgery made by script entry 2.
    let label = |copy| story.session().message(MsgId { node: C1, seq: 1, copy }).map(|told| told.label);
    assert_eq!((label(1), label(4)), (Some("pay 10 to 7".to_owned()), Some("900 to 7".to_owned())));
}

#[test]
fn a_forged_form_goes_the_rest_of_the_way_and_can_be_held_lost_and_forged_again() {
    let fate = |scenario: &Scenario, copy| {
        let story = play::<Transfer>(scenario.clone());
        let id = MsgId { node: C1, seq: 1, copy };
        story
            .session()
            .trace()
            .message(id)
            .map(|record| (record.sent.0, record.fate.kind.name(), record.fate.at.0))
    };
    let mut scenario = one_order("none");
    let (_, _, arrival) = fate(&scenario, 1).expect("it was sent");
    scenario.push(Ns::ms(105), rewrite(1, "amount", 900));
    assert_eq!(fate(&scenario, 1), Some((Ns::ms(100), "dropped", arrival)));
    assert_eq!(fate(&scenario, 4), Some((Ns::ms(105), "delivered", arrival)));
    let message = MsgId { node: C1, seq: 1, copy: 4 };
    scenario.push(Ns::ms(107), Action::Hold { message });
    scenario.push(Ns::ms(108), rewrite(4, "account", 9));
    let held = fate(&scenario, 6).expect("the form was forged again, and is held as it was");
    assert_eq!((held.0, held.1), (Ns::ms(108), "in-flight"));
    scenario.push(Ns::ms(207), Action::Release { message: MsgId { copy: 6, ..message } });
    assert_eq!(fate(&scenario, 6), Some((Ns::ms(108), "delivered", arrival + Ns::ms(100))));
    // A rewrite has no effect on a delivered message, an unknown field or an unknown copy.
    for (at, deed) in
        [(300, rewrite(1, "amount", 1)), (106, rewrite(1, "colour", 1)), (106, rewrite(9, "amount", 1))]
    {
        let mut scenario = one_order("none");
        let entry = scenario.push(Ns::ms(at), deed);
        let story = play::<Transfer>(scenario);
        assert!(story.broken().is_empty() && !story.session().trace().has_acted(entry));
    }
}

#[test]
fn a_checksum_detects_an_accident_and_no_intent() {
    let mut accident = one_order("checksum");
    accident.push(Ns::ms(105), rewrite(1, "amount", 11));
    let story = play::<Transfer>(accident.clone());
    assert_eq!((paid(&story), story.broken()), (vec!["10".to_owned()], vec![]));
    assert!(story.noted(A, "refuses the order: its checksum"));
    accident.push(Ns::ms(106), rewrite(4, "checksum", 19));
    let story = play::<Transfer>(accident);
    assert_eq!((paid(&story), story.broken()), (vec!["11".to_owned()], vec!["integrity"]));
}

#[test]
fn a_signature_fits_one_content_alone() {
    for (field, value) in [("amount", 11), ("account", 8), ("serial", 2), ("signature", 1)] {
        let mut scenario = one_order("signature");
        scenario.push(Ns::ms(105), rewrite(1, field, value));
        let story = play::<Transfer>(scenario);
        assert_eq!((paid(&story), story.broken()), (vec!["10".to_owned()], vec![]), "{field}");
        assert!(story.noted(A, "the signature is not c1's"), "{field}");
    }
}

#[test]
fn a_network_that_corrupts_is_borne_with_a_guard_and_not_without() {
    let runs = |guard: &str| -> Vec<Played> {
        let corrupted = |seed| Scenario { seed, ..with(Transfer::scenario(None), "guard", guard) };
        (0..20).map(|seed| play::<Transfer>(corrupted(seed))).collect()
    };
    for guard in ["checksum", "signature"] {
        let mut answered = 0;
        for story in runs(guard) {
            assert!(story.broken().is_empty(), "{guard}: {:?}", story.findings());
            answered += story.answers().iter().flatten().count();
        }
        assert!(answered > 80, "{guard}: {answered}");
    }
    assert!(runs("none").iter().filter(|story| !story.broken().is_empty()).count() > 10);
}

#[test]
fn a_message_without_numbers_is_spoilt_by_corruption() {
    let mut scenario = one_order("checksum");
    scenario.network.corrupt_ppm = 1_000_000;
    let story = play::<Transfer>(scenario);
    // Every order is altered and refused. Every refusal is corrupted and discarded, so the client gets no reply.
    assert_eq!((paid(&story), story.answers()), (vec!["0".to_owned()], vec![None]));
    assert!(story.noted(C1, "has no answer") && !story.noted(C1, "The bank refused"));
}

#[test]
fn bad_settings_and_orders_are_refused() {
    for scenario in [Transfer::scenario(Some(2)), with(Transfer::scenario(None), "patience", 0)] {
        assert!(Run::<Transfer>::start(scenario).is_err());
    }
    let entry = lightcone_sim::ProtocolEntry::of::<Transfer>();
    for text in ["", "pay", "pay 1 to", "pay x to 7", "pay 1 to 9999999", "pay 1 into 7", "pay -1 to 7"] {
        assert!((entry.check_op)(text).is_err(), "{text}");
    }
    assert!(entry.info.ops.iter().all(|op| (entry.check_op)(op).is_ok()));
}

#[test]
fn the_story_shows_a_refusal_and_the_payment() {
    let story =
        play::<Transfer>(with_script(one_order("checksum"), [(Ns::ms(105), rewrite(1, "amount", 74))]));
    let headings = story.headings();
    for words in ["bank refuses 74 to 7: checksum 18, but sum 82", "bank pays 10 to 7: the checksum fits"] {
        assert!(headings.iter().any(|heading| heading.contains(words)), "{words}: {headings:?}");
    }
}
