//! The arguments of `lightcone lab grade`.

use std::path::PathBuf;

use clap::{ArgGroup, Args};

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("roster").args(["canvas", "moodle"]).requires("marks")))]
pub(crate) struct GradeArgs {
    /// The assignment.
    pub assignment: PathBuf,
    /// The files from "Hand in", programs, or folders and zip archives of them. Without any, only check the assignment and list its items.
    pub files: Vec<PathBuf>,
    /// Write the table as CSV instead; `-` is standard output.
    #[arg(long, value_name = "FILE")]
    pub csv: Option<PathBuf>,
    /// The seed of the random runs that test programs. The students' own check has the seed 1.
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub seed: u64,
    /// Match the files to the students of this gradebook, exported from Canvas.
    #[arg(long, value_name = "ROSTER")]
    pub canvas: Option<PathBuf>,
    /// Match the files to the students of this grading worksheet from Moodle.
    #[arg(long, value_name = "ROSTER")]
    pub moodle: Option<PathBuf>,
    /// Write the CSV file that Canvas or Moodle imports.
    #[arg(long, value_name = "FILE", requires = "roster", requires = "files")]
    pub marks: Option<PathBuf>,
    /// The roster's column for the marks. By default, the assignment's title in Canvas, and the grade in Moodle.
    #[arg(long, value_name = "HEADING", requires = "roster")]
    pub column: Option<String>,
    /// Scale the marks to the roster's maximum grade.
    #[arg(long, requires = "roster")]
    pub scale: bool,
    /// Grade all files as one student's work, and write Gradescope's results.json.
    #[arg(long, value_name = "FILE", conflicts_with = "roster", requires = "files")]
    pub gradescope: Option<PathBuf>,
    /// Write a text file for each student into this folder, or into an archive if the name ends in `.zip`.
    #[arg(long, value_name = "PATH", requires = "files")]
    pub feedback: Option<PathBuf>,
    /// The address of your page, for the links in feedback.
    #[arg(long, value_name = "URL")]
    pub address: Option<String>,
}
