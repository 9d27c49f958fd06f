//! Serving the built page on this machine, and to this machine only.

use std::io::{self, Read};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use crate::failure::Failure;
use crate::response::Response;
use crate::site::Site;

const USUAL_PORT: u16 = 8080;

/// A client that neither sends nor reads for this long is disconnected.
const TIMEOUT: Duration = Duration::from_secs(60);
/// Generous, because browsers send the cookies of every other server on localhost.
const MAX_HEAD_BYTES: usize = 64 * 1024;
const MAX_HEADERS: usize = 128;

/// A server that answers in the background for as long as the program runs.
pub struct Server {
    address: String,
    accepting: JoinHandle<()>,
}

impl Server {
    /// Starts serving a site on 127.0.0.1. If `port` is `None`, tries 8080 and then any free port.
    pub fn start(site: Site, port: Option<u16>) -> Result<Server, Failure> {
        let wanted = port.unwrap_or(USUAL_PORT);
        let listener = match (listen(wanted), port) {
            // Fall back on any error: Windows reports reserved ports as "access denied", not "in use".
            (Err(_), None) => listen(0),
            (listener, _) => listener,
        };
        let refused = |source| Failure::Address { port: wanted, source };
        let listener = listener.map_err(refused)?;
        let bound = listener.local_addr().map_err(refused)?;
        let address = format!("http://{bound}{}", site.prefix().as_str());
        let accepting = thread::Builder::new().spawn(move || accept(&listener, &Arc::new(site)));
        Ok(Server { address, accepting: accepting.map_err(Failure::Serving)? })
    }

    pub fn address(&self) -> &str {
        &self.address
    }

    /// Blocks until the server fails.
    pub fn forever(self) -> Failure {
        let _ = self.accepting.join();
        Failure::Serving(io::Error::other("the thread that accepts connections has ended"))
    }
}

fn listen(port: u16) -> io::Result<TcpListener> {
    TcpListener::bind(SocketAddr::from((Ipv4Addr::LOCALHOST, port)))
}

/// Spawns a thread per connection, so that a stalled client cannot block others.
fn accept(listener: &TcpListener, site: &Arc<Site>) {
    for stream in listener.incoming() {
        let site = Arc::clone(site);
        // Errors from `serve` are ignored: they mean that the client has gone.
        let thread = stream.and_then(|stream| thread::Builder::new().spawn(move || serve(stream, &site)));
        if thread.is_err() {
            // Out of file descriptors or threads. Wait for some connections to close.
            thread::sleep(Duration::from_millis(50));
        }
    }
}

fn serve(mut stream: TcpStream, site: &Site) -> io::Result<()> {
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.set_write_timeout(Some(TIMEOUT))?;
    stream.set_nodelay(true)?;
    respond(&mut stream, site)?.write_to(&mut stream)?;
    stream.shutdown(Shutdown::Write)?;
    // Drain the input first: closing a socket with unread input resets the connection, and the client may lose the
    // response.
    io::copy(&mut stream.take(MAX_HEAD_BYTES as u64), &mut io::sink()).map(drop)
}

