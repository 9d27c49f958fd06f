//! The client: proposes, counts votes, and recovers from an undecided vote.

use itertools::Itertools;
use lightcone_sim::ids::{NodeId, OpId};
use lightcone_sim::protocol::Ctx;
use lightcone_sim::sorted::{Map, sort};

use super::{Client, Msg, Op, Ret, Value, Vote};

impl Vote {
    pub(super) fn on_vote(&self, client: &mut Client, from: NodeId, value: Value, ctx: &mut Ctx<'_, Vote>) {
        let me = ctx.me();
        if client.learned.is_some() || client.votes.contains(&(from, value)) {
            return;
        }
        client.votes.push((from, value));
        // Sort, so that the state does not depend on arrival order.
        sort(&mut client.votes);
        let (votes, quorum) =
            (client.votes.iter().filter(|(_, other)| *other == value).count(), self.quorum());
        if votes < quorum {
            return ctx.note(|| format!("{me} has {votes} of the {quorum} votes that {value} needs."));
        }
        ctx.note(|| {
            let votes = if quorum == 1 { "vote" } else { "votes" };
            format!("{quorum} {votes} for {value}: it is chosen.")
        });
        self.learn(client, value, ctx);
    }

    fn learn(&self, client: &mut Client, value: Value, ctx: &mut Ctx<'_, Vote>) {
        client.learned = Some(value);
        client.votes.clear();
        if let Some(id) = client.asked.take() {
            ctx.reply(id, Ret::Chosen(value));
        }
    }

    pub(super) fn on_report(
        &self,
        client: &mut Client,
        from: NodeId,
        vote: Option<Value>,
        ctx: &mut Ctx<'_, Vote>,
    ) {
        let me = ctx.me();
        let needed = usize::from(self.nodes.servers.saturating_sub(self.params.silent)).max(1);
        let Some(reports) = &mut client.reports else { return };
        reports.insert(from, vote);
        if client.learned.is_some() || reports.len() < needed {
            return;
        }
        let unheard = usize::from(self.nodes.servers) - reports.len();
        let votes = |value: Value| reports.iter().filter(|(_, vote)| **vote == Some(value)).count();
        let may_be = |value: &Value| votes(*value) > 0 && votes(*value) + unheard >= self.quorum();
        let candidates = Value::ALL.into_iter().filter(may_be).collect_vec();
        let any = Value::ALL.into_iter().find(|value| votes(*value) > 0);
        client.reports = None;
        let heard = usize::from(self.nodes.servers) - unheard;
        ctx.note(|| match candidates.as_slice() {
            [] => format!("{heard} have reported, and no value can have been chosen: {me} may pick any."),
            [one] => format!("{heard} have reported: only {one} can have been chosen, so {me} takes it."),
            [one, other, ..] => {
                format!("Either of {one} and {other} may have been chosen. {me} cannot know which, and guesses {one}.")
            }
        });
        match (candidates.first().copied().or(any), client.asked) {
            (Some(value), _) => self.learn(client, value, ctx),
            (None, Some(id)) => {
                client.asked = None;
                ctx.reply(id, Ret::Nothing);
            }
            (None, None) => {}
        }
    }

    pub(super) fn on_op(&self, client: &mut Client, id: OpId, op: Op, ctx: &mut Ctx<'_, Vote>) {
        let answer = match (client.learned, op) {
            (Some(value), _) => Some(Ret::Chosen(value)),
            (None, Op::Recover) if !self.params.recovery => Some(Ret::Refused),
            _ => None,
        };
        if let Some(answer) = answer {
            return ctx.reply(id, answer);
        }
        client.asked = Some(id);
        let msg = match op {
            Op::Propose(value) => {
                client.proposed = Some(value);
                Msg::Propose(value)
            }
            Op::Recover => {
                client.reports = Some(Map::default());
                Msg::Ask
            }
        };
        for acceptor in ctx.servers() {
            ctx.send(acceptor, msg.clone());
        }
    }
}
