//! A short reference of the API. `docs/reference/programs.md` has the whole.

use yew::prelude::*;

use super::exercise::with_code;
use crate::base::dom;

pub(super) const ENTRIES: [(&str, &str); 24] = [
    (
        "let x = 0",
        "Top-level variables are the server's memory. A crash loses them, and a restart runs the program from the top.",
    ),
    (
        "const disk = durable({ term: 0 })",
        "The disk. Changes are written before the next `send` or `reply`, and at the step's end.",
    ),
    ("send(to, kind, m)", "Sends a copy of `m`. `to` is a name such as `\"B\"`, or a list."),
    ("on(kind, (m, from) => …)", "Handles the messages of a kind."),
    (
        "onCall(verb, (call, ...words) => …)",
        "Handles a client's call, such as `put x 1`, whose words are `\"x\"` and the number `1`. `call` is plain data with an `id`: you can keep it, or send it on.",
    ),
    (
        "reply(call, value), refuse(call, server)",
        "Answers a call. No value reads `ok`, and `null` reads `nil`. A refusal may name the server to ask instead.",
    ),
    (
        "setTimer(name, ms), setTimer(name, min, max)",
        "Sets or restarts a timer. With two times, the delay is random between them.",
    ),
    ("onTimer(name, () => …), cancelTimer(name)", "Handles or stops a timer."),
    ("every(name, ms, () => …)", "A timer that repeats."),
    ("await sleep(ms)", "Waits. `setTimeout`, `setInterval`, `clearTimeout` and `clearInterval` work too."),
    (
        "onRequest(kind, (m, from) => answer)",
        "Answers the requests of `rpc` and `quorum`. Copies of a request reach it again.",
    ),
    (
        "await rpc(to, kind, m, ms)",
        "The answer of one server. Throws after `ms`, 1,000 by default. Other handlers run meanwhile.",
    ),
    (
        "await quorum(list, kind, m, n)",
        "An array with the answers of `n` servers, a majority by default. Asks the silent ones again, and throws after a second.",
    ),
    (
        "me, servers, peers, majority",
        "This server's name, all names, the others' names, and the size of a majority.",
    ),
    (
        "now(), pick(n), note(text)",
        "The local clock in ms, a random whole number below n, and a note in the panel of the event, as from `console.log`.",
    ),
    (
        "headline(topic, text), toward(topic, text)",
        "Names an outcome for the run's story, and a step that counts toward it.",
    ),
    ("param(name, usual)", "A value that Set-up can change."),
    (
        "agree(name, () => ({ key: value }))",
        "Watches that no key ever has two values, at any server. `null` is no value yet.",
    ),
    (
        "invariant(name, (nodes) => …), converge(name, () => value)",
        "A condition on all servers, and a value that all must share in the end.",
    ),
    (
        "reportApplied(() => log.slice(0, applied))",
        "Watches that all servers apply the same entries in the same order, and lose none while they are up.",
    ),
    (
        "picture(name, () => value), role(() => ({ name, epoch }))",
        "The state at the lane's end, and the lane's role and colour.",
    ),
    (
        "label(kind, (m) => text), drawing(kind, (nodes) => …)",
        "An arrow's label, and a ring or a tree that shows the whole system.",
    ),
    (
        "judge(name, (call, calls) => …)",
        "Runs when a call ends, and returns a sentence if the call is wrong.",
    ),
    (
        "protocol({ servers, calls, promises, retries })",
        "The usual run. With `promises: [\"linearizable\", \"service\"]`, the hunt judges what clients saw.",
    ),
];

pub fn reference() -> Html {
    html! {
        <>
            <dl>{ for ENTRIES.map(|(code, meaning)| html! { <><dt><code translate="no">{ code }</code></dt><dd>{ with_code(meaning) }</dd></> }) }</dl>
            <a href={format!("{}#manual/programs", dom::labs())} target="_blank">{ "The manual has the whole API, and the language" }</a>
        </>
    }
}
