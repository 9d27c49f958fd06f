//! Tests deferred delivery, immediate delivery and linearizability on a small replicated store.

use std::collections::BTreeMap;

use lightcone_explore::{
    Assumptions, Budgets, Limits, Narrowed, Network, Order, Progress, Report, Search, Space, Strategy, Ticks,
    Watched, linear, story,
};
use lightcone_sim::exploration::explored::{Broken, Contents, Explored, LINEARIZABLE, Object, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::ids::OpId;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Run, Scenario};

/// Each server holds one value. Clients write to the first server and read from the last, which is updated
/// asynchronously.
#[derive(Debug)]
pub struct Store {
    /// Servers accept messages only after a timer has fired.
    opens: bool,
    /// The last server receives messages immediately, within the sending step.
    at_once: bool,
    /// Servers echo each copy back and forth forever.
    echoes: bool,
    last: NodeId,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Msg {
    Put(OpId, u8),
    Get(OpId),
    Copy(u8),
    Answer(OpId, u8),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    is_open: bool,
    value: u8,
}

impl Protocol for Store {
    type Params = BTreeMap<String, bool>;
    type State = State;
    type Stable = u8;
    type Msg = Msg;
    type Timer = ();
    type Op = u8;
    type Ret = u8;
    const NAME: &'static str = "store";
    const TITLE: &'static str = "Store";
    const SUMMARY: &'static str = "A value, and a copy of it that is read";

    fn new(params: BTreeMap<String, bool>, nodes: Nodes) -> Result<Store, String> {
        let is_set = |name| params.get(name).copied().unwrap_or(false);
        let last = NodeId::server(nodes.servers - 1);
        Ok(Store { opens: is_set("opens"), at_once: is_set("at_once"), echoes: is_set("echoes"), last })
    }

    fn boot(&self, ctx: &mut Ctx<'_, Store>) -> State {
        if self.opens && !ctx.me().is_client() {
            ctx.set_timer((), Ns::ms(10), Ns::ms(20));
        }
        State { is_open: !self.opens, value: *ctx.stable() }
    }

    fn on(&self, state: &mut State, event: Event<'_, Store>, ctx: &mut Ctx<'_, Store>) {
        match event {
            Event::Op { id, op: 0, .. } => ctx.send(self.last, Msg::Get(id)),
            Event::Op { id, op, .. } => ctx.send(NodeId::server(0), Msg::Put(id, op)),
            Event::Timer(()) => state.is_open = true,
            Event::Message { from, msg } => match *msg {
                Msg::Put(id, value) => {
                    state.value = value;
                    ctx.persist(|disk| *disk = value);
                    if ctx.me() != self.last {
                        ctx.send(self.last, Msg::Copy(value));
                    }
                    ctx.send(from, Msg::Answer(id, 0));
                }
                Msg::Get(id) => ctx.send(from, Msg::Answer(id, state.value)),
                Msg::Copy(value) => {
                    state.value = value;
                    if self.echoes {
                        ctx.send(from, Msg::Copy(value));
                    }
                }
                Msg::Answer(id, value) => ctx.reply(id, value),
            },
        }
    }
}

fn value(local: &Local<Store>) -> u8 {
    local.state.as_ref().map_or(0, |state| state.value)
}

impl Explored for Store {
    const PROPERTIES: &'static [&'static str] = &["never 3", "never 2 after 1"];
    const LOOKS_AT_ALL: bool = true;
    const LOOKS_BETWEEN: bool = true;
    const SOMETIMES: &'static [&'static str] = &["open", "written"];
    const OBJECT: Option<Object<Store>> = Some(|contents: &mut Contents, &op: &u8| {
        let key = "value".to_owned();
        match op {
            0 => contents.get(&key).and_then(|value| value.parse().ok()).unwrap_or(0),
            value => {
                contents.insert(key, value.to_string());
                0
            }
        }
    });

    fn always(&self, world: &World<'_, Store>) -> Result<(), Broken> {
        let is_so = world.nodes.iter().all(|(_, local)| value(local) != 3);
        is_so.then_some(()).ok_or_else(|| Broken { property: "never 3", text: "It is 3.".to_owned() })
    }

    fn between(&self, before: &World<'_, Store>, after: &World<'_, Store>) -> Result<(), Broken> {
        let mut steps = before.nodes.iter().zip(&after.nodes);
        match steps.any(|((_, one), (_, two))| (value(one), value(two)) == (1, 2)) {
            true => Err(Broken { property: "never 2 after 1", text: "1 became 2.".to_owned() }),
            false => Ok(()),
        }
    }

    fn sometimes(&self, _: NodeId, local: &Local<Store>) -> Vec<&'static str> {
        let is_open = local.state.as_ref().is_some_and(|state| state.is_open);
        let all = [(is_open, "open"), (value(local) > 0, "written")];
        all.into_iter().filter(|(is_so, _)| *is_so).map(|(_, name)| name).collect()
    }

    fn takes(&self, me: NodeId, local: &Local<Store>, _: &Msg) -> bool {
        me.is_client() || local.state.as_ref().is_none_or(|state| state.is_open)
    }

    fn sees_at_once(&self, node: NodeId) -> bool {
        self.at_once && node == self.last
    }
}

