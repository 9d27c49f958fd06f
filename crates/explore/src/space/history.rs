//! What has been so once, and what clients have seen: the part of a state that remembers.

use lightcone_sim::explored::{Broken, LINEARIZABLE};
use lightcone_sim::ids::NodeId;

use super::StateSpace;
use crate::linear::Orders;

/// What clients have seen: the orders of their calls that explain all answers.
pub(super) type Explanations = Orders;

/// What has been so once, and what that breaks.
pub(super) struct History {
    pub milestones: Vec<u32>,
    /// What clients have seen, by number.
    pub orders: u32,
    pub broken: Option<Broken>,
}

/// What a client does that others may see, as a word.
const ANSWERED: u32 = 1 << 31;
const CLIENT: u32 = 26;

impl StateSpace {
    /// The number of a history.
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
            .flat_map(|(place, one)| milestones[place + 1..].iter().map(move |two| (*one, *two)));
        let (one, two) = pairs
            .into_iter()
            .find(|(one, two)| one.property == two.property && one.about == two.about && one.is != two.is)?;
        Some(Broken { property: one.property, text: format!("{}, and {}.", one.text, two.text) })
    }

    /// What has been so once, once a node is in this state; `None`: it has not been worked out.
    #[inline(always)]
    pub(super) fn history_with(&self, history: u32, local: u32) -> Option<u32> {
        if !self.tables.about(local).has_milestones {
            return Some(history);
        }
        self.history_memo.get(u64::from(history) << 32 | u64::from(local))
    }

    /// What has been seen once a client has called or was told something; `None`: it has not been worked out.
    pub(super) fn history_seen(&self, history: u32, by: u32) -> Option<u32> {
        self.orders_memo.get(u64::from(history) << 32 | u64::from(by))
    }

    /// A client's call, by number.
    pub(super) fn call_of(client: usize, op: u32) -> u32 {
        (client as u32) << CLIENT | op
    }

    /// What a client was told, by number.
    pub(super) fn answer_to(client: usize, ret: u32) -> u32 {
        ANSWERED | Self::call_of(client, ret)
    }

    /// Whether a message may still arrive at a node in this state; `None`: it has not been worked out.
    pub(super) fn may_arrive(&self, local: u32, message: u32) -> Option<bool> {
        self.arrives_memo.get(u64::from(local) << 32 | u64::from(message)).map(|may| may == 1)
    }

    /// Works out what has been seen once a client has called or was told something.
    pub(super) fn learn_seen(&mut self, history: u32, by: u32) {
        if !self.rules.traits.has_object || self.history_seen(history, by).is_some() {
            return;
        }
        let before = &self.history[history as usize];
        let (milestones, mut seen) = (before.milestones.clone(), self.orders.get(before.orders).clone());
        let (client, what) = ((by & !ANSWERED) >> CLIENT, by & ((1 << CLIENT) - 1));
        if by & ANSWERED == 0 {
            seen.called(client as u16, (client as u16, what));
        } else {
            let (model, tables) = (&mut self.model, &mut self.tables);
            seen.answered(client as u16, what, &mut |contents, (client, op)| {
                let op = tables.op_place(client, op);
                model.perform(tables, contents, op)
            });
        }
        let (orders, _) = self.orders.number(seen);
        let number = self.history_number(milestones, orders);
        self.orders_memo.put(u64::from(history) << 32 | u64::from(by), number);
    }
}
