//! The slides of a lab. A slide holds a few sentences, and its notes hold the step's whole text.

use lightcone_class::Exercise;
use lightcone_diagram::chart::{Plot, Size};
use lightcone_diagram::{Flow, Sheet};
use lightcone_formats::drawing::Drawing;
use lightcone_formats::picture::Screen;
use lightcone_formats::slides::Slide;
use lightcone_labs::{Beat as Part, Room, Scenes, paragraphs, summed_up};
use lightcone_sim::order::Key;
use lightcone_sim::session::Session;

use super::draft::Draft;
use super::figures::draw;
use super::fit::TEXT_PX;
use super::{SlideMaker, words};
use crate::handout::rows;
use crate::{Beat, LabBeat};

fn unmarked(text: &str) -> String {
    text.replace(['*', '`'], "")
}

impl SlideMaker<'_> {
    /// Begins with a slide of the lab's opening paragraphs, which set up its first run.
    pub(super) fn lab_beats(&self, beats: &[Beat]) -> Result<Vec<Slide>, String> {
        let beats: Vec<_> = beats.iter().filter_map(|beat| Some((beat, beat.in_lab()?))).collect();
        let Some((_, LabBeat { lab, .. })) = beats.first() else { return Ok(Vec::new()) };
        let scenes = Scenes::new(lab, self.registry);
        let mut slides =
            vec![Slide::new(&lab.title, [vec![unmarked(lab.lead())], paragraphs(&lab.intro)].concat())];
        for step in beats.chunk_by(|one, next| one.1.step == next.1.step) {
            slides.extend(
                self.step(step, &scenes).map_err(|why| format!("step {}: {why}", step[0].1.step + 1))?,
            );
        }
        Ok(slides)
    }

    fn step(&self, beats: &[(&Beat, &LabBeat)], scenes: &Scenes<'_>) -> Result<Vec<Slide>, String> {
        let (first, LabBeat { lab, step: index, .. }) = beats[0];
        let step = &lab.steps[*index];
        let mut blank = Slide::new(&unmarked(&step.title), Vec::new());
        blank.footer = format!("{} · step {} of {}", lab.title, index + 1, lab.steps.len());
        blank.notes = first.notes(self.registry);
        if let Some(exercise) = step.exercise.map(Exercise::sample) {
            return Ok([false, true]
                .map(|is_solved| self.exercise(blank.clone(), &exercise, is_solved))
                .to_vec());
        }
        let runs = beats.iter().map(|&(beat, of)| Ok((beat, of, scenes.at(*index, of.part)?.run)));
        let runs = runs.collect::<Result<Vec<_>, String>>()?;
        let mut drawn = Vec::new();
        for same in runs.chunk_by(|one, next| one.2.scenario() == next.2.scenario()) {
            let drafts =
                same.iter().map(|(beat, of, run)| self.draft(beat, self.worded(blank.clone(), of, &**run)));
            drawn.extend(draw(&*same[0].2, &drafts.collect::<Result<Vec<_>, _>>()?, self.theme));
        }
        let mut slides = Vec::new();
        for (&(_, beat), parts) in beats.iter().zip(drawn) {
            blank.link = parts.last().and_then(|slide| slide.link.clone());
            slides.extend(if beat.part == Part::Table { self.tables(&blank, beat)? } else { parts });
            let closes_step = step.beats().last() == Some(&beat.part) && beat.pause.is_none();
            for chart in step
                .charts
                .iter()
                .filter(|chart| if chart.is_after { closes_step } else { beat.opens_step() })
            {
                let job =
                    chart.computed(lab.scenario_of(*index), self.registry).map_err(|why| why.to_string())?;
                slides.push(self.chart(blank.clone(), &job.plot(), job.undecided())?);
            }
        }
        Ok(slides)
    }

    /// A scene that plays is drawn where it stops.
    fn draft(&self, beat: &Beat, mut slide: Slide) -> Result<Draft, String> {
        let document = beat.scene(self.registry).ok_or("the step has no scene")?;
        let stop = document.view.get("plays").and_then(|stop| stop.as_str()?.parse().ok());
        let now = stop.or(document.playhead).unwrap_or(Key::START);
        slide.link = self.link(&document, now);
        Ok(Draft::new(slide, Screen::of(&document.view, true).map_err(|bad| bad.to_string())?, now))
    }

    fn worded(&self, mut slide: Slide, beat: &LabBeat, run: &dyn Session) -> Slide {
        let step = beat.source();
        let (title, text) = match (beat.part, &step.prediction, &step.task) {
            (Part::Ask, Some(question), _) => {
                let choices = (1..).zip(question.for_audience());
                let choices =
                    choices.map(|(number, (_, choice)): (u32, _)| format!("{number}. {}", choice.text));
                (
                    question.question.clone(),
                    question.instruction().map_or_else(|| choices.collect(), |line| vec![line]),
                )
            }
            (Part::Answer, Some(question), _) => {
                let right =
                    question.choices.iter().zip(beat.answers(self.registry)).find(|(_, is_right)| *is_right);
                let text = right
                    .into_iter()
                    .flat_map(|(choice, _)| [format!("Answer: {}", choice.text), choice.because.clone()]);
                (question.question.clone(), text.collect())
            }
            (Part::Goal, _, Some(task)) => {
                slide.notes.extend(
                    task.solution.iter().map(|entry| format!("A solution, at {}", words::entry(run, entry))),
                );
                (step.title.clone(), vec![format!("Task: {}", task.goal)])
            }
            (Part::Solution, _, Some(task)) => {
                let entries: Vec<String> =
                    task.solution.iter().map(|entry| words::entry(run, entry)).collect();
                (format!("{}: a solution", step.title), vec![entries.join(" ")])
            }
            _ => {
                let earlier = beat.pause.unwrap_or(step.pauses().len()).checked_sub(1);
                let told = earlier.map_or(0, |pause| step.prose_until(Some(pause)).len());
                (step.title.clone(), vec![summed_up(&step.prose[told..])])
            }
        };
        (slide.title, slide.text) = (unmarked(&title), text.iter().map(|text| unmarked(text)).collect());
        slide
    }

    fn exercise(&self, mut slide: Slide, exercise: &Exercise, is_solved: bool) -> Slide {
        slide.text = vec![unmarked(&if is_solved { exercise.key() } else { exercise.question.clone() })];
        slide.notes.push(exercise.key());
        // The question and its answer get the same room.
        let [asked, solved] =
            [exercise.question.clone(), exercise.key()].map(|text| Slide::new("", vec![text]).room());
        let (width, height) = (asked.0, asked.1.min(solved.1));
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
        for table in &beat.source().tables {
            let answers: Vec<_> = table.cells().map(|(.., cell)| cell.answer(self.registry)).collect();
            let mut slide = blank.clone();
            slide.title = format!("{} · {}", slide.title, unmarked(&table.caption));
            slides.extend(self.table(&slide, &rows(table, &answers)?));
            slides
                .extend(table.plot(&answers).map(|plot| self.chart(blank.clone(), &plot, None)).transpose()?);
        }
        Ok(slides)
    }

    /// A long table continues on further slides, each with the headings.
    fn table(&self, blank: &Slide, rows: &[Vec<String>]) -> Vec<Slide> {
        let slide = |rows: &[Vec<String>]| {
            let mut slide = blank.clone();
            slide.figure = Some(Drawing::of_table(rows, slide.room(), self.theme));
            slide
        };
        let (headings, body) = rows.split_at(rows.len().min(1));
        let in_parts = |count: usize| {
            let parts = body.chunks(body.len().div_ceil(count)).map(|part| slide(&[headings, part].concat()));
            parts.map(|part| part.holds_figure().then_some(part)).collect::<Option<Vec<_>>>()
        };
        words::numbered((1..=body.len()).find_map(in_parts).unwrap_or_else(|| vec![slide(rows)]))
    }

    fn chart(&self, mut slide: Slide, plot: &Plot, note: Option<String>) -> Result<Slide, String> {
        slide.text = Vec::from_iter(note);
        let (width, height) = slide.room();
        slide.figure =
            Some(Drawing::of_chart(&plot.draw(Size { width, height, text_px: TEXT_PX[0] }), self.theme)?);
        Ok(slide)
    }
}
