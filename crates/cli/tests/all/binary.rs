use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

fn lightcone(words: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_lightcone"));
    command.args(words).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

#[test]
fn a_reader_that_goes_away_is_no_failure() {
    let mut child =
        lightcone(&["run", "raft", "--until", "60s", "--format", "json"]).spawn().expect("it starts");
    let mut first = String::new();
    let mut out = BufReader::new(child.stdout.take().expect("stdout"));
    out.read_line(&mut first).expect("a line");
    assert!(first.starts_with(r#"{"type":"event","id":"A:1""#), "{first}");
    drop(out);
    let ended = child.wait_with_output().expect("it ends");
    assert_eq!((ended.status.code(), ended.stderr.as_slice()), (Some(0), &b""[..]));
}

#[test]
fn what_breaks_a_model_is_told_by_the_exit_code_though_nobody_reads() {
    let mut child =
        lightcone(&["check", "-", "--data", "register"]).stdin(Stdio::piped()).spawn().expect("it starts");
    drop(child.stdout.take());
    let history = r#"{"process":0,"type":"invoke","f":"read","value":null}
{"process":0,"type":"ok","f":"read","value":7}
"#;
    child.stdin.take().expect("stdin").write_all(history.as_bytes()).expect("it is read");
    let ended = child.wait_with_output().expect("it ends");
    assert_eq!((ended.status.code(), ended.stderr.as_slice()), (Some(1), &b""[..]));
}

#[test]
fn the_process_ends_with_the_exit_code() {
    for (words, code) in [
        (&["hash", "raft"][..], 0),
        (&["hash", "nosuch"], 2),
        (&["hash", "raft", "--max-events", "1"], 3),
        (&["--help"], 0),
        (&["--version"], 0),
        (&[], 2),
    ] {
        let ended = lightcone(words).output().expect("it runs");
        assert_eq!(ended.status.code(), Some(code), "{words:?}");
        assert_eq!(ended.stdout.is_empty(), code > 1, "{words:?}");
        assert_eq!(ended.stderr.is_empty(), code == 0, "{words:?}");
    }
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn slow_a_search_that_is_interrupted_says_how_far_it_came() {
    use std::os::unix::process::ExitStatusExt;

    let mut child =
        lightcone(&["explore", "raft", "--progress", "--threads", "1"]).spawn().expect("it starts");
    let mut progress = BufReader::new(child.stderr.take().expect("stderr"));
    progress.read_line(&mut String::new()).expect("a line");
    let kill = Command::new("sh").args(["-c", &format!("kill -INT {}", child.id())]).status();
    assert!(kill.expect("a shell").success());
    let ended = child.wait_with_output().expect("it ends");
    let out = String::from_utf8_lossy(&ended.stdout);
    assert!(out.contains("not violated so far: election safety") && out.contains("to finish: "), "{out}");
    assert_eq!(ended.status.signal(), Some(2));
}

/// Runs a command with 300 MB of address space, and returns its exit code and stderr.
#[cfg(target_os = "linux")]
fn in_little_memory(words: &[&str]) -> (Option<i32>, String) {
    let script = ["-c", "ulimit -v 300000 && exec \"$@\"", "sh", env!("CARGO_BIN_EXE_lightcone")];
    let ended = Command::new("sh").args(script).args(words).output().expect("a shell");
    assert!(ended.stdout.is_empty());
    (ended.status.code(), String::from_utf8_lossy(&ended.stderr).into_owned())
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow"]
fn slow_nodes_that_grow_in_step_stop_before_memory_ends() {
    let source = r#"setTimer("poll", 0.001); onTimer("poll", () => setTimer("poll", 0.001));"#;
    let file = crate::common::TempFile::new("microsecond.js", source);
    let (code, err) = in_little_memory(&["run", file.path()]);
    assert!(code == Some(3) && err.contains("too little memory"), "{code:?}: {err}");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow"]
fn slow_a_measured_run_stops_before_memory_ends() {
    let tier = |name, next| format!(r#"{{"name":"{name}","count":200,"calls":[{{"to":"{next}","fan":0}}]}}"#);
    let tiers = format!(
        r#"tiers=[{},{},{},{{"name":"d","count":200}}]"#,
        tier("a", "b"),
        tier("b", "c"),
        tier("c", "d")
    );
    let (code, err) = in_little_memory(&["measure", "services", "--set", &tiers]);
    assert!(code == Some(3) && err.contains("too little memory"), "{code:?}: {err}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_run_stops_before_memory_ends() {
    let (code, err) = in_little_memory(&["hash", "#raft?nodes=1000&until=3600s"]);
    assert!(code == Some(3) && err.contains("too little memory"), "{code:?}: {err}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_small_gzip_of_a_huge_log_is_refused() {
    let mut packer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    packer.write_all("A {\"A\": 1}\nasks\n".repeat(1 << 16).as_bytes()).expect("memory");
    let file = crate::common::TempFile::new("huge.log.gz", "");
    std::fs::write(file.path(), packer.finish().expect("memory").repeat(500)).expect("a file");
    let (code, err) = in_little_memory(&["import", file.path()]);
    assert!(code == Some(2) && err.contains("too large: it unpacks to more than"), "{code:?}: {err}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_record_that_would_not_fit_into_memory_is_not_parsed() {
    let spans = r#"{"spanID":"1","operationName":""},"#.repeat(700_000);
    let file =
        crate::common::TempFile::new("huge.json", &format!(r#"{{"data":[{{"spans":[{spans}{{}}]}}]}}"#));
    let (code, err) = in_little_memory(&["import", file.path()]);
    assert!(code == Some(3) && err.contains("too little memory"), "{code:?}: {err}");
}
