//! Cuts a program at its split points (`#[wasm_split]`) into a main module and chunks. The splitter first makes many
//! small WebAssembly modules, called pieces. This file groups the pieces into output files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::{fs, iter};

use wasm_split_cli_support::{Options, transform};

use crate::Result;
use crate::merge::merge;

/// The name of the file that holds the small pieces needed by several chunks.
const SHARED: &str = "shared";
/// A group of pieces shared by the same chunks gets its own file if it has at least this many bytes.
const MIN_OWN_FILE_BYTES: usize = 60_000;
/// A chunk that uses the code of most other chunks. It fetches their files, and does not count as a user of a piece
/// that another chunk also uses.
const GREEDY_CHUNK: &str = "explore";
/// The chunks that the first view of a run may need. Their shared pieces get small files of their own, so that the first view need
/// not fetch `SHARED`.
const FIRST_VIEW_CHUNKS: [&str; 3] = ["sandbox", "time_axis", "rule_card"];
/// Name prefixes of three families of chunks: the labs, the protocols, and the audit of a run's calls. Small shared
/// pieces that no `FIRST_VIEW_CHUNKS` chunk uses go into one file per combination of families that use them, such as
/// `shared-labs-run`. So opening a lab or making a first call does not fetch pieces that only the sandbox's panels
/// need.
const FAMILIES: [&str; 3] = ["labs", "run", "audit"];

/// Writes the main module and the chunks into `folder`.
pub fn split(program: &Path, folder: &Path) -> Result<()> {
    let program = fs::read(program)?;
    let (pieces, main) = (folder.join("pieces"), folder.join("main.wasm"));
    let mut options = Options::new(&program);
    (options.output_dir, options.main_out_path) = (&pieces, &main);
    let split = transform(options)?;

    let mut code = BTreeMap::new();
    for file in &split.split_modules {
        let piece = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        code.insert(piece, fs::read(file)?);
    }
    let chunks: Chunks = split.prefetch_map.into_iter().collect();
    let files = files(&chunks, &code);
    for (name, pieces) in &files {
        let pieces: Vec<&[u8]> = pieces.iter().map(|&piece| code[piece].as_slice()).collect();
        fs::write(folder.join(name).with_extension("wasm"), merge(&pieces)?)?;
    }

    let file_of: BTreeMap<&String, &String> =
        files.iter().flat_map(|(name, pieces)| pieces.iter().map(move |&piece| (piece, name))).collect();
    let chunks: BTreeMap<&String, BTreeSet<_>> = chunks
        .iter()
        .map(|(chunk, pieces)| (chunk, pieces.iter().filter_map(|piece| file_of.get(piece)).collect()))
        .collect();
    fs::write(folder.join("chunks.json"), serde_json::to_string(&chunks)?)?;
    fs::remove_dir_all(pieces)?;
    Ok(())
}

/// The pieces of each chunk, by the chunk's name.
type Chunks = BTreeMap<String, Vec<String>>;

/// Returns the pieces of each file, by the file's name.
///
/// There are about two thousand pieces, most of them tiny, so they are grouped by the set of chunks that use them. A
/// group gets its own file if it is large or only one chunk uses it. All other groups go into a few files
/// whose names begin with `SHARED`.
fn files<'a>(chunks: &Chunks, code: &'a BTreeMap<String, Vec<u8>>) -> BTreeMap<String, Vec<&'a String>> {
    let users = |piece: &String| -> Vec<&str> {
        let all = chunks.iter().filter(|(_, pieces)| pieces.contains(piece)).map(|(chunk, _)| chunk.as_str());
        let but_greedy: Vec<&str> = all.clone().filter(|&chunk| chunk != GREEDY_CHUNK).collect();
        if but_greedy.is_empty() { all.collect() } else { but_greedy }
    };
    let mut groups: BTreeMap<Vec<&str>, Vec<&String>> = BTreeMap::new();
    for piece in code.keys() {
        groups.entry(users(piece)).or_default().push(piece);
    }
    let mut files = BTreeMap::<_, Vec<_>>::new();
    for (number, (users, pieces)) in groups.into_iter().enumerate() {
        let size: usize = pieces.iter().map(|piece| code[*piece].len()).sum();
        let early: Vec<&str> = FIRST_VIEW_CHUNKS.into_iter().filter(|chunk| users.contains(chunk)).collect();
        let families =
            FAMILIES.into_iter().filter(|family| users.iter().any(|user| user.starts_with(family)));
        let name = match () {
            () if users.len() > 1 && !early.is_empty() => format!("{SHARED}-{}", early.join("-")),
            // Windows limits the length of a path, so the file's name cannot list all the chunks that use it.
            () if users.len() > 2 && size >= MIN_OWN_FILE_BYTES => format!("{}-group-{number}", users[0]),
            () if users.len() == 1 || size >= MIN_OWN_FILE_BYTES => users.join("-"),
            () => iter::once(SHARED).chain(families).collect::<Vec<_>>().join("-"),
        };
        files.entry(name).or_default().extend(pieces);
    }
    files
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_chunk_needs_lies_in_few_files() {
        let words = |words: &[&str]| words.iter().map(|&word| word.to_owned()).collect::<Vec<_>>();
        let chunks = Chunks::from([
            ("explore".to_owned(), words(&["both", "paxos-too", "explore"])),
            ("paxos".to_owned(), words(&["both", "large", "paxos-too", "paxos"])),
            ("raft".to_owned(), words(&["both", "large", "raft"])),
            ("labs".to_owned(), words(&["text"])),
            ("zab".to_owned(), words(&["both", "text"])),
        ]);
        let sizes = [
            ("both", 3),
            ("large", MIN_OWN_FILE_BYTES),
            ("paxos-too", 5),
            ("explore", 1),
            ("paxos", 1),
            ("raft", 1),
            ("text", 1),
        ];
        let code = sizes.into_iter().map(|(piece, size)| (piece.to_owned(), vec![0; size])).collect();
        let files: Vec<_> =
            files(&chunks, &code).iter().map(|(name, pieces)| format!("{name} {pieces:?}")).collect();
        let expected = [
            r#"explore ["explore"]"#,
            r#"paxos ["paxos", "paxos-too"]"#,
            r#"paxos-raft ["large"]"#,
            r#"raft ["raft"]"#,
            r#"shared ["both"]"#,
            r#"shared-labs ["text"]"#,
        ];
        assert_eq!(files, expected);
    }
}
