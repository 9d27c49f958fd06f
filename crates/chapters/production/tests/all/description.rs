use lightcone_production::services::Services;
use lightcone_production::services::fields::{CALL, Kind, TIER};
use lightcone_sim::Protocol;
use lightcone_sim::protocol::default_scenario;
use lightcone_sim::protocol::start_session;
use serde_json::{Value, json};

use crate::common::system;

fn refusal(clients: Value, tiers: Value) -> Option<String> {
    start_session::<Services>(system(1, 1, clients, tiers, json!([]))).err().map(|error| error.to_string())
}

#[test]
fn a_wrong_description_is_refused_with_its_place_and_the_right_form() {
    let web = |call| json!([{ "name": "web", "calls": [call] }, { "name": "db" }]);
    for (tiers, expected) in [
        (json!([]), "`tiers` needs a tier"),
        (
            json!([{ "name": "web", "wrokers": 2 }]),
            "tier `web` has no field `wrokers` (did you mean `workers`?): it has name, count, workers",
        ),
        (json!([{ "workers": 0 }]), "tier 1: `workers` must be a whole number from 1 to 1000000, not 0"),
        (json!([{ "work": "fast" }]), "`work` must be a time such as \"10ms\", or a distribution"),
        (json!([{}, {}]), "tier `server`: another tier has the same `name`"),
        (
            web(json!({ "to": "db", "pick": "best" })),
            "tier `web`: call 1: `pick` must be one of turn, random",
        ),
        (web(json!({ "to": "bd" })), "tier `web`: call 1: `to` must name one of the tiers web, db, not `bd`"),
        (web(json!({ "to": "db", "fan": 2 })), "`fan` is 2; with these servers of `db` it can be at most 1"),
        (web(json!({ "to": "web" })), "tier `web`: its calls lead into a cycle"),
    ] {
        let said = refusal(json!({}), tiers).unwrap();
        assert!(said.contains(expected), "{said}");
    }
    assert!(
        refusal(json!({ "timeout": -1 }), json!([{}]))
            .unwrap()
            .contains("`clients`: `timeout` must be a time")
    );
}

#[test]
fn the_tiers_decide_the_servers_and_their_names() {
    let scenario =
        system(1, 1, json!({}), json!([{ "name": "web", "count": 2 }, { "name": "db" }]), json!([]));
    assert_eq!(scenario.nodes, 3);
    assert!(scenario.names.values().eq(["web 1", "web 2", "db"]));
    for servers in 1..=9 {
        assert_eq!(
            start_session::<Services>(default_scenario::<Services>(Some(servers))).unwrap().scenario().nodes,
            servers
        );
    }
}

#[test]
fn every_choice_of_a_form_can_be_read() {
    for field in TIER.iter().chain(CALL) {
        let Kind::Choice(words) = field.kind else { continue };
        for word in words {
            let mut call = json!({ "to": "db", "check_every": "1s" });
            let mut web = json!({ "name": "web", "workers": 1, "queue": 1 });
            let is_of_tier = TIER.iter().any(|other| other.help == field.help);
            (if is_of_tier { &mut web } else { &mut call })[field.name] = json!(word);
            web["calls"] = json!([call]);
            assert_eq!(refusal(json!({}), json!([web, { "name": "db" }])), None);
        }
    }
}

#[test]
fn the_manual_has_every_field() {
    let manual = include_str!("../../../../../docs/reference/services.md");
    for field in TIER.iter().chain(CALL) {
        let default = if field.default == "null" { String::new() } else { format!("`{}`", field.default) };
        let (start, end) = (format!("| `{}` |", field.name), format!("| {default} | {} |", field.help));
        assert!(
            manual.lines().any(|line| line.starts_with(&start) && line.ends_with(&end)),
            "{start} … {end}"
        );
    }
}

#[test]
fn operations_read_back_and_wrong_ones_are_refused() {
    let parse = |text: &str| text.parse::<<Services as Protocol>::Op>().map(|op| op.to_string());
    for text in
        Services::INFO.ops.iter().chain(&["report", "hang db 5% of keys", "undrain web.2", "flag ads off"])
    {
        assert_eq!(parse(text).as_deref(), Ok(*text));
    }
    for text in ["", "get x", "slow", "slow db", "fail db 101%", "deploy web 2", "flag ads.1 on", "7up"] {
        assert!(parse(text).unwrap_err().contains("`slow web.2 300%`"), "{text}");
    }
}
