//! Splits a program into tokens. An error becomes a token, so that the parser can report an earlier one first.

use std::ops::Range;

use ecow::EcoString;

use super::text::parse_number;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum TokenKind {
    /// A name or a keyword.
    Word,
    Sign,
    Number(f64),
    Text(EcoString),
    /// The text of a template up to `${` or its end.
    Template {
        text: EcoString,
        is_first: bool,
        is_last: bool,
    },
    Comment,
    Error(String),
    End,
}

#[derive(Clone, Debug)]
pub(super) struct Token {
    pub kind: TokenKind,
    pub span: Range<usize>,
    pub line: u32,
    pub is_first_in_line: bool,
}

/// The operators, longest first, so that the first match is the longest. The lexer recognises brackets and separators
/// without this list.
const OPERATORS: &str = ">>>= ... === !== **= <<= >>= >>> &&= ||= ??= => == != <= >= && || ?? ?. ++ -- += -= *= /= %= &= |= ^= << >> ** \
    { } < > + - * / % & | ^ ! ~ ? = .";

pub(super) const KEYWORDS: [&str; 41] = [
    "await",
    "break",
    "case",
    "catch",
    "class",
    "const",
    "continue",
    "debugger",
    "default",
    "delete",
    "do",
    "else",
    "enum",
    "export",
    "extends",
    "false",
    "finally",
    "for",
    "function",
    "if",
    "import",
    "in",
    "instanceof",
    "let",
    "new",
    "null",
    "return",
    "static",
    "super",
    "switch",
    "this",
    "throw",
    "true",
    "try",
    "typeof",
    "var",
    "void",
    "while",
    "with",
    "yield",
    "arguments",
];

struct Lexer<'a> {
    source: &'a str,
    at: usize,
    /// For each open brace, whether it is the `${` of a template.
    braces: Vec<bool>,
}

/// Returns all tokens, comments included. The last is `End`.
pub(super) fn tokens(source: &str) -> Vec<Token> {
    let (mut lexer, mut tokens) = (Lexer { source, at: 0, braces: Vec::new() }, Vec::<Token>::new());
    let (mut line, mut counted, mut last_line) = (1, 0, 0);
    loop {
        lexer.skip_while(|letter| matches!(letter, ' ' | '\t' | '\n' | '\r' | '\u{a0}' | '\u{feff}'));
        let start = lexer.at;
        line += source[counted..start].matches('\n').count() as u32;
        counted = start;
        let kind = lexer.token().unwrap_or_else(TokenKind::Error);
        let (is_end, is_first_in_line) = (kind == TokenKind::End, line > last_line);
        if kind != TokenKind::Comment {
            last_line = line + source[start..lexer.at].matches('\n').count() as u32;
        }
        tokens.push(Token { kind, span: start..lexer.at, line, is_first_in_line });
        if is_end {
            return tokens;
        }
    }
}