pub struct Question<'a> {
    /// The names of the boolean parameters to enable.
    pub params: &'a [&'a str],
    pub network: Network,
    pub budgets: Budgets,
    /// The operations of each client: 0 is a read, and any other value is a write.
    pub ops: &'a [&'a [u8]],
    pub watched: Watched,
    pub strategy: Strategy,
    pub ticks: Option<Ticks>,
    pub narrowed: Option<Narrowed<Store>>,
}

impl Default for Question<'_> {
    fn default() -> Self {
        Question {
            params: &[],
            network: Network::Multiset,
            budgets: Budgets::default(),
            ops: &[&[1], &[0]],
            watched: Watched::Nothing,
            strategy: Strategy::default(),
            ticks: None,
            narrowed: None,
        }
    }
}

pub fn search(question: Question<'_>) -> Search<Store> {
    let mut search = begun(question);
    while search.run(1_000).unwrap() == Progress::More {}
    search
}

fn begun(question: Question<'_>) -> Search<Store> {
    let Question { params, network, budgets, ops, watched, strategy, ticks, narrowed } = question;
    let nodes = Nodes { servers: 2, clients: ops.len() as u16 };
    let params = params.iter().map(|name| ((*name).to_owned(), true)).collect();
    let ops = ops.iter().map(|ops| ops.to_vec()).collect();
    let assumptions =
        Assumptions { nodes, network, budgets, ops, watched, idle_waits: false, ticks, narrowed };
    let space = Space::new(Store::new(params, nodes).unwrap(), assumptions).unwrap();
    let limits = Limits { states: 20_000, ..Limits::default() };
    Search::with(space, limits, strategy).unwrap()
}

fn report(question: Question<'_>) -> Report {
    search(question).report()
}

/// Returns the violated property and the length of the counterexample.
fn found(question: Question<'_>) -> Option<(&'static str, usize)> {
    let report = report(question);
    assert!(report.finished || report.found.is_some(), "{report:?}");
    report.found.map(|found| (found.property, found.path.len()))
}

#[test]
fn what_a_server_does_not_take_waits() {
    let closed = || Question {
        params: &["opens"],
        ops: &[&[1]],
        watched: Watched::All,
        budgets: Budgets { timers: Some(0), ..Budgets::default() },
        ..Question::default()
    };
    // Two states: before and after the client's call.
    let report = report(closed());
    assert_eq!((report.distinct, report.finished), (2, true));
    assert_eq!(report.never().collect::<Vec<_>>(), ["open", "written"]);
    let opened = self::report(Question { budgets: Budgets::default(), ..closed() });
    assert!(opened.finished && opened.never().next().is_none(), "{opened:?}");
    // A crashed server accepts no message either: messages to it are lost.
    let budgets = Budgets { crashes: 1, ..closed().budgets };
    let crashed = self::report(Question { budgets, ..closed() });
    assert!(crashed.finished && crashed.distinct > 2, "{crashed:?}");
    assert_eq!(crashed.never().collect::<Vec<_>>(), ["open", "written"]);
}

