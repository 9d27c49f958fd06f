use lightcone_labs::{BadLab, Lab, read};
use lightcone_protocols::{all, find};
use lightcone_sim::{NodeId, Ns};

/// A one-step lab with these controls. Semicolons separate their keys.
fn lab(protocol: &str, controls: &[&str]) -> Result<Lab, BadLab> {
    let head = "format = 1\ntitle = 'T'\nchapter = 'Consensus'\nclaim = 'C'";
    let blocks: String =
        controls.iter().map(|keys| format!("```control\n{}\n```\n", keys.replace("; ", "\n"))).collect();
    read(
        "my.md",
        &format!("+++\n{head}\n[scenario]\nprotocol = '{protocol}'\n+++\n## Try\n\nText.\n\n{blocks}"),
        all(),
    )
}

fn names(lab: &Lab, control: usize) -> Vec<&str> {
    lab.steps[0].controls[control].settings.iter().map(|setting| setting.name.as_str()).collect()
}

#[test]
fn sliders_start_at_the_scenarios_values_and_set_what_they_show() {
    let drift = "label = 'Drift'; key = 'clocks.A.drift_ppm'; from = -0.2; to = 0.1; step = 0.1; unit = '%'; factor = 10000";
    let beat = "label = 'Beat'; key = 'params.heartbeat_interval'; from = '25ms'; to = '75ms'; step = '25ms'";
    let lab = lab("raft", &[drift, beat]).unwrap();
    assert_eq!(names(&lab, 0), ["-0.2 %", "-0.1 %", "0 %", "0.1 %"]);
    assert_eq!(names(&lab, 1), ["25 ms", "50 ms", "75 ms"]);
    let initial: Vec<usize> = lab.steps[0].controls.iter().map(|control| control.initial).collect();
    assert_eq!(initial, [2, 1]);
    assert_eq!(lab.controlled(0, &initial, all()).unwrap(), lab.scenario);
    let moved = lab.controlled(0, &[0, 2], all()).unwrap();
    assert_eq!(moved.clocks.get(&NodeId::server(0)).unwrap().drift_ppm, -2_000);
    assert_eq!(moved.params["heartbeat_interval"], Ns::ms(75).0);
}

#[test]
fn values_that_the_protocol_refuses_are_named_and_may_be_valid_together() {
    let slider = |name: &str| format!("label = '{name}'; key = 'params.{name}'; from = 1; to = 5");
    let lab = lab("dynamo", &[&slider("r"), &slider("n")]).unwrap();
    let why = lab.controlled(0, &[3, 2], all()).unwrap_err();
    assert!(why.starts_with("There is no run with r at 4: "), "{why}");
    assert!(lab.controlled(0, &[3, 4], all()).is_ok());
}

#[test]
fn a_switch_between_scenarios_reports_on_each_run() {
    let crash = "{ also = [{ at = '1s', do = 'crash', node = 'A' }] }";
    let report = "{ when = { condition = { node = 'A', is = 'up' } }, yes = 'A runs.', no = 'A is down.' }";
    let keys = format!(
        "label = 'A'; report = {report}; [[option]]; name = 'crashes'; scenario = {crash}; [[option]]; name = 'runs'"
    );
    let lab = lab("dynamo", &[&keys]).unwrap();
    let control = &lab.steps[0].controls[0];
    assert_eq!((control.initial, control.is_slider, control.index), (1, false, 1));
    let line = |setting| {
        let mut run = (find("dynamo").unwrap().start)(lab.controlled(0, &[setting], all()).unwrap()).unwrap();
        run.run_until(lab.scenario.until, 100_000);
        control.report.as_ref().unwrap().of(&*run)
    };
    assert_eq!([line(0), line(1)], ["A is down.", "A runs."]);
}

#[test]
fn a_control_that_cannot_work_is_refused_with_its_line() {
    for (keys, says) in [
        ("key = 'params.rr'; from = 1; to = 3", "the scenario has no `params.rr`"),
        ("key = 'params.slopy'; values = [false, true]", "no parameter `slopy`"),
        ("key = 'params.r'; values = [1, 3]", "must be one of the control's values"),
        ("key = 'params.r'; from = 1; to = 3; step = 0", "`step` must lead"),
        ("key = 'params.r'; from = 0; to = 100000", "`step` must lead"),
        ("key = 'params.timeout'; from = '1ms'; to = 3", "three numbers, or three times"),
        ("key = 'seed.x'; values = [0, 1]", "the scenario has no `seed.x`"),
        ("key = 'params.r'; values = [1, 2]; names = ['one']", "must name all 2"),
        ("key = 'params.r'; values = [1, 2]; report = { yes = 'Yes.' }", "a report has either"),
        ("from = 1", "a control has a `key`"),
    ] {
        let bad = lab("dynamo", &[&format!("label = 'L'; {keys}")]).unwrap_err();
        assert!(bad.text.contains(says) && bad.line == 14, "{keys}: {bad}");
    }
}
