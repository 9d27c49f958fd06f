//! Makes the slides of an embedded lab or run.

use lightcone_diagram::Theme;
use lightcone_formats::link::Document;
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::Slide;
use lightcone_lectures::deck::{Pace, SlideMaker, moments};
use lightcone_sim::order::Key;
use lightcone_sim::recorded::is_recorded;
use pollster::FutureExt;

use crate::routes::embed::content::Content;
use crate::routes::embed::frame::Opened;
use crate::routes::embed::options::Options;
use crate::sandbox::top::share::slides::{MAX_EVENTS, is_prepared};
use crate::state::code;
use crate::state::doc::OpenDocument;
use crate::state::run::protocol;

/// Builds the slides. Each slide's `link` is the URL fragment that opens its run.
pub fn slides(
    opened: &Opened,
    options: &Options,
    theme: Theme,
    is_phone: bool,
) -> Result<Vec<Slide>, String> {
    let registry = code::loaded();
    let maker = SlideMaker::within_page(&registry, theme);
    let maker = if is_phone { maker.for_phone() } else { maker };
    match &opened.content {
        Content::Lab(id, lesson) => maker.lab(id, &lesson.lab).block_on(),
        Content::Run(document) => of_run(maker, (**document).clone(), &opened.first.0, options),
    }
}

pub(crate) fn can_be_edited(opened: &Opened) -> bool {
    !is_recorded(&opened.first.0.scenario)
}

fn of_run(
    maker: SlideMaker<'_>,
    mut document: Document,
    doc: &OpenDocument,
    options: &Options,
) -> Result<Vec<Slide>, String> {
    let entry = protocol(&document.scenario.protocol).ok_or("there is no such protocol")?;
    document.complete_sketch(entry);
    let until = document.scenario.until.max(doc.now.at);
    let end = document.playhead.filter(|_| !is_prepared(doc)).unwrap_or(Key::end_of(until));

    let mut run = (entry.start)(document.scenario.clone()).map_err(|bad| bad.to_string())?;
    run.run_until(until, MAX_EVENTS as u64);
    if run.trace().reached() < end.at {
        return Err("the run has too many events. Shorten it, or leave out `deck`".to_owned());
    }

    lightcone_hunt::review(&*run, until, entry, &[]);

    let view = &mut document.view;
    view.remove("pick");
    view.insert("rule".to_owned(), options.rule.into());
    view.entry("story").or_insert(true.into());
    if let Some(kind) = options.view {
        view.extend([("as".to_owned(), kind.name().into()), ("story".to_owned(), false.into())]);
    }
    let mut screen = Screen::of(view, true).map_err(|bad| bad.to_string())?;
    screen.shows_story |= options.story;
    screen.shows_states |= options.states;

    let title = run.scenario().params.get("title").and_then(|title| title.as_str()).unwrap_or(entry.title);
    Ok(maker
        .run(title, &*run, &document, &screen, &moments(&*run, &screen, Pace::Highlights, end))
        .block_on())
}
