//! Sequential specifications of objects.

use std::hash::Hash;

use serde_json::Value;

/// The sequential specification of a data type. Implement it to check histories of your own objects.
///
/// ```
/// use lightcone_check::linear::{Answer, Sequential, hold};
/// use lightcone_check::{Budget, History, Model, Operation, OpStatus};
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
    /// The object's state between two calls.
    type State: Clone + Eq + Hash;
    /// A call, together with its result if that is known.
    type Call: Eq + Hash;

    /// Returns the initial state, or the type's default if `initial` is `None`. An error message should describe the
    /// expected form.
    fn begin(&self, initial: Option<&Value>) -> Result<Self::State, String>;

    /// Converts an operation into a call. Returns `None` if the operation neither changes nor reveals the state, such
    /// as a read without a response. An error message should describe the expected form.
    fn call(&self, f: &str, argument: &Value, answer: Answer<'_>) -> Result<Option<Self::Call>, String>;

    /// Returns the state after a call, or `None` if the call's result is impossible in `state`.
    fn apply(&self, state: &Self::State, call: &Self::Call) -> Option<Self::State>;

    /// Returns facts about a call that hold in every state. Only speeds up the search, and changes no verdict.
    fn hint(&self, _: &Self::Call) -> Hint<Self::State> {
        Hint::default()
    }

    /// Returns whether calls with [`StateAfter::More`] can lead from one state to another, as appends extend a string.
    /// Only speeds up the search, and changes no verdict.
    fn leads(&self, _from: &Self::State, _to: &Self::State) -> bool {
        true
    }

    /// Returns the approximate size of a state in bytes.
    fn size(&self, _: &Self::State) -> usize {
        size_of::<Self::State>()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer<'a> {
    /// The operation succeeded with this result.
    Told(&'a Value),
    /// The operation failed and changed nothing.
    Failed,
    /// The operation may take effect at any time, or never.
    Unknown,
}

/// Facts about a call that hold in every state of the object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint<S> {
    /// The only state in which the call's result is possible, if there is just one.
    pub needs: Option<S>,
    pub leaves: StateAfter<S>,
}

/// The effect of a call on the state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StateAfter<S> {
    /// The effect is unspecified.
    Any,
    /// Adds to the state, as an append does. Valid in every state.
    More,
    /// Enqueues an element in an initially empty FIFO queue. The element is represented as a queue state that contains
    /// nothing else.
    In(S),
    /// Dequeues from a FIFO queue. Holds the dequeued element as a one-element queue state, or `None` if the result is
    /// unknown.
    Out(Option<S>),
    Same,
    /// Sets the state to this value.
    This(S),
    /// Either sets the state to this value or leaves it unchanged.
    Maybe(S),
}

impl<S> Default for Hint<S> {
    fn default() -> Hint<S> {
        Hint { needs: None, leaves: StateAfter::Any }
    }
}
