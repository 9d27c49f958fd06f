//! The history part of a state: the milestones reached, and the possible linearizations of client calls. A *milestone*
//! is a fact that is remembered for ever once a state makes it true.

use lightcone_sim::NodeId;
use lightcone_sim::exploration::explored::{Broken, LINEARIZABLE};

use super::StateSpace;
use crate::linear::Orders;

pub(super) type Explanations = Orders;

/// The milestones and linearizations of a state, and the violation that they show, if any.
pub(super) struct History {
    pub milestones: Vec<u32>,
    /// An index into `StateSpace::orders`.
    pub orders: u32,
    pub broken: Option<Broken>,
}

/// A client event is packed into one word. This bit marks a response, the bits from `CLIENT_SHIFT` up hold the client, and
/// the lower bits hold the operation or result.
const RESPONSE_BIT: u32 = 1 << 31;
const CLIENT_SHIFT: u32 = 26;

impl StateSpace {
    pub(super) fn history_number(&mut self, milestones: Vec<u32>, orders: u32) -> u32 {
        let (number, is_new) = self.histories.number((milestones.clone(), orders));
        if is_new {
            let broken = self.contradiction(&milestones).or_else(|| self.refused(orders));
            self.history.push(History { milestones, orders, broken });
        }
        number
    }

    fn refused(&self, orders: u32) -> Option<Broken> {
        let &(client, ret) = self.orders.get(orders).refused()?;
        let (client, ret) = (NodeId::client(client), self.model.ret_words(ret));
        let text = format!("{client} was told “{ret}”, and no order of the calls explains that.");
        Some(Broken { property: LINEARIZABLE, text })
    }

    fn contradiction(&self, milestones: &[u32]) -> Option<Broken> {
        let milestones: Vec<_> =
            milestones.iter().map(|&milestone| self.tables.milestone(milestone)).collect();
        let pairs = milestones
            .iter()
            .enumerate()
            .flat_map(|(index, one)| milestones[index + 1..].iter().map(move |two| (*one, *two)));
        let (one, two) = pairs
            .into_iter()
            .find(|(one, two)| one.property == two.property && one.about == two.about && one.is != two.is)?;
        Some(Broken { property: one.property, text: format!("{}, and {}.", one.text, two.text) })
    }

    /// Returns the history after a node enters the state `local`, or `None` on a cache miss.
    #[inline(always)]
    pub(super) fn history_with(&self, history: u32, local: u32) -> Option<u32> {
        if !self.tables.about(local).has_milestones {
            return Some(history);
        }
        self.history_memo.get(u64::from(history) << 32 | u64::from(local))
    }

    /// Returns the history after the client event `by`, or `None` on a cache miss.
    pub(super) fn history_seen(&self, history: u32, by: u32) -> Option<u32> {
        self.orders_memo.get(u64::from(history) << 32 | u64::from(by))
    }

    pub(super) fn call_of(client: usize, op: u32) -> u32 {
        (client as u32) << CLIENT_SHIFT | op
    }

    pub(super) fn answer_to(client: usize, ret: u32) -> u32 {
        RESPONSE_BIT | Self::call_of(client, ret)
    }

    /// Returns whether a message may still arrive at a node in this state, or `None` on a cache miss.
    pub(super) fn may_arrive(&self, local: u32, message: u32) -> Option<bool> {
        self.arrives_memo.get(u64::from(local) << 32 | u64::from(message)).map(|may| may == 1)
    }

    pub(super) fn learn_seen(&mut self, history: u32, by: u32) {
        if !self.rules.traits.has_object || self.history_seen(history, by).is_some() {
            return;
        }
        let before = &self.history[history as usize];
        let (milestones, mut seen) = (before.milestones.clone(), self.orders.get(before.orders).clone());
        let (client, what) = ((by & !RESPONSE_BIT) >> CLIENT_SHIFT, by & ((1 << CLIENT_SHIFT) - 1));
        if by & RESPONSE_BIT == 0 {
            seen.called(client as u16, (client as u16, what));
        } else {
            let (model, tables) = (&mut self.model, &mut self.tables);
            seen.answered(client as u16, what, &mut |contents, (client, op)| {
                let op = tables.op_index(client, op);
                model.perform(tables, contents, op)
            });
        }
        let (orders, _) = self.orders.number(seen);
        let number = self.history_number(milestones, orders);
        self.orders_memo.put(u64::from(history) << 32 | u64::from(by), number);
    }
}
