//! Tests of `lightcone lab sheet`.

use std::ops::Range;

use crate::common::{TempFile, lightcone, printed};
use crate::pixels::pixels;

const WIDTH: usize = 2_000;
const TEXT: Range<usize> = 0..590;
const PICTURES: Range<usize> = 590..WIDTH;
/// The rows of a sheet's first figure. The slides stand below it.
const FIGURE_ROWS: usize = 560;

const LAB: &str = r#"+++
format = 2
title = "An election"
chapter = "Consensus"
claim = "One server asks first."

[scenario]
protocol = "raft"
until = "300ms"
+++

## One asks

A timer fires. <page>Press *Next* & watch 100% of the #1 <b>.</page>

```look
at = "200ms"
```

## One wins

A majority answers.
"#;

/// Draws the sheet of a lab's file, and returns its rows of pixels.
fn sheet(lab: &str, steps: &str) -> Vec<Vec<[u8; 4]>> {
    let lab = TempFile::new("sheet.md", lab);
    let png = TempFile::new("sheet.png", "");
    printed(&["lab", "sheet", lab.path(), "-o", png.path(), "--steps", steps]);
    pixels(&std::fs::read(png.path()).unwrap()).chunks(WIDTH).map(<[_]>::to_vec).collect()
}

fn differ(one: &[Vec<[u8; 4]>], other: &[Vec<[u8; 4]>], columns: Range<usize>) -> bool {
    one.iter().zip(other).any(|(one, other)| one[columns.clone()] != other[columns.clone()])
}

#[test]
#[ignore = "slow"]
fn slow_a_sheet_follows_each_edit_of_the_file() {
    let first = sheet(LAB, "1");

    // A direction is for the reader alone, so no slide has it.
    let reworded = sheet(&LAB.replace("Press", "Click"), "1");
    assert!(differ(&first, &reworded, TEXT));
    assert!(!differ(&first, &reworded, PICTURES));

    let earlier = sheet(&LAB.replace("200ms", "170ms"), "1");
    assert!(!differ(&first, &earlier, TEXT));
    assert!(differ(&first[..FIGURE_ROWS], &earlier[..FIGURE_ROWS], PICTURES), "the figure follows");
    assert!(differ(&first[FIGURE_ROWS..], &earlier[FIGURE_ROWS..], PICTURES), "the slide follows");

    let other_step = sheet(&LAB.replace("A majority", "Three servers"), "1");
    assert!(first == other_step);
    assert!(sheet(LAB, "1,2").len() > first.len() + FIGURE_ROWS);
}

#[test]
fn a_wrong_step_or_ending_is_named() {
    let lab = TempFile::new("sheet-refused.md", LAB);
    for (output, step, cause) in [
        ("sheet.png", "3", "has no step 3. Its steps are 1 to 2"),
        ("sheet.png", "0", "has no step 0"),
        ("sheet.pdf", "1", "sheet.pdf: a sheet is a PNG"),
    ] {
        let said = lightcone(&["lab", "sheet", lab.path(), "-o", output, "--steps", step]);
        assert!(said.code == 2 && said.err.contains(cause), "{said:?}");
    }
}
