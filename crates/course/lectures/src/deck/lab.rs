//! The slides of a lab. A slide holds a few sentences, and its notes hold the step's whole text.

use lightcone_diagram::chart::{Plot, Size};
use lightcone_diagram::focus::find;
use lightcone_diagram::{Flow, Sheet};
use lightcone_exercises::AnyExercise;
use lightcone_formats::drawing::Drawing;
use lightcone_formats::link::Document;
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::Slide;
use lightcone_labs::{Room, Scene, Scenes, StepBeat};
use lightcone_sim::Action;
use lightcone_sim::order::Key;

use super::draft::Draft;
use super::fit::TEXT_PX;
use super::lab_words::{self, unmarked};
use super::{SlideMaker, words};
use crate::handout::rows;
use crate::scene::scene_document;
use crate::{Beat, LabBeat};

impl SlideMaker<'_> {
    /// The slides of a lab's beats. They begin with the lab's opening paragraphs, which set up its first run.
    pub(super) async fn lab_beats(&self, beats: &[Beat]) -> Result<Vec<Slide>, String> {
        let beats: Vec<_> = beats.iter().filter_map(|beat| Some((beat, beat.in_lab()?))).collect();
        let Some((_, LabBeat { lab, .. })) = beats.first() else { return Ok(Vec::new()) };
        let scenes = Scenes::new(lab, self.registry);

        let mut slides = lab_words::opening(lab);
        for own in beats.chunk_by(|one, next| one.1.step == next.1.step) {
            let (first, beat) = own[0];
            let step = beat.source();
            let name = format!("step {} of “{}”", beat.step + 1, lab.title);
            if lab_words::is_small_print(step) && own.len() < beats.len() {
                slides[0].skipped.push(format!("Left out: {name}, which lists how the model differs."));
                slides[0].notes.extend(first.notes(self.registry));
                continue;
            }

            if step.task.is_some() && lab_words::explanation(step).is_none() {
                let advice = "It needs a `solution`, and a `because` that explains it.";
                slides[0].skipped.push(format!("Left out: the task in {name}. {advice}"));
            }

            let pause = |_, _| (self.pause)(beat.step, lab.steps.len());
            let more = self.pausing(&pause).step(own, &scenes).await;
            slides.extend(more.map_err(|why| format!("step {}: {why}", beat.step + 1))?);
        }
        Ok(slides)
    }

    async fn step(&self, beats: &[(&Beat, &LabBeat)], scenes: &Scenes<'_>) -> Result<Vec<Slide>, String> {
        let (first, LabBeat { lab, step: index, .. }) = beats[0];
        let step = &lab.steps[*index];
        let mut blank = Slide::new(&unmarked(&step.title), Vec::new());
        blank.step = Some(*index);
        blank.footer = format!("{} · step {} of {}", lab.title, index + 1, lab.steps.len());
        blank.notes = first.notes(self.registry);
        if let Some(exercise) = AnyExercise::sample(step.exercise, self.registry)? {
            return Ok([false, true]
                .map(|is_solved| self.exercise(blank.clone(), &exercise, is_solved))
                .to_vec());
        }

        let shown = beats.iter().filter(|(_, of)| lab_words::has_slide(of));
        let shown = shown.map(|&(beat, of)| Ok((beat, of, scenes.at(*index, of.part)?)));
        let shown = shown.collect::<Result<Vec<_>, String>>()?;
        let mut drawn = Vec::new();
        for same in shown.chunk_by(|one, next| one.2.run.scenario() == next.2.run.scenario()) {
            let drafts = same.iter().map(|(beat, of, scene)| self.draft(blank.clone(), beat, of, scene));
            drawn.extend(self.draw(&*same[0].2.run, &drafts.collect::<Result<Vec<_>, _>>()?).await);
        }

        let mut slides = Vec::new();
        for ((_, beat, scene), parts) in shown.iter().zip(drawn) {
            blank.link = parts.last().and_then(|slide| slide.link.clone());
            match beat.part {
                StepBeat::Table => slides.extend(self.tables(&blank, beat)?),
                StepBeat::Goal if is_blank(scene) => slides.extend(parts.into_iter().map(in_words)),
                _ => slides.extend(parts),
            }
            if beat.opens_step() {
                slides.extend(self.charts(&blank, beat, false)?);
            }
        }
        slides.extend(self.charts(&blank, beats[0].1, true)?);
        Ok(slides)
    }

    /// Makes the draft of a beat's slide. If the page would animate the scene, the slide shows the moment at which the
    /// animation stops.
    fn draft(&self, mut slide: Slide, beat: &Beat, of: &LabBeat, scene: &Scene) -> Result<Draft, String> {
        let document = match (of.part == StepBeat::Goal).then(|| played_on(scene)).flatten() {
            Some(scene) => Document { quiz: true, ..scene_document(of.source(), scene) },
            None => beat.scene(self.registry).ok_or("the step has no scene")?,
        };
        let stop = document.view.get("plays").and_then(|stop| stop.as_str()?.parse().ok());
        let now = stop.or(document.playhead).unwrap_or(Key::START);

        lab_words::word(&mut slide, of, scene, now.at, self.registry);
        slide.link = self.link(&document, now);
        let mut screen = Screen::of(&document.view, true).map_err(|bad| bad.to_string())?;
        screen.ink = scene.ink;
        Ok(Draft {
            may_shorten: matches!(of.part, StepBeat::Tell | StepBeat::Answer),
            ..Draft::new(slide, screen, now)
        })
    }

    fn exercise(&self, mut slide: Slide, exercise: &AnyExercise, is_solved: bool) -> Slide {
        slide.text = vec![unmarked(&exercise.question()), unmarked(&format!("Answer: {}", exercise.key()))];
        slide.notes.push(exercise.key());
        // Measure the figure's space with the answer in the text, so that the question's slide and the answer's slide
        // give the figure the same size.
        let (width, height) = slide.room();
        if !is_solved {
            slide.text.pop();
        }

        for text_px in TEXT_PX {
            let shapes = exercise.shapes(is_solved, Room { width, height, flow: Flow::LeftToRight, text_px });
            slide.figure = shapes.map(|(scene, part)| {
                Drawing::of(&scene, &Sheet::of(&scene, part, Some((width, height))), self.theme)
            });
            if slide.holds_figure() {
                break;
            }
        }
        slide
    }

    fn tables(&self, blank: &Slide, beat: &LabBeat) -> Result<Vec<Slide>, String> {
        let mut slides = Vec::new();
        let step = beat.source();
        for (number, table) in (1..).zip(&step.tables) {
            let answers: Vec<_> = table.cells().map(|(.., cell)| cell.answer(self.registry)).collect();
            let mut slide = blank.clone();
            slide.title = unmarked(&table.caption);
            // The text after a question or a task would give its answer away.
            if number == step.tables.len() && step.beats().last() == Some(&StepBeat::Table) {
                slide.text.extend(Some(step.conclusion()).filter(|text| !text.is_empty()));
            }

            let rows = rows(table, &answers)?;
            let introduction = Some(step.table_introduction()).filter(|text| number == 1 && !text.is_empty());
            let introduced = introduction.map(|text| {
                let mut slide = slide.clone();
                slide.text.insert(0, text);
                self.table(&slide, &rows)
            });
            let whole = introduced.filter(|parts| matches!(&parts[..], [only] if only.holds_figure()));
            slides.extend(whole.unwrap_or_else(|| self.table(&slide, &rows)));
            slides.extend(table.plot(&answers).map(|plot| self.chart(blank.clone(), &plot)).transpose()?);
        }
        Ok(slides)
    }

    /// A long table continues on further slides, each with the headings and an equal share of the rows.
    fn table(&self, blank: &Slide, rows: &[Vec<String>]) -> Vec<Slide> {
        let slide = |rows: &[Vec<String>]| {
            let mut slide = blank.clone();
            slide.figure = Some(Drawing::of_table(rows, slide.room(), self.theme));
            slide
        };
        let (headings, body) = rows.split_at(rows.len().min(1));
        let in_parts = |count: usize| {
            let cut = |index: usize| (body.len() * index).div_ceil(count);
            let parts =
                (0..count).map(|index| slide(&[headings, &body[cut(index)..cut(index + 1)]].concat()));
            parts.map(|part| part.holds_figure().then_some(part)).collect::<Option<Vec<_>>>()
        };
        words::numbered((1..=body.len()).find_map(in_parts).unwrap_or_else(|| vec![slide(rows)]))
    }

    /// The charts in the step's text, or those after its question or task.
    fn charts(&self, blank: &Slide, beat: &LabBeat, is_after: bool) -> Result<Vec<Slide>, String> {
        let mut slides = Vec::new();
        for chart in beat.source().charts.iter().filter(|chart| chart.is_after == is_after) {
            let job = chart.computed(beat.lab.scenario_of(beat.step), self.registry);
            let job = job.map_err(|why| why.to_string())?;

            let mut slide = blank.clone();
            slide.text.extend(Some(beat.source().conclusion()).filter(|text| is_after && !text.is_empty()));
            slide.omitted.extend(job.undecided().map(|_| "the outcome of open calls".to_owned()));
            slide.notes.extend(job.undecided());
            slides.push(self.chart(slide, &job.plot())?);
        }
        Ok(slides)
    }

    fn chart(&self, mut slide: Slide, plot: &Plot) -> Result<Slide, String> {
        let (width, height) = slide.room();
        slide.figure =
            Some(Drawing::of_chart(&plot.draw(Size { width, height, text_px: TEXT_PX[0] }), self.theme)?);
        Ok(slide)
    }
}

