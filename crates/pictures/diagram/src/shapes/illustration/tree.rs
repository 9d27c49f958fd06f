//! Trees, level by level from their roots down.

use lightcone_sim::protocol::illustration::{Tone, Vertex};

use super::canvas::{Canvas, tone_class};
use crate::base::place::at;
use crate::base::scene::Anchor;

pub(super) fn draw(canvas: &mut Canvas<'_>, vertices: &[Vertex]) {
    let em = canvas.em;
    let levels = vertices.iter().map(|vertex| vertex.level + 1).max().unwrap_or(0);
    let (top, row) = canvas.rows(levels, (if canvas.scrolls { 3.6 } else { 3.3 }, 10.0), (0.8, 0.8));
    let spots = spots(vertices, levels, canvas.width, em);
    let place =
        |index: usize, dy: f64| at(spots[index].0, top + (vertices[index].level as f64 + 0.5) * row + dy);
    for (index, vertex) in vertices.iter().enumerate() {
        let class = if vertex.tone == Tone::Active { "edge heavy active" } else { "edge plain" };
        for &child in vertex.children.iter().filter(|&&child| child < vertices.len()) {
            canvas.line(class, &[place(index, em), place(child, -em)]);
        }
    }
    for (index, vertex) in vertices.iter().enumerate() {
        let label = vertex.node.map_or_else(|| vertex.label.clone(), |node| canvas.name(node));
        let width = (canvas.text_width(&label) + 1.8 * em).min(0.94 * spots[index].1);
        canvas.tile(place(index, 0.0), width, &label, vertex.tone, vertex.node);
        let note = if vertex.node.is_some_and(|node| canvas.is_down(node)) { "down" } else { &vertex.note };
        let note = canvas.shortened(note, spots[index].1);
        let class = format!("name halo {}", tone_class(vertex.tone));
        // Put a leaf's note below it, where no edge runs.
        let side = if vertex.children.is_empty() && vertex.level > 0 { 1.0 } else { -1.0 };
        canvas.text(&class, place(index, side * 1.8 * em), Anchor::Middle, &note);
    }
}

/// Returns the x of each vertex, and the width that it may take. A level is centred, unless each of its vertices is an
/// only child: then each is placed below its parent.
fn spots(vertices: &[Vertex], levels: usize, width: f64, em: f64) -> Vec<(f64, f64)> {
    let mut spots = vec![(0.0, 0.0); vertices.len()];
    for level in 0..levels {
        let own: Vec<usize> = (0..vertices.len()).filter(|&index| vertices[index].level == level).collect();
        let only_parent = |&index: &usize| {
            vertices.iter().position(|parent| parent.level + 1 == level && parent.children == [index])
        };
        let parents: Option<Vec<usize>> = own.iter().map(only_parent).collect();
        let count = own.len() as f64;
        let slot = f64::min((width - em) / count, 16.0 * em);
        for (rank, &index) in own.iter().enumerate() {
            let centred = (width / 2.0 + (rank as f64 + 0.5 - count / 2.0) * slot, slot);
            spots[index] = parents.as_ref().map_or(centred, |parents| spots[parents[rank]]);
        }
    }
    spots
}
