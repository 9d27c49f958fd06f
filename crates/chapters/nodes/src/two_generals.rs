//! The two generals must attack together, but their messengers may be caught (Akkoyunlu, Ekanadham and Huber, *Some
//! Constraints and Tradeoffs in the Design of Network Communications*, 1975; Gray, *Notes on Data Base Operating
//! Systems*, 1978, §5.8.3.3.1).
//!
//! A sends the plan, B confirms, A confirms the confirmation, and so on, for an agreed number of messengers. At dawn a
//! general attacks only if every expected messenger has arrived. Losing the last messenger always breaks agreement: its
//! sender cannot know that it was lost, and attacks alone.
//!
//! No other rule helps. Each messenger is sent only after the previous one arrives, so at dawn a general knows only how
//! many have arrived. [`Rule`] can therefore express every possible rule.

use std::fmt;

use itertools::Itertools;
use lightcone_building_blocks::model::{Context, Model, Query, Searched};
use lightcone_building_blocks::params;
use lightcone_sim::exploration::explored::{Broken, Explored, Milestone, World};
use lightcone_sim::exploration::single_step::Local;
use lightcone_sim::ids::EventId;
use lightcone_sim::monitor::{Monitor, Report, Seen};
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::promise::{Hazard, Hazards, Promises};
use lightcone_sim::protocol::{Info, MsgView, Parts, Pictures, Rank, Status, View, Weight, Words};
use lightcone_sim::sorted::Map;
use lightcone_sim::{Ctx, Event, NodeId, Nodes, Ns, Protocol, Scenario};
use serde::{Deserialize, Serialize};

#[derive(Debug)]
pub struct TwoGenerals {
    params: Params,
}

params! {
    pub struct Params {
        pub messengers: u32 = 3 => "total number of messengers, in both directions",
        pub dawn: Ns = Ns::s(1) => "when each general decides, in ns of local time",
        pub plan: bool = true => "whether A means to attack; if not, it sends nobody",
        pub rule_a: Rule = Rule::All
            => "when A attacks: all (if every expected messenger arrived), never, or the numbers of \
                messengers after which it attacks, such as 1, 2",
        pub rule_b: Rule = Rule::All => "when B attacks",
    }
}

/// Decides whether a general attacks, from the number of messengers received by dawn. Written `all`, `never`, or as a
/// list: `1, 2`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Rule {
    /// Attack if every expected messenger arrived.
    #[default]
    All,
    /// Attack if the number of messengers received is in this list. An empty list means never.
    After(Vec<u32>),
}

impl From<Rule> for String {
    fn from(rule: Rule) -> String {
        rule.to_string()
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Rule::All => f.write_str("all"),
            Rule::After(counts) if counts.is_empty() => f.write_str("never"),
            Rule::After(counts) => f.write_str(&counts.iter().join(", ")),
        }
    }
}

impl TryFrom<String> for Rule {
    type Error = String;

