//! A core: its cache, and the instruction that it runs.

use lightcone_kit::client::{Call, Calls};
use lightcone_sim::protocol::{Ctx, Event};
use lightcone_sim::sorted::Map;

use super::{Address, Data, Intent, MEMORY, Mesi, Mode, Msg, Op, Params, Variant};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Core {
    calls: Calls<Op>,
    pub(super) cache: Map<Address, (Mode, Data)>,
    /// Invalid lines with their last contents, for the picture.
    pub(super) invalidated: Map<Address, Data>,
    /// The value that the current increment loaded, which its compare-and-swap expects to find.
    expected: Option<u32>,
    is_computing: bool,
    has_missed: bool,
    /// The number of compare-and-swaps, including failed ones.
    pub(super) attempts: u64,
    pub(super) failed: u64,
    /// The first lost update: the address and value that an increment overwrote after loading a different value.
    pub(super) overwritten: Option<(Address, u32)>,
}

impl Core {
    pub(super) fn new() -> Core {
        Core {
            calls: Calls::new(MEMORY),
            cache: Map::new(),
            invalidated: Map::new(),
            expected: None,
            is_computing: false,
            has_missed: false,
            attempts: 0,
            failed: 0,
            overwritten: None,
        }
    }

    pub(super) fn on(&mut self, params: &Params, event: Event<'_, Mesi>, ctx: &mut Ctx<'_, Mesi>) {
        match event {
            Event::Op { id, op, .. } => self.calls.submit(Call { id, op, at: None }),
            Event::Timer(()) => self.is_computing = false,
            Event::Message { msg: Msg::Grant(line, mode, data), .. } => {
                self.cache.insert(*line, (*mode, data.clone()));
                self.invalidated.remove(line);
                self.has_missed = false;
                ctx.send(MEMORY, Msg::Done(*line));
            }
            Event::Message { msg: &Msg::Snoop(line, intent), .. } => self.on_snoop(line, intent, ctx),
            Event::Message { .. } => {}
        }
        while self.step(params, ctx) {}
    }

    fn on_snoop(&mut self, line: Address, intent: Intent, ctx: &mut Ctx<'_, Mesi>) {
        let Some((mode, data)) = self.cache.remove(&line) else {
            return ctx.send(MEMORY, Msg::Released(line, None));
        };
        ctx.send(MEMORY, Msg::Released(line, (mode == Mode::Modified).then(|| data.clone())));
        if intent == Intent::Read {
            self.cache.insert(line, (Mode::Shared, data));
        } else {
            self.invalidated.insert(line, data);
        }
    }

    /// Runs the current instruction as far as the cache allows. Returns true if it completed.
    fn step(&mut self, params: &Params, ctx: &mut Ctx<'_, Mesi>) -> bool {
        self.calls.start_next();
        let Some(&Call { id, op, .. }) = self.calls.current() else { return false };
        if self.is_computing || self.has_missed {
            return false;
        }
        let (Op::Load(address) | Op::Store(address, _) | Op::Increment(address)) = op;
        let (me, line) = (ctx.me(), address.line(params));
        let intent =
            if matches!(op, Op::Store(..)) || self.expected.is_some() { Intent::Own } else { Intent::Read };
        let hit =
            self.cache.get_mut(&line).filter(|(mode, _)| intent == Intent::Read || *mode != Mode::Shared);
        let Some((mode, data)) = hit else {
            self.has_missed = true;
            ctx.send(MEMORY, Msg::Request(line, intent));
            return false;
        };
        let found = data.get(&address).copied().unwrap_or(0);
        let value = match (op, self.expected.take()) {
            (Op::Load(_), _) => found,
            (Op::Store(_, value), _) => value,
            (Op::Increment(_), Some(expected))
                if expected == found || params.variant == Variant::PlainStore =>
            {
                self.attempts += 1;
                self.overwritten = self.overwritten.or((expected != found).then_some((address, found)));
                expected.wrapping_add(1)
            }
            (Op::Increment(_), expected) => {
                if let Some(expected) = expected {
                    ctx.note(|| {
                        format!("{me}'s compare-and-swap fails: {address} is {found}, not {expected}.")
                    });
                    self.attempts += 1;
                    self.failed += 1;
                }
                (self.expected, self.is_computing) = (Some(found), true);
                ctx.set_timer_after((), params.work);
                return false;
            }
        };
        if intent == Intent::Own {
            *mode = Mode::Modified;
            data.insert(address, value);
        }
        self.calls.finish();
        ctx.reply(id, value);
        true
    }
}
