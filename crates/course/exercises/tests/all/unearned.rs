//! Work that earns nothing: a reformatted start, a deleted fault, and giving up.

use lightcone_exercises::program::is_same_program;
use lightcone_exercises::{Edits, HandIn, Mark};
use lightcone_labs::{GAVE_UP, course};
use lightcone_sim::Ns;
use lightcone_test_data::sample;

use crate::released::marks;

#[test]
fn a_formatter_makes_no_other_program_but_an_edit_does() {
    let start = "const all = [1, 2];\nonCall(\"get\", (call) => {\n  for (const n of all) if (n) break;\n  reply(call, (1 + 2) * 3);\n});";
    let formatted = "/* Ada */ const all = [1,2,] // mine\r\nonCall('get', call => { for (const n of all) if ((n)) break; reply(call, (1+2)*3.0) })";
    assert!(is_same_program(start, formatted));

    for (old, new) in [("(1 + 2)", "1 + 2"), ("break", "continue"), ("const all", "let all"), ("get", "put")]
    {
        assert!(!is_same_program(start, &start.replace(old, new)), "{new}");
    }
    assert!(!is_same_program("(", ")"));
}

#[test]
fn sweep_an_empty_script_solves_no_task() {
    for lab in sample(course()) {
        let empty = |step| (format!("{}/{step} task", lab.id), Edits { script: Vec::new(), until: Ns::ZERO });
        let edits = (1..=lab.steps.len()).map(empty).collect();
        let work = HandIn { assignment: "Tasks".into(), edits, ..HandIn::default() };
        for (item, mark) in marks(&work, &format!("lab {}", lab.id)) {
            assert_ne!(mark, Mark::Right, "{item}");
        }
    }
}

#[test]
fn giving_up_is_listed_as_such() {
    let id = "txn/2pc/2 question".to_owned();
    let answers = [(id.clone(), vec![GAVE_UP.to_owned()])].into();
    let work = HandIn { assignment: "2PC".into(), answers, ..HandIn::default() };
    assert!(marks(&work, "lab txn/2pc").contains(&(id, Mark::Wrong("I don't know".into()))));
}