    fn try_from(text: String) -> Result<Rule, String> {
        let counts = || text.split(',').map(|count| count.trim().parse().ok()).collect::<Option<Vec<u32>>>();
        match text.trim() {
            "all" => Ok(Rule::All),
            "never" => Ok(Rule::After(Vec::new())),
            _ => counts().map(Rule::After).ok_or_else(|| {
                format!(
                    "`{text}` is no rule: write `all`, `never`, or after how many messengers, such as `1, 2`"
                )
            }),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct General {
    /// The number of messengers still expected.
    missing: u32,
    /// The number of the last messenger received, or 0.
    heard: u32,
    pub decision: Option<Decision>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Decision {
    Attack,
    Stay,
}

impl Decision {
    const fn word(self) -> &'static str {
        match self {
            Decision::Attack => "attacks",
            Decision::Stay => "stays",
        }
    }
}

impl TwoGenerals {
    pub fn scenario(nodes: Option<u16>) -> Scenario {
        let mut scenario = Scenario { until: Ns::ms(1_500), ..Scenario::new(Self::NAME, nodes.unwrap_or(2)) };
        scenario.workload.clients = 0;
        scenario
    }

    /// Returns the number of messengers that a general expects. A receives the even-numbered ones, B the odd-numbered.
    fn expected(&self, general: NodeId) -> u32 {
        (self.params.messengers + u32::from(general.number())) / 2
    }

    fn decide(&self, general: NodeId, missing: u32) -> Decision {
        let is_first = general.number() == 0;
        let attacks = match if is_first { &self.params.rule_a } else { &self.params.rule_b } {
            _ if is_first && !self.params.plan => false,
            Rule::All => missing == 0,
            Rule::After(counts) => counts.contains(&(self.expected(general).saturating_sub(missing))),
        };
        if attacks { Decision::Attack } else { Decision::Stay }
    }

    /// The detail of a decision's heading.
    fn reason(&self, general: NodeId, missing: u32) -> String {
        match missing {
            _ if general.number() == 0 && !self.params.plan => "it has no plan".to_owned(),
            _ if self.expected(general) == 0 => "it expects no messenger".to_owned(),
            0 => "every messenger to it has come".to_owned(),
            1 => "1 messenger is missing".to_owned(),
            _ => format!("{missing} messengers are missing"),
        }
    }

    /// Describes a violation of nontriviality, if any: a general attacks without a plan, or stays although there is a
    /// plan and all messengers arrived.
    fn trivial<'a>(&self, generals: impl Iterator<Item = (NodeId, &'a General)>) -> Option<String> {
        let (mut all_came, mut decided, mut wrong) = (true, 0, None);
        for (node, general) in generals {
            all_came &= general.missing == 0;
            decided += u32::from(general.decision.is_some());
            let wrongly = if self.params.plan { Decision::Stay } else { Decision::Attack };
            wrong = wrong.or((general.decision == Some(wrongly)).then_some(node));
        }
        let node = wrong?;
        match self.params.plan {
            false => Some(format!("{node} attacks, and nobody has planned to.")),
            true if all_came && decided == 2 => Some(format!("Every messenger came, and {node} stays.")),
            true => None,
        }
    }
}

impl Protocol for TwoGenerals {
    type Params = Params;
    type State = General;
    type Stable = ();
    type Msg = u32; // The messenger's number, from 1.
    type Timer = (); // Dawn.
    type Op = String;
    type Ret = &'static str;
    const NAME: &'static str = "generals";
    const TITLE: &'static str = "Two generals";
    const SUMMARY: &'static str =
        "Two generals must act together or not at all, over a link that may lose any message";
    const INFO: Info = Info { scenario: Some(Self::scenario), plain_clients: true, ..Params::INFO };
    const PARTS: Parts<Self> = Parts::NONE.with_words().with_pictures();

    fn new(params: Params, nodes: Nodes) -> Result<TwoGenerals, String> {
        match (nodes.servers, params.messengers) {
            (2, 0..=1_000) => Ok(TwoGenerals { params }),
            (2, _) => Err("at most 1000 messengers can be sent".to_owned()),
            (servers, _) => Err(format!("there are two generals, not {servers}")),
        }
    }

    fn boot(&self, ctx: &mut Ctx<'_, TwoGenerals>) -> General {
        let me = ctx.me();
        let general = General { missing: self.expected(me), heard: 0, decision: None };
        ctx.set_timer_after((), self.params.dawn);

        if me.number() == 0 && self.params.messengers > 0 && self.params.plan {
            ctx.note(|| {
                "General A proposes to attack at dawn. Only an answer can tell it that B has the plan."
                    .to_owned()
            });
            ctx.send(NodeId::server(1), 1);
            ctx.headline(Rank::Step, "plan", || format!("{me} sends the plan: attack at dawn"));
        }
        general
    }

