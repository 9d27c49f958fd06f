//! Checks the labs' statements about alternative conditions. `conditions.md` quotes each one and provides a run for it.

use lightcone_labs::{check, find, read};
use lightcone_protocols::all;

#[test]
fn the_conditions_that_labs_name_have_the_stated_effects() {
    let conditions =
        read("conditions.md", include_str!("conditions.md"), all()).unwrap_or_else(|error| panic!("{error}"));
    for step in &conditions.steps {
        let (id, quote) = step.title.split_once(": ").unwrap();
        assert!(find(id).unwrap().contains(quote), "{id} does not say “{quote}”");
    }
    let failed: Vec<_> = check(&conditions, all()).claims.into_iter().filter(|claim| !claim.holds).collect();
    assert!(failed.is_empty(), "{failed:#?}");
}
