//! Shares a long computation among web workers, one for each core, up to a limit.
//!
//! A [`Plan`] consists of numbered pieces that share nothing. The page gives a worker a piece, and then asks it again
//! and again to work for a moment. Each answer is the piece's whole state, as JSON. So a piece can begin again
//! elsewhere: if a worker fails, another takes its piece. Once no worker is left, the page's own thread tries the
//! remaining pieces in short slices.
//!
//! Each worker runs another instance of the page's WebAssembly program (`crates/tools/xtask/src/worker.js`).

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ops::Range;
use std::pin::pin;

use futures_util::future::{Either, join_all, select};
use gloo::timers::future::TimeoutFuture;
use gloo::utils::window;
use js_sys::Promise;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

use crate::base::dom;
use crate::base::hooks::media;
use crate::base::lazy::Part;
use crate::base::task::pause;

/// Each worker has its own copy of the program's memory, and a browser ends a tab that takes too much.
const MAX_WORKERS: usize = 8;
/// The limit on a phone or tablet, which reports as many cores as a laptop, but allows a tab far less memory.
const MAX_WORKERS_ON_PHONE: usize = 3;
/// The time for which a worker works before it answers.
const WORKER_SLICE_MS: f64 = 100.0;
const WATCH_INTERVAL_MS: u32 = 150;
/// The timeout for a worker to fetch its code. Without it, a stalled download would hold up work that the page can do
/// alone.
const START_LIMIT_MS: u32 = 10_000;

/// A computation, as the page sees it.
pub trait Plan {
    type Run: Piece;

    /// The numbers of the pieces that may still affect the result. The range is empty once the result is known.
    fn open(&self) -> Range<usize>;
    fn input(&self, number: usize) -> <Self::Run as Piece>::Input;
    fn record(&mut self, number: usize, state: <Self::Run as Piece>::State);

    /// Whether the pieces should end at once, with what they have.
    fn is_cancelled(&self) -> bool {
        false
    }
}

/// A piece under way, in a worker or in the page.
pub trait Piece: Sized + 'static {
    type Input: Serialize + DeserializeOwned;
    type State: Serialize + DeserializeOwned;

    /// The chunk that a worker loads to run this kind of piece. Its entry point is [`start`] for this type.
    const CHUNK: Chunk;

    /// Fetches the protocol's code, and begins. `None` if the code cannot be had.
    fn start(input: Self::Input) -> impl Future<Output = Option<Self>>;
    fn is_over(&self) -> bool;
    /// Does a little work. If the plan `is_cancelled`, ends instead.
    fn step(&mut self, is_cancelled: bool);
    fn state(&self) -> Self::State;
}

/// The name of a kind of piece, and the chunk that starts such pieces.
pub type Chunk = (&'static str, &'static Part<String, Starting>);

/// A piece whose type is erased. It takes the length of a slice and [`Plan::is_cancelled`], and returns JSON.
type Slicer = Box<dyn FnMut(f64, bool) -> Option<String>>;
pub type Starting = std::pin::Pin<Box<dyn Future<Output = Option<Slicer>>>>;

#[derive(Serialize, Deserialize)]
struct Request {
    /// If set, the worker drops its current piece and starts this one: the name of its kind, and its input as JSON.
    begins: Option<(String, String)>,
    is_cancelled: bool,
}

#[derive(Serialize, Deserialize)]
struct Answer<State> {
    state: State,
    is_over: bool,
}

/// Begins a piece from its input in JSON.
pub fn start<P: Piece>(input: &str) -> Starting {
    let input = serde_json::from_str(input);
    Box::pin(async {
        let mut piece = P::start(input.ok()?).await?;
        let slicer =
            move |ms, is_cancelled| serde_json::to_string(&work_for(ms, &mut piece, is_cancelled)).ok();
        Some(Box::new(slicer) as Slicer)
    })
}

fn work_for<P: Piece>(ms: f64, piece: &mut P, is_cancelled: bool) -> Answer<P::State> {
    let end = dom::ms() + ms;
    while !piece.is_over() && dom::ms() < end {
        piece.step(is_cancelled);
    }
    Answer { state: piece.state(), is_over: piece.is_over() }
}

/// A worker's answer to a request of the page. `None` makes the page end the worker.
pub async fn answer(request: &str, chunks: &[Chunk]) -> Option<String> {
    thread_local! {
        static PIECE: RefCell<Option<Slicer>> = const { RefCell::new(None) };
    }

    let Request { begins, is_cancelled } = serde_json::from_str(request).ok()?;
    // Answer a piece's first request without doing any work, so that the page's `START_LIMIT_MS` applies only to
    // starting, and not to a slow step.
    let ms = if begins.is_some() { 0.0 } else { WORKER_SLICE_MS };
    if let Some((kind, input)) = begins {
        PIECE.take();
        let (_, chunk) = chunks.iter().find(|(name, _)| *name == kind)?;
        PIECE.set(chunk.fetch().await.ok()?(&input).await);
    }
    PIECE.with_borrow_mut(|piece| piece.as_mut()?(ms, is_cancelled))
}

