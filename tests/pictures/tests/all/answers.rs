//! An exported picture shows the whole answer to its question, in runs that nobody prepared.

use lightcone_diagram::{Geometry, Scene, Target, shapes};
use lightcone_formats::picture::{Screen, Size};
use lightcone_pictures::moments;
use lightcone_sim::ask::{Question, Subject};
use lightcone_sim::story::Story;
use lightcone_test_data::sample_step;

/// The texts of a class, joined and without spaces, since lines may break anywhere.
fn letters(scene: &Scene, class: &str) -> String {
    let texts = shapes(scene).filter_map(|shape| match &shape.geometry {
        Geometry::Text { content, .. } if shape.class.starts_with(class) => Some(content.replace(' ', "")),
        _ => None,
    });
    texts.collect()
}

#[test]
fn sweep_a_picture_has_the_sentence_the_words_of_each_lane_and_the_lit_messages() {
    let mut faults = Vec::new();
    let mut lanes = 0;
    let mut lit = 0;
    for (name, session, now) in moments(2 * sample_step()) {
        let session = &*session;
        let trace = session.trace();
        let story = Story::of(trace);
        let Some(last) = story.episodes(now).pop().filter(|_| trace.nodes().len() <= 7) else { continue };
        let question = Question::Why(Subject::Episode(last.first()));
        let answer = question.answer(session, &story, now).expect("a heading has an answer");

        for (flow, size) in [("left-to-right", Size::Box(1256, 560)), ("top-to-bottom", Size::Box(390, 620))]
        {
            let options =
                [("story", true.into()), ("flow", flow.into()), ("ask", question.to_string().into())];
            let options = options.into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
            let mut screen = Screen::of(&options, false).unwrap();
            screen.picture.size = size;
            let laid = screen.still(session, now);
            let (scene, _) = laid.shapes(session, now);
            assert_eq!(letters(&scene, "answer-sentence"), answer.sentence.replace(' ', ""), "{name}");

            let written = letters(&scene, "answer-text");
            let cut = answer.lanes.iter().filter(|lane| !written.contains(&lane.text.replace(' ', "")));
            faults.extend(cut.map(|lane| format!("{name}, {flow}: “{}” is cut", lane.text)));
            lanes += answer.lanes.len();

            for &id in &answer.messages {
                let sent = trace.event(trace.sender(id).unwrap()).unwrap().key;
                let is_lit = shapes(&scene)
                    .any(|it| it.class == "answer-way" && it.target == Some(Target::Message(id)));
                let has_arrow = shapes(&scene).any(|it| it.target == Some(Target::Message(id)));
                let is_folded = laid.lacks_evidence() && !has_arrow;
                if !is_lit && sent <= last.end() && !is_folded {
                    faults.push(format!("{name}, {flow}: {id} is not lit"));
                }
                lit += usize::from(is_lit);
            }
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
    assert!(lanes > 10 && lit > 10, "{lanes} lanes, {lit} messages");
}
