//! Lazy loading for parts that the initial view does not need. Each is a WebAssembly chunk, fetched when first shown.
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
//! `TABLE` names the static, `table` is the chunk's file name, which must be unique, and `TableProps` is the argument
//! type. The closure must not capture anything or call hooks, though the components that it renders may use hooks.
//!
//! Code that only the closure reaches goes into the chunk. A call from elsewhere pulls that code back into the main
//! module. Unsplit builds (`cargo test`, plain Trunk) fetch nothing.

use std::any::Any;
use std::ptr;
use std::rc::Rc;
use std::sync::OnceLock;

pub use lightcone_protocols::chunk::{Fetching, NotFetched};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::idle::Busy;
use crate::base::parts::retry::Retry;

/// A chunk's entry point, which usually renders HTML.
pub type Draw<P, T = Html> = fn(&P) -> T;

/// A lazily loaded part of the page.
#[derive(Debug)]
pub struct Part<P: 'static, T: 'static = Html> {
    fetch: fn() -> Fetching<Draw<P, T>>,
    here: OnceLock<Draw<P, T>>,
}

impl<P, T> Part<P, T> {
    pub const fn new(fetch: fn() -> Fetching<Draw<P, T>>) -> Part<P, T> {
        Part { fetch, here: OnceLock::new() }
    }

    pub fn get(&self) -> Option<Draw<P, T>> {
        self.here.get().copied()
    }

    /// Loads the chunk if needed, and returns its entry point. Can be called early to prefetch.
    pub async fn fetch(&self) -> Result<Draw<P, T>, NotFetched> {
        match self.here.get() {
            Some(draw) => Ok(*draw),
            None => (self.fetch)().await.map(|draw| *self.here.get_or_init(|| draw)),
        }
    }
}

impl<P: PartialEq + 'static> Part<P> {
    /// Binds the part to its props, for rendering with `Lazy`.
    pub fn with(&'static self, with: P) -> Wanted {
        Wanted(Rc::new(Filled { part: self, with, show: |html| html }))
    }
}

impl<T> Part<(), T> {
    /// Lets `Lazy` load a part that renders nothing itself.
    pub fn unseen(&'static self) -> Wanted {
        Wanted(Rc::new(Filled { part: self, with: (), show: |_| Html::default() }))
    }
}

/// A part and its props. Type-erased, because a generic `Lazy` for each props type would enlarge the initial download
/// considerably.
#[derive(Clone)]
pub struct Wanted(Rc<dyn Drawn>);

impl PartialEq for Wanted {
    fn eq(&self, other: &Wanted) -> bool {
        self.0.is_same(&*other.0)
    }
}

trait Drawn: Any {
    fn is_here(&self) -> bool;
    fn html(&self) -> Option<Html>;
    fn fetch(&self) -> Fetching<()>;
    /// The address of the static `Part`, as its identity.
    fn address(&self) -> usize;
    fn is_same(&self, other: &dyn Drawn) -> bool;
}

struct Filled<P: 'static, T: 'static> {
    part: &'static Part<P, T>,
    with: P,
    show: fn(T) -> Html,
}

impl<P: PartialEq, T> Drawn for Filled<P, T> {
    fn is_here(&self) -> bool {
        self.part.here.get().is_some()
    }

    fn html(&self) -> Option<Html> {
        self.part.here.get().map(|draw| (self.show)(draw(&self.with)))
    }

    fn fetch(&self) -> Fetching<()> {
        let part = self.part;
        Box::pin(async move { part.fetch().await.map(drop) })
    }

    fn address(&self) -> usize {
        ptr::from_ref(self.part).addr()
    }

    fn is_same(&self, other: &dyn Drawn) -> bool {
        let other = (other as &dyn Any).downcast_ref::<Filled<P, T>>();
        other.is_some_and(|other| ptr::eq(self.part, other.part) && self.with == other.with)
    }
}

/// Declares a `Part`, as described in the `lazy` module. The calling crate needs a `split` feature that enables
/// `wasm_split_helpers`.
#[macro_export]
macro_rules! chunk {
    ($(#[$about:meta])* $seen:vis static $part:ident: $chunk:ident($props:ty) $(-> $made:ty)? = $draw:expr;) => {
        $(#[$about])*
        $seen static $part: $crate::base::lazy::Part<$props $(, $made)?> = {
            #[cfg(feature = "split")]
            #[wasm_split_helpers::wasm_split($chunk, fallible)]
            fn enter_chunk() -> Result<$crate::base::lazy::Draw<$props $(, $made)?>, $crate::base::lazy::NotFetched> {
                Ok($draw)
            }
            #[cfg(not(feature = "split"))]
            async fn enter_chunk() -> Result<$crate::base::lazy::Draw<$props $(, $made)?>, $crate::base::lazy::NotFetched> {
                Ok($draw)
            }
            $crate::base::lazy::Part::new(|| Box::pin(enter_chunk()))
        };
    };
}

pub use chunk;

#[derive(Properties, PartialEq)]
pub struct LazyProps {
    pub part: Wanted,
    /// Called once the part is loaded.
    #[prop_or_default]
    pub onload: Callback<()>,
}

/// Loads and renders a part. Shows a loading notice meanwhile, and a retry button on failure.
#[component]
pub fn Lazy(props: &LazyProps) -> Html {
    let part = &props.part.0;
    let came = use_state_eq(|| true);
    // Changing this counter triggers a retry.
    let tries = use_state_eq(|| 0_u32);
    let drawn = use_force_update();
    // Check now rather than in the effect: if another `Lazy` loads the chunk in between, the effect must still trigger
    // a render.
    let is_here = part.is_here();
    use_effect_with(is_here, {
        let onload = props.onload.clone();
        move |&is_here| {
            if is_here {
                onload.emit(());
            }
        }
    });
    use_effect_with((part.address(), *tries), {
        let (part, came) = (part.clone(), came.setter());
        move |_| {
            if !is_here {
                came.set(true);
                let busy = Busy::begin();
                spawn_local(async move {
                    match part.fetch().await {
                        Ok(()) => drawn.force_update(),
                        Err(NotFetched) => came.set(false),
                    }
                    drop(busy);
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
