//! The public handles to a state space, with and without the protocol's type.

use std::any::Any;
use std::marker::PhantomData;

use lightcone_sim::exploration::explored::{Explored, World};
use lightcone_sim::protocol::start_session;
use lightcone_sim::{NodeId, Nodes};

use super::{StateSpace, TooBig};
use crate::assumptions::{AnyAssumptions, Assumptions, Network, Ticks, Watched};
use crate::choice::Intervention;
use crate::played::Runs;
use crate::start::{AnyStart, Start};
use crate::typed::{AnyModel, Typed};

const OWN_MODEL: &str = "a space has the model of its own protocol";

/// The state space of a protocol under given assumptions, with the node states and steps computed so far.
pub struct Space<P: Explored> {
    any: AnySpace,
    protocol: PhantomData<fn() -> P>,
}

/// A [`Space`] without its protocol's type. Code that uses it is compiled once for all protocols.
pub struct AnySpace(pub(crate) Box<StateSpace>);

impl AnySpace {
    /// See [`Space::new`].
    pub fn new(model: AnyModel, assumptions: AnyAssumptions) -> Result<AnySpace, TooBig> {
        StateSpace::new(model, assumptions).map(|states| AnySpace(Box::new(states)))
    }

    /// See [`Space::begin_at`]. `start` must come from a run of this space's protocol.
    pub fn begin_at(&mut self, start: AnyStart) {
        assert!(!self.0.rules.is_synchronous, "a synchronous network cannot begin at a moment of a run");
        self.0.begin_at(start);
    }

    /// See [`Space::assume_synchrony`].
    pub fn assume_synchrony(&mut self) -> Result<(), TooBig> {
        let rules = &mut self.0.rules;
        let refused = |why: &str| Err(TooBig(format!("no synchronous network: {why}")));
        if self.0.start.is_some() {
            let why = "a synchronous network can be assumed only from the start. Search from the start, or let messages be late";
            return Err(TooBig(why.to_owned()));
        }
        if rules.ticks.is_some() {
            return refused("clocks advance by themselves here (`ticks`)");
        }
        if rules.network == Network::Set {
            return refused(
                "a message that may arrive any number of times stays under way for ever. Choose another network",
            );
        }
        if rules.idle_waits {
            return refused("messages that change nothing would stay under way (`idle=0`)");
        }
        rules.is_synchronous = true;
        Ok(())
    }
}

impl<P: Explored> From<Space<P>> for AnySpace {
    fn from(space: Space<P>) -> AnySpace {
        space.any
    }
}

impl<P: Explored> Space<P> {
    /// Fails if the assumptions exceed the explorer's limits.
    pub fn new(protocol: P, assumptions: Assumptions<P>) -> Result<Space<P>, TooBig> {
        let Assumptions { nodes, network, budgets, ops, watched, idle_waits, ticks, narrowed } = assumptions;
        let model = AnyModel::with_ops(protocol, nodes, narrowed, Runs::of::<P>(start_session::<P>), ops);
        let any = AnySpace::new(model, AnyAssumptions { network, budgets, watched, idle_waits, ticks })?;
        Ok(Space { any, protocol: PhantomData })
    }

    fn typed(&self) -> &Typed<P> {
        let model: &dyn Any = &*self.any.0.model;
        model.downcast_ref().expect(OWN_MODEL)
    }

    pub(crate) fn states(&self) -> &StateSpace {
        &self.any.0
    }

    pub(crate) fn states_mut(&mut self) -> &mut StateSpace {
        &mut self.any.0
    }

    pub fn watched(&self) -> &Watched {
        &self.states().tables.watched
    }

    pub fn nodes(&self) -> Nodes {
        self.states().tables.nodes
    }

    pub fn network(&self) -> Network {
        self.states().rules.network
    }

    pub fn ticks(&self) -> Option<Ticks> {
        self.states().rules.ticks
    }

    pub fn protocol(&self) -> &P {
        &self.typed().protocol
    }

    /// Makes the search start from a point in a run instead of from boot.
    ///
    /// # Panics
    /// Panics if called after [`Space::assume_synchrony`], which requires starting from boot.
    pub fn begin_at(&mut self, start: Start<P>) {
        self.any.begin_at(start.any);
    }

    /// Assumes a synchronous network: a message, and all messages that it triggers, arrive before any timer fires that
    /// was set after the send. Call this before the search begins.
    ///
    /// Time advances only while no message is in flight, and a timer may fire once time has advanced since it was set.
    /// Timer durations are ignored, and the nodes' clocks stand still.
    ///
    /// Fails if the search starts mid-run, uses `ticks`, or lets messages stay in flight forever.
    pub fn assume_synchrony(&mut self) -> Result<(), TooBig> {
        self.any.assume_synchrony()
    }

    /// Decodes a state for inspection.
    pub fn world(&self, state: &[u32]) -> World<'_, P> {
        let states = self.states();
        self.typed().world(states.locals(state), &states.milestones(state))
    }

    /// Returns the sender, receiver and payload of a `Deliver` action, or `None` for any other action.
    pub fn letter(&self, deed: Intervention) -> Option<(NodeId, NodeId, &P::Msg)> {
        let Intervention::Deliver(message) = deed else { return None };
        let envelope = self.typed().envelope(message);
        Some((envelope.from, envelope.to, &envelope.msg))
    }

    pub fn words(&self, deed: Intervention) -> String {
        self.states().words(deed)
    }
}