#[wasm_bindgen]
extern "C" {
    type Handle;

    #[wasm_bindgen(catch, js_name = LIGHTCONE_WORKER)]
    fn start_worker() -> Result<Handle, JsValue>;

    #[wasm_bindgen(catch, method)]
    fn ask(handle: &Handle, module: &JsValue, request: &str) -> Result<Promise, JsValue>;

    #[wasm_bindgen(method)]
    fn terminate(handle: &Handle);
}

/// Dropping a worker ends it, also in the middle of a step.
struct Worker(Handle);

impl Drop for Worker {
    fn drop(&mut self) {
        self.0.terminate();
    }
}

impl Worker {
    async fn ask<State: DeserializeOwned>(&self, request: &Request) -> Option<Answer<State>> {
        let promise = self.0.ask(&wasm_bindgen::module(), &serde_json::to_string(request).ok()?).ok()?;
        serde_json::from_str(&JsFuture::from(promise).await.ok()?.as_string()?).ok()
    }
}

/// Works on a plan until it has no open piece, and shows its progress several times a second. Returns `None` if the
/// plan ceases to be wanted.
pub async fn run<P: Plan>(plan: &mut P, is_wanted: impl Fn() -> bool, show: impl Fn(&P)) -> Option<()> {
    let plan = RefCell::new(plan);
    let working = pin!(async {
        in_workers(&plan).await;
        in_own_thread(&plan).await;
    });
    let watching = pin!(async {
        while is_wanted() && !plan.borrow().open().is_empty() {
            show(&plan.borrow());
            TimeoutFuture::new(WATCH_INTERVAL_MS).await;
        }
    });
    select(watching, working).await;

    (is_wanted() && plan.borrow().open().is_empty()).then_some(())
}

/// `None` if starting takes too long.
async fn in_time<T>(start: impl Future<Output = T>) -> Option<T> {
    match select(pin!(start), TimeoutFuture::new(START_LIMIT_MS)).await {
        Either::Left((started, _)) => Some(started),
        Either::Right(_) => None,
    }
}

/// Returns once each worker has failed or has found no free piece.
async fn in_workers<P: Plan>(plan: &RefCell<&mut P>) -> Option<()> {
    // The page fetches the chunk too, so that the service worker keeps it for offline use.
    in_time(P::Run::CHUNK.1.fetch()).await?.ok()?;

    let cores = window().navigator().hardware_concurrency() as usize;
    let limit = if media::matches("(pointer: coarse)") { MAX_WORKERS_ON_PHONE } else { MAX_WORKERS };
    let count = cores.clamp(1, limit).min(plan.borrow().open().len());

    let taken = RefCell::default();
    join_all((0..count).map(|_| in_worker(plan, &taken))).await;
    Some(())
}

/// Gives one worker the open pieces that no other has taken. A worker that fails gives its piece back, and ends.
async fn in_worker<P: Plan>(plan: &RefCell<&mut P>, taken: &RefCell<BTreeSet<usize>>) -> Option<()> {
    let worker = Worker(start_worker().ok()?);
    loop {
        let number = plan.borrow().open().find(|&number| taken.borrow_mut().insert(number))?;
        if try_piece(&worker, plan, number).await.is_none() {
            taken.borrow_mut().remove(&number);
            return None;
        }
    }
}

/// Works on a piece until it is over or no longer open. Returns `None` if the worker fails.
async fn try_piece<P: Plan>(worker: &Worker, plan: &RefCell<&mut P>, number: usize) -> Option<()> {
    let input = serde_json::to_string(&plan.borrow().input(number)).ok()?;
    let mut begins = Some((P::Run::CHUNK.0.to_owned(), input));

    while plan.borrow().open().contains(&number) {
        let request = Request { begins: begins.take(), is_cancelled: plan.borrow().is_cancelled() };
        let answer = worker.ask(&request);
        let Answer { state, is_over } =
            if request.begins.is_some() { in_time(answer).await? } else { answer.await }?;
        plan.borrow_mut().record(number, state);
        if is_over {
            break;
        }
    }
    Some(())
}

async fn in_own_thread<P: Plan>(plan: &RefCell<&mut P>) -> Option<()> {
    loop {
        let number = plan.borrow().open().next()?;
        let input = plan.borrow().input(number);
        let mut piece = P::Run::start(input).await?;

        while plan.borrow().open().contains(&number) && !piece.is_over() {
            let ms = pause(|| ()).await;
            let answer = work_for(ms, &mut piece, plan.borrow().is_cancelled());
            plan.borrow_mut().record(number, answer.state);
        }
    }
}
