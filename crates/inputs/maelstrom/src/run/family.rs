//! Finds and ends the descendants that left their node's process group. This needs Linux's `/proc`; elsewhere it does nothing.

use std::fs;

use rustix::process::{Pid, Signal, WaitOptions, getpid, kill_process, waitpid};

/// Returns (process, parent) for every process.
fn parents() -> Vec<(Pid, Pid)> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let pair = |entry: fs::DirEntry| {
        let process = Pid::from_raw(entry.file_name().to_str()?.parse().ok()?)?;
        // The line is `id (name) state parent …`, and the name may hold any bytes.
        let stat = fs::read(entry.path().join("stat")).ok()?;
        let parent = String::from_utf8_lossy(&stat).rsplit_once(") ")?.1.split(' ').nth(1)?.parse().ok()?;
        Some((process, Pid::from_raw(parent)?))
    };
    entries.filter_map(pair).collect()
}

pub(super) fn kill_descendants(mut family: Vec<Pid>) {
    let roots = family.len();
    let mut others = if roots == 0 { Vec::new() } else { parents() };
    let mut next = 0;
    while let Some(&parent) = family.get(next) {
        family.extend(others.extract_if(.., |pair| pair.1 == parent).map(|pair| pair.0));
        next += 1;
    }
    for &process in &family[roots..] {
        // This fails only if the process is gone, or runs as another user.
        let _ = kill_process(process, Signal::KILL);
    }
}

/// While this guard lives, the nodes' orphans become children of this process. Dropping the guard kills them.
///
/// This catches daemons, whose parents have exited. Every new child is treated as an orphan, so do not spawn unrelated
/// processes meanwhile.
pub struct Orphans {
    /// Children that existed before `adopt`, for example inherited through a shell's `exec`. These are not killed.
    earlier: Vec<Pid>,
}

impl Orphans {
    pub fn adopt() -> Orphans {
        set_subreaper(true);
        Orphans { earlier: children() }
    }
}

impl Drop for Orphans {
    fn drop(&mut self) {
        // Repeat, because an orphan may fork before it dies. Limit the rounds in case a process cannot be killed.
        for _ in 0..100 {
            let mut orphans = children();
            orphans.retain(|child| !self.earlier.contains(child));
            if orphans.is_empty() {
                break;
            }
            kill_descendants(orphans.clone());
            orphans.retain(|&orphan| kill_process(orphan, Signal::KILL).is_ok());
            for orphan in orphans {
                let _ = waitpid(Some(orphan), WaitOptions::empty());
            }
        }
        set_subreaper(false);
    }
}

fn children() -> Vec<Pid> {
    let this = getpid();
    parents().into_iter().filter(|pair| pair.1 == this).map(|pair| pair.0).collect()
}

#[cfg(target_os = "linux")]
fn set_subreaper(is_on: bool) {
    // Ignore failure: killing the process groups still ends all descendants except daemons.
    let _ = rustix::process::set_child_subreaper(is_on.then(getpid));
}

#[cfg(not(target_os = "linux"))]
fn set_subreaper(_: bool) {}
