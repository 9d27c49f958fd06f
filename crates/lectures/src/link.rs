//! A lecture in a link: `labs/#lecture/1~` and its text, deflated, in URL-safe base64.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use lightcone_formats::link::public;
use lightcone_sim::registry::ProtocolEntry;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;

use crate::{FORMAT, Item, Lecture, MAX_BYTES, course};

/// The prefix of a lecture's URL fragment on the labs page.
pub const ROUTE: &str = "lecture/";

impl Lecture {
    /// The lecture with the [`public`] copy of each run and sketch. `registry` needs the code of the runs' protocols.
    pub fn for_students(&self, registry: &[ProtocolEntry]) -> Lecture {
        let public = |item: &Item| match item {
            Item::Run { fragment, title } => {
                Item::Run { fragment: public::fragment(fragment, registry), title: title.clone() }
            }
            Item::Sketch(text) => Item::Sketch(lightcone_sketch::public_text(text)),
            Item::Title(_) | Item::Note(_) | Item::Lab { .. } | Item::Lesson(_) => item.clone(),
        };
        Lecture { title: self.title.clone(), items: self.items.iter().map(public).collect() }
    }

    /// Encodes the copy [for students](Lecture::for_students) as the part of a link after [`ROUTE`].
    pub fn address(&self, registry: &[ProtocolEntry]) -> String {
        let text = self.for_students(registry).to_string();
        format!("{FORMAT}~{}", URL_SAFE_NO_PAD.encode(compress_to_vec(text.as_bytes(), 9)))
    }

    /// Decodes an [`address`](Lecture::address), or looks up a course lecture such as `course-7`.
    pub fn at_address(address: &str) -> Result<Lecture, String> {
        if let Some(number) = address.strip_prefix("course-") {
            let all = course();
            let found = number.parse::<usize>().ok().and_then(|number| all.get(number.checked_sub(1)?));
            return found
                .cloned()
                .ok_or(format!("the course has the lectures course-1 to course-{}", all.len()));
        }
        // Ignore the version prefix: the text has its own version line.
        let packed = address.split_once('~').and_then(|(_, packed)| URL_SAFE_NO_PAD.decode(packed).ok());
        let bytes = packed.and_then(|packed| decompress_to_vec_with_limit(&packed, MAX_BYTES).ok());
        let text = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
        let text = text.ok_or("this link is damaged: part of it is missing or was changed")?;
        Lecture::read(&text).map_err(|bad| bad.to_string())
    }
}
