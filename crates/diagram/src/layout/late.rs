//! The lazily linked layout steps for the focus and the state pictures. See `LazyFn`.

use lightcone_sim::session::Session;

use crate::base::late::LazyFn;
use crate::base::view::Focus;
use crate::content::focus::{Marks, NotFound, gather};
use crate::layout::Layout;
use crate::layout::captions::writer::Writer;

#[derive(Clone, Copy)]
pub(crate) struct Steps {
    pub gather: fn(&dyn Session, &Focus) -> (Marks, Option<NotFound>),
    pub with_tail: fn(Layout, Option<&Layout>, &dyn Session) -> Layout,
    pub take_spans: fn(&mut Writer<'_>),
    pub reasons: fn(&mut Writer<'_>),
}

static STEPS: LazyFn<Steps> = LazyFn::new();

fn linked() -> Steps {
    let (take_spans, reasons) =
        (|writer: &mut Writer<'_>| writer.take_spans(), |writer: &mut Writer<'_>| writer.reasons());
    Steps { gather, with_tail: Layout::with_tail, take_spans, reasons }
}

pub(crate) fn load() {
    STEPS.load(linked());
}

pub(crate) fn steps() -> Option<Steps> {
    STEPS.or_linked(linked)
}
