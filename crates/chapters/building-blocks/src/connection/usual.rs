//! Connection options and their defaults.

use std::fmt::Debug;
use std::marker::PhantomData;

use lightcone_sim::Ns;
use lightcone_sim::protocol::layer::Meaning;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Transport {
    /// One connection for each pair of nodes that communicate.
    Connections,
    /// Messages go straight to the network: the layer does nothing.
    Datagrams,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Options {
    pub transport: Transport,
    /// The initial retransmission time-out (RFC 6298). Doubles with every retransmission, up to 16 times this value.
    pub rto: Ns,
    /// The number of unanswered retransmissions after which the connection breaks (R2 in RFC 9293 §3.8.3).
    pub retries: u32,
    /// The receive window, in unread messages.
    pub window: u32,
    /// The time that the application takes to read a message; 0: reads at once.
    pub read: Ns,
    /// Whether a broken connection's unacknowledged messages are resent on a new connection, as many applications do.
    pub resend: bool,
}

impl Options {
    pub(super) fn check(&self) -> Result<(), String> {
        let most = Ns::s(3_600);
        if self.rto < Ns::us(1) || self.rto > most || self.read > most {
            return Err("`rto` must be from 1 µs to an hour, and `read` at most an hour".to_owned());
        }
        if !(1..=1_000).contains(&self.window) || self.retries > 100 {
            return Err("`window` must be from 1 to 1000, and `retries` at most 100".to_owned());
        }
        Ok(())
    }
}

pub(super) const MEANINGS: [Meaning; 6] = [
    ("transport", "what carries messages: connections or datagrams"),
    ("rto", "the retransmission time-out at first, in ns"),
    ("retries", "after so many unanswered retransmissions a connection breaks"),
    ("window", "how many unread messages an end has room for"),
    ("read", "how long the application takes to read a message, in ns"),
    ("resend", "whether what was unacknowledged is sent again on a new connection"),
];

/// The default connection options for a kind of protocol.
pub trait ConnectionDefaults: Clone + Debug + PartialEq + 'static {
    const TRANSPORT: Transport;
    const RESEND: bool;
    /// Whether segments are coloured by connection. False if colours show the inner protocol's epochs.
    const COLOURS: bool;
}

/// Defaults for a protocol that demonstrates connections.
#[derive(Clone, Debug, PartialEq)]
pub struct Alone;

impl ConnectionDefaults for Alone {
    const TRANSPORT: Transport = Transport::Connections;
    const RESEND: bool = true;
    const COLOURS: bool = true;
}

/// Defaults for a protocol that demonstrates datagrams, and offers connections as an alternative.
#[derive(Clone, Debug, PartialEq)]
pub struct OrDatagrams;

impl ConnectionDefaults for OrDatagrams {
    const TRANSPORT: Transport = Transport::Datagrams;
    const RESEND: bool = true;
    const COLOURS: bool = true;
}

/// Defaults for a protocol that uses connections only if a scenario asks for them. Such a protocol handles loss itself,
/// so resending on a new connection would only deliver stale messages.
#[derive(Clone, Debug, PartialEq)]
pub struct OnRequest;

impl ConnectionDefaults for OnRequest {
    const TRANSPORT: Transport = Transport::Datagrams;
    const RESEND: bool = false;
    const COLOURS: bool = false;
}

/// `Options` as layer parameters, with defaults from `U`.
#[derive(Clone, Debug, PartialEq)]
pub struct Settings<U>(pub Options, pub PhantomData<fn() -> U>);

impl<U: ConnectionDefaults> Default for Settings<U> {
    fn default() -> Self {
        let options = Options {
            transport: U::TRANSPORT,
            rto: Ns::ms(200),
            retries: 2,
            window: 4,
            read: Ns::ZERO,
            resend: U::RESEND,
        };
        Settings(options, PhantomData)
    }
}

// Written by hand, because a derive would require `U: Serialize` and `U: Deserialize`.
impl<U> Serialize for Settings<U> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(to)
    }
}

impl<'de, U> Deserialize<'de> for Settings<U> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Options::deserialize(from).map(|options| Settings(options, PhantomData))
    }
}
