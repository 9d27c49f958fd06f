//! The protocol `own`: a program in JavaScript, which a scenario carries in its parameter `source`. `docs/reference/programs.md`
//! describes the language and its API. Read `server.rs` first, then `api.rs`.
//!
//! The engine copies, compares and hashes a node's state after every step. A foreign interpreter would have to serialise
//! its heap for that: with a Raft log of 200 entries, a prototype on QuickJS-ng made 2,700 steps a second, and one with
//! shared immutable values 55,000. So the evaluator is ours. The parser is ours too, because a parser's recursion must be
//! bounded for a stranger's link, and `oxc_parser` has no such limit.
//!
//! This crate is internal to Lightcone: its names can change in any release.

mod api;
mod applied;
mod change;
mod client;
mod declarations;
mod drawing;
mod envelope;
mod headline;
mod js;
mod names;
mod protocol;
mod quorums;
mod scenario;
mod search;
mod server;
mod show;
mod system;
mod watch;

pub use self::change::{Change, last_change};
pub use self::js::{Style, Warning, has_same_syntax, styles, syntax_error, warnings};
pub use self::protocol::Own;
pub use self::search::{assumptions, capabilities};
pub use self::watch::is_property_error;

lightcone_building_blocks::chapter! {
    run_own: Own => explored,
}

/// Whether a file is a program, by its name or by a first line such as `#!/usr/bin/env node`. `head` is its beginning.
pub fn is_program_file(name: &str, head: &str) -> bool {
    let name = name.to_lowercase();
    let first_line = head.lines().next().unwrap_or_default();
    [".js", ".mjs", ".cjs"].iter().any(|ending| name.ends_with(ending))
        || (first_line.starts_with("#!") && first_line.contains("node"))
}

/// Returns a program for Node.js that runs `source` as a node of Maelstrom.
pub fn for_maelstrom(source: &str) -> String {
    let wrapper = include_str!("maelstrom.txt");
    // Node.js allows `#!` only in a file's first line.
    let comment = if lightcone_decode::without_bom(source).starts_with("#!") { "// " } else { "" };
    format!(
        "#!/usr/bin/env node\n\"use strict\";\n\nfunction program() {{\n{comment}{}\n}}\n\n{wrapper}\n{}",
        source.trim_end(),
        js::REQUESTS
    )
}
