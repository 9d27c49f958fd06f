//! What programs could rely on in the first release, beside names and hashes.

use std::iter::FusedIterator;

use lightcone_sim::Cursor;
use lightcone_sim::ids::Nodes;
use lightcone_sim::protocol::{Ctx, Event, Protocol};
use lightcone_sim::run::Run;
use lightcone_sim::sorted::Map;

/// A protocol whose parameters are no JSON object.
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

// The compiler checks these.
const _: () = {
    const fn crosses_threads<T: Send + Sync>() {}
    crosses_threads::<Ctx<'static, Plain>>();
    crosses_threads::<Cursor<Plain>>();
};
const _: fn(&Map<u8, u8>) -> Box<dyn FusedIterator<Item = (&u8, &u8)> + '_> = |map| Box::new(map.iter());
