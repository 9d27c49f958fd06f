use std::fs;
use std::path::Path;

use lightcone_exercises::Linked;

use crate::common::lightcone;

#[test]
fn students_get_an_own_exercise_without_its_secrets_and_the_lecturer_keeps_the_file() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("assigned");
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    let path = |name: &str| folder.join(name).to_str().unwrap().to_owned();
    let week = path("week.txt");
    let text = "assignment 2\ntitle Week 6\nprogram tickets points 20\n";
    fs::write(&week, text).unwrap();
    assert!(lightcone(&["lab", "assign", &week]).err.contains("put the folder `tickets` beside"));

    assert_eq!(lightcone(&["program", "new", &path("tickets")]).code, 0);
    let assigned = lightcone(&["lab", "assign", &week]);
    assert!(assigned.out.starts_with("labs/#homework?"), "{}", assigned.err);
    let linked = Linked::read(assigned.out.trim_end().split_once('?').unwrap().1);
    let file = fs::read_to_string(path("week.students.txt")).unwrap();
    assert_eq!(
        linked,
        Linked::Whole(file.replace("# Written for students by `lightcone lab assign`.\n", ""))
    );
    for given in [assigned.out, fs::read_to_string(path("week.students.txt")).unwrap()] {
        assert!(given.contains("partition") && !given.contains("recover") && !given.contains("indexOf"));
    }

    assert_eq!(lightcone(&["lab", "assign", &week, "-o", &week]).code, 2);
    assert_eq!(fs::read_to_string(&week).unwrap(), text);
}
