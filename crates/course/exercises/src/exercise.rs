//! An exercise: a sketch, a question, and blanks with their correct answers.

use lightcone_diagram::{Flow, LayerKind, Scene, Sheet, Stamps, Theme, TimeScale, View, svg_on};
use lightcone_formats::picture::{Picture, PictureLayout, Size};
use lightcone_labs::{ExerciseKind, Practice, Room, end, typed};
use lightcone_sim::Session;
use rand::{Rng, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use crate::marks::Marks;
use crate::{causality, history};

pub(crate) const NODES: [&str; 3] = ["P", "Q", "R"];

pub(crate) const ROOM: Room = Room { width: 760.0, height: 320.0, flow: Flow::LeftToRight, text_px: 14.0 };

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exercise {
    pub kind: ExerciseKind,
    pub sketch: String,
    /// The sketch in sentences, for a reader who cannot see it.
    pub description: String,
    pub question: String,
    pub blanks: Vec<Blank>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    Number,
    /// One number for each node.
    Vector,
    YesNo,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Blank {
    /// An event's name, or a short question.
    pub label: String,
    pub form: Form,
    pub answer: String,
    pub why: String,
    /// Predictable wrong answers, each with a description of the mistake behind it.
    pub(crate) traps: Vec<(String, &'static str)>,
    /// The events or calls that `why` speaks of.
    pub(crate) marks: Marks,
}

impl Blank {
    pub(crate) fn yes_no(label: &str, is_yes: bool, why: String, mistake: &'static str) -> Blank {
        let (answer, wrong) = if is_yes { ("yes", "no") } else { ("no", "yes") };
        let traps = vec![(wrong.to_owned(), mistake)];
        Blank {
            label: label.to_owned(),
            form: Form::YesNo,
            answer: answer.to_owned(),
            why,
            traps,
            marks: Marks::default(),
        }
    }

    /// The mistake in an answer, or `None` if it is right. The spelling of a number does not count, nor do brackets,
    /// commas, spaces and case.
    pub fn mistake(&self, given: &str) -> Option<&'static str> {
        let is_given = |answer: &str| match self.form {
            Form::YesNo => words(given) == words(answer),
            _ => self.numbers(given).is_some_and(|given| Some(given) == self.numbers(answer)),
        };
        if is_given(&self.answer) {
            return None;
        }

        let is_malformed = self.needs(given).is_some();
        let trap = self.traps.iter().find(|(wrong, _)| is_given(wrong));
        Some(match (trap, self.form) {
            (Some((_, mistake)), _) => mistake,
            _ if words(given).is_empty() => "Left blank",
            (_, Form::YesNo) => "Neither yes nor no",
            (_, Form::Vector) if is_malformed => "Not three numbers with spaces or commas between them",
            (_, Form::Number) if is_malformed => "Not a whole number",
            _ => "Miscounted",
        })
    }

    /// Describes the expected format if `given` is a malformed clock. This does not reveal the answer, so homework can
    /// show it too.
    pub fn needs(&self, given: &str) -> Option<&'static str> {
        let (count, form) = match self.form {
            Form::Number => (1, "one whole number"),
            Form::Vector => (NODES.len(), "three numbers, such as 1 0 2"),
            Form::YesNo => return None,
        };
        let is_count = |number: &f64| *number >= 0.0 && number.fract() == 0.0;
        let fits = self.numbers(given).is_some_and(|it| it.len() == count && it.iter().all(is_count));
        (!fits && !given.trim().is_empty()).then_some(form)
    }

    fn numbers(&self, text: &str) -> Option<Vec<f64>> {
        match self.form {
            Form::Number => typed::number(text, "").map(|number| vec![number]),
            _ => typed::numbers(text),
        }
    }
}

pub(crate) fn words(answer: &str) -> Vec<String> {
    let words = answer.split(|c: char| c.is_whitespace() || ",;()[]{}<>⟨⟩".contains(c));
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

impl Exercise {
    /// The fixed exercise that figures and handouts show for a lab's practice step.
    pub fn sample(practice: Practice) -> Exercise {
        Exercise::new(practice, 1)
    }

    /// Generates an exercise. Hand-ins depend on it, so a seed must give the same exercise in every release. For a practice
    /// that may have a topic, use [`AnyExercise`](crate::AnyExercise).
    pub fn new(practice: Practice, seed: u64) -> Exercise {
        let mut dice = Dice::new(seed);
        // The answer of a yes-or-no question is drawn first, so that guessing is right half of the time.
        let is_yes = dice.below(2) == 0;
        let size = practice.size() as usize;
        loop {
            let made = match practice.kind() {
                ExerciseKind::Linearizable => history::attempt(size, is_yes, &mut dice),
                kind => causality::attempt(kind, size, is_yes, &mut dice),
            };
            if let Some(exercise) = made {
                return exercise;
            }
        }
    }

    /// Returns only the first mistake, since later ones often follow from it. `answers` is in the order of the blanks.
    pub fn first_mistake(&self, answers: &[String]) -> Option<&'static str> {
        let given = |index: usize| answers.get(index).map_or("", String::as_str);
        self.blanks.iter().enumerate().find_map(|(index, blank)| blank.mistake(given(index)))
    }

    pub fn answers(&self) -> Vec<String> {
        self.blanks.iter().map(|blank| blank.answer.clone()).collect()
    }

    /// The right answers as a sentence. A single answer comes with its reason.
    pub fn key(&self) -> String {
        if let [only] = &self.blanks[..] {
            let not = if only.answer == "yes" { "" } else { "not " };
            return match self.kind {
                ExerciseKind::Cut => format!("The cut is {not}consistent. {}", only.why),
                _ => format!("The history is {not}linearizable. {}", only.why),
            };
        }
        let each = self.blanks.iter().map(|blank| format!("{}: {}", blank.label, blank.answer));
        each.collect::<Vec<_>>().join("; ") + "."
    }

    /// Returns the SVG with its width and height. A solved sketch shows its clocks, or its cut's verdict.
    pub fn picture(&self, is_solved: bool, theme: Theme) -> (String, (f64, f64)) {
        self.picture_in(ROOM, is_solved, theme, None)
    }

    /// As [`Exercise::picture`], for a phone: time runs down.
    pub fn narrow_picture(&self, is_solved: bool, theme: Theme) -> (String, (f64, f64)) {
        self.picture_in(self.narrow_room(), is_solved, theme, None)
    }

    /// The picture for a screen, with marks on the events or calls that explain one blank's answer.
    pub fn marked_picture(
        &self,
        is_solved: bool,
        is_narrow: bool,
        least_px: f64,
        blank: Option<&Blank>,
    ) -> (String, f64) {
        let usual = if is_narrow { self.narrow_room() } else { ROOM };
        let mut room = Room { text_px: usual.text_px.max(least_px), ..usual };
        room.height *= room.text_px / usual.text_px;
        let scaled_px = |room: Room| self.layout(is_solved, room).map_or(least_px, |(_, it)| it.text_px());

        let mut text_px = scaled_px(room);
        while text_px < least_px {
            let taller = Room { height: room.height * 1.25, ..room };
            let taller_px = scaled_px(taller);
            if taller_px < text_px + 0.1 {
                break;
            }
            room = taller;
            text_px = taller_px;
        }
        (self.picture_in(room, is_solved, Theme::Auto, blank).0, room.width * least_px / text_px)
    }

    fn narrow_room(&self) -> Room {
        // A history needs more height, because its labels are written along the operations' bars.
        let height = if self.kind == ExerciseKind::Linearizable { 720.0 } else { 380.0 };
        Room { width: 360.0, height, ..Room::PHONE }
    }

    fn picture_in(
        &self,
        room: Room,
        is_solved: bool,
        theme: Theme,
        blank: Option<&Blank>,
    ) -> (String, (f64, f64)) {
        let Some((mut scene, layout)) = self.layout(is_solved, room) else { return Default::default() };
        if let Some(Blank { marks, .. }) = blank {
            marks.draw_on(&mut scene, (0.0, layout.length()), room.text_px);
        }
        (svg_on(&scene, theme, (0.0, layout.length()), Some(layout.size())), layout.size())
    }

    /// Lays the sketch out to fit `room`. Returns the scene and the range to draw along the time axis, in px.
    pub(crate) fn shapes(&self, is_solved: bool, room: Room) -> Option<(Scene, (f64, f64))> {
        let (scene, layout) = self.layout(is_solved, room)?;
        let (width, height) = Sheet::of(&scene, (0.0, layout.length()), None).size;
        let spare = if room.flow == Flow::LeftToRight { room.width - width } else { room.height - height };
        Some((scene, (0.0, layout.length() + spare)))
    }

    fn layout(&self, is_solved: bool, room: Room) -> Option<(Scene, PictureLayout)> {
        let text = if is_solved { self.sketch.replace(causality::ASKING, "") } else { self.sketch.clone() };
        let session = run(&text)?;
        let stamps = match self.kind {
            ExerciseKind::Lamport if is_solved => Stamps::Lamport,
            ExerciseKind::Vector | ExerciseKind::Concurrent if is_solved => Stamps::Vector,
            _ => Stamps::None,
        };
        let view = View {
            stamps,
            text_px: room.text_px,
            flow: room.flow,
            scale: TimeScale::True,
            state: Some(Vec::new()),
            ..View::default()
        };
        let size = Size::Box(room.width as u32, room.height as u32);
        let layout = Picture { view, size, theme: Theme::Auto, from: None, to: None }.lay(&*session);
        let (mut scene, _) = layout.shapes(&*session, end(&*session));
        scene.layers.retain(|layer| !layer.is(LayerKind::Now));
        Some((scene, layout))
    }
}

pub(crate) fn run(text: &str) -> Option<Box<dyn Session>> {
    let scenario = lightcone_sketch::scenario(text);
    let until = scenario.until;
    let mut session = (lightcone_sketch::ENTRY.start)(scenario).ok()?;
    session.run_until(until, u64::MAX);
    Some(session)
}

/// Random numbers that are the same on every platform.
pub(crate) struct Dice(Xoshiro256PlusPlus);

impl Dice {
    pub fn new(seed: u64) -> Dice {
        Dice(Xoshiro256PlusPlus::seed_from_u64(seed))
    }

    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(items.len())]
    }

    /// Shuffles without `rand`'s own function, whose results may change with its version.
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for last in 1..items.len() {
            items.swap(last, self.below(last + 1));
        }
    }

    pub fn below(&mut self, count: usize) -> usize {
        (self.0.next_u64() % count.max(1) as u64) as usize
    }
}