fn respond(stream: &mut impl Read, site: &Site) -> io::Result<Response> {
    let (mut head, mut filled) = (vec![0; MAX_HEAD_BYTES], 0);
    loop {
        match stream.read(&mut head[filled..])? {
            0 => return Err(io::ErrorKind::UnexpectedEof.into()),
            count => filled += count,
        }
        let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
        let mut request = httparse::Request::new(&mut headers);
        match request.parse(&head[..filled]) {
            Ok(httparse::Status::Complete(_)) => return Ok(Response::to(&request, site)),
            Ok(httparse::Status::Partial) if filled < MAX_HEAD_BYTES => {}
            Ok(httparse::Status::Partial) | Err(httparse::Error::TooManyHeaders) => {
                return Ok(Response::too_large());
            }
            Err(_) => return Ok(Response::unreadable()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Prefix;
    use crate::files::tests::PACKED;
    use crate::scratch::Scratch;
    use std::io::Write;

    fn server(name: &str) -> (Server, Scratch) {
        let folder = Scratch::new(&format!("serve-{name}"));
        std::fs::write(folder.join("index.html"), "page").unwrap();
        std::fs::write(folder.join("app.wasm"), "wasm").unwrap();
        (Server::start(Site::new(folder.to_owned(), Prefix::root()), Some(0)).unwrap(), folder)
    }

    fn ask(server: &Server, request: &[u8]) -> String {
        let host = server.address().split('/').nth(2).unwrap();
        let mut stream = TcpStream::connect(host).unwrap();
        stream.set_read_timeout(Some(Duration::from_secs(10))).unwrap();
        stream.write_all(request).unwrap();
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).expect("the server closes the connection");
        String::from_utf8_lossy(&answer).into_owned()
    }

    fn get(server: &Server, target: &str) -> String {
        ask(
            server,
            format!("GET {target} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n").as_bytes(),
        )
    }

    #[test]
    fn the_page_and_its_wasm_are_served_on_the_loopback_address() {
        let (server, _folder) = server("page");
        assert!(server.address().starts_with("http://127.0.0.1:"), "{}", server.address());
        let page = get(&server, "/");
        assert!(page.starts_with("HTTP/1.1 200") && page.ends_with("\r\n\r\npage"), "{page}");
        assert!(get(&server, "/app.wasm").contains("Content-Type: application/wasm\r\n"));
    }

    #[test]
    fn packed_files_go_out_compressed_to_who_can_read_that() {
        let server = Server::start(Site::new(PACKED, Prefix::root()), Some(0)).unwrap();
        let get = |accept: &str| {
            ask(
                &server,
                format!("GET / HTTP/1.1\r\nHost: localhost\r\n{accept}Connection: close\r\n\r\n").as_bytes(),
            )
        };
        for codings in ["br, gzip;q=0.8", "GZIP", "*", "gzip; q=0.001", "*;q=0, gzip"] {
            let packed = get(&format!("Accept-Encoding: {codings}\r\n"));
            assert!(packed.contains("\r\nContent-Encoding: gzip\r\n"), "{codings}");
        }
        let refusing = ["", "br, gzip;q=0", "gzip;q=0.00", "gzip; Q=0.000", "*, gzip;q=0.", "*;q=0"];
        let refusing = refusing.map(|codings| format!("Accept-Encoding: {codings}\r\n"));
        for accept in refusing.iter().map(String::as_str).chain([""]) {
            let plain = get(accept);
            assert!(plain.ends_with("\r\n\r\npage") && !plain.contains("Content-Encoding"), "{plain}");
        }
    }

    #[test]
    fn only_files_with_a_hash_in_their_path_are_immutable() {
        let (server, folder) = server("caching");
        std::fs::write(folder.join("app-0123456789abcdef_bg.wasm"), "wasm").unwrap();
        let hashed = get(&server, "/app-0123456789abcdef_bg.wasm");
        assert!(hashed.contains("\r\nCache-Control: max-age=31536000, immutable\r\n"), "{hashed}");
        for target in ["/", "/app.wasm", "/?build=0123456789abcdef", "/gone-0123456789abcdef.wasm"] {
            assert!(get(&server, target).contains("\r\nCache-Control: no-cache\r\n"), "{target}");
        }
        let below = Site::new(folder.to_owned(), Prefix::parse("0123456789abcdef").unwrap());
        let page = get(&Server::start(below, Some(0)).unwrap(), "/0123456789abcdef/index.html");
        assert!(page.starts_with("HTTP/1.1 200") && page.contains("Cache-Control: no-cache"), "{page}");
    }

    #[test]
    fn only_files_are_handed_out() {
        let (server, _folder) = server("methods");
        let refused = ask(
            &server,
            b"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\nConnection: close\r\n\r\nhi",
        );
        assert!(refused.starts_with("HTTP/1.1 405") && refused.contains("Allow: GET, HEAD"), "{refused}");
        let head = ask(&server, b"HEAD / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        assert!(head.starts_with("HTTP/1.1 200") && head.ends_with("\r\n\r\n"), "{head}");
        assert!(get(&server, "/../secret").starts_with("HTTP/1.1 400"));
        assert!(get(&server, "/nothing").starts_with("HTTP/1.1 404"));
    }

    #[test]
    fn a_browser_is_asked_not_to_keep_its_connection() {
        let (server, _folder) = server("connection");
        assert!(get(&server, "/").contains("\r\nConnection: close\r\n"));
    }

    #[test]
    fn clients_that_stall_hold_up_nobody_else() {
        let (server, folder) = server("stalled");
        // Larger than the socket buffers, so that the server's write blocks.
        std::fs::write(folder.join("large.wasm"), vec![0; 16 << 20]).unwrap();
        let host = server.address().split('/').nth(2).unwrap();
        let stall = |_| {
            let mut stream = TcpStream::connect(host).unwrap();
            stream.set_read_timeout(Some(Duration::from_secs(10))).unwrap();
            stream.write_all(b"GET /large.wasm HTTP/1.1\r\nHost: localhost\r\n\r\n").unwrap();
            stream.read_exact(&mut [0]).unwrap();
            stream
        };
        let _stalled: Vec<TcpStream> = (0..6).map(stall).collect();
        assert!(get(&server, "/").starts_with("HTTP/1.1 200"));
    }

    #[test]
    fn nonsense_does_not_stop_it() {
        let (server, _folder) = server("nonsense");
        for nonsense in [
            &b"\r\n\r\n"[..],
            b"\xff\xfe\x00\x01\r\n\r\n",
            b"GET\r\n\r\n",
            b"GET / HTTP/9.9\r\n\r\n",
            b"GET / HTTP/1.0\r\n: odd\r\n\r\n",
            b"GET / HTTP/1.0\r\nContent-Length: -1\r\n\r\n",
            b"GET / HTTP/1.0\r\nContent-Length: 99999999999999999999999\r\n\r\n",
        ] {
            let host = server.address().split('/').nth(2).unwrap();
            let mut stream = TcpStream::connect(host).unwrap();
            // The server may close the connection before the write completes.
            let _ = stream.write_all(nonsense);
        }
        assert!(get(&server, "/").starts_with("HTTP/1.1 200"));
    }

    #[test]
    fn a_port_that_was_asked_for_and_is_busy_is_named() {
        let taken = listen(0).unwrap();
        let port = taken.local_addr().unwrap().port();
        let site = Site::new(std::env::temp_dir(), Prefix::root());
        let failure = Server::start(site, Some(port)).err().unwrap().to_string();
        assert!(failure.contains(&format!("port {port}")) && failure.contains("--port"), "{failure}");
    }
}
