//! A node's process and its three pipes. Nothing here blocks, except the wait for a killed process.

use std::collections::VecDeque;
use std::ffi::OsString;
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStderr, ChildStdin, ChildStdout, Command, Stdio};
use std::{env, fs};

use rustix::io::{Errno, ioctl_fionbio};
use rustix::process::{Pid, Signal, kill_process_group};

use super::{family, limits};

pub(super) struct Process {
    child: Child,
    /// Whether the process has been waited for. After that its id may belong to another process.
    is_reaped: bool,
    /// Each pipe is `None` once it is closed.
    pub stdin: Option<ChildStdin>,
    pub stdout: Option<ChildStdout>,
    pub stderr: Option<ChildStderr>,
    /// The input that did not fit into the pipe yet.
    pub unread: VecDeque<u8>,
    pub gate: Gate,
}

/// Holds back a process's input during startup.
///
/// Many programs handle each message in its own thread, so a message right after `init` could be handled before the
/// node knows its name. The gate opens on the node's first output. It cannot wait for `init_ok`, because the `init`
/// handler may need the reply to a request of its own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Gate {
    /// Pass only the first line, which is `init`.
    FirstLine,
    /// Pass nothing until the process prints something.
    Closed,
    Open,
}

impl Process {
    /// Starts the program in the temporary directory, as Maelstrom does. Errors are ready to print.
    ///
    /// The process gets its own process group, so that Ctrl+C reaches only the runner, and one signal reaches the node
    /// and its children.
    pub fn start(bin: &Path, arguments: &[OsString]) -> Result<Process, String> {
        let path = locate(bin);
        let mut command = Command::new(&path);
        command.args(arguments).current_dir(env::temp_dir()).process_group(0);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().map_err(|error| explain(bin, &error))?;
        let (stdin, stdout, stderr) = (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let process = Process {
            child,
            is_reaped: false,
            stdin,
            stdout,
            stderr,
            unread: VecDeque::new(),
            gate: Gate::FirstLine,
        };
        process.unblock().map_err(|error| format!("cannot set up its pipes: {error}."))?;
        Ok(process)
    }

    fn unblock(&self) -> Result<(), Errno> {
        self.stdin.iter().try_for_each(|pipe| ioctl_fionbio(pipe, true))?;
        self.stdout.iter().try_for_each(|pipe| ioctl_fionbio(pipe, true))?;
        self.stderr.iter().try_for_each(|pipe| ioctl_fionbio(pipe, true))
    }

    pub fn has_input(&self) -> bool {
        !self.unread.is_empty() && self.gate != Gate::Closed
    }

    /// Writes as much input as the pipe takes.
    pub fn flush(&mut self) {
        while self.has_input()
            && let Some(pipe) = &mut self.stdin
        {
            let mut bytes = self.unread.as_slices().0;
            if self.gate == Gate::FirstLine {
                bytes = bytes.split_inclusive(|&byte| byte == b'\n').next().unwrap_or_default();
            }
            match pipe.write(bytes) {
                Ok(count) => {
                    if self.gate == Gate::FirstLine && bytes[..count].ends_with(b"\n") {
                        self.gate = Gate::Closed;
                    }
                    self.unread.drain(..count);
                }
                Err(error) if is_temporary(&error) => return,
                Err(_) => self.stdin = None,
            }
        }
    }

    /// If the process has exited, kills the rest of its group and returns a description such as `crashed with exit
    /// status 1`.
    pub fn exit(&mut self) -> Option<String> {
        let status = self.child.try_wait().ok()??;
        self.signal(Signal::KILL);
        self.is_reaped = true;
        Some(match (status.code(), status.signal()) {
            (Some(0), _) => "exited with status 0".to_owned(),
            (Some(code), _) => format!("crashed with exit status {code}"),
            (None, signal) => {
                let signal = signal.unwrap_or_default();
                let name = signal_hook::low_level::signal_name(signal);
                format!("was killed by {}", name.map_or_else(|| format!("signal {signal}"), str::to_owned))
            }
        })
    }

    pub fn signal(&self, signal: Signal) {
        if !self.is_reaped {
            // This fails only if the group is gone.
            let _ = kill_process_group(Pid::from_child(&self.child), signal);
        }
    }

    /// Kills processes and all their descendants. Output already in the pipes stays readable.
    pub fn kill_all<'a>(processes: impl IntoIterator<Item = &'a mut Process>) {
        let running: Vec<&mut Process> = processes.into_iter().filter(|process| !process.is_reaped).collect();
        // Stop the processes first, so that they cannot fork while we list their descendants.
        running.iter().for_each(|process| process.signal(Signal::STOP));
        family::kill_descendants(running.iter().map(|process| Pid::from_child(&process.child)).collect());
        for process in &running {
            process.signal(Signal::KILL);
        }
        for process in running {
            // Also kill the process directly, in case it has left its group. An error means that it has already exited.
            let _ = process.child.kill().and_then(|()| process.child.wait());
            process.is_reaped = true;
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        Process::kill_all([self]);
    }
}

/// Makes the path absolute. A bare name that is not a local file, such as `python3`, is left for `PATH` lookup.
fn locate(bin: &Path) -> PathBuf {
    if bin.components().count() == 1 && !bin.is_file() {
        return bin.to_owned();
    }
    std::path::absolute(bin).unwrap_or_else(|_| bin.to_owned())
}

fn explain(bin: &Path, error: &io::Error) -> String {
    let name = bin.display();
    let mut head = Vec::new();
    let is_readable =
        bin.is_file() && fs::File::open(bin).and_then(|file| file.take(200).read_to_end(&mut head)).is_ok();
    let head = String::from_utf8_lossy(&head);
    let interpreter = head.split('\n').next().and_then(|line| line.strip_prefix("#!"));
    match (Errno::from_io_error(error), interpreter) {
        _ if bin.is_dir() => format!("{name} is a folder. Give --bin the program's file."),
        (Some(Errno::NOENT), _) if !bin.exists() => {
            format!("{name} does not exist. Build it, or correct --bin.")
        }
        (Some(Errno::ACCESS), _) if is_readable => {
            format!("{name} is not executable. Run `chmod +x {name}`.")
        }
        (Some(Errno::NOENT), Some(line)) if line.ends_with('\r') => {
            format!("{name} has Windows line ends, which break its `#!` line. Save it with LF line ends.")
        }
        (Some(Errno::NOENT), Some(line)) => {
            format!("the first line of {name} names the interpreter `{}`, which does not exist.", line.trim())
        }
        (Some(Errno::NOEXEC), _) => format!(
            "{name} is not a program for this machine. A script needs a first line such as `#!/usr/bin/env python3`."
        ),
        (Some(Errno::MFILE), _) => {
            "too many files are open. Raise `ulimit -n`, or use fewer nodes.".to_owned()
        }
        _ => format!("cannot run {name}: {error}."),
    }
}

/// Returns advice about the working directory if an argument is a relative path, or the log mentions a missing file.
pub(super) fn folder_advice<'a>(
    arguments: &[OsString],
    log: impl Iterator<Item = &'a str>,
) -> Option<String> {
    const COMPLAINTS: [&str; 6] =
        ["no such file", "cannot find", "could not find", "not found", "no module named", "unable to access"];
    let folder = env::temp_dir();
    let fact = format!("As in Maelstrom, the program starts in another folder, {}", folder.display());
    let arguments = arguments.iter().filter_map(|argument| argument.to_str());
    for word in arguments.flat_map(|argument| [argument].into_iter().chain(argument.split([' ', '=']))) {
        if let Ok(path) = fs::canonicalize(word)
            && fs::canonicalize(folder.join(word)).ok().as_ref() != Some(&path)
        {
            return Some(format!("{fact}. Write `{}` in place of `{word}`.", path.display()));
        }
    }
    let complains =
        log.map(str::to_lowercase).any(|line| COMPLAINTS.iter().any(|words| line.contains(words)));
    complains.then(|| format!("{fact}. If it names a file by a relative path, make the path absolute."))
}