    fn on(&self, general: &mut General, event: Event<'_, TwoGenerals>, ctx: &mut Ctx<'_, TwoGenerals>) {
        let me = ctx.me();
        match event {
            Event::Message { from, msg: &number } if number > general.heard && general.decision.is_none() => {
                general.missing = general.missing.saturating_sub(1);
                general.heard = number;
                ctx.headline(Rank::Step, ("messenger", number), || match number {
                    1 => format!("{me} has the plan: {from} does not know that"),
                    2 => format!("{me} knows that {from} has it: {from} does not know that"),
                    _ => format!("{me} gets messenger {number}: {from} does not know that"),
                });

                if number < self.params.messengers {
                    ctx.note(|| {
                        format!("{me} confirms the message, because {from} cannot know that it arrived.")
                    });
                    ctx.send(from, number + 1);
                } else {
                    ctx.note(|| format!("This was the last messenger. {from} will never know that it came."));
                }
            }
            Event::Message { msg: number, .. } => ctx.note(|| match general.decision {
                Some(_) => format!("Messenger {number} comes after dawn: {me} has decided already."),
                None => format!("{me} ignores messenger {number}: it has had messenger {}.", general.heard),
            }),
            Event::Timer(()) => {
                let decision = self.decide(me, general.missing);
                let missing = general.missing;
                ctx.note(|| match (missing, decision) {
                    (0, Decision::Attack) => format!("{me} attacks: every expected messenger has arrived."),
                    (0, Decision::Stay) => {
                        format!("Every expected messenger has arrived, but {me}'s rule says to stay.")
                    }
                    (missing, Decision::Attack) => {
                        format!("{me} misses {missing} of its messengers, but its rule says to attack.")
                    }
                    (missing, Decision::Stay) => {
                        format!("{me} stays: it misses {missing} of its messengers.")
                    }
                });

                general.decision = Some(decision);
                ctx.headline(Rank::Turn, decision, || {
                    format!("{me} {}: {}", decision.word(), self.reason(me, missing))
                });
            }
            Event::Op { id, .. } => ctx.reply(id, "nobody asks a general"),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<TwoGenerals>>> {
        vec![Box::new(Agreement::default()), Box::new(Validity::default())]
    }

    fn promises(&self) -> Promises {
        // No rule survives the loss of a messenger.
        Promises::invariants(Hazards::of(&[Hazard::Skew, Hazard::Jump]))
    }
}

impl Words for TwoGenerals {
    fn epoch_name(&self, _: u64) -> String {
        String::new() // The two decisions have a colour each, and roles say which.
    }

    fn describe(&self, &number: &u32) -> MsgView {
        let (kind, label, sentence) = match number {
            1 => ("plan", "attack at dawn".to_owned(), "Let us attack at dawn.".to_owned()),
            2 => (
                "confirmation",
                "I have heard".to_owned(),
                "I have your plan, and will attack if you know that.".to_owned(),
            ),
            _ => {
                let label = format!("confirmed, {}", number - 2);
                (
                    "confirmation",
                    label,
                    format!("I have messenger {}, and now you know that I have.", number - 1),
                )
            }
        };
        MsgView { kind, label, sentence, epoch: None, routine: false }
    }

    fn describe_timer(&self, (): &()) -> String {
        "dawn".to_owned()
    }
}

impl Pictures for TwoGenerals {
    fn status(&self, general: &General, (): &()) -> Status {
        match general.decision {
            Some(Decision::Attack) => Status { role: "attacks", weight: Weight::Thick, epoch: Some(1) },
            Some(Decision::Stay) => Status { role: "stays", weight: Weight::Thin, epoch: Some(2) },
            None => Status { role: "waits", weight: Weight::Dashed, epoch: None },
        }
    }

    fn view(&self, general: &General, (): &()) -> View {
        let decision = general.decision.map_or("not yet", Decision::word);
        View::default().field("still to come", general.missing).field("decision", decision)
    }

    fn pictures(&self, general: Option<&General>, (): &()) -> Vec<Picture> {
        let Some(general) = general else { return Vec::new() };
        // Every second messenger comes to this general.
        let came = general.heard.div_ceil(2);
        let standing = if general.missing == 0 { Standing::Firm } else { Standing::Tentative };
        let messengers = Item::new(format!("{came} of {}", came + general.missing)).standing(standing);
        vec![Picture::value("messengers", messengers), Picture::timer("dawn", self.describe_timer(&()))]
    }
}

const AGREEMENT: &str = "agreement";
const NONTRIVIALITY: &str = "nontriviality";

/// Invariant: both generals attack, or neither does.
#[derive(Clone, Debug, Default)]
struct Agreement {
    first: Option<(Decision, EventId)>,
    broken: bool,
}

impl Monitor<TwoGenerals> for Agreement {
    fn name(&self) -> &'static str {
        AGREEMENT
    }

    fn observe(&mut self, seen: Seen<'_, TwoGenerals>, report: &mut Report<'_>) {
        let general = seen.state.filter(|_| !seen.event.node.is_client());
        let Some(decision) = general.and_then(|general| general.decision) else { return };
        let &mut (first, event) = self.first.get_or_insert((decision, seen.event));
        if first != decision && event.node != seen.event.node && !self.broken {
            self.broken = true;
            let text =
                format!("{} {}, and {} {}.", event.node, first.word(), seen.event.node, decision.word());
            report.violated(text, [event]);
        }
    }
}

/// Invariant: no general attacks without a plan, and both attack if there is a plan and all messengers arrive.
#[derive(Clone, Debug, Default)]
struct Validity {
    generals: Map<NodeId, General>,
    is_broken: bool,
}

impl Monitor<TwoGenerals> for Validity {
    fn name(&self) -> &'static str {
        NONTRIVIALITY
    }

