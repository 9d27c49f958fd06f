//! Id generation on the client.

use lightcone_sim::Ctx;
use lightcone_sim::protocol::Rank;
use serde::{Deserialize, Serialize};

use super::{Ids, State, Variant};

/// Snowflake's layout: 41 bits of milliseconds, 10 of the worker and 12 of a sequence.
const SEQUENCE_BITS: u32 = 12;
const WORKER_BITS: u32 = 10;
const TIME_SHIFT: u32 = WORKER_BITS + SEQUENCE_BITS;
const MS_MAX: i64 = (1 << 41) - 1;
const SEQUENCE_MAX: u64 = (1 << SEQUENCE_BITS) - 1;
pub(super) const WORKERS_MAX: u32 = 1 << WORKER_BITS;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Scheme {
    Sequential,
    Random,
    Flake,
}

impl Ids {
    /// Returns the next id, or `None` if the client must first fetch a block from the counter.
    pub(super) fn generate(
        &self,
        state: &mut State,
        ctx: &mut Ctx<'_, Self>,
    ) -> Result<Option<u64>, &'static str> {
        let id = match self.params.scheme {
            Scheme::Sequential => state.block.next(),
            Scheme::Random => Some(ctx.pick(1 << self.params.bits)),
            Scheme::Flake => Some(self.flake(state.last, ctx)?),
        };
        let Some(id) = id else { return Ok(None) };
        let before = ctx.stable().last;
        if id <= before && self.params.scheme != Scheme::Random {
            state.step_back.get_or_insert((before, id));
        }
        state.last = id;
        ctx.persist(|disk| disk.last = id);
        self.explain(id, ctx);
        Ok(Some(id))
    }

    fn explain(&self, id: u64, ctx: &mut Ctx<'_, Self>) {
        let me = ctx.me();
        let bits = self.params.bits;
        ctx.note(|| match self.params.scheme {
            Scheme::Sequential => format!("{me} takes the id {id} from the block that the counter gave it."),
            Scheme::Random => format!("{me} draws the id {id} at random from {bits} bits, and asks nobody."),
            Scheme::Flake => {
                let [ms, machine, counter] = flake_parts(id);
                format!(
                    "{me} makes an id from its clock ({ms} ms), its name ({machine}) and a counter \
                     ({counter}), and asks nobody."
                )
            }
        });
        ctx.headline(Rank::Step, ("id", me, id), || match self.params.scheme {
            Scheme::Sequential => format!("{me} takes id {id}: from the counter"),
            Scheme::Random if bits <= 16 => {
                format!("{me} draws id {id}: at random, out of {}", 1_u32 << bits)
            }
            Scheme::Random => format!("{me} draws id {id}: {bits} random bits"),
            Scheme::Flake => {
                format!(
                    "{me} makes id {}: from a time ({} ms), name and counter",
                    self.text(id),
                    id >> TIME_SHIFT
                )
            }
        });
    }

    fn flake(&self, last: u64, ctx: &Ctx<'_, Self>) -> Result<u64, &'static str> {
        let ms = (ctx.now() / 1_000_000).clamp(1, MS_MAX) as u64;
        let last_ms = last >> TIME_SHIFT;
        if ms < last_ms && self.params.variant != Variant::NoGuard {
            Err("refused: the clock has stepped back")
        } else if ms != last_ms {
            Ok((ms << TIME_SHIFT) | (u64::from(ctx.me().number()) << SEQUENCE_BITS))
        } else if last & SEQUENCE_MAX == SEQUENCE_MAX {
            // Snowflake waits for the next millisecond instead.
            Err("refused: this millisecond has no ids left")
        } else {
            Ok(last + 1)
        }
    }

    /// Formats an id. A flake id shows its parts: `120.c1.0`.
    pub(super) fn text(&self, id: u64) -> String {
        if self.params.scheme != Scheme::Flake {
            return id.to_string();
        }
        flake_parts(id).join(".")
    }
}

/// A flake id's time in milliseconds, its machine, and its counter.
pub(super) fn flake_parts(id: u64) -> [String; 3] {
    let worker = (id >> SEQUENCE_BITS) % u64::from(WORKERS_MAX);
    [(id >> TIME_SHIFT).to_string(), format!("c{}", worker + 1), (id & SEQUENCE_MAX).to_string()]
}
