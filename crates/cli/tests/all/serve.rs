use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::common::lightcone;

#[test]
fn the_address_is_printed_and_the_page_is_there() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("served");
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("index.html"), "<title>Lightcone</title>").unwrap();
    let mut serve = Command::new(env!("CARGO_BIN_EXE_lightcone"));
    serve.args(["serve", "--no-open", "--port", "0", "--page"]).arg(&folder);
    let mut server = serve.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    let mut address = String::new();
    BufReader::new(server.stdout.take().unwrap()).read_line(&mut address).unwrap();

    let host = address.trim().strip_prefix("http://").and_then(|rest| rest.strip_suffix('/')).unwrap();
    assert!(host.starts_with("127.0.0.1:"), "{address}");
    let mut answer = String::new();
    let mut stream = TcpStream::connect(host).unwrap();
    stream.write_all(b"GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n").unwrap();
    stream.read_to_string(&mut answer).unwrap();
    server.kill().unwrap();
    server.wait().unwrap();
    fs::remove_dir_all(&folder).unwrap();
    assert!(answer.starts_with("HTTP/1.1 200") && answer.ends_with("<title>Lightcone</title>"), "{answer}");
}

#[test]
fn a_folder_without_a_page_is_named() {
    let said = lightcone(&["serve", "--no-open", "--page", "/nowhere"]);
    assert_eq!((said.code, said.out.as_str()), (2, ""));
    assert!(said.err.contains("/nowhere") && said.err.contains("cargo xtask build"), "{}", said.err);
}

#[test]
fn the_page_is_written_to_a_folder_of_its_own_and_nowhere_else() {
    let around = Path::new(env!("CARGO_TARGET_TMPDIR")).join("written");
    let (page, copy) = (around.join("page"), around.join("deck/lightcone"));
    fs::create_dir_all(page.join("embed")).unwrap();
    for name in ["index.html", "sw.js", "embed/lightcone.js"] {
        fs::write(page.join(name), name).unwrap();
    }
    let write =
        |folder: &Path| lightcone(&["page", folder.to_str().unwrap(), "--page", page.to_str().unwrap()]);
    assert_eq!(write(&copy).code, 0);
    assert_eq!(fs::read_to_string(copy.join("embed/lightcone.js")).unwrap(), "embed/lightcone.js");
    let refused = write(&around);
    fs::remove_dir_all(&around).unwrap();
    assert!(refused.code == 2 && refused.err.contains("holds other files"), "{}", refused.err);
}

#[test]
fn the_folder_for_a_deck_has_only_the_figures_of_its_labs() {
    let around = Path::new(env!("CARGO_TARGET_TMPDIR")).join("for-deck");
    let needed = ["figures/raft/election/1.svg", "index.html", "sw.js"];
    for name in needed.iter().chain(&["sw.js.gz", "figures/txn/2pc/1.svg"]) {
        let path = around.join("page").join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, "").unwrap();
    }
    let [page, copy, deck] = ["page", "copy", "deck.qmd"].map(|name| around.join(name).display().to_string());
    let write = || lightcone(&["page", &copy, "--page", &page, "--for", &deck]);
    assert!(write().err.contains("cannot read") && !Path::new(&copy).exists());

    fs::write(&deck, "{{< lightcone raft/election >}}").unwrap();
    assert_eq!(write().code, 0);
    let written = lightcone_server::list(Path::new(&copy)).unwrap();
    fs::remove_dir_all(&around).unwrap();
    assert_eq!(written, needed);
}
