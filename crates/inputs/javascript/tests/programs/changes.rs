//! From a variable to the event and the line that last changed it.

use lightcone_javascript::last_change;
use lightcone_sim::Ns;
use lightcone_sim::order::Key;
use lightcone_story::A;
use serde_json::json;

use crate::stories::{action, calling, play};

const SOURCE: &str = r#"const disk = durable({ term: 0, log: [] });
let term = 0;
const votes = new Set();
const next = () => term + 1;
onCall("fill", (call) => {
  for (let n = 0; n < 100; n++) disk.log.push({ n });
  disk.term = 5;
  term = next();
  if (votes.add("B").size > 0) {
    reply(call, [term, disk.term, votes]);
  }
});
onCall("edit", (call) => {
  const entry = disk.log[99];
  entry.n = -1;
  disk.term = 5;
  reply(call, disk.log.length);
});
every("tick", 2, () => {});"#;

#[test]
fn a_variable_leads_to_the_event_and_the_line_of_its_last_change() {
    let mut scenario = calling(SOURCE, &["fill", "edit"]);
    scenario.push(Ns::ms(1000), action(json!({ "do": "crash", "node": "A" })));
    scenario.push(Ns::ms(1100), action(json!({ "do": "recover", "node": "A" })));
    let story = play(scenario);
    let change = |name, is_durable, ms| {
        let change = last_change(story.session(), A, Key::end_of(Ns::ms(ms)), name, is_durable)?;
        Some((story.session().trace().event(change.event)?.at(), change.line?))
    };

    assert_eq!(change("term", false, 50), Some((Ns::ZERO, 2)));
    assert_eq!(change("term", false, 900), Some((Ns::ms(110), 8)));
    assert_eq!(change("votes", false, 900), Some((Ns::ms(110), 9)));
    assert_eq!(change("log", true, 200), Some((Ns::ms(110), 6)));
    assert_eq!(change("log", true, 900), Some((Ns::ms(310), 15)), "under another name, at the log's end");
    assert_eq!(change("term", true, 1200), Some((Ns::ms(110), 7)), "the disk outlasts a restart");
    assert_eq!(change("term", false, 1200), Some((Ns::ms(1100), 2)), "the memory does not");
    assert_eq!(change("absent", false, 900), None);
}