fn is_temporary(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::Interrupted)
}

/// Reads once from a pipe. Closes it on EOF or a permanent error.
pub(super) fn read<'a>(pipe: &mut Option<impl Read>, buffer: &'a mut [u8]) -> &'a [u8] {
    match pipe.as_mut().map(|pipe| pipe.read(buffer)) {
        Some(Ok(count @ 1..)) => return &buffer[..count],
        Some(Err(error)) if is_temporary(&error) => {}
        _ => *pipe = None,
    }
    &[]
}

/// Splits a stream into lines of bounded length.
pub(super) struct Lines {
    /// The start of the next line.
    pub partial: Vec<u8>,
    limit: usize,
    /// Whether the rest of an overlong line is being discarded.
    is_skipping: bool,
}

impl Lines {
    pub fn new(limit: usize) -> Lines {
        Lines { partial: Vec::new(), limit, is_skipping: false }
    }

    /// Calls `each(line, true)` for every completed line, and `each(start, false)` for a line that exceeds the limit.
    pub fn feed(&mut self, bytes: &[u8], mut each: impl FnMut(&str, bool)) {
        for piece in bytes.split_inclusive(|&byte| byte == b'\n') {
            let (text, is_complete) = piece.strip_suffix(b"\n").map_or((piece, false), |text| (text, true));
            if self.is_skipping {
                self.is_skipping = !is_complete;
                continue;
            }
            self.partial.extend_from_slice(text);
            let fits = self.partial.len() <= self.limit;
            if is_complete || !fits {
                each(String::from_utf8_lossy(&self.partial).trim_end_matches('\r'), fits);
                self.partial.clear();
                self.partial.shrink_to(limits::MIB);
                self.is_skipping = !is_complete;
            }
        }
    }
}
