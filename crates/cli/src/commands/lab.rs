//! `lightcone lab`

pub(super) mod assets;
pub(super) mod assign;
mod cards;
mod figures;
mod grade;
mod sheet;
mod texts;

use std::io::Write;
use std::rc::Rc;

use lightcone_diagram::Theme;
use lightcone_labs as labs;
use lightcone_lectures::deck::SlideMaker;
use lightcone_sim::ProtocolEntry;
use pollster::FutureExt;

use crate::args::LabCommand;
use crate::failure::{Code, Failure};
use crate::{Streams, log};

/// The size of a lab's cover in px: the usual 1.91:1 of Open Graph link previews.
const COVER: (u32, u32) = (1200, 630);

pub(super) fn run(
    registry: &[ProtocolEntry],
    command: &LabCommand,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    match command {
        LabCommand::List => list(registry, streams.out),
        LabCommand::New => {
            streams.out.write_all(labs::TEMPLATE.as_bytes())?;
            Ok(Code::Fine)
        }
        LabCommand::Assign { assignment, output } => {
            assign::run(registry, assignment, output.as_deref(), streams)
        }
        LabCommand::Check { labs, quiet, strict, audit, slides, single_faults } => {
            let mut code = Code::Fine;
            for source in labs {
                let lab = open(registry, source, streams)?;
                let check = if *strict || *audit { labs::check_strictly } else { labs::check };
                let mut checked = check(&lab, registry);
                if *slides {
                    let maker = SlideMaker::new(registry, Theme::Light, None);
                    checked.claims.extend(maker.check(&Rc::new(lab.clone())).block_on());
                }
                if *audit {
                    checked.claims.extend(labs::audit(&lab, registry));
                } else if *strict {
                    for finding in labs::audit(&lab, registry) {
                        writeln!(
                            streams.err,
                            "lightcone: warning: {source}:{}: {}",
                            finding.line, finding.text
                        )?;
                    }
                }

                if !*quiet && labs::find(source).is_none() {
                    for direction in lab.directions() {
                        writeln!(
                            streams.err,
                            "lightcone: {source}: a direction, which slides leave out: {direction}"
                        )?;
                    }
                }

                print_claims(source, &checked, *quiet, streams)?;
                if !checked.holds() {
                    code = Code::Violated;
                }
                if *single_faults {
                    list_solving_faults(registry, source, &lab, streams.out)?;
                }
            }
            Ok(code)
        }
        LabCommand::Grade(args) => grade::run(registry, args, streams),
        LabCommand::Figures(args) => figures::write(registry, args, streams),
        LabCommand::Sheet(args) => sheet::write(registry, args, streams),
        LabCommand::Covers { folder } => figures::write_covers(registry, folder, &streams.files),
        LabCommand::Texts { folder } => texts::write(registry, folder, &streams.files),
        LabCommand::Cards { folder, address } => cards::write(folder, address.as_deref(), &streams.files),
    }
}

fn list(registry: &[ProtocolEntry], out: &mut dyn Write) -> Result<Code, Failure> {
    for (id, text) in labs::catalog() {
        let lab = labs::read(&id, text, registry).map_err(bad)?;
        writeln!(out, "{id}  {} ({}, {} steps)", lab.title, lab.chapter, lab.steps.len())?;
    }
    Ok(Code::Fine)
}

fn bad(error: labs::BadLab) -> Failure {
    Failure::BadInput(error.to_string())
}

/// Reads a lab of the course, a file, or standard input.
pub(super) fn open(
    registry: &[ProtocolEntry],
    source: &str,
    streams: &mut Streams<'_>,
) -> Result<labs::Lab, Failure> {
    let text = match labs::find(source) {
        Some(text) => text.into(),
        None if source == "-" => log::text(streams.input).map_err(|error| unreadable("stdin", &error))?.text,
        None => {
            let text = streams.files.open(source).and_then(|mut file| log::text(&mut file));
            text.map_err(|error| unreadable(source, &error))?.text
        }
    };
    labs::read(source, &text, registry).map_err(bad)
}

fn print_claims(
    source: &str,
    checked: &labs::CheckReport,
    quiet: bool,
    streams: &mut Streams<'_>,
) -> Result<(), Failure> {
    let mut step = "";
    for claim in checked.claims.iter().filter(|claim| !quiet || !claim.holds) {
        if claim.step != step {
            step = &claim.step;
            writeln!(streams.out, "{source}:{}: {step}", claim.line)?;
        }
        let verdict = if claim.holds { "holds" } else { "FAILS" };
        writeln!(streams.out, "    {verdict}  {}", claim.text)?;
    }
    let (hold, all) = (checked.claims.iter().filter(|claim| claim.holds).count(), checked.claims.len());
    writeln!(streams.out, "{source}: {hold} of {all} claims hold")?;
    Ok(())
}

fn list_solving_faults(
    registry: &[ProtocolEntry],
    source: &str,
    lab: &labs::Lab,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let scenes = labs::Scenes::new(lab, registry);
    for (index, step) in lab.steps.iter().enumerate() {
        let Some(task) = &step.task else { continue };
        writeln!(out, "{source}:{}: step {}: {}", step.line, index + 1, task.goal)?;
        match scenes.solving_faults(index) {
            Ok(faults) if faults.is_empty() => writeln!(out, "    no single crash or isolation solves it")?,
            Ok(faults) => writeln!(out, "    {}", faults.join("\n    "))?,
            Err(why) => writeln!(out, "    not tried: {why}")?,
        }
        for variation in scenes.solving_variations(index).unwrap_or_default() {
            writeln!(out, "    {variation}")?;
        }
    }
    Ok(())
}

fn unreadable(source: &str, error: &std::io::Error) -> Failure {
    Failure::BadInput(format!(
        "`{source}` is not a lab of the course (see `lightcone lab list`), and cannot be read as a file: {error}"
    ))
}
