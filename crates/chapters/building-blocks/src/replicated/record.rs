//! Opaque records that a higher-level protocol writes to a replicated log.

use std::any::Any;
use std::fmt::{self, Debug, Display};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use ecow::EcoString;
use lightcone_sim::hash::PortableHasher;

/// A log entry of a higher-level protocol, type-erased so that the log is compiled only once.
///
/// `Record` is only one pointer wide, because the largest variant of `Command` sets the size of every entry.
#[derive(Clone)]
pub struct Record(Arc<Contents>);

trait Payload: Any + Display + Send + Sync {}

impl<T: Any + Display + Send + Sync> Payload for T {}

struct Contents {
    what: Box<dyn Payload>,
    text: EcoString,
    digest: u64,
    epoch: Option<u64>,
}

impl Record {
    pub fn new<T: Display + Hash + Send + Sync + 'static>(what: T, epoch: Option<u64>) -> Record {
        let text = EcoString::from(what.to_string());
        let mut hasher = PortableHasher::default();
        what.hash(&mut hasher);
        Record(Arc::new(Contents { digest: hasher.finish(), what: Box::new(what), text, epoch }))
    }

    pub fn get<T: 'static>(&self) -> Option<&T> {
        (&*self.0.what as &dyn Any).downcast_ref()
    }

    pub(crate) fn digest(&self) -> u64 {
        self.0.digest
    }

    /// The epoch that determines the entry's colour.
    pub fn epoch(&self) -> Option<u64> {
        self.0.epoch
    }
}

/// The alternate form, `{:#}`, is that of the record's contents.
impl Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if f.alternate() { self.0.what.fmt(f) } else { f.write_str(&self.0.text) }
    }
}

impl Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.text)
    }
}

impl PartialEq for Record {
    fn eq(&self, other: &Record) -> bool {
        self.0.digest == other.0.digest && self.0.text == other.0.text
    }
}

impl Eq for Record {}

impl Hash for Record {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.digest.hash(state);
    }
}