    fn observe(&mut self, seen: Seen<'_, TwoGenerals>, report: &mut Report<'_>) {
        let node = seen.event.node;
        let Some(general) = seen.state.filter(|_| !node.is_client() && !self.is_broken) else { return };
        self.generals.insert(node, general.clone());
        let wrong = seen.protocol.trivial(self.generals.iter().map(|(&node, general)| (node, general)));
        if let Some(text) = wrong {
            self.is_broken = true;
            report.violated(text, []);
        }
    }
}

impl Explored for TwoGenerals {
    const PROPERTIES: &'static [&'static str] = &[AGREEMENT, NONTRIVIALITY];
    const LOOKS_AT_ALL: bool = true;

    fn milestones(&self, me: NodeId, local: &Local<TwoGenerals>) -> Vec<Milestone> {
        let decision = local.state.as_ref().and_then(|general| general.decision);
        let of = |decision: Decision| Milestone {
            property: AGREEMENT,
            about: 0,
            is: decision as u64,
            text: format!("{me} {}", decision.word()),
        };
        decision.map(of).into_iter().collect_vec()
    }

    fn always(&self, world: &World<'_, TwoGenerals>) -> Result<(), Broken> {
        let generals = world.nodes.iter().filter_map(|&(node, local)| Some((node, local.state.as_ref()?)));
        match self.trivial(generals) {
            Some(text) => Err(Broken { property: NONTRIVIALITY, text }),
            None => Ok(()),
        }
    }
}

impl Searched for TwoGenerals {
    const MODEL: Model = Model {
        settings: &[
            ("messengers", "total number of messengers, in both directions", 3),
            ("plan", "whether A means to attack at all", 1),
            (
                "rule_a",
                "when A attacks: 0 if every expected messenger arrived; otherwise 1 plus the sum of 2^k \
                 for each k where A attacks after k messengers (1: never)",
                0,
            ),
            ("rule_b", "the same for B", 0),
        ],
        of_runs: None,
        ..Model::new::<TwoGenerals>(ask)
    };
}

fn ask(context: Context<'_>) -> Result<Query, String> {
    let rule = |name: &str| {
        let number: u64 = context.number(name)?;
        let counts = |set: u64| (0..63).filter(move |count| set >> count & 1 == 1);
        Ok::<_, String>(number.checked_sub(1).map_or(Rule::All, |set| Rule::After(counts(set).collect())))
    };
    let params = Params {
        messengers: context.number("messengers")?,
        plan: context.number::<u64>("plan")? != 0,
        rule_a: rule("rule_a")?,
        rule_b: rule("rule_b")?,
        ..Params::default()
    };
    context.search::<TwoGenerals>(params, 2)
}
