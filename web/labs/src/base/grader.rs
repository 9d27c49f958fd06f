//! Fetches the labs and the code that an assignment's grader needs.

use std::collections::BTreeMap;

use lightcone_exercises::{Assignment, Grader, Part};
use lightcone_protocols::chunk;
use lightcone_sim::pauses::NO_PAUSE;
use lightcone_web::state::code;
use lightcone_web::state::opening::Opening;

use crate::base::course::{self, describe_refusal};

pub async fn load(text: &str, seed: u64) -> Result<Grader, String> {
    let homework = Assignment::read(text).map_err(|bad| bad.to_string())?;
    let mut labs = BTreeMap::new();
    for id in homework.labs() {
        let known = course::fetch(&id.into()).await.map_err(|why| {
            format!("The lab {id} could not be loaded: {}. Reload to try again.", describe_refusal(&why).1)
        })?;
        labs.insert(id.to_owned(), known.lab);
    }

    for part in &homework.parts {
        if let Part::Exercise(practice) = part
            && let Some(topic) = practice.topic()
        {
            code::topic(topic)
                .await
                .map_err(|_| "An exercise's protocol could not be loaded. Reload to try again.")?;
        }
    }
    fetch_code(&homework).await?;
    Grader::new(homework, labs, &code::loaded()).map(|grader| grader.with_seed(seed))
}

/// Finds the errors that would keep students from opening the homework. Needs none of its labs.
pub async fn validate(homework: &Assignment) -> Result<(), String> {
    fetch_code(homework).await?;
    homework.validate(&code::loaded())
}

/// Fetches the code that the homework's puzzles and programs run on.
async fn fetch_code(homework: &Assignment) -> Result<(), &'static str> {
    for puzzle in homework.puzzles() {
        // Validation reports an error in the text, with its place.
        let Ok(start) = Opening::Moves(puzzle.given()).document(NO_PAUSE).await else { continue };
        let fetched = chunk::fetch(&start.scenario).await;
        fetched.map_err(|_| "A puzzle's protocol could not be loaded. Reload to try again.")?;
    }
    if homework.has_programs() {
        code::programs()
            .await
            .map_err(|_| "The code that runs programs could not be loaded. Reload to try again.")?;
    }
    Ok(())
}
