//! Makes the pictures in `docs/pictures`. `tests/browser/screenshots.mjs` lists them.

use lightcone_server::{Prefix, Server, Site};

use crate::command;
use crate::failure::Failure;
use crate::project::Project;
use crate::system::BrowserTools;

pub fn run(project: &Project) -> Result<(), Failure> {
    let tools = BrowserTools::get(project)?;
    let server = Server::start(Site::new(project.built_page()?, Prefix::root()), Some(0))?;

    let mut node = tools.node();
    node.arg(project.browser_tests().join("screenshots.mjs")).env("LIGHTCONE_URL", server.address());
    command::run(node.current_dir(project.root()))
}
