//! Sequential specifications of objects.

use std::hash::Hash;

use serde_json::Value;

/// A sequential type: all that it takes to judge histories of one's own objects.
///
/// ```
/// use lightcone_check::linear::{Answer, Sequential, hold};
/// use lightcone_check::{Budget, History, Model, OpStatus, Operation};
/// use serde_json::Value;
///
/// /// A machine at the baker's: each `take` gets the next number.
/// struct Tickets;
///
/// impl Sequential for Tickets {
///     /// The next number.
///     type State = u64;
///     /// The number that was got, if anybody knows.
///     type Call = Option<u64>;
///
///     fn begin(&self, _: Option<&Value>) -> Result<u64, String> {
///         Ok(1)
///     }
///     fn call(&self, f: &str, _: &Value, answer: Answer<'_>) -> Result<Option<Option<u64>>, String> {
///         match (f, answer) {
///             ("take", Answer::Told(number)) if number.is_u64() => Ok(Some(number.as_u64())),
///             ("take", Answer::Unknown) => Ok(Some(None)),
///             ("take", Answer::Failed) => Ok(None),
///             _ => Err("there is only `take`, and it returns a number".to_owned()),
///         }
///     }
///     fn apply(&self, next: &u64, got: &Option<u64>) -> Option<u64> {
///         got.is_none_or(|got| got == *next).then_some(next + 1)
///     }
/// }
///
/// // Two customers, one after the other, and both are told that they are first.
/// let take = |process, began: u32| Operation {
///     index: began.into(),
///     process,
///     f: "take".into(),
///     key: None,
///     asked: Value::Null,
///     told: 1.into(),
///     outcome: OpStatus::Ok,
///     began,
///     ended: Some(began + 1),
/// };
/// let history = History {
///     operations: vec![take(0, 0), take(1, 2)],
///     processes: vec!["ada".into(), "bob".into()],
///     times: vec![None; 4],
/// };
/// let verdict = hold(&history, &Tickets, Model::Linearizable, None, Budget::default())?;
/// assert_eq!(verdict.holds(), Some(false));
/// # Ok::<(), lightcone_check::BadHistory>(())
/// ```
pub trait Sequential {
    /// What it holds between two calls.
    type State: Clone + Eq + Hash;
    /// A call together with what it returned, as far as that is known.
    type Call: Eq + Hash;

    /// What it holds at the beginning; `None`: what is usual. An error says what would be right.
    fn begin(&self, initial: Option<&Value>) -> Result<Self::State, String>;

    /// An operation of a history as a call. `None` if it neither changes anything nor tells anything: a read to which nobody
    /// knows the answer. An error says what would be right.
    fn call(&self, f: &str, argument: &Value, answer: Answer<'_>) -> Result<Option<Self::Call>, String>;

    /// What the object holds after a call; `None` if the call cannot have returned what it did.
    fn apply(&self, state: &Self::State, call: &Self::Call) -> Option<Self::State>;

    /// Facts known about a call before its place in the order is fixed. It makes judging faster and changes no verdict.
    fn hint(&self, _: &Self::Call) -> Hint<Self::State> {
        Hint::default()
    }

    /// Whether calls with [`StateAfter::More`] can lead from one state to another: whether a text can grow into another. It makes
    /// judging faster and changes no verdict.
    fn leads(&self, _from: &Self::State, _to: &Self::State) -> bool {
        true
    }

    /// Bytes that a state takes, about.
    fn size(&self, _: &Self::State) -> usize {
        size_of::<Self::State>()
    }
}

/// What became of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer<'a> {
    /// It was done and returned this.
    Told(&'a Value),
    /// It was refused and changed nothing.
    Failed,
    /// Nobody knows: it may be done at any time, or never.
    Unknown,
}

/// Facts about a call that hold in every state of the object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint<S> {
    /// The only state in which it can have returned what it did.
    pub needs: Option<S>,
    /// What it leaves.
    pub leaves: StateAfter<S>,
}

/// What a call leaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StateAfter<S> {
    /// That depends.
    Any,
    /// What there was and something more; it can always be done.
    More,
    /// What there was with one thing more, in an object where what comes in first comes out first. This is the state that holds
    /// that thing alone; nothing is in it at the beginning.
    In(S),
    /// What there was without its first thing, in the same way; `None`: nobody knows what that was.
    Out(Option<S>),
    /// What there was.
    Same,
    /// This.
    This(S),
    /// This, or what there was.
    Maybe(S),
}

impl<S> Default for Hint<S> {
    fn default() -> Hint<S> {
        Hint { needs: None, leaves: StateAfter::Any }
    }
}