#[test]
fn a_copy_that_comes_late_is_no_linearizable_store() {
    let watched = || Watched::Only(LINEARIZABLE.to_owned());
    // Three steps each for the write and the read: call, request and response.
    let late = found(Question { watched: watched(), ..Question::default() });
    assert_eq!(late, Some((LINEARIZABLE, 6)));
    let at_once = found(Question { params: &["at_once"], watched: watched(), ..Question::default() });
    assert_eq!(at_once, None);
    let shared = found(Question { network: Network::Shared, watched: watched(), ..Question::default() });
    assert_eq!(shared, None);
}

#[test]
fn the_story_of_a_late_copy_is_played_again() {
    let watched = Watched::Only(LINEARIZABLE.to_owned());
    let search = search(Question { watched, ..Question::default() });
    let found = search.report().found.unwrap();
    let scenario = story::scenario(search.space(), &Scenario::new(Store::NAME, 2), &found).unwrap();
    let mut run = Run::<Store>::start(scenario.clone()).unwrap();
    run.run_until(scenario.until, u64::MAX);
    let object = Store::OBJECT.unwrap();
    let history = linear::history(&run);
    assert_eq!(linear::first_unexplained(object, &history), Some(history.len() - 1));
}

#[test]
fn states_and_steps_are_both_looked_at() {
    let watched = |property: &str| Watched::Only(property.to_owned());
    let three = |ops| found(Question { ops, watched: watched("never 3"), ..Question::default() });
    assert_eq!(three(&[&[3]]), Some(("never 3", 2)));
    assert_eq!(three(&[&[1, 2]]), None);
    let order = |network, ops| {
        found(Question { network, ops, watched: watched("never 2 after 1"), ..Question::default() })
    };
    assert_eq!(order(Network::Fifo, &[&[1, 2]]), Some(("never 2 after 1", 5)));
    assert_eq!(order(Network::Fifo, &[&[2, 1]]), None);
    // The writes arrive in order, but their copies can be reordered.
    assert_eq!(order(Network::Multiset, &[&[2, 1]]), Some(("never 2 after 1", 7)));
}

#[test]
fn what_is_left_out_does_not_happen() {
    let narrowed = Some(Narrowed::<Store> {
        words: "only A opens, and nobody hears of a 1",
        fires: |_, me, _, ()| me == NodeId::server(0),
        arrives: |_, _, _, msg| *msg != Msg::Copy(1),
    });
    let ops: &[&[u8]] = &[&[1]];
    let all = report(Question { params: &["opens"], ops, ..Question::default() });
    let some = report(Question { params: &["opens"], ops, narrowed, ..Question::default() });
    // Only A's timer, the call, the write and its response remain. B never takes a step.
    assert!(some.finished && some.distinct == 6 && all.distinct > 2 * some.distinct, "{some:?} {all:?}");
}

#[test]
fn what_never_ends_within_one_step_is_refused() {
    let echoes = |network, order, threads| {
        let strategy = Strategy { order, threads, ..Strategy::default() };
        begun(Question { params: &["echoes"], network, strategy, ..Question::default() })
    };
    for order in [Order::Breadth, Order::Depth, Order::Random { walks: 9, seed: 1 }] {
        for threads in [1, 2] {
            let error = echoes(Network::Shared, order, threads).run(u64::MAX).unwrap_err();
            assert!(error.to_string().contains("without end"), "{error}");
        }
    }
    // With asynchronous delivery, the echo returns to a visited state, so the search ends.
    assert_eq!(echoes(Network::Multiset, Order::Breadth, 1).run(u64::MAX), Ok(Progress::All));
}

#[test]
fn timers_wait_for_their_clocks() {
    let ticks = |most| Some(Ticks { most, unit: Ns::ms(5), apart: 0, clients: false });
    let never = |most| {
        let question =
            Question { params: &["opens"], watched: Watched::All, ticks: ticks(most), ..Question::default() };
        report(question).never().count()
    };
    // The timers are set to 10 ms, which is two ticks.
    assert_eq!((never(1), never(2)), (2, 0));
}
