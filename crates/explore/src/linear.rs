//! An incremental linearizability checker.
//!
//! The checker tracks every possible linearization of the calls so far, each as the object's state plus the results of
//! pending calls that have already taken effect. A call takes effect only when a response requires it, so histories
//! with the same possible futures share one representation. A response that leaves no linearization is a violation
//! (after Wing and Gong, *Testing and Verifying Concurrent Objects*, 1993, and Lowe, *Testing for Linearizability*,
//! 2017, "just-in-time linearization").

use std::collections::{BTreeMap, BTreeSet};

use lightcone_sim::exploration::explored::{Contents, Object};
use lightcone_sim::ids::EventId;
use lightcone_sim::{Protocol, Run};

/// A call: the number of its client, and a number by which `Perform` looks up its operation.
pub(crate) type Call = (u16, u32);

/// Applies a call to the object, and returns the interned result.
pub(crate) type Perform<'a> = dyn FnMut(&mut Contents, Call) -> u32 + 'a;

/// The state after one possible linearization.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Order {
    contents: Contents,
    /// The result of each client's pending call, if that call has already taken effect.
    done: BTreeMap<u16, u32>,
}

/// All linearizations that are consistent with the responses so far.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Orders {
    /// Each client's pending call.
    calls: BTreeMap<u16, Call>,
    orders: BTreeSet<Order>,
    /// The first (client, result) that no linearization explains.
    refused: Option<(u16, u32)>,
}

impl Default for Orders {
    fn default() -> Orders {
        Orders { calls: BTreeMap::new(), orders: BTreeSet::from([Order::default()]), refused: None }
    }
}

impl Orders {
    pub fn called(&mut self, client: u16, call: Call) {
        self.calls.insert(client, call);
    }

    /// Records the response to a client's call. Returns whether the history is still linearizable.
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

    pub fn refused(&self) -> Option<&(u16, u32)> {
        self.refused.as_ref()
    }
}

/// An invocation or a response, with the number of its client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientEvent<P: Protocol> {
    Called(u16, P::Op),
    Answered(u16, P::Ret),
}

/// Returns the invocations and responses of a run, in order.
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

/// Returns the index of the first response that makes the history non-linearizable, if any.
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
    history.iter().zip(0..).position(|(seen, index)| match seen {
        ClientEvent::Called(client, _) => {
            orders.called(*client, (*client, index));
            false
        }
        ClientEvent::Answered(client, ret) => {
            let ret = number(ret.clone());
            !orders.answered(*client, ret, &mut |contents, (_, index)| match &history[index as usize] {
                ClientEvent::Called(_, op) => number(object(contents, op)),
                ClientEvent::Answered(..) => ret,
            })
        }
    })
}
