//! Builds HTTP responses. The npm package's server must behave the same: tests/browser/packages/servers.mjs tests both.

use std::borrow::Cow;
use std::io::{self, Write};
use std::net::{Ipv4Addr, Ipv6Addr};

use httparse::Request;

use crate::files::unpacked;
use crate::site::{Answer, Site};

pub(crate) struct Response {
    /// The status code and its phrase.
    status: &'static str,
    media_type: &'static str,
    /// An additional header, such as `Location` or `Allow`.
    extra: Option<(&'static str, String)>,
    body: Cow<'static, [u8]>,
    is_immutable: bool,
    /// Whether this answers a HEAD request, so the body is not sent.
    is_head: bool,
}

impl Response {
    pub(crate) fn to(request: &Request<'_, '_>, site: &Site) -> Response {
        let hosts: Vec<&str> = header_values(request, "Host").collect();
        let response = match hosts[..] {
            // HTTP/1.0 needs no host.
            [] if request.version == Some(0) => Response::of_site(request, site),
            [host] if is_local(host) => Response::of_site(request, site),
            [_] => Response::text(
                "403 Forbidden",
                "This server answers only to localhost and to IP addresses.\n",
            ),
            _ => Response::unreadable(),
        };
        Response { is_head: request.method == Some("HEAD"), ..response }
    }

    pub(crate) fn unreadable() -> Response {
        Response::text("400 Bad Request", "This request cannot be read.\n")
    }

    pub(crate) fn too_large() -> Response {
        Response::text("431 Request Header Fields Too Large", "This request is too large.\n")
    }

    fn text(status: &'static str, text: &'static str) -> Response {
        let (media_type, body) = ("text/plain; charset=utf-8", text.as_bytes().into());
        Response { status, media_type, extra: None, body, is_immutable: false, is_head: false }
    }

    fn of_site(request: &Request<'_, '_>, site: &Site) -> Response {
        if !matches!(request.method, Some("GET" | "HEAD")) {
            let refusal = Response::text("405 Method Not Allowed", "This server only hands out files.\n");
            return Response { extra: Some(("Allow", "GET, HEAD".to_owned())), ..refusal };
        }
        if let Some(html) = site.waiting_page() {
            return Response {
                media_type: "text/html; charset=utf-8",
                // Without this header, web/sw.js would show its copy of an earlier build.
                extra: Some(("Lightcone-Waiting", "true".to_owned())),
                body: html.into_bytes().into(),
                ..Response::text("503 Service Unavailable", "")
            };
        }

        let target = request.path.unwrap_or_default();
        match site.answer(target) {
            Answer::File { bytes, is_gzip, media_type } => {
                let sends_gzip = is_gzip && takes_gzip(request);
                Response {
                    status: "200 OK",
                    media_type,
                    extra: sends_gzip.then(|| ("Content-Encoding", "gzip".to_owned())),
                    body: if is_gzip && !sends_gzip { unpacked(&bytes).into() } else { bytes },
                    // Only paths with a content hash may be cached for good. Other files must be revalidated, so that a
                    // rebuild shows up.
                    is_immutable: has_hash(target, site.prefix().as_str()),
                    is_head: false,
                }
            }
            Answer::Elsewhere(location) => Response {
                extra: Some(("Location", location)),
                ..Response::text("308 Permanent Redirect", "")
            },
            Answer::Refused => Response::text("400 Bad Request", "This address cannot be read.\n"),
            Answer::NotFound => Response::text("404 Not Found", "There is no such file.\n"),
        }
    }

    /// Writes the response, with `Connection: close`.
    pub(crate) fn write_to(&self, out: &mut impl Write) -> io::Result<()> {
        #[allow(clippy::disallowed_types, reason = "HTTP wants the real date, and no run depends on it")]
        let date = httpdate::fmt_http_date(std::time::SystemTime::now());
        let length = self.body.len().to_string();
        let always = [
            ("Date", date.as_str()),
            ("Content-Type", self.media_type),
            ("Content-Length", length.as_str()),
            ("Cache-Control", if self.is_immutable { "max-age=31536000, immutable" } else { "no-cache" }),
            ("X-Content-Type-Options", "nosniff"),
            ("Vary", "Accept-Encoding"),
            ("Connection", "close"),
        ];
        let extra = self.extra.iter().map(|(name, value)| (*name, value.as_str()));
        let mut head = Vec::new();
        write!(head, "HTTP/1.1 {}\r\n", self.status)?;
        for (name, value) in always.into_iter().chain(extra) {
            write!(head, "{name}: {value}\r\n")?;
        }
        head.extend_from_slice(b"\r\n");
        out.write_all(&head)?;
        if self.is_head { Ok(()) } else { out.write_all(&self.body) }
    }
}

/// Returns the values of all headers with this name. Invalid UTF-8 becomes an empty string.
fn header_values<'a>(request: &'a Request<'_, '_>, name: &'a str) -> impl Iterator<Item = &'a str> {
    let named = request.headers.iter().filter(move |header| header.name.eq_ignore_ascii_case(name));
    named.map(|header| str::from_utf8(header.value).unwrap_or_default())
}

/// Whether `host` is `localhost` or an IP address. Other names are rejected to prevent DNS rebinding. Any port is
/// accepted, because a tunnel may change it.
fn is_local(host: &str) -> bool {
    let with_port = host.rsplit_once(':').filter(|(_, port)| port.bytes().all(|byte| byte.is_ascii_digit()));
    let name = with_port.map_or(host, |(name, _)| name).to_ascii_lowercase();
    let in_brackets = name.strip_prefix('[').and_then(|name| name.strip_suffix(']'));
    name == "localhost"
        || name.ends_with(".localhost")
        || name.parse::<Ipv4Addr>().is_ok()
        || in_brackets.is_some_and(|address| address.parse::<Ipv6Addr>().is_ok())
}

/// Whether the path below the prefix holds a hash of the file's content, as the build writes it: 16 hexadecimal digits.
fn has_hash(url: &str, prefix: &str) -> bool {
    let path = url.split(['?', '#']).next().and_then(|path| path.strip_prefix(prefix)).unwrap_or_default();
    let mut words = path.split(|c: char| !c.is_ascii_alphanumeric());
    words.any(|word| word.len() == 16 && word.bytes().all(|byte| byte.is_ascii_hexdigit()))
}

/// Whether the client accepts gzip: `Accept-Encoding` gives a positive weight to `gzip` or, if that is not listed, to
/// `*`.
fn takes_gzip(request: &Request<'_, '_>) -> bool {
    let weight_of = |wanted: &str| {
        header_values(request, "Accept-Encoding").flat_map(|value| value.split(',')).find_map(|coding| {
            let (name, weight) = coding.split_once(';').unwrap_or((coding, "q=1"));
            let weight = weight.trim().strip_prefix(['q', 'Q']).and_then(|rest| rest.strip_prefix('='));
            let weight = weight.and_then(|number| number.parse::<f32>().ok()).unwrap_or(0.0);
            name.trim().eq_ignore_ascii_case(wanted).then_some(weight)
        })
    };
    weight_of("gzip").or_else(|| weight_of("*")).is_some_and(|weight| weight > 0.0)
}
