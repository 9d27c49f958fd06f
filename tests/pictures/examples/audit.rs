//! Prints each finding of the audit, then the counts by source and size.
//!
//!     cargo run --example audit -- [SOURCE|all] [NTH] [FOLDER]
//!
//! It takes every NTH lab, run or sketch, and saves the pictures in FOLDER.

use std::collections::BTreeMap;
use std::path::Path;
use std::{env, fs};

use lightcone_diagram::audit::{Illusion, illusions};
use lightcone_diagram::{Theme, svg_between};
use lightcone_pictures::{Picture, SOURCES, Tally};

fn main() {
    let wanted = env::args().nth(1).filter(|source| source != "all");
    let nth = env::args().nth(2).map_or(1, |nth| nth.parse().expect("NTH is a number"));
    let folder = env::args().nth(3);

    let mut tallies: BTreeMap<(&str, &str), (Tally, Vec<Illusion>)> = BTreeMap::new();
    for (source, draw) in
        SOURCES.iter().filter(|(source, _)| wanted.as_ref().is_none_or(|wanted| wanted == source))
    {
        draw(nth, &mut |picture| {
            for finding in &picture.report.findings {
                println!(
                    "{}\t{}\t{:?}\t{}\t{finding}",
                    picture.name, picture.size, finding.kind, finding.class
                );
            }
            let found = illusions(&picture.scene);
            for illusion in &found {
                println!("{}\t{}\tIllusion\tarrow\t{illusion}", picture.name, picture.size);
            }

            for row in [(*source, picture.size), ("total", "")] {
                let (tally, all) = tallies.entry(row).or_default();
                tally.add(&picture.report);
                all.extend(&found);
            }
            if let Some(folder) = &folder {
                save(&picture, Path::new(folder)).expect("FOLDER can be written");
            }
        });
    }

    for ((source, size), (tally, all)) in tallies {
        let through = all.iter().filter(|it| matches!(it, Illusion::ThroughDot { .. })).count();
        let arrivals = all.iter().filter(|it| matches!(it, Illusion::FalseArrival { .. })).count();
        println!("{source:9}{size:8}{tally}; {through} arrows through dots, {arrivals} false arrivals");
    }
}

fn save(picture: &Picture, folder: &Path) -> std::io::Result<()> {
    let name = format!("{}-{}.svg", picture.name.replace('/', "-"), picture.size);
    fs::create_dir_all(folder)?;
    fs::write(folder.join(name), svg_between(&picture.scene, Theme::Light, picture.window))
}
