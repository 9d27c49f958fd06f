//! `lightcone serve`

use std::path::Path;

use lightcone_server::{Files, Prefix, Server, Site};

use super::lab::assets;
use crate::Streams;
use crate::failure::{Code, Failure, unless_closed};
use crate::page;

pub(super) fn run(
    port: Option<u16>,
    folder: Option<&Path>,
    opens: bool,
    streams: &mut Streams<'_>,
) -> Result<Code, Failure> {
    let site = match page::find(folder)? {
        packed @ Files::Packed(_) => Site::new(packed, Prefix::root()).making(assets::make),
        folder @ Files::Folder(_) => Site::new(folder, Prefix::root()),
    };
    let server = Server::start(site, port).or_else(|failure| Failure::bad(failure.to_string()))?;
    // Print only the address to stdout, for scripts.
    unless_closed(writeln!(streams.out, "{}", server.address()).and_then(|()| streams.out.flush()))?;
    writeln!(streams.err, "Lightcone is at this address, for this machine only. Ctrl+C stops it.")?;
    if opens && let Err(error) = open::that_detached(server.address()) {
        writeln!(streams.err, "No browser could be started ({error}): open the address yourself.")?;
    }
    Failure::bad(server.forever().to_string())
}
