//! The models of `memory`, straight from their definitions: each existence claim is checked by brute force.
//!
//! For citations, see `src/memory/rules.rs`. This file shares no code with the checker under test.

/// An operation of a small history. Values are numbers, and 0 is the initial value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Op {
    pub process: u8,
    pub is_write: bool,
    pub key: u8,
    pub value: u8,
    pub outcome: OpStatus,
    /// `began` and `ended` are positions in the order of all invocations and responses.
    pub began: u32,
    pub ended: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OpStatus {
    Ok,
    Fail,
    Unknown,
}

/// A bit set of operations.
type Set = u16;

fn members(set: Set) -> impl Iterator<Item = usize> + Clone {
    (0..16).filter(move |i| set >> i & 1 == 1)
}

/// One possible execution: the operations that took effect, each with its session predecessors.
struct World {
    ops: Vec<Op>,
    session: Vec<Set>,
    writes: Set,
    reads: Set,
}

/// Returns whether `is_allowed` accepts the history for some subset of the writes with an unknown outcome.
fn in_some_world(history: &[Op], is_allowed: impl Fn(&World) -> bool) -> bool {
    let unknown: Vec<usize> = (0..history.len())
        .filter(|&i| history[i].is_write && history[i].outcome == OpStatus::Unknown)
        .collect();
    (0..1_u32 << unknown.len()).any(|happened| {
        let is_there = |i: &usize| match history[*i].outcome {
            OpStatus::Ok => true,
            OpStatus::Fail => false,
            OpStatus::Unknown => {
                unknown.iter().position(|u| u == i).is_some_and(|at| happened >> at & 1 == 1)
            }
        };
        let ops: Vec<Op> = (0..history.len()).filter(is_there).map(|i| history[i]).collect();
        let before = |(i, op): (usize, &Op)| {
            let is_before = |&j: &usize| {
                ops[j].process == op.process && ops[j].outcome == OpStatus::Ok && ops[j].ended < op.began
            };
            (0..i).filter(is_before).fold(0, |set, j| set | 1 << j)
        };
        let session = ops.iter().enumerate().map(before).collect();
        let of =
            |is_write| (0..ops.len()).filter(|&i| ops[i].is_write == is_write).fold(0, |set, i| set | 1 << i);
        is_allowed(&World { session, writes: of(true), reads: of(false), ops })
    })
}

impl World {
    /// Returns whether `set` has an order that respects `before` and in which each read returns the latest write.
    fn has_sequence(&self, set: Set, before: &[Set]) -> bool {
        self.goes_on(set, before, [0; 2])
    }

    fn goes_on(&self, left: Set, before: &[Set], now: [u8; 2]) -> bool {
        left == 0
            || members(left).any(|i| {
                let op = self.ops[i];
                let mut next = now;
                if op.is_write {
                    next[op.key as usize] = op.value;
                }
                before[i] & left == 0
                    && next[op.key as usize] == op.value
                    && self.goes_on(left & !(1 << i), before, next)
            })
    }

    /// Returns whether some causal order that includes session order satisfies `is_fine`. Only write-to-read edges are
    /// enumerated, since other edges would only add constraints.
    fn has_causal_order(&self, is_fine: impl Fn(&[Set]) -> bool) -> bool {
        let reads: Vec<usize> = members(self.reads).collect();
        self.causal_order(&reads, self.session.clone(), &is_fine)
    }

    fn causal_order(&self, reads: &[usize], before: Vec<Set>, is_fine: &impl Fn(&[Set]) -> bool) -> bool {
        let Some((&read, others)) = reads.split_first() else {
            let mut closed = before;
            for k in 0..closed.len() {
                for i in 0..closed.len() {
                    closed[i] |= if closed[i] >> k & 1 == 1 { closed[k] } else { 0 };
                }
            }
            return (0..closed.len()).all(|i| closed[i] >> i & 1 == 0) && is_fine(&closed);
        };
        let could = self.writes & !self.session[read];
        let mut more = could;
        loop {
            let mut before = before.clone();
            before[read] |= more;
            if self.causal_order(others, before, is_fine) {
                return true;
            }
            if more == 0 {
                return false;
            }
            more = (more - 1) & could;
        }
    }

    /// Returns whether some order of the writes respects `before` and satisfies `is_fine`.
    fn has_order_of_writes(&self, before: &[Set], is_fine: &mut impl FnMut(&[usize]) -> bool) -> bool {
        self.order_of_writes(&mut Vec::new(), self.writes, before, is_fine)
    }

    fn order_of_writes(
        &self,
        order: &mut Vec<usize>,
        left: Set,
        before: &[Set],
        is_fine: &mut impl FnMut(&[usize]) -> bool,
    ) -> bool {
        if left == 0 {
            return is_fine(order);
        }
        members(left).any(|i| {
            if before[i] & left != 0 {
                return false;
            }
            order.push(i);
            let found = self.order_of_writes(order, left & !(1 << i), before, is_fine);
            order.pop();
            found
        })
    }

