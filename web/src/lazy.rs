//! Parts of the page that the first view does without: each is fetched, as a chunk of WebAssembly, when it is first shown.
//!
//! ```ignore
//! lazy::chunk! {
//!     /// The table.
//!     static TABLE: table(TableProps) = |props| html! { <Table ..props.clone() /> };
//! }
//!
//! html! { <Lazy part={TABLE.with(props)} /> }
//! ```
//!
//! The first name is how it is called here, the second the name of its file, unique on the page; then what it is drawn
//! from, and what draws it, which captures nothing and uses no hooks itself: components that it shows may. All that only
//! this function reaches lies in the chunk: a call from anywhere else would bring it back into the main module. Where the
//! page is built in one piece (`cargo test`, plain Trunk), nothing is fetched and the part is drawn at once.

use std::any::Any;
use std::ptr;
use std::rc::Rc;
use std::sync::OnceLock;

pub use lightcone_protocols::chunk::{Fetching, NotFetched};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::parts::retry::Retry;

/// Draws a part of the page, or makes something else that the first view does without.
pub type Draw<P, T = Html> = fn(&P) -> T;

/// A part of the page that comes by itself.
#[derive(Debug)]
pub struct Part<P: 'static, T: 'static = Html> {
    fetch: fn() -> Fetching<Draw<P, T>>,
    here: OnceLock<Draw<P, T>>,
}

impl<P, T> Part<P, T> {
    /// A part that is had like this; [`chunk!`] says how.
    pub const fn new(fetch: fn() -> Fetching<Draw<P, T>>) -> Part<P, T> {
        Part { fetch, here: OnceLock::new() }
    }

    /// It, if it is here.
    pub fn get(&self) -> Option<Draw<P, T>> {
        self.here.get().copied()
    }

    /// Fetches it, unless it is here. Ahead of need, that may spare the reader the wait.
    pub async fn fetch(&self) -> Result<Draw<P, T>, NotFetched> {
        match self.here.get() {
            Some(draw) => Ok(*draw),
            None => (self.fetch)().await.map(|draw| *self.here.get_or_init(|| draw)),
        }
    }
}

impl<P: PartialEq + 'static> Part<P> {
    /// The part as it is drawn from this.
    pub fn with(&'static self, with: P) -> Wanted {
        Wanted(Rc::new(Filled { part: self, with }))
    }
}

/// A part with what it is drawn from. It does not tell its type: a component for each type of these would be a good part of
/// what the first view transfers.
#[derive(Clone)]
pub struct Wanted(Rc<dyn Drawn>);

impl PartialEq for Wanted {
    fn eq(&self, other: &Wanted) -> bool {
        self.0.is_same(&*other.0)
    }
}

trait Drawn: Any {
    fn is_here(&self) -> bool;
    /// The part, if it is here.
    fn html(&self) -> Option<Html>;
    fn fetch(&self) -> Fetching<()>;
    /// Which part it is.
    fn address(&self) -> usize;
    fn is_same(&self, other: &dyn Drawn) -> bool;
}

struct Filled<P: 'static> {
    part: &'static Part<P>,
    with: P,
}

impl<P: PartialEq + 'static> Drawn for Filled<P> {
    fn is_here(&self) -> bool {
        self.part.here.get().is_some()
    }

    fn html(&self) -> Option<Html> {
        self.part.here.get().map(|draw| draw(&self.with))
    }

    fn fetch(&self) -> Fetching<()> {
        let part = self.part;
        Box::pin(async move { part.fetch().await.map(drop) })
    }

    fn address(&self) -> usize {
        ptr::from_ref(self.part).addr()
    }

    fn is_same(&self, other: &dyn Drawn) -> bool {
        let other = (other as &dyn Any).downcast_ref::<Filled<P>>();
        other.is_some_and(|other| ptr::eq(self.part, other.part) && self.with == other.with)
    }
}

/// Makes a [`Part`]; see the head of this module. The crate that uses it needs a feature `split` and, with that,
/// `wasm_split_helpers`.
#[macro_export]
macro_rules! chunk {
    ($(#[$about:meta])* $seen:vis static $part:ident: $chunk:ident($props:ty) $(-> $made:ty)? = $draw:expr;) => {
        $(#[$about])*
        $seen static $part: $crate::lazy::Part<$props $(, $made)?> = {
            #[cfg(feature = "split")]
            #[wasm_split_helpers::wasm_split($chunk, fallible)]
            fn enter_chunk() -> Result<$crate::lazy::Draw<$props $(, $made)?>, $crate::lazy::NotFetched> {
                Ok($draw)
            }
            #[cfg(not(feature = "split"))]
            async fn enter_chunk() -> Result<$crate::lazy::Draw<$props $(, $made)?>, $crate::lazy::NotFetched> {
                Ok($draw)
            }
            $crate::lazy::Part::new(|| Box::pin(enter_chunk()))
        };
    };
}

pub use crate::chunk;

/// Properties of [`Lazy`].
#[derive(Properties, PartialEq)]
pub struct LazyProps {
    /// What to show.
    pub part: Wanted,
}

/// Shows a part of the page once it is here. Until then it says that it is on its way, and if it did not come, that, with
/// a way to try again.
#[component]
pub fn Lazy(props: &LazyProps) -> Html {
    let part = &props.part.0;
    let came = use_state_eq(|| true);
    // How often it was tried; it only has to differ from before.
    let tries = use_state_eq(|| 0_u32);
    let drawn = use_force_update();
    use_effect_with((part.address(), *tries), {
        let (part, came) = (part.clone(), came.setter());
        move |_| {
            if !part.is_here() {
                came.set(true);
                spawn_local(async move {
                    match part.fetch().await {
                        Ok(()) => drawn.force_update(),
                        Err(NotFetched) => came.set(false),
                    }
                });
            }
        }
    });
    if let Some(html) = part.html() {
        return html;
    }
    let again = {
        let tries = tries.clone();
        Callback::from(move |_: MouseEvent| tries.set(*tries + 1))
    };
    html! {
        <div class="lazy">
            <p class="small" role="status" hidden={!*came}>{ "Loading…" }</p>
            <div role="alert" hidden={*came}>
                <p>{ "This part of the page could not be loaded. Your run is unchanged." }</p>
                <div>{ (!*came).then(|| html! { <Retry {again} /> }) }</div>
            </div>
        </div>
    }
}
