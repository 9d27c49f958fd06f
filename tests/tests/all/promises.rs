//! Tests of API guarantees from the first release, beyond names and hashes.

use std::iter::FusedIterator;

use lightcone_sim::Cursor;
use lightcone_sim::ids::Nodes;
use lightcone_sim::protocol::{Ctx, Event, Protocol};
use lightcone_sim::run::Run;
use lightcone_sim::sorted::Map;

/// A protocol whose parameters are not a JSON object.
struct Plain(u32);

impl Protocol for Plain {
    type Params = u32;
    type State = ();
    type Stable = ();
    type Msg = ();
    type Timer = ();
    type Op = String;
    type Ret = String;

    const NAME: &'static str = "plain";
    const TITLE: &'static str = "Plain";
    const SUMMARY: &'static str = "It does nothing.";

    fn new(params: u32, _: Nodes) -> Result<Plain, String> {
        Ok(Plain(params + 1))
    }

    fn boot(&self, _: &mut Ctx<'_, Plain>) {}

    fn on(&self, (): &mut (), _: Event<'_, Plain>, _: &mut Ctx<'_, Plain>) {}
}

#[test]
fn parameters_that_are_no_object_have_their_default() {
    assert_eq!(Run::<Plain>::start(Plain::scenario(None)).unwrap().protocol().0, 1);
}

#[test]
fn the_iterator_of_a_map_is_fused() {
    fn twice_past_the_end(mut pairs: impl FusedIterator) -> bool {
        pairs.by_ref().count() == 1 && pairs.next().is_none() && pairs.next().is_none()
    }
    assert!(twice_past_the_end(Map::from([(1, 2)]).iter()));
}

// A compile-time check that these types stay `Send + Sync`.
const _: () = {
    const fn crosses_threads<T: Send + Sync>() {}
    crosses_threads::<Ctx<'static, Plain>>();
    crosses_threads::<Cursor<Plain>>();
};
