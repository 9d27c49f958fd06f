//! The grammar of PlantUML's arrows and names.

use crate::foreign::Arrow;
use crate::parse::is_in_name;

/// Splits a leading name from `text`. Returns the name without its quotes, and the text after it.
pub(super) fn name(text: &str) -> Option<(&str, &str)> {
    let is_part = |(at, c): (usize, char)| match c {
        // `web-server` is a name, and `A-x B` is a message.
        '-' => {
            at > 0 && text[at + 1..].starts_with(char::is_alphanumeric) && end_mark(&text[at + 1..]).is_none()
        }
        _ => c != '\'' && (is_in_name(c) || ".@$".contains(c)),
    };
    let (name, rest) = match text.strip_prefix('"') {
        Some(quoted) => quoted.split_once('"')?,
        None => text.split_at(text.char_indices().find(|&it| !is_part(it)).map_or(text.len(), |(at, _)| at)),
    };
    (!name.is_empty()).then_some((name, rest.trim_start()))
}

/// The cross or circle at the right end of an arrow, if the text begins with one.
fn end_mark(text: &str) -> Option<char> {
    let rest = text.strip_prefix(['x', 'X', 'o', 'O'])?;
    text.chars().next().filter(|_| rest.starts_with([' ', '\t', ']', '[', '?']))
}

pub(super) fn take_between<'a>(text: &mut &'a str, open: &str, close: &str) -> Option<&'a str> {
    let (inside, rest) = text.strip_prefix(open)?.split_once(close)?;
    *text = rest.trim_start();
    Some(inside)
}

fn take_signs<'a>(text: &mut &'a str, signs: &str) -> &'a str {
    let (taken, rest) = text.split_at(text.find(|c| !signs.contains(c)).unwrap_or(text.len()));
    *text = rest;
    taken
}

#[derive(Clone, Copy)]
pub(super) struct Participant<'a> {
    pub id: &'a str,
    /// The display name, or empty if `id` is displayed.
    pub alias: &'a str,
}

impl<'a> Participant<'a> {
    /// Takes `A`, `"Long name" as A` or `A as "Long name"` from the beginning of a text.
    pub fn take(text: &mut &'a str) -> Option<Participant<'a>> {
        let (first, mut rest) = name(text)?;
        *text = rest;
        take_between(&mut rest, "<<", ">>");
        let second =
            name(rest).filter(|(word, _)| word.eq_ignore_ascii_case("as")).map_or("", |(_, rest)| rest);
        let Some((other, rest)) = name(second) else { return Some(Participant { id: first, alias: "" }) };
        *text = rest;
        let (id, alias) = if second.starts_with('"') { (first, other) } else { (other, first) };
        Some(Participant { id, alias })
    }
}

pub(super) struct Message<'a> {
    /// The participant at the arrow's left end; `None` if that end is at the edge of the diagram.
    pub left: Option<Participant<'a>>,
    pub right: Option<Participant<'a>>,
    /// C and D in `A -> B & C & D`.
    pub more_receivers: Vec<Participant<'a>>,
    pub arrow: Arrow,
    pub is_hidden: bool,
    /// `++` activates, `--` deactivates, `**` creates and `!!` destroys.
    pub activation: &'a str,
    /// Unrecognised text before the colon.
    pub unread: &'a str,
    pub text: &'a str,
}

impl<'a> Message<'a> {
    pub fn parse(mut line: &'a str) -> Option<Message<'a>> {
        let rest = &mut line;
        // Skip anchors in braces, and an arrow's slant in parentheses.
        take_between(rest, "{", "}");
        let left = Participant::take(rest);
        if left.is_none() {
            take_signs(rest, "[]? ");
        }
        take_between(rest, "{", "}");
        left.and_then(|_| take_between(rest, "(", ")"));
        let tail = take_signs(rest, "<\\/oOxX_");
        let dashes = take_signs(rest, "-").len();
        let style = take_between(rest, "[", "]").unwrap_or_default().to_ascii_lowercase();
        let dashes = dashes + take_signs(rest, "-").len();
        *rest = rest.strip_prefix('_').filter(|rest| rest.starts_with('>')).unwrap_or(rest);
        let has_right_head = !take_signs(rest, ">\\/").is_empty();
        let mark = end_mark(rest);
        *rest = &rest[mark.map_or(0, char::len_utf8)..];
        take_between(rest, "(", ")");
        *rest = rest.trim_start();

        let (has_left_cross, has_right_cross) = (tail.contains(['x', 'X']), matches!(mark, Some('x' | 'X')));
        let is_backward = tail.contains(['<', '\\', '/']);
        let is_forward = has_right_head || (!is_backward && (has_left_cross || has_right_cross));
        let right = Participant::take(rest);
        if dashes == 0 || !(is_forward || is_backward) || left.or(right).is_none() {
            return None;
        }
        let is_lost = (is_forward && has_right_cross) || (is_backward && has_left_cross);

        let is_dashed = dashes > 1 || style.contains("dotted") || style.contains("dashed");

        let mut more_receivers = Vec::new();
        while let Some(after) = rest.strip_prefix('&') {
            *rest = after.trim_start();
            more_receivers.extend(Participant::take(rest));
        }
        if right.is_none() {
            *rest = rest.strip_prefix(['[', ']', '?']).unwrap_or(rest);
        }
        take_between(rest, "{", "}");
        let activation = take_signs(rest, "+-*! \t").trim();
        *rest = rest.strip_prefix('#').and_then(name).map_or(*rest, |(_colour, rest)| rest);
        take_between(rest, "<<", ">>");
        take_between(rest, "[[", "]]");
        let (unread, text) = rest.split_once(':').unwrap_or((rest, ""));
        Some(Message {
            left,
            right,
            more_receivers,
            arrow: Arrow { is_forward, is_backward, is_lost, is_dashed },
            is_hidden: style.contains("hidden"),
            activation,
            unread,
            text,
        })
    }
}
