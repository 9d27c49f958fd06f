//! Tells the PNG, GIF and PDF files that Lightcone wrote from those of other programs.

use memchr::memmem;

/// The name in a PNG's text chunk `Software`, and in a GIF's comment.
pub(crate) const SOFTWARE: &str = "Lightcone";

/// The second line of each file of `pdf-writer`.
const PDF_MARKER: &[u8] = b"\n%\x80\x80\x80\x80\n";

/// Whether Lightcone wrote this PNG, GIF or PDF.
pub fn is_own_file(file: &[u8]) -> bool {
    let count = |words: &str| memmem::find_iter(file, words).count();
    if file.starts_with(b"\x89PNG") {
        count(&format!("tEXtSoftware\0{SOFTWARE}")) + count("tEXtlightcone-run\0") > 0
    } else if file.starts_with(b"GIF") {
        count(SOFTWARE) > 0
    } else {
        // Our fonts have Lightcone in their names. A typesetter that includes one of our figures names itself as the
        // creator, and a viewer that saves annotations appends a second cross-reference table.
        file.get(b"%PDF-1.7".len()..).is_some_and(|rest| rest.starts_with(PDF_MARKER))
            && count(SOFTWARE) > 0
            && count("/Creator") == 0
            && count("startxref") == 1
    }
}