    /// Returns the last write to a read's key among the writes in `seen`.
    fn last(&self, read: usize, order: &[usize], seen: Set) -> Option<usize> {
        let is_it = |&&i: &&usize| seen >> i & 1 == 1 && self.ops[i].key == self.ops[read].key;
        order.iter().rev().find(is_it).copied()
    }

    fn of(&self, process: u8) -> Set {
        (0..self.ops.len()).filter(|&i| self.ops[i].process == process).fold(0, |set, i| set | 1 << i)
    }
}

/// CC: there is a causal order in which each read is explained by some serialization of the writes before it.
pub fn causal(history: &[Op]) -> bool {
    in_some_world(history, |world| {
        world.has_causal_order(|co| {
            members(world.reads).all(|read| world.has_sequence(co[read] & world.writes | 1 << read, co))
        })
    })
}

/// CM: like CC, but each read's serialization must also explain its client's earlier reads.
pub fn causal_memory(history: &[Op]) -> bool {
    in_some_world(history, |world| {
        world.has_causal_order(|co| {
            members(world.reads).all(|read| {
                let own = world.session[read] & world.reads;
                world.has_sequence(co[read] & world.writes | own | 1 << read, co)
            })
        })
    })
}

/// CCv: there is a causal order and a total write order consistent with it, such that each read returns the last write
/// in its causal past.
pub fn causal_convergence(history: &[Op]) -> bool {
    in_some_world(history, |world| {
        world.has_causal_order(|co| {
            world.has_order_of_writes(co, &mut |order| {
                members(world.reads).all(|read| {
                    let last = world.last(read, order, co[read]);
                    last.map_or(0, |write| world.ops[write].value) == world.ops[read].value
                })
            })
        })
    })
}

/// PRAM: for each client, one serialization of all writes and that client's reads respects every session order.
pub fn pram(history: &[Op]) -> bool {
    in_some_world(history, |world| {
        (0..4)
            .all(|process| world.has_sequence(world.writes | world.reads & world.of(process), &world.session))
    })
}

/// Session guarantees: each client has a total write order and a set of visible writes per read, such that each read
/// returns the last visible write.
pub fn sessions(history: &[Op], [mr, mw, ryw, wfr]: [bool; 4]) -> bool {
    in_some_world(history, |world| {
        let reads: Vec<usize> = members(world.reads).collect();
        let choices = |read: usize| {
            let op = world.ops[read];
            let writes = members(world.writes)
                .filter(move |&i| (world.ops[i].key, world.ops[i].value) == (op.key, op.value));
            writes.map(Some).chain((op.value == 0).then_some(None)).collect::<Vec<Option<usize>>>()
        };
        any_choice(&reads, &choices, &mut vec![None; world.ops.len()], &mut |from| {
            // For each write, the writes that must precede it and be visible whenever it is.
            let needed: Vec<Set> = (0..world.ops.len())
                .map(|i| {
                    let earlier = members(world.session[i]);
                    let read = earlier.clone().filter_map(|j| from[j]).filter(|&j| wfr && j != i);
                    let wrote = earlier.filter(|&j| mw && world.ops[j].is_write);
                    if world.ops[i].is_write { read.chain(wrote).fold(0, |set, j| set | 1 << j) } else { 0 }
                })
                .collect();
            (0..4).all(|process| {
                let own = world.of(process);
                let keeps = |i: usize| {
                    needed[i] | if ryw && own >> i & 1 == 1 { world.session[i] & world.writes } else { 0 }
                };
                let before: Vec<Set> = (0..world.ops.len()).map(keeps).collect();
                let reads: Vec<usize> = members(own & world.reads).collect();
                world.has_order_of_writes(&before, &mut |order| {
                    can_see(world, &reads, from, order, &needed, [mr, ryw], 0)
                })
            })
        })
    })
}

fn any_choice(
    reads: &[usize],
    choices: &impl Fn(usize) -> Vec<Option<usize>>,
    from: &mut Vec<Option<usize>>,
    is_fine: &mut impl FnMut(&[Option<usize>]) -> bool,
) -> bool {
    let Some((&read, others)) = reads.split_first() else { return is_fine(from) };
    choices(read).into_iter().any(|choice| {
        from[read] = choice;
        any_choice(others, choices, from, is_fine)
    })
}

/// Returns whether each of `reads` can be given a set of visible writes that satisfies the guarantees.
fn can_see(
    world: &World,
    reads: &[usize],
    from: &[Option<usize>],
    order: &[usize],
    needed: &[Set],
    [mr, ryw]: [bool; 2],
    seen: Set,
) -> bool {
    let Some((&read, others)) = reads.split_first() else { return true };
    let must = if mr { seen } else { 0 } | if ryw { world.session[read] & world.writes } else { 0 };
    let mut visible = world.writes;
    loop {
        let is_closed = members(visible).all(|i| needed[i] & !visible == 0);
        if must & !visible == 0
            && is_closed
            && world.last(read, order, visible) == from[read]
            && can_see(world, others, from, order, needed, [mr, ryw], visible)
        {
            return true;
        }
        if visible == 0 {
            return false;
        }
        visible = (visible - 1) & world.writes;
    }
}
