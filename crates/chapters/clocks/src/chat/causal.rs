//! Causal delivery: Birman, Schiper and Stephenson, *Lightweight Causal and Atomic Group Multicast* (ACM Transactions
//! on Computer Systems 9, 1991), the protocol CBCAST.
//!
//! A node's vector counts, for each author, the lines that the node has delivered to its screen. Unlike a vector clock,
//! it counts no other event. A line carries its author's vector, which counts that line too. A receiver holds a line
//! from author j back until:
//!
//! 1. the line is j's next one: `line[j] = mine[j] + 1`, and
//! 2. the receiver has delivered all that j had delivered: `line[k] ≤ mine[k]` for every other k.
//!
//! **Differences from the paper.** The group never changes. The paper assumes that no message is lost. Here nobody
//! sends a line again, so a lost line holds back for ever all lines that depend on it. Held lines are on disk, like the
//! screen, so a node can restart.

use std::fmt;

use itertools::Itertools;
use lightcone_building_blocks::list::List;
use lightcone_sim::protocol::pictures::{Item, Picture, Standing};
use lightcone_sim::protocol::{Rank, View};
use lightcone_sim::{Ctx, NodeId};

use super::{Chat, Line, LineId, screen};

/// The number of lines by each author, in the servers' order.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Vector(Vec<u32>);

impl Vector {
    fn of_screen(lines: &List<Line>, servers: usize) -> Vector {
        let mut vector = Vector(vec![0; servers]);
        for line in screen(lines) {
            vector.count(line.which.0);
        }
        vector
    }

    fn count(&mut self, author: NodeId) {
        // A script may address a call to a client, which then writes a line but has no place in the vector.
        if !author.is_client() {
            self.0[usize::from(author.number())] += 1;
        }
    }

    /// A line that a node with this vector must deliver before `line`. `None` if both conditions hold.
    fn first_missing(&self, line: &Line) -> Option<LineId> {
        let stamp = line.vector.as_ref()?;
        let authors = (0..).map(NodeId::server);
        authors.zip(self.0.iter().zip(&stamp.0)).find_map(|(author, (&delivered, &stamped))| {
            // The stamp counts the line itself.
            let needed = stamped - u32::from(author == line.which.0);
            (delivered < needed).then_some((author, delivered + 1))
        })
    }
}

impl fmt::Display for Vector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}]", self.0.iter().join(", "))
    }
}

fn own_vector(ctx: &Ctx<'_, Chat>) -> Vector {
    Vector::of_screen(ctx.stable(), ctx.server_count())
}

fn held(lines: &List<Line>) -> impl Iterator<Item = &Line> {
    lines.iter().filter(|line| line.is_held)
}

/// The vector for the next line that this node writes.
pub(super) fn stamp(ctx: &Ctx<'_, Chat>) -> Vector {
    let mut vector = own_vector(ctx);
    vector.count(ctx.me());
    vector
}

pub(super) fn receive(chat: &Chat, line: &Line, ctx: &mut Ctx<'_, Chat>) {
    let vector = own_vector(ctx);
    if let Some(missing) = vector.first_missing(line) {
        ctx.persist(|lines| lines.push_back(Line { is_held: true, ..line.clone() }));
        return tell_of_holding(line, &vector, missing, ctx);
    }

    chat.show(line, ctx);
    tell_of_delivery(line, ctx);
    deliver_held(chat, ctx);
}

/// Delivers each held line whose causes are on the screen. One delivery may allow another.
pub(super) fn deliver_held(chat: &Chat, ctx: &mut Ctx<'_, Chat>) {
    while let Some(line) = next_deliverable(ctx) {
        ctx.persist(|lines| {
            *lines = lines.iter().filter(|other| other.which != line.which).cloned().collect();
            lines.push_back(Line { is_held: false, ..line.clone() });
        });
        chat.think_about(&line, ctx);
        tell_of_late_delivery(&line, ctx);
    }
}

fn next_deliverable(ctx: &Ctx<'_, Chat>) -> Option<Line> {
    let vector = own_vector(ctx);
    held(ctx.stable()).find(|line| vector.first_missing(line).is_none()).cloned()
}

fn tell_of_holding(line: &Line, vector: &Vector, (cause, number): LineId, ctx: &mut Ctx<'_, Chat>) {
    let me = ctx.me();
    let text = &line.text;

    ctx.note(|| {
        format!(
            "{me} holds “{text}” back: it depends on {cause}'s line {number}, but {me}'s vector is {vector}."
        )
    });
    ctx.headline(Rank::Turn, ("hold", line.which), || {
        format!("{me} holds back “{text}”: {cause}'s line {number} must come first")
    });
}

fn tell_of_delivery(line: &Line, ctx: &mut Ctx<'_, Chat>) {
    let me = ctx.me();
    let Line { which: (author, _), text, .. } = line;
    let vector = own_vector(ctx);

    ctx.note(|| {
        format!("{me} delivers “{text}” at once, because no earlier line is missing. Its vector is {vector}.")
    });
    ctx.headline(Rank::Step, line.which, || format!("{me} reads {author}'s “{text}”"));
}

fn tell_of_late_delivery(line: &Line, ctx: &mut Ctx<'_, Chat>) {
    let me = ctx.me();
    let text = &line.text;
    let vector = own_vector(ctx);

    ctx.note(|| format!("{me} delivers “{text}”, which it had held back. Its vector is {vector}."));
    ctx.headline(Rank::Turn, ("deliver", line.which), || {
        format!("{me} delivers “{text}”: no earlier line is missing")
    });
}

pub(super) fn view(view: View, lines: &List<Line>, servers: usize) -> View {
    let view = view.durable("vector", Vector::of_screen(lines, servers));
    held(lines).fold(view, |view, line| view.durable("held", &line.text))
}

/// The diagram shows two pictures. So held lines follow the screen's lines, and leave the second place to the vector.
pub(super) fn pictures(lines: &List<Line>, servers: usize) -> Vec<Picture> {
    let held_item = |line: &Line| {
        Item::new(&line.text).version(format!("{}, held", line.which.0)).standing(Standing::Tentative)
    };
    let items = screen(lines).map(Line::item).chain(held(lines).map(held_item));
    vec![
        Picture::set("screen", items),
        Picture::value("vector", Item::new(Vector::of_screen(lines, servers))),
    ]
}
