//! The figures of a story. A *page* is one layout of consecutive episodes. Several slides share it, and reveal it an
//! episode at a time.

use std::rc::Rc;

use lightcone_diagram::{Class, Fold, Shape, Target, Telling, Theme, shapes};
use lightcone_formats::drawing::Drawing;
use lightcone_formats::picture::{PictureLayout, Screen};
use lightcone_formats::slides::{MIN_TEXT_PX, Slide};
use lightcone_sim::Session;
use lightcone_sim::order::Key;
use lightcone_sim::protocol::pictures::{Form, Standing};
use lightcone_sim::sorted::Set;
use lightcone_sim::story::{Episode, Story};
use lightcone_sim::trace::EventKind;

use super::clutter::leaders_px;
use super::draft::Draft;
use super::fit::{for_slide, overfull};
use super::outcomes;

/// The most slides that share a page.
const MAX_SLIDES: usize = 6;
/// The minimum share of a page that its first slide must fill: `[0]` if the page repeats no earlier episode, `[1]` if
/// it does.
const MIN_FILL: [f64; 2] = [0.4, 0.6];
/// The maximum numbers of episodes and of arrows on a page that several episodes share.
const MAX_EPISODES: usize = 3;
const MAX_ARROWS: usize = 24;

pub(super) struct Pages<'a> {
    run: &'a dyn Session,
    story: &'a Story,
    screen: Screen,
    theme: Theme,
}

