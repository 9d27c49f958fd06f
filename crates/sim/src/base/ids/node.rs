//! The identifier of a node, and the set of a run's nodes.

use std::fmt;
use std::str::FromStr;

use super::{BadId, excerpt, parse_number};

/// A node: a server `A`, `B`, … or a client `c1`, `c2`, ….
///
/// Servers sort before clients, each group by number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(u16);

/// Clients have this bit set.
const CLIENT_BIT: u16 = 0x8000;

impl NodeId {
    /// The server with this number, counted from 0 (`A`).
    pub const fn server(number: u16) -> NodeId {
        NodeId(number & !CLIENT_BIT)
    }

    /// The client with this number, counted from 0 (`c1`).
    pub const fn client(number: u16) -> NodeId {
        NodeId(number | CLIENT_BIT)
    }

    pub const fn is_client(self) -> bool {
        self.0 & CLIENT_BIT != 0
    }

    /// The node's number among the servers or among the clients, counted from 0.
    pub const fn number(self) -> u16 {
        self.0 & !CLIENT_BIT
    }

    /// A number that orders all nodes: servers first.
    pub(crate) const fn raw(self) -> u16 {
        self.0
    }

    pub(crate) const fn from_raw(raw: u16) -> NodeId {
        NodeId(raw)
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_client() {
            return write!(f, "c{}", self.number() + 1);
        }
        // A … Z, AA, AB, …, like spreadsheet columns.
        let mut number = u32::from(self.number());
        let mut letters = Vec::new();
        loop {
            letters.push(b'A' + (number % 26) as u8);
            if number < 26 {
                break;
            }
            number = number / 26 - 1;
        }
        letters.iter().rev().try_for_each(|&letter| write!(f, "{}", letter as char))
    }
}

impl FromStr for NodeId {
    type Err = BadId;

    fn from_str(text: &str) -> Result<NodeId, BadId> {
        let bad =
            || BadId(format!("`{}` is not a node: servers are A, B, …, clients c1, c2, …", excerpt(text)));
        if let Some(digits) = text.strip_prefix('c') {
            let number = parse_number(digits).ok_or_else(bad)?;
            return u16::try_from(number - 1)
                .ok()
                .filter(|n| n & CLIENT_BIT == 0)
                .map(NodeId::client)
                .ok_or_else(bad);
        }
        if text.is_empty() || text.len() > 3 || !text.bytes().all(|b| b.is_ascii_uppercase()) {
            return Err(bad());
        }
        let number = text.bytes().fold(0u32, |sum, b| sum * 26 + u32::from(b - b'A') + 1) - 1;
        u16::try_from(number).ok().filter(|n| n & CLIENT_BIT == 0).map(NodeId::server).ok_or_else(bad)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Nodes {
    pub servers: u16,
    pub clients: u16,
}

impl Nodes {
    pub fn len(self) -> usize {
        usize::from(self.servers) + usize::from(self.clients)
    }

    pub fn is_empty(self) -> bool {
        self.len() == 0
    }

    /// The node's position in [`Nodes::iter`]; `None` if the run has no such node.
    pub fn index(self, node: NodeId) -> Option<usize> {
        let number = usize::from(node.number());
        if node.is_client() {
            (number < usize::from(self.clients)).then_some(usize::from(self.servers) + number)
        } else {
            (number < usize::from(self.servers)).then_some(number)
        }
    }

    /// The inverse of [`Nodes::index`].
    pub fn at(self, index: usize) -> NodeId {
        let servers = usize::from(self.servers);
        if index < servers { NodeId::server(index as u16) } else { NodeId::client((index - servers) as u16) }
    }

    /// All nodes in order: servers, then clients.
    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        (0..self.len()).map(move |index| self.at(index))
    }
}
