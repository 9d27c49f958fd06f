//! Whether what clients were told can be explained by an object that does one call after another.
//!
//! All orders in which the calls so far can have taken effect are carried along, each as what the object then holds and what the
//! calls under way have returned in it if they have taken effect. A call takes effect no sooner than an answer needs it: so what
//! is carried along is all that shapes the future, and the same for histories that leave the same open. Where an answer leaves
//! no order, there is none (after Wing and Gong, *Testing and Verifying Concurrent Objects*, 1993, and Lowe, *Testing for
//! Linearizability*, 2017, "just-in-time linearization").

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::explored::{Contents, Object};
use lightcone_sim::ids::EventId;
use lightcone_sim::protocol::Protocol;
use lightcone_sim::run::Run;

/// A call: its client, and its number.
pub(crate) type Call = (u16, u32);

/// What an object does when it is called. Answers have numbers.
pub(crate) type Perform<'a> = dyn FnMut(&mut Contents, Call) -> u32 + 'a;

/// One order in which all that was answered can have taken effect.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Order {
    contents: Contents,
    /// By client: what its call under way has returned, if it has taken effect.
    done: BTreeMap<u16, u32>,
}

/// All such orders.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Orders {
    /// By client: its call under way.
    calls: BTreeMap<u16, Call>,
    orders: BTreeSet<Order>,
    /// The answer that left none, and to which client.
    refused: Option<(u16, u32)>,
}

impl Default for Orders {
    /// Before any call.
    fn default() -> Orders {
        Orders { calls: BTreeMap::new(), orders: BTreeSet::from([Order::default()]), refused: None }
    }
}

impl Orders {
    /// A client calls.
    pub fn called(&mut self, client: u16, call: Call) {
        self.calls.insert(client, call);
    }

    /// A client's call is answered. Tells whether any order is left.
    pub fn answered(&mut self, client: u16, ret: u32, perform: &mut Perform<'_>) -> bool {
        let mut open: Vec<Order> = std::mem::take(&mut self.orders).into_iter().collect();
        let mut seen = BTreeSet::new();
        while let Some(mut order) = open.pop() {
            match order.done.get(&client) {
                Some(&returned) if returned == ret => {
                    order.done.remove(&client);
                    self.orders.insert(order);
                }
                Some(_) => {}
                None if seen.contains(&order) => {}
                None => {
                    for (&caller, &call) in
                        self.calls.iter().filter(|(caller, _)| !order.done.contains_key(caller))
                    {
                        let mut next = order.clone();
                        let returned = perform(&mut next.contents, call);
                        next.done.insert(caller, returned);
                        open.push(next);
                    }
                    seen.insert(order);
                }
            }
        }
        self.calls.remove(&client);
        if self.orders.is_empty() && self.refused.is_none() {
            self.refused = Some((client, ret));
        }
        !self.orders.is_empty()
    }

    /// The first answer that no order explains, and to which client.
    pub fn refused(&self) -> Option<&(u16, u32)> {
        self.refused.as_ref()
    }
}

/// What happens at a client, as it can be told of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientEvent<P: Protocol> {
    /// The client of this number calls.
    Called(u16, P::Op),
    /// Its call is answered.
    Answered(u16, P::Ret),
}

/// What clients saw in a run, in its order.
pub fn history<P: Protocol>(run: &Run<P>) -> Vec<ClientEvent<P>> {
    let trace = run.trace();
    let mut seen = Vec::new();
    for record in trace.ops() {
        let client = record.id.client;
        let when = |index| trace.event(EventId { node: client, index }).map(|event| event.key);
        let Some((op, told)) = run.asked(record.id) else { continue };
        if let Some(key) = when(record.invoked) {
            seen.push(((key, 0), ClientEvent::Called(client.number(), op.clone())));
        }
        if let Some((key, told)) = record.returned.and_then(when).zip(told) {
            seen.push(((key, 1), ClientEvent::Answered(client.number(), told.clone())));
        }
    }
    seen.sort_by_key(|&(order, _)| order);
    seen.into_iter().map(|(_, event)| event).collect()
}

/// The number of the first answer that no order of the calls explains, if there is one.
pub fn first_unexplained<P: Protocol>(object: Object<P>, history: &[ClientEvent<P>]) -> Option<usize> {
    let mut rets: Vec<P::Ret> = Vec::new();
    let mut number = |ret: P::Ret| {
        let known = rets.iter().position(|other| *other == ret);
        known.unwrap_or_else(|| {
            rets.push(ret);
            rets.len() - 1
        }) as u32
    };
    let mut orders = Orders::default();
    history.iter().zip(0..).position(|(seen, place)| match seen {
        ClientEvent::Called(client, _) => {
            orders.called(*client, (*client, place));
            false
        }
        ClientEvent::Answered(client, ret) => {
            let ret = number(ret.clone());
            !orders.answered(*client, ret, &mut |contents, (_, place)| match &history[place as usize] {
                ClientEvent::Called(_, op) => number(object(contents, op)),
                ClientEvent::Answered(..) => ret,
            })
        }
    })
}

#[doc(hidden)]
pub use crate::compat::linear::*;
