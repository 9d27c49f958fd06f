//! `lightcone exercise`

use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};

use clap::Args;
use lightcone_exercises::AnyExercise;
use lightcone_exercises::sheet::{self, Side};
use lightcone_labs::Practice;
use lightcone_sim::ProtocolEntry;

use super::draw::{Kind, write_one};
use crate::Streams;
use crate::failure::{Code, Failure};
use crate::files::earlier;

/// Which exercises to make, and where they go.
#[derive(Debug, Args)]
pub(crate) struct ExerciseArgs {
    #[arg(help = Practice::all().map(Practice::name).collect::<Vec<_>>().join(", "))]
    kind: String,
    /// The number of messages, or of a history's operations: 3 to 8. The default is 4.
    #[arg(long, value_name = "N")]
    size: Option<u32>,
    /// The seed of the first version. The default is random. Only a key shows its seed.
    #[arg(long, value_name = "N")]
    seed: Option<u32>,
    /// How many versions to make, each with the next seed.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=500))]
    versions: u32,
    /// With quiz.html, all sheets are in that file, and their keys in quiz-key.html. With .pdf, .svg or .png, each sheet and key is a file: quiz-1.pdf, quiz-1-key.pdf.
    /// Without this, print the sketches or moves as text.
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
}

pub(super) fn run(
    args: &ExerciseArgs,
    registry: &[ProtocolEntry],
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let practice = Practice::named(&args.kind, args.size).or_else(Failure::bad)?;
    let seeds = (u64::from(args.seed.unwrap_or_else(random_seed))..).take(args.versions as usize);
    let versions = seeds.map(|seed| Ok((seed, AnyExercise::new(practice, seed, registry)?)));
    let versions = versions.collect::<Result<Vec<_>, String>>().or_else(Failure::bad)?;
    let Some(output) = &args.output else {
        for (seed, exercise) in &versions {
            write!(streams.out, "{}", exercise.text(*seed))?;
        }
        return Ok(Code::Fine);
    };
    let ending = output.extension().unwrap_or_default().to_string_lossy();
    let stem = output.with_extension("");
    match ending.to_lowercase().as_str() {
        "html" => {
            let keys = PathBuf::from(format!("{}-key.{ending}", stem.display()));
            for (path, html) in
                [(output, sheet::sheets_html(&versions)), (&keys, sheet::keys_html(&versions))]
            {
                streams.files.write(path, html, earlier::export)?;
                writeln!(streams.out, "{}", path.display())?;
            }
        }
        "svg" | "pdf" | "png" => {
            for (version, (seed, exercise)) in (1..).zip(&versions) {
                for (side, suffix) in [(Side::Sheet, ""), (Side::Key { seed: *seed }, "-key")] {
                    let path = format!("{}-{version}{suffix}.{ending}", stem.display());
                    write_one(
                        &streams.files,
                        Path::new(&path),
                        Kind::of(output)?,
                        &sheet::svg(exercise, version, side),
                        2.0,
                    )?;
                    writeln!(streams.out, "{path}")?;
                }
            }
        }
        _ => {
            return Failure::bad(format!(
                "{}: a sheet is a .html, .pdf, .svg or .png file",
                output.display()
            ));
        }
    }
    Ok(Code::Fine)
}

/// Below 2³¹, so that the seeds of all versions fit the page's addresses of questions.
fn random_seed() -> u32 {
    (RandomState::new().hash_one(()) >> 33) as u32
}
