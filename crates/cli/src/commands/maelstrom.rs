//! `lightcone maelstrom`

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use lightcone_maelstrom::command::{self, CRASHED, Host, Next};
use lightcone_server::{Prefix, Server, Site};

use crate::failure::{Code, Failure};
use crate::{Streams, page};

pub(super) fn run(arguments: &[OsString], streams: &mut Streams<'_>) -> Result<Code, Failure> {
    let page = |folder: Option<&Path>| {
        page::script(folder, &streams.files).map_err(|failure| match failure {
            Failure::BadInput(sentence) | Failure::OutOfMemory(_, sentence) => sentence,
            Failure::Io(error) => error.to_string(),
        })
    };
    // If a stream is closed, the exit code must still be the verdict.
    match command::main(arguments, &mut Host { out: streams.out, err: streams.err, page: &page }) {
        Next::Exit { code, open } => {
            if let Some(file) = open
                && let Err(error) = open::that_detached(&file)
            {
                let _ = writeln!(
                    streams.err,
                    "No browser could be started ({error}): open {} yourself.",
                    file.display()
                );
            }
            Ok(Code::Maelstrom(code))
        }
        Next::Serve { store, port } => {
            let sentence = serve(store, port, streams);
            let _ = writeln!(streams.err, "lightcone: {sentence}");
            Ok(Code::Maelstrom(CRASHED))
        }
    }
}

/// Serves the stored runs over HTTP. Returns only if the server fails.
fn serve(store: PathBuf, port: u16, streams: &mut Streams<'_>) -> lightcone_server::Failure {
    match Server::start(Site::new(store, Prefix::root()), Some(port)) {
        Ok(server) => {
            let _ = writeln!(streams.out, "{}", server.address()).and_then(|()| streams.out.flush());
            let _ = writeln!(
                streams.err,
                "The runs are at this address, for this machine only. Ctrl+C stops it."
            );
            server.forever()
        }
        Err(failure) => failure,
    }
}
