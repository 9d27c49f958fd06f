use lightcone_decode::{Decoder, text};

const LOG: &str =
    "A {\"A\": 1}\nstartet\nA {\"A\": 2}\nfragt an\nB {\"A\": 2, \"B\": 1}\nhört davon, für jetzt\nEnde\n";

/// Returns the decoded text and its notes. Asserts that decoding in chunks gives the same result.
fn read(bytes: &[u8]) -> (String, Vec<String>) {
    let whole = text(bytes).expect("a text");
    for length in [1, 2, 3, 7, 64] {
        let mut decoder = Decoder::default();
        let mut pieces = String::new();
        bytes.chunks(length).for_each(|piece| pieces.push_str(&decoder.push(piece).expect("a text")));
        pieces.push_str(&decoder.finish().expect("a text"));
        assert_eq!((pieces.as_str(), decoder.notes()), (&*whole.text, whole.notes.clone()), "{length}");
    }
    (whole.text.into_owned(), whole.notes)
}

fn wide(text: &str, bytes: impl Fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(bytes).collect()
}

fn latin(text: &str) -> Vec<u8> {
    text.chars().map(|letter| u8::try_from(letter).expect("a letter of Latin-1")).collect()
}

#[test]
fn a_text_in_another_encoding_reads_as_it_was_written() {
    let marked = format!("\u{feff}{LOG}");
    for bytes in [
        LOG.as_bytes().to_vec(),
        marked.clone().into_bytes(),
        wide(&marked, u16::to_le_bytes),
        wide(&marked, u16::to_be_bytes),
        wide(&marked.replace('\n', "\r\n"), u16::to_le_bytes),
        LOG.replace('\n', "\r\n").into_bytes(),
        LOG.replace('\n', "\r").into_bytes(),
    ] {
        assert_eq!(read(&bytes), (LOG.to_owned(), Vec::new()));
    }
}

#[test]
fn a_code_page_is_found_out_and_named() {
    let guessed = "this is no UTF-8: it was read as windows-1252, as its letters suggest";
    assert_eq!(read(&latin(LOG)), (LOG.to_owned(), vec![guessed.to_owned()]));
    let russian = "Узел отправляет сообщение соседу\nСосед получает его\n";
    let bytes: Vec<u8> = russian
        .chars()
        .map(|letter| match letter {
            'А'..='я' => (letter as u32 - 'А' as u32) as u8 + 0xc0,
            other => other as u8,
        })
        .collect();
    let (text, notes) = read(&bytes);
    assert_eq!(text, russian);
    assert!(notes[0].contains("windows-1251"), "{notes:?}");
}

#[test]
fn a_long_text_reads_the_same_wherever_its_chunks_end() {
    let ascii = "\u{1b}[32mstarts\u{1b}[0m\r\n".repeat(10_000);
    let clean = "starts\n".repeat(10_000) + LOG;
    assert_eq!(read(&latin(&(ascii.clone() + LOG))).0, clean);
    assert_eq!(read((ascii + LOG).replace("\r\n", "\r").replace('\n', "\r").as_bytes()).0, clean);

    let marked = format!("\u{feff}{}", LOG.repeat(1_000));
    assert_eq!(read(&wide(&marked, u16::to_le_bytes)).0, LOG.repeat(1_000));
}

#[test]
fn a_stray_byte_is_shown_as_such_with_one_warning() {
    let (text, notes) = read(&LOG.as_bytes()[..LOG.find("für").expect("it is there") + 2]);
    assert!(text.ends_with("hört davon, f�"), "{text}");
    assert_eq!(notes, ["a byte on line 6 is no UTF-8, and is shown as �"]);

    let (text, notes) = read(b"\xef\xbb\xbfone\n\xff\ntwo\n\xfe\xfe\n");
    assert_eq!(text, "one\n�\ntwo\n��\n");
    assert_eq!(notes, ["3 bytes are no UTF-8, the first on line 2; each is shown as �"]);
}

#[test]
fn colours_of_a_terminal_are_no_text() {
    for (copied, plain) in [
        ("\u{1b}[32msends\u{1b}[0m a vote\n", "sends a vote\n"),
        ("\u{1b}[1;38;5;196mred\u{1b}[m\u{1b}[K\n", "red\n"),
        ("\u{1b}]8;;http://a.example\u{1b}\\link\u{1b}]8;;\u{7}\n", "link\n"),
        ("\u{1b}]a title without an end\näone\n", "\näone\n"),
        ("\u{1b}(Bone\t\u{1b}=ätwo\n", "one\tätwo\n"),
        ("ends with \u{1b}", "ends with "),
    ] {
        assert_eq!(read(copied.as_bytes()), (plain.to_owned(), Vec::new()), "{copied:?}");
    }
}

#[test]
fn a_carriage_return_within_a_line_stays() {
    let progress = "10 %\r20 %\r100 %\ndone\n";
    assert_eq!(read(progress.as_bytes()).0, progress);
    let long = format!("{}\r\n", "x".repeat(99)).repeat(2_000);
    assert_eq!(read(long.as_bytes()).0, long.replace('\r', ""));
}

#[test]
fn what_holds_no_text_is_refused_with_the_reason() {
    let refused = |bytes: &[u8]| text(bytes).expect_err("no text").to_string();
    assert!(refused(b"PK\x03\x04\x14\0\0\0").contains("zip archive"));
    assert!(refused(&[7, 0, 0, 0, 9, 0, 0, 0, 1, 2, 3, 0, 0, 0, 0, 0]).contains("no text"));
    for unmarked in [wide(LOG, u16::to_le_bytes), wide(LOG, u16::to_be_bytes)] {
        assert!(refused(&unmarked).contains("UTF-16 without a byte order mark"));
    }
    assert!(text(b"").expect("an empty one").text.is_empty());
}
