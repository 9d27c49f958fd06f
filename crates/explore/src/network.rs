//! The messages in flight, stored as a list of numbers in canonical order, so that equal networks have equal lists.

use crate::assumptions::Network;
use crate::intern::scattered;
use crate::tables::Tables;

impl Network {
    /// Inserts a message into the in-flight list, which starts at `state[fixed]`.
    pub(crate) fn add(self, state: &mut Vec<u32>, fixed: usize, message: u32, tables: &Tables) {
        let list = &state[fixed..];
        let index = match self {
            Network::Fifo => {
                let link = tables.link(message);
                list.partition_point(|&other| tables.link(other) <= link)
            }
            _ => list.partition_point(|&other| other < message),
        };
        let is_there = matches!(self, Network::Set | Network::InboxSet) && list.get(index) == Some(&message);
        if !is_there {
            state.insert(fixed + index, message);
        }
    }

    /// Returns whether the message at index `index` may arrive next. Of identical messages, only the first qualifies.
    #[inline(always)]
    pub(crate) fn is_next(self, list: &[u32], index: usize, tables: &Tables) -> bool {
        let Some(before) = index.checked_sub(1) else { return true };
        match self {
            Network::Fifo => tables.link(list[before]) != tables.link(list[index]),
            _ => list[before] != list[index],
        }
    }

    /// Converts a message's fingerprint into its contribution to the list's fingerprint. For FIFO, `print` does the
    /// mixing, because order matters.
    pub(crate) fn mark(self, print: u64) -> u64 {
        if self == Network::Fifo { print } else { scattered(print) }
    }

    /// Returns the fingerprint of an in-flight list.
    pub(crate) fn print(self, list: &[u32], tables: &Tables) -> u64 {
        if self != Network::Fifo {
            return list.iter().fold(0, |sum, &message| sum.wrapping_add(tables.envelopes.print(message)));
        }
        let (mut sum, mut link, mut rolling) = (0_u64, None, 0_u64);
        for &message in list {
            let here = Some(tables.link(message));
            if here != link {
                (link, sum, rolling) = (here, sum.wrapping_add(rolling), 0);
            }
            rolling = scattered(rolling ^ tables.envelopes.print(message)).wrapping_add(1);
        }
        sum.wrapping_add(rolling)
    }
}
