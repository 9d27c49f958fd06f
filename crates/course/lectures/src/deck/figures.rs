//! Draws the figures of consecutive slides. Slides share a layout for as long as their scenes fit one picture, so that
//! nothing moves while the run grows. A scene that is too much for one slide is cut into shorter spans.

use lightcone_diagram::focus::find;
use lightcone_diagram::{Focus, Theme};
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::Slide;
use lightcone_sim::{Ns, Session};

use super::draft::Draft;
use super::fit::{Group, overfull};
use super::{SlideMaker, words};

/// The most groups of messages for which scenes are joined.
const MAX_GROUPS: usize = 6;
/// The most spans into which one scene is cut.
const MAX_PARTS: usize = 4;

impl SlideMaker<'_> {
    /// Returns the slides of each draft: one, unless its scene continues on further slides.
    pub(super) async fn draw(&self, run: &dyn Session, drafts: &[Draft]) -> Vec<Vec<Slide>> {
        let mut slides = Vec::new();
        while slides.len() < drafts.len() {
            (self.pause)(slides.len(), drafts.len()).await;
            slides.extend(next_picture(run, &drafts[slides.len()..], self.theme));
        }

        for (draft, own) in drafts.iter().zip(&mut slides) {
            let parts = Some(own.len()).filter(|&count| count > 1).and_then(|count| draft.parts(run, count));
            self.turn_upright(run, parts.as_deref().unwrap_or(std::slice::from_ref(draft)), own);
        }
        slides
    }
}

/// Draws as many of the first drafts as fit one layout, and at least one. Returns the slides of each.
fn next_picture(run: &dyn Session, drafts: &[Draft], theme: Theme) -> Vec<Vec<Slide>> {
    // `screens[i]` has the combined focus of `drafts[..=i]`.
    let mut screens = vec![drafts[0].screen.clone()];
    // A scene that an author has set up shares a picture only with a scene of the same moment and focus. In a later
    // scene's frame it would fill only a corner. And if the later scene shows an answer, its remarks would give that
    // answer away.
    let may_share = |pair: &&[Draft]| {
        let [one, next] = [&pair[0], &pair[1]].map(|draft| (draft.now, &draft.screen.picture.view.focus));
        pair[0].tells_last_event || one == next
    };
    for pair in drafts.windows(2).take_while(may_share) {
        let Some(mut both) = screens.last().and_then(|screen| merge_screens(run, screen, &pair[1].screen))
        else {
            break;
        };
        pair.iter().for_each(|draft| draft.include_in(run, &mut both));
        screens.push(both);
    }
    let group = |count: usize| Group { run, theme, drafts: &drafts[..count], screen: &screens[count - 1] };

    let mut slides = group(screens.len()).slides();
    if overfull(&slides) > 0 && screens.len() > 1 {
        let counts: Vec<usize> = (2..screens.len()).collect();
        let more = counts.partition_point(|&count| overfull(&group(count).slides()) == 0);
        slides = group(1 + more).slides();
    }
    if overfull(&slides) > 0
        && let Some(parts) = in_parts(&group(1), &drafts[0])
    {
        return vec![words::numbered(parts)];
    }
    slides.into_iter().map(|slide| vec![slide]).collect()
}

/// Makes a draft fit that is too full for one slide. Tries a shorter text, then cutting the scene into the fewest time
/// spans that fit, then showing only the last event.
fn in_parts(group: &Group<'_>, draft: &Draft) -> Option<Vec<Slide>> {
    let fitting = |part: &Draft| {
        let alone = Group { drafts: std::slice::from_ref(part), screen: &part.screen, ..*group };
        alone.slides().pop().filter(Slide::holds_figure)
    };
    let cuts = (2..=MAX_PARTS).map_while(|count| draft.parts(group.run, count));
    let shorter = std::iter::successors(draft.shortened(), Draft::shortened);
    shorter
        .map(|whole| vec![whole])
        .chain(cuts)
        .chain(draft.last_event(group.run).map(|last| vec![last]))
        .find_map(|parts| parts.iter().map(fitting).collect())
}

fn count_message_groups(run: &dyn Session, focus: &Focus) -> usize {
    find(run, focus).map_or(0, |marks| marks.groups())
}

/// Merges two screens into one that has the focus of both. `None` unless they are otherwise alike, their time ranges
/// touch or overlap, and the result fits a slide.
fn merge_screens(run: &dyn Session, one: &Screen, next: &Screen) -> Option<Screen> {
    let mut both = one.clone();
    both.picture.view.focus.clone_from(&next.picture.view.focus);
    (both.picture.view.marked, both.selected) = (next.picture.view.marked, next.selected);
    let (first, second) = (&one.picture.view.focus, &next.picture.view.focus);
    if both != *next || first == second {
        return (both == *next).then_some(both);
    }
    let (first, second) = (first.as_ref()?, second.as_ref()?);
    let ends = [first, second].map(|focus| focus.to.unwrap_or(Ns::NEVER));
    let touch = first.from.max(second.from).unwrap_or_default() <= ends[0].min(ends[1]);
    let mut on = [&first.on[..], &second.on].concat();
    on.extend((first.on.is_empty() || second.on.is_empty()).then(|| "all".to_owned()));
    on.sort();
    on.dedup();
    let focus = Focus {
        on,
        from: first.from.min(second.from),
        to: first.to.zip(second.to).map(|(one, next)| one.max(next)),
    };
    let most = if one.shows_rule { MAX_GROUPS - 2 } else { MAX_GROUPS };
    let fits = touch
        && count_message_groups(run, &focus)
            <= most.max(count_message_groups(run, first)).max(count_message_groups(run, second));
    both.picture.view.focus = Some(focus);
    fits.then_some(both)
}