/// Whether the run waits for the reader's first move, and no node starts with a state that sets it apart.
fn is_blank(scene: &Scene) -> bool {
    let run = &*scene.run;
    let trace = run.trace();
    let is_held = run.scenario().script.iter().any(|entry| matches!(entry.action, Action::HoldAll { .. }));
    let mut events = trace.order().iter().filter_map(|&id| trace.event(id));
    if !is_held || !events.all(|event| words::is_start(run, event.key)) {
        return false;
    }

    let has_log = |node| run.log(node, scene.playhead, 0, 0).is_some_and(|log| log.length > 0);
    let pictures: Vec<_> =
        trace.nodes().iter().flat_map(|node| run.simulation().pictures(node, scene.playhead)).collect();
    let are_alike = pictures.iter().all(|one| pictures.iter().all(|it| it.name != one.name || it == one));
    are_alike && !trace.nodes().iter().any(has_log)
}

/// Removes the slide's figure, unless the slide has no text to describe the starting situation instead.
fn in_words(mut slide: Slide) -> Slide {
    if !slide.text.is_empty() {
        slide.figure = None;
        slide.omitted.clear();
        slide.unplaced.clear();
    }
    slide
}

/// Moves the playhead of a task's scene to the end of its focus. `None` unless over a third of the messages in focus
/// are sent after the playhead. The page shows a reader those later messages, and a class needs them too, to say what
/// to change.
fn played_on(scene: &Scene) -> Option<Scene> {
    let trace = scene.run.trace();
    let marks = find(&*scene.run, scene.view.focus.as_ref()?).ok()?;
    let sends = marks.messages.iter().filter_map(|&id| trace.event(trace.sender(id)?));
    let later = sends.filter(|event| event.key > scene.playhead).count();

    let mut whole = scene.clone();
    whole.playhead = Key::end_of(marks.span.1);
    whole.view.focus.as_mut()?.to = Some(marks.span.1);
    (3 * later > marks.messages.len()).then_some(whole)
}
