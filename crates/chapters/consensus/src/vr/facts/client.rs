//! The client's facts (§4).

use lightcone_building_blocks::replicated::Serial;
use lightcone_sim::NodeId;
use lightcone_sim::protocol::fact::{Fact, Teller};

use crate::vr::Vr;

pub(in crate::vr) enum ClientFact {
    IgnoresReply { serial: Serial },
    HasAnswer { primary: NodeId },
    Renumbers { serial: Serial, latest: Serial },
    AsksAll,
}

impl Fact<Vr> for ClientFact {
    fn tell(self, to: &mut Teller<'_, Vr>) {
        let me = to.me();
        match self {
            Self::IgnoresReply { serial } => {
                to.decision(|| format!("{me} ignores it: request {serial} is over."))
            }
            Self::HasAnswer { primary } => {
                to.decision(|| format!("{me} has its answer, and remembers that {primary} is the primary."))
            }
            Self::Renumbers { serial, latest } => to.decision(|| {
                format!("{me} has used number {serial} before, and asks again with one above {latest}.")
            }),
            Self::AsksAll => to.decision(|| {
                format!("{me} has no answer. There may be another primary, so it asks all replicas (VR Revisited, §4.1).")
            }),
        }
    }
}