impl<'a> Lexer<'a> {
    fn rest(&self) -> &'a str {
        &self.source[self.at..]
    }

    fn take(&mut self) -> Option<char> {
        self.rest().chars().next().inspect(|letter| self.at += letter.len_utf8())
    }

    fn eat(&mut self, text: &str) -> bool {
        let is_next = self.rest().starts_with(text);
        self.at += if is_next { text.len() } else { 0 };
        is_next
    }

    fn skip_while(&mut self, is_skipped: impl Fn(char) -> bool) -> &'a str {
        let rest = self.rest();
        let skipped = &rest[..rest.find(|letter| !is_skipped(letter)).unwrap_or(rest.len())];
        self.at += skipped.len();
        skipped
    }

    fn token(&mut self) -> Result<TokenKind, String> {
        let rest = self.rest();
        let Some(first) = rest.chars().next() else { return Ok(TokenKind::End) };
        let has_digit_at = |index: usize| rest.as_bytes().get(index).is_some_and(u8::is_ascii_digit);
        let is_at_start = matches!(&self.source[..self.at], "" | "\u{feff}");
        if self.eat("//") || (is_at_start && self.eat("#!")) {
            self.skip_while(|letter| !matches!(letter, '\n' | '\u{2028}' | '\u{2029}'));
            return Ok(TokenKind::Comment);
        }
        if self.eat("/*") {
            let end = self.rest().find("*/");
            self.at += end.map_or(self.rest().len(), |end| end + 2);
            return end.map(|_| TokenKind::Comment).ok_or_else(|| "this comment lacks its `*/`".to_owned());
        }
        if has_digit_at(0) || (first == '.' && has_digit_at(1)) {
            return self.number();
        }
        let name = rest.strip_prefix('#').unwrap_or(rest);
        if name.starts_with(|letter: char| letter.is_alphabetic() || matches!(letter, '_' | '$')) {
            self.take();
            self.skip_while(|letter| letter.is_alphanumeric() || matches!(letter, '_' | '$'));
            return Ok(TokenKind::Word);
        }
        self.take();
        match first {
            '"' | '\'' => return self.string(first),
            '`' => return self.template(true),
            '(' | ')' | '[' | ']' | ';' | ',' | ':' => return Ok(TokenKind::Sign),
            '{' => self.braces.push(false),
            '}' if self.braces.pop() == Some(true) => return self.template(false),
            '“' | '”' | '‘' | '’' => {
                return Err(format!("{first} is a typographic quote. Use \" or '"));
            }
            _ => {}
        }
        // `a?.5:1` is a conditional.
        let is_sign = |sign: &&str| rest.starts_with(sign) && !(*sign == "?." && has_digit_at(2));
        let sign = OPERATORS.split_ascii_whitespace().find(is_sign);
        self.at += sign.map_or(0, |sign| sign.len() - 1);
        sign.map(|_| TokenKind::Sign).ok_or_else(|| format!("the character {first:?} has no meaning here"))
    }

    fn number(&mut self) -> Result<TokenKind, String> {
        let (start, is_part) = (self.at, |letter: char| letter.is_ascii_alphanumeric() || letter == '_');
        let mut last = self.skip_while(is_part);
        if last.bytes().all(|byte| byte.is_ascii_digit() || byte == b'_') && self.eat(".") {
            last = self.skip_while(is_part);
        }
        if last.ends_with(['e', 'E']) && !last.contains(['x', 'X']) && (self.eat("-") || self.eat("+")) {
            self.skip_while(is_part);
        }

        let written = &self.source[start..self.at];
        let radix = if written.contains(['x', 'X']) { 16 } else { 10 };
        let is_digit = |letter: char| letter.is_digit(radix);
        let is_between_digits =
            |at: usize| written[..at].ends_with(is_digit) && written[at + 1..].starts_with(is_digit);
        if !written.match_indices('_').all(|(at, _)| is_between_digits(at)) {
            return Err("a `_` in a number must stand between two digits".to_owned());
        }

        let text = written.replace('_', "");
        let is_octal = matches!(text.as_bytes(), [b'0', b'0'..=b'9', ..]);
        let number = parse_number(&text).filter(|_| !is_octal);
        number
            .map(TokenKind::Number)
            .ok_or_else(|| format!("`{}` is not a number", super::shorten(&text, 30)))
    }

    fn string(&mut self, quote: char) -> Result<TokenKind, String> {
        let mut text = EcoString::new();
        loop {
            match self.take() {
                None | Some('\n') => return Err(format!("this string lacks its closing {quote}")),
                Some('\\') => self.escape(&mut text)?,
                Some(letter) if letter == quote => return Ok(TokenKind::Text(text)),
                Some(letter) => text.push(letter),
            }
        }
    }

    fn template(&mut self, is_first: bool) -> Result<TokenKind, String> {
        let mut text = EcoString::new();
        loop {
            match self.take() {
                None => return Err("this template lacks its closing backtick".to_owned()),
                Some('`') => return Ok(TokenKind::Template { text, is_first, is_last: true }),
                Some('$') if self.eat("{") => {
                    self.braces.push(true);
                    return Ok(TokenKind::Template { text, is_first, is_last: false });
                }
                Some('\\') => self.escape(&mut text)?,
                Some(letter) => text.push(letter),
            }
        }
    }

    fn escape(&mut self, text: &mut EcoString) -> Result<(), String> {
        let code = match self.take() {
            None | Some('\n') => return Ok(()),
            Some('u') if self.eat("{") => {
                let digits = self.skip_while(|letter| letter.is_ascii_hexdigit());
                u32::from_str_radix(digits, 16).ok().filter(|_| self.eat("}"))
            }
            Some('u') => match self.hex(4) {
                Some(high @ 0xd800..0xdc00) if self.eat("\\u") => {
                    let low = self.hex(4).filter(|low| (0xdc00..0xe000).contains(low));
                    low.map(|low| 0x10000 + ((high - 0xd800) << 10) + low - 0xdc00)
                }
                code => code,
            },
            Some('x') => self.hex(2),
            Some('1'..='9') => None,
            Some('0') if self.rest().starts_with(|next: char| next.is_ascii_digit()) => None,
            Some(letter) => {
                let control = "0btnvfr".find(letter).map(|index| [0, 8, 9, 10, 11, 12, 13][index]);
                Some(control.unwrap_or(letter.into()))
            }
        };
        text.push(code.and_then(char::from_u32).ok_or("a `\\` in this string begins no valid character")?);
        Ok(())
    }

    fn hex(&mut self, length: usize) -> Option<u32> {
        let digits =
            self.rest().get(..length).filter(|digits| digits.bytes().all(|byte| byte.is_ascii_hexdigit()))?;
        self.at += length;
        u32::from_str_radix(digits, 16).ok()
    }
}

/// The colour of a piece of a program in an editor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Style {
    Keyword,
    /// A name that Lightcone provides, such as `send`.
    Api,
    Number,
    Text,
    Comment,
}

/// Returns the byte ranges to highlight in an editor, in order. The source may have syntax errors.
pub fn styles(source: &str) -> Vec<(Range<usize>, Style)> {
    let styled = |token: Token| {
        let word = &source[token.span.clone()];
        let style = match token.kind {
            TokenKind::Word
                if source[..token.span.start].ends_with('.')
                    && !source[..token.span.start].ends_with("...") =>
            {
                return None;
            }
            TokenKind::Word if KEYWORDS.contains(&word) || matches!(word, "of" | "undefined" | "async") => {
                Style::Keyword
            }
            TokenKind::Word if crate::api::NAMES.contains(&word) => Style::Api,
            // Highlight the name of a library function only where it is called: programs also use these names for
            // variables.
            TokenKind::Word
                if super::library::names().any(|name| name == word)
                    && source[token.span.end..].starts_with('(') =>
            {
                Style::Api
            }
            TokenKind::Number(_) => Style::Number,
            TokenKind::Text(_) | TokenKind::Template { .. } => Style::Text,
            TokenKind::Comment => Style::Comment,
            _ => return None,
        };
        Some((token.span, style))
    };
    tokens(source).into_iter().filter_map(styled).collect()
}
