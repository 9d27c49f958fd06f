use lightcone_labs::{Lab, Scenes, StepBeat, check, check_strictly, read};
use lightcone_protocols::all;

const LAB: &str = include_str!("load.md");

fn with(old: &str, new: &str) -> Result<Lab, String> {
    assert!(LAB.contains(old), "{old}");
    read("load.md", &LAB.replacen(old, new, 1), all()).map_err(|bad| bad.to_string())
}

fn broken(lab: &Lab) -> Vec<String> {
    check(lab, all()).claims.into_iter().filter(|claim| !claim.holds).map(|claim| claim.text).collect()
}

#[test]
fn a_lab_under_load_holds_and_its_chart_waits_for_the_answer() {
    let lab = with("", "").unwrap();
    let checked = check_strictly(&lab, all());
    assert!(checked.holds(), "{checked:#?}");
    assert!(!lab.steps[0].charts[0].is_after && lab.steps[1].charts[0].is_after);
}

#[test]
fn numbers_beyond_their_tolerance_fail_and_say_what_they_are() {
    let text = LAB
        .replace("about = 8,", "about = 16,")
        .replace("about = 5,", "about = 9,")
        .replace("8 ± 20%", "8 ± 1%");
    let lab =
        read("load.md", &text.replace("kind = \"cdf\"", "plot = [{ mean = { is = \"take\" } }]"), all())
            .unwrap();
    let broken = broken(&lab);
    assert_eq!(broken.len(), 4, "{broken:#?}");
    assert!(broken[..3].iter().all(|claim| claim.contains("(it is: ")), "{broken:#?}");
    assert!(broken[3].contains("no call is of the class `take`"), "{broken:#?}");
}

#[test]
fn mistakes_are_refused_at_their_line() {
    let line = |text: &str| LAB[..LAB.find(text).unwrap()].lines().count() + 1;
    let why = with("window = ", "windw = ").unwrap_err();
    assert!(
        why.starts_with(&format!("load.md:{}: ", line("window = "))) && why.contains("`window`?"),
        "{why}"
    );
    assert!(with("what = { load", "what = { laod").unwrap_err().contains("did you mean `load`?"));
    assert!(with("seeds = 2", "tier = \"web\"").unwrap_err().contains("there is no tier `web`"));
    assert!(with("about = 5,", "at-most = 5,").unwrap_err().contains("`about`"));
}

#[test]
fn the_subject_request_frames_the_slowest_call() {
    let lab = with("", "").unwrap();
    let scene = Scenes::new(&lab, all()).at(0, StepBeat::Tell).unwrap();
    let trace = scene.run.trace();
    let at = |client, index| trace.event(lightcone_sim::ids::EventId { node: client, index }).unwrap().at();
    let calls = trace
        .ops()
        .filter_map(|op| Some((op.id, at(op.id.client, op.invoked), at(op.id.client, op.returned?))));
    let later = calls.filter(|call| Some(call.1) >= lab.steps[0].look.from);
    let (slowest, _, end) = later.max_by_key(|call| call.2 - call.1).unwrap();
    assert_eq!(scene.view.focus.unwrap().on, [format!("call {slowest}")]);
    assert_eq!(scene.playhead.at, end);
}

#[test]
fn a_report_needs_no_trace_and_a_curve_has_the_unit_of_its_measure() {
    let lab = with("", "").unwrap();
    let report = lab.steps[0].controls[0].report.as_ref().unwrap();
    let line = report.untraced(&lab.controlled(0, &[9], all()).unwrap(), all()).unwrap();
    let load: f64 = line.strip_prefix("Offered: ").unwrap().strip_suffix("/s").unwrap().parse().unwrap();
    assert!((9.0..11.0).contains(&load), "{line}");
    let plot = lab.steps[1].tables[0].plot(&[Ok("1.8".into()), Ok("750".into())]).unwrap();
    assert_eq!((&*plot.panels[0].y.unit, plot.panels[0].lines[0].points[1].y), ("/s", Some(750.0)));
}

/// The text of a table's cell that has this measure of Raft's usual run.
fn cell(measure: &str, within: &str) -> Result<String, String> {
    let column = format!("{{ name = 'C', measure = {{ {measure} = {{ within = '{within}' }} }} }}");
    let table = format!("caption = 'T'\nrow = [{{ name = 'R', are = [''] }}]\ncolumn = [{column}]");
    let head = "format = 1\ntitle = 'T'\nchapter = 'Consensus'\nclaim = 'C'\n[scenario]\nprotocol = 'raft'";
    let lab = read("my.md", &format!("+++\n{head}\n+++\n## S\n\n```table\n{table}\n```\n"), all()).unwrap();
    lab.steps[0].tables[0].rows[0].cells[0].answer(all())
}

#[test]
fn a_percentile_counts_a_late_answer_as_none() {
    assert_eq!(cell("median", "1ms").unwrap(), "never");
    assert!(cell("median", "1s").unwrap().parse::<f64>().is_ok());
}

#[test]
fn a_measure_of_answered_calls_has_no_value_if_all_answers_are_late() {
    for measure in ["aborted", "messages", "far", "trips"] {
        let is_number = |within| cell(measure, within).is_ok_and(|text| text.parse::<f64>().is_ok());
        assert!(is_number("1s") && !is_number("1ms"), "{measure}");
    }
}