impl<'a> Pages<'a> {
    /// Pages use the slide's whole width and its smallest type, which leaves most space for episodes and state.
    pub fn new(
        run: &'a dyn Session,
        story: &'a Story,
        screen: &Screen,
        drafts: &[Draft],
        theme: Theme,
    ) -> Pages<'a> {
        let screen = for_slide(screen, figure_room(drafts), MIN_TEXT_PX);
        Pages { run, story, screen, theme }
    }

    /// One slide for each draft.
    pub fn slides(&self, drafts: &[Draft]) -> Vec<Slide> {
        let last = drafts.len().saturating_sub(1);
        if drafts.is_empty() || self.run.scenario().narration().is_none() {
            return self.in_pages(drafts);
        }

        // A demo is short, and its end needs its cause. So all its slides share one board if they can, and otherwise
        // the last one has the whole story.
        let whole = self.lay(drafts, &self.telling(&drafts[last..], usize::MAX));
        let has_column =
            |episode: &Episode<'_>| whole.columns().iter().any(|it| it.event == Some(episode.event()));
        let told = |now| {
            outcomes::sharing(self.run, self.story, now).into_iter().chain(self.story.episodes(now).pop())
        };
        let is_open = whole.columns().iter().all(|it| it.fold != Fold::Strip || it.episodes == 0)
            && drafts
                .iter()
                .flat_map(|draft| told(draft.now))
                .all(|it| it.bare_answer().is_some() || has_column(&it));
        let mut slides = self.draw(drafts, whole);
        if !is_open || overfull(&slides) > 0 {
            let count = if overfull(&slides[last..]) == 0 { last } else { drafts.len() };
            slides.splice(..count, self.in_pages(&drafts[..count]));
        }
        slides
    }

    fn in_pages(&self, drafts: &[Draft]) -> Vec<Slide> {
        let mut slides = Vec::new();
        while slides.len() < drafts.len() {
            let rest = &drafts[slides.len()..];
            // End the page at a network cut. Otherwise the next mark would follow at once, and the band that shows the
            // cut would be very short.
            let cut = rest.iter().position(|it| self.kind_at(it.now) == Some(EventKind::Cut));
            let most = cut.map_or(rest.len(), |cut| cut + 1).min(MAX_SLIDES);
            slides.extend(self.page(&rest[..most]));
        }
        slides
    }

    /// Draws as many of the first drafts as look good on one page, and at least one. The page starts by repeating the
    /// episodes that caused its first outcome. If there are none and the page would begin too empty, it repeats the
    /// preceding episode.
    fn page(&self, drafts: &[Draft]) -> Vec<Slide> {
        let planned = self.screen.story_pages(self.run, self.story, &self.telling(drafts, 0));
        let most = drafts.partition_point(|draft| planned.get(1).is_none_or(|next| draft.now < next.from));

        let needed = self.causes(drafts[0].now);
        let shared = (2..=most)
            .rev()
            .flat_map(|count| (needed..=needed.max(1)).map(move |repeated| (count, repeated)));
        let mut choices = shared.chain((1..=needed.max(1)).rev().map(|repeated| (1, repeated)));
        let fitting = choices.find_map(|(count, repeated)| self.shared_page(&drafts[..count], repeated));
        fitting.unwrap_or_else(|| {
            self.draw(&drafts[..1], self.lay(&drafts[..1], &self.telling(&drafts[..1], 0)))
        })
    }

    /// The number of earlier episodes that hold the causes of the latest one: they sent its messages or set its timers.
    fn causes(&self, now: Key) -> usize {
        let trace = self.run.trace();
        let episodes = self.story.episodes(now);
        let Some((last, earlier)) = episodes.split_last() else { return 0 };

        let causes = last.events().filter_map(|event| Some(trace.event(trace.cause(event)?)?.key));
        let first = causes.min().unwrap_or(now);
        let count = earlier.iter().rev().take(MAX_EPISODES).take_while(|it| it.end() >= first).count();
        let count = count.max(outcomes::sharing(self.run, self.story, now).len().min(MAX_EPISODES));
        // A timeout makes sense only after the messages that came before it.
        count.max(usize::from(self.is_timeout(now))).min(earlier.len())
    }

    /// Draws all `drafts` on one page. Returns `None` if an episode would have to be collapsed, a text would not fit,
    /// or the page would be too empty or too busy.
    fn shared_page(&self, drafts: &[Draft], repeated: usize) -> Option<Vec<Slide>> {
        let telling = self.telling(drafts, repeated);
        let episodes =
            self.story.episodes(telling.now).iter().filter(|it| it.first() >= telling.from).count();
        let has_arrows = !self.screen.shows_states;
        if has_arrows && episodes > MAX_EPISODES.max(repeated + 1) {
            return None;
        }

        let layout = self.lay(drafts, &telling);
        let is_open = layout.columns().iter().all(|it| it.fold == Fold::Open || it.end < telling.from);
        if !is_open || has_arrows && layout.share_until(drafts[0].now) < MIN_FILL[repeated.min(1)] {
            return None;
        }

        // A label needs a leader line where arrows are too close. Fewer slides on the page give them room.
        let (scene, _) = layout.shapes(self.run, telling.now);
        let is_roomy = drafts.len() == 1 || leaders_px(&scene) == 0.0;
        let is_clear = episodes < 2 || is_roomy && messages(shapes(&scene)).len() <= MAX_ARROWS;
        is_clear.then(|| self.draw(drafts, layout)).filter(|slides| overfull(slides) == 0)
    }

    /// The part of the story that a page shows. It begins `repeated` episodes before the first draft's latest episode,
    /// and ends at the last draft.
    fn telling(&self, drafts: &[Draft], repeated: usize) -> Telling {
        let first = self.story.episodes(drafts[0].now).into_iter().nth_back(repeated);
        let mut telling = Telling::at(drafts[drafts.len() - 1].now);
        telling.from = first.map_or(Key::START, |episode| episode.first());
        telling.fills = true;
        telling
    }

    /// The kind of the last event up to `now`. `None` if that event happened at an earlier time than `now`.
    fn kind_at(&self, now: Key) -> Option<EventKind> {
        let trace = self.run.trace();
        trace.event(trace.last_event(now)?).filter(|it| it.at() == now.at).map(|it| it.kind)
    }

    fn is_timeout(&self, now: Key) -> bool {
        self.kind_at(now) == Some(EventKind::Timer)
    }

    /// Lays out the page. If the nodes' state does not fit and a server has tentative entries, tries showing only the
    /// log and those entries, since a title may count them.
    fn lay(&self, drafts: &[Draft], telling: &Telling) -> PictureLayout {
        let usual = self.screen.lay_story(self.run, self.story, telling);
        let is_complete =
            |layout: &PictureLayout| layout.shapes(self.run, telling.now).0.remarks().is_empty();
        let pending = drafts.iter().find_map(|draft| self.pending_entries(draft.now));
        let Some(pending) = pending.filter(|_| !is_complete(&usual)) else { return usual };

        let mut screen = self.screen.clone();
        screen.picture.view.state = Some(vec!["log".to_owned(), pending.to_owned()]);
        let wide = screen.lay_story(self.run, self.story, telling);
        let folds_alike =
            wide.columns().iter().map(|it| it.fold).eq(usual.columns().iter().map(|it| it.fold));
        if folds_alike && is_complete(&wide) { wide } else { usual }
    }

    /// The name of a state picture that shows a server's tentative entries separately from its log, if a server has
    /// one. `None` if the author or the protocol has chosen which state to show.
    fn pending_entries(&self, now: Key) -> Option<&'static str> {
        let view = &self.screen.picture.view;
        let is_chosen = view.state.is_some() && !view.has_auto_state()
            || !self.run.simulation().legend().columns.is_empty();
        if is_chosen || self.screen.shows_states {
            return None;
        }

        self.run.trace().nodes().iter().find_map(|node| {
            self.run.log(node, now, 0, 0)?;
            let first = self.run.simulation().pictures(node, now).into_iter().next()?;
            let Form::Set(items) = &first.form else { return None };
            items.iter().any(|item| item.standing == Standing::Tentative).then_some(first.name)
        })
    }

    fn draw(&self, drafts: &[Draft], mut layout: PictureLayout) -> Vec<Slide> {
        layout.hide_empty_rule();
        let draw = |draft: &Draft| {
            let folded = layout.turn_to(self.run, self.story, draft.now);
            let (mut scene, sheet) = layout.shapes(self.run, draft.now);
            // The slide's footer counts the messages that are not drawn.
            for layer in &mut scene.heads {
                Rc::make_mut(&mut layer.shapes).retain(|shape| !shape.has(Class::FoldedCount));
            }

            let mut slide = widened(draft.slide.clone());
            slide.sign = draft.screen.sign(self.run);
            slide.figure = Some(Drawing::of(&scene, &sheet, self.theme));
            slide.unplaced = layout.unplaced(self.run, draft.now);
            if folded > 0 && !self.screen.shows_states {
                slide.omitted.push(format!("{folded} message{}", if folded == 1 { "" } else { "s" }));
            }
            slide
        };
        drafts.iter().map(draw).collect()
    }
}

fn messages<'a>(shapes: impl Iterator<Item = &'a Shape>) -> Set<Target> {
    shapes.filter_map(|shape| shape.target).filter(|it| matches!(it, Target::Message(_))).collect()
}

/// The slide's whole width, and the height that the longest text of the `drafts` leaves.
pub(super) fn figure_room(drafts: &[Draft]) -> (f64, f64) {
    let (width, most) = widened(Slide::default()).room();
    (width, drafts.iter().map(|draft| draft.slide.room().1).fold(most, f64::min))
}

pub(super) fn widened(mut slide: Slide) -> Slide {
    slide.is_wide = true;
    slide
}
