use std::collections::BTreeMap;

use lightcone_protocols::consensus::bully::Bully;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::scenario::Latency;
use lightcone_sim::{Action, Ctx, Event, NodeId, Nodes, Ns, Protocol, Run, Scenario};
use lightcone_story::*;

/// A protocol that only ticks a timer, as a host for the `Talks` monitor.
#[derive(Debug)]
struct Idle;

impl Protocol for Idle {
    type Params = BTreeMap<String, u64>;
    type State = ();
    type Stable = ();
    type Msg = ();
    type Timer = ();
    type Op = String;
    type Ret = String;
    const NAME: &'static str = "idle";
    const TITLE: &'static str = "Idle";
    const SUMMARY: &'static str = "Nothing happens";

    fn new(_: Self::Params, _: Nodes) -> Result<Idle, String> {
        Ok(Idle)
    }

    fn boot(&self, ctx: &mut Ctx<'_, Idle>) {
        ctx.set_timer_after((), Ns::ms(10));
    }

    fn on(&self, (): &mut (), _: Event<'_, Idle>, ctx: &mut Ctx<'_, Idle>) {
        ctx.set_timer_after((), Ns::ms(10));
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Idle>>> {
        vec![Box::new(Talks::default())]
    }
}

/// Reports the pairs of nodes that can communicate, whenever they change.
#[derive(Clone, Default)]
struct Talks(String);

impl Monitor<Idle> for Talks {
    fn name(&self) -> &'static str {
        "talks"
    }

    fn observe(&mut self, _: Seen<'_, Idle>, report: &mut Report<'_>) {
        let pairs = [(A, B), (A, C), (B, C)].into_iter().filter(|&(one, other)| {
            assert_eq!(report.can_talk(one, other), report.can_talk(other, one));
            report.can_talk(one, other)
        });
        let pairs: Vec<String> = pairs.map(|(one, other)| format!("{one}{other}")).collect();
        let pairs = pairs.join(" ");
        if pairs != self.0 {
            report.violated(pairs.clone(), []);
            self.0 = pairs;
        }
    }
}

#[test]
fn a_monitor_knows_who_can_talk_to_whom() {
    let mut scenario = Scenario { until: Ns::ms(500), ..Scenario::new("idle", 3) };
    scenario.workload.clients = 0;
    let groups = vec![vec![A], vec![B, C]];
    scenario.push(Ns::ms(100), Action::Partition { groups, until: Some(Ns::ms(200)), one_way: false });
    scenario.push(Ns::ms(300), Action::Crash { node: B });
    scenario.push(Ns::ms(400), Action::Recover { node: B });
    let mut run = Run::<Idle>::start(scenario).unwrap();
    run.run_until(Ns::ms(500), u64::MAX);
    let told: Vec<&str> = run.trace().violations().iter().map(|told| told.text.as_str()).collect();
    // Nodes boot one at a time, so at first only A and B can talk.
    assert_eq!(told, ["AB", "AB AC BC", "BC", "AB AC BC", "AC", "AB AC BC"]);
}

#[test]
fn a_violation_that_lasts_is_reported_once() {
    // The partition leaves two coordinators, and the violation persists over many events.
    let mut scenario = Scenario { script: Vec::new(), until: Ns::s(6), ..Bully::scenario(None) };
    scenario.network.latency = Latency::Constant(Ns::ms(10));
    let groups = vec![vec![A, B], vec![C, NodeId::server(3)]];
    scenario.push(Ns::s(1), Action::Partition { groups, until: Some(Ns::s(2)), one_way: false });
    let story = play::<Bully>(scenario);
    let findings = story.findings();
    assert_eq!(findings.len(), 2, "{findings:?}");
    assert!(findings[0].contains("B coordinates, but C follows D."), "{findings:?}");
    let violations = story.session().trace().violations();
    assert!(violations.iter().all(|broken| broken.evidence.len() == 1), "{violations:?}");
}
