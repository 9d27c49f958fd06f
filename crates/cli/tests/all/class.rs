use std::fs;
use std::path::Path;

use crate::common::{lightcone, lightcone_reading};

#[test]
fn a_lecture_names_the_skipped_lines_of_its_sketches() {
    let text =
        "lecture 1\r\nnote Hello\r\nsketch\r\n\r\n  sequenceDiagram\r\n  P->>Q: ping\r\n  Q=>P: pong\r\n";
    let checked = lightcone_reading(text, &["lecture", "check", "-"]);
    assert_eq!(checked.code, 0);
    assert!(checked.err.contains("line 7: skipped `Q=>P: pong`"), "{}", checked.err);
    let link = lightcone_reading(text, &["lecture", "link", "-"]).out;
    // The link holds only what is drawn.
    let checked = lightcone(&["lecture", "check", link.trim()]);
    assert_eq!((checked.code, checked.err.as_str()), (0, ""));
    let whole = format!("#lecture/1~{}", lightcone_formats::link::pack(text));
    let checked = lightcone(&["lecture", "check", &whole]);
    assert!(checked.err.contains("item 2: line 3 of the sketch: skipped"), "{}", checked.err);
}

#[test]
fn a_folder_is_graded_without_its_assignment_table_and_hidden_files() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("handed-in");
    let write = |name: &str, text: &str| {
        let path = folder.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, text).unwrap();
        path.to_str().unwrap().to_owned()
    };
    let work = r#"{"lightcone-hand-in":1,"assignment":"Cuts","name":"Li Wei"}"#;
    let first = write("Li Wei_1_assignsubmission_file/cuts.json", work);
    write("Li Wei_2_assignsubmission_file/cuts.json", work);
    write(".DS_Store", "");
    let (week, csv) = (write("week.txt", "assignment 1\ntitle Cuts\nexercise cut"), write("grades.csv", ""));
    let graded = lightcone(&["lab", "grade", &week, folder.to_str().unwrap(), &first, "--csv", &csv]);
    assert_eq!(graded.code, 0, "{}", graded.err);
    assert!(graded.err.starts_with("Warning: 2 hand-ins have the name “Li Wei”"), "{}", graded.err);
    assert_eq!(fs::read_to_string(csv).unwrap().lines().count(), 3);
}
