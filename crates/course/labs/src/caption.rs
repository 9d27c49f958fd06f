//! Chooses the sentences of a step that stand below a slide's picture.

use lightcone_sim::Ns;

use crate::lab::Step;
use crate::mentions::mentions_table;
use crate::prose::{Block, Inline, Target, plain};

/// The number of characters in two lines of a slide.
const TWO_LINE_CHARS: usize = 200;
/// The number of characters in three lines. A caption may be this long only if it then ends with a sentence that links
/// into the run, or with the text's last sentence.
const THREE_LINE_CHARS: usize = 300;

#[derive(Default)]
struct Sentence {
    text: String,
    opens_paragraph: bool,
    /// Whether it links into the run, and so describes the picture.
    is_linked: bool,
    /// The first moment to which it links.
    moment: Option<Ns>,
    has_command: bool,
}

impl Step {
    /// The caption for the picture at `now`, taken from the part of the text that ends at `pause`. The caption includes
    /// the first sentence that links into the run. It ends before any sentence that links to a later moment or
    /// introduces the step's table.
    pub fn caption(&self, pause: Option<usize>, now: Ns) -> String {
        let earlier = pause.unwrap_or(self.pauses().len()).checked_sub(1);
        let first = earlier.map_or(0, |pause| self.prose_until(Some(pause)).len());
        let mut all = self.sentences(&self.prose_until(pause)[first..]);
        if let Some(later) = all.iter().position(|sentence| sentence.moment > Some(now)) {
            all.truncate(later.max(1));
        }

        let linked = all.iter().position(|sentence| sentence.is_linked).unwrap_or(0);
        let is_of_table =
            |it: &Sentence| !self.tables.is_empty() && mentions_table(&it.text) && !it.is_linked;
        if let Some(table) = (linked + 1..all.len()).find(|&index| is_of_table(&all[index])) {
            all.truncate(table);
        }

        let reaches =
            |start: &usize| all.get(*start..=linked).is_some_and(|part| length(part) <= THREE_LINE_CHARS);
        let mut starts = (0..=linked).filter(reaches);
        let start = starts.clone().find(|&start| all[start].opens_paragraph).or_else(|| starts.next());
        opening(&all[start.unwrap_or(linked)..], TWO_LINE_CHARS)
    }

    /// The sentences that introduce the step's table. They start at the first sentence that mentions the table, or else
    /// at the last paragraph if that has no link into the run.
    pub fn table_introduction(&self) -> String {
        let all = self.sentences(&self.prose);
        let last = all.iter().rposition(|sentence| sentence.opens_paragraph);
        let last = last.filter(|&start| start > 0 && all[start..].iter().all(|it| !it.is_linked));
        let Some(start) = all.iter().position(|it| mentions_table(&it.text)).or(last) else {
            return String::new();
        };

        let more = all[start + 1..].iter().take_while(|it| !it.is_linked && !it.opens_paragraph).count();
        opening(&all[start..=start + more], THREE_LINE_CHARS)
    }

    /// The first sentences of the paragraph that follows the step's table, question or task.
    pub fn conclusion(&self) -> String {
        opening(&self.sentences(&self.after[..self.after.len().min(1)]), TWO_LINE_CHARS)
    }

    /// The sentences of the paragraphs that are not folded away.
    fn sentences(&self, blocks: &[Block]) -> Vec<Sentence> {
        let open = blocks.iter().filter(|block| self.aside(block).is_none());
        open.flat_map(|block| match block {
            Block::Paragraph(content) => of_paragraph(content),
            Block::Quote(blocks) => self.sentences(blocks),
            Block::List { items, .. } => self.sentences(&items.concat()),
            Block::Code(_) | Block::Heading(_) => Vec::new(),
        })
        .collect()
    }
}

fn length(sentences: &[Sentence]) -> usize {
    sentences.iter().map(|sentence| sentence.text.chars().count() + 1).sum()
}

/// The first sentences, of about `usual` characters at most.
fn opening(all: &[Sentence], usual: usize) -> String {
    let fits = |&count: &usize| {
        let last = &all[count - 1];
        let most = if last.is_linked || count == all.len() { THREE_LINE_CHARS } else { usual };
        // Do not end on a colon: it would announce a list or a code block that the caption lacks.
        count == 1 || (length(&all[..count]) <= most && !last.text.ends_with(':'))
    };
    // Stop before the first terminal command. A class cannot run it, and the sentences after it describe its output.
    let usable = all.iter().take_while(|sentence| !sentence.has_command).count();
    let count = (1..=usable).rev().find(fits).unwrap_or(0);
    all[..count].iter().map(|sentence| sentence.text.as_str()).collect::<Vec<_>>().join(" ")
}

fn of_paragraph(content: &[Inline]) -> Vec<Sentence> {
    let mut all = Vec::new();
    let mut start = 0;
    let mut inlines = content.iter().enumerate().peekable();
    for text in sentences(&plain(content)) {
        let mut sentence =
            Sentence { text: text.trim().to_owned(), opens_paragraph: start == 0, ..Sentence::default() };
        start += text.len();

        while let Some((_, inline)) = inlines.next_if(|(index, _)| plain(&content[..*index]).len() < start) {
            match inline {
                Inline::Code(code) => sentence.has_command |= code.starts_with("lightcone "),
                Inline::Link { content, .. } if content.is_empty() => {}
                Inline::Link { to: Target::Moment(at), .. } => {
                    sentence.is_linked = true;
                    sentence.moment.get_or_insert(*at);
                }
                Inline::Link { to: Target::Event(_) | Target::Focus(_), .. } => sentence.is_linked = true,
                _ => {}
            }
        }
        all.push(sentence);
    }
    all
}

/// Splits a paragraph after each sentence and its space. A quotation or a parenthesis stays whole.
pub fn sentences(text: &str) -> Vec<&str> {
    let mut all = Vec::new();
    let mut start = 0;
    for (space, _) in text.match_indices(' ') {
        let part = &text[start..space];
        let is_closed = part.matches(['“', '(']).count() <= part.matches(['”', ')']).count();
        let is_abbreviated = [" et al.", "e.g.", "i.e."].iter().any(|short| part.ends_with(short));
        let has_stop = part.ends_with(['?', '!']) || part.trim_end_matches(['”', ')']).ends_with('.');
        if has_stop && is_closed && !is_abbreviated {
            all.push(&text[start..=space]);
            start = space + 1;
        }
    }
    all.extend(Some(&text[start..]).filter(|rest| !rest.trim().is_empty()));
    all
}
