//! Measures the page's latency from input to painted frame, compared with an empty page.

use std::path::PathBuf;

use lightcone_server::{Prefix, Server, Site};

use crate::command;
use crate::failure::Failure;
use crate::project::Project;
use crate::system::BrowserTools;

/// Drives the built page in Chromium and prints timings. There are no thresholds, because timings depend on the
/// machine.
pub fn run(project: &Project, against: Option<PathBuf>) -> Result<(), Failure> {
    let tools = BrowserTools::get(project)?;
    let serve = |folder: PathBuf| Server::start(Site::new(folder, Prefix::root()), Some(0));
    let server = serve(project.built_page()?)?;
    let mut node = tools.node();
    let other = against.map(serve).transpose()?;
    let script = if other.is_some() { "bench-against.mjs" } else { "bench-web.mjs" };
    node.arg(project.browser_tests().join(script)).env("LIGHTCONE_URL", server.address());
    node.args(other.as_ref().map(Server::address));
    command::run(node.current_dir(project.root()))
}
