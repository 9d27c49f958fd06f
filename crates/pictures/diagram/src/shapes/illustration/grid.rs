//! Nodes in rows and columns, with a band behind each named set.

use lightcone_sim::protocol::illustration::Grid;

use super::canvas::{Canvas, between};
use crate::base::place::at;
use crate::base::scene::{Anchor, Target};

pub(super) fn draw(canvas: &mut Canvas<'_>, grid: &Grid) {
    let (em, columns) = (canvas.em, grid.columns.max(1));
    let widest = ((canvas.width / em - 7.0) / columns as f64).min(10.0);
    let (top, cell) = canvas.rows(grid.nodes.len().div_ceil(columns), (widest.min(3.5), widest), (2.5, 0.5));
    let left = ((canvas.width - cell * columns as f64) / 2.0).max(6.0 * em);
    let place = |index: usize| {
        at(left + ((index % columns) as f64 + 0.5) * cell, top + ((index / columns) as f64 + 0.5) * cell)
    };
    for (number, (name, nodes)) in grid.sets.iter().enumerate() {
        let cells: Vec<usize> = (0..grid.nodes.len()).filter(|&it| nodes.contains(&grid.nodes[it])).collect();
        let Some(&first) = cells.first() else { continue };
        let is_column = cells.iter().all(|index| index % columns == first % columns);
        let are_neighbours = |one: &usize, next: &usize| match is_column {
            true => one + columns == *next,
            false => one + 1 == *next && !next.is_multiple_of(columns),
        };
        let (colour, thickness, label, anchor) = match number % 2 {
            0 => ("active", 0.9 * cell, at(left - 0.3 * em, place(first).across), Anchor::End),
            _ => ("second", 0.76 * cell, at(place(first).along, top - 0.6 * em), Anchor::Middle),
        };
        for band in cells.chunk_by(are_neighbours) {
            let (from, to) = (place(band[0]), place(band[band.len() - 1]));
            let size = (to.along - from.along + thickness, to.across - from.across + thickness);
            canvas
                .rect(&format!("wash rim {colour}"), between(from, to, 0.5), size, thickness / 2.0)
                .title(name);
        }
        canvas.text(&format!("name {colour}"), label, anchor, name);
    }
    for (index, &node) in grid.nodes.iter().enumerate() {
        let is_shared = grid.sets.iter().filter(|(_, nodes)| nodes.contains(&node)).count() > 1;
        let (class, ink) = match (canvas.is_down(node), is_shared) {
            (true, _) => ("box down", "muted"),
            (_, true) => ("box marked", "inverse"),
            _ => ("box", "name"),
        };
        let (name, centre) = (canvas.name(node), place(index));
        canvas.circle(class, centre, 0.25 * cell).title(&name).target(Target::Lane(node));
        canvas.text(ink, centre, Anchor::Middle, &canvas.shortened(&name, cell));
        if canvas.is_down(node) {
            let below = at(centre.along, centre.across + 0.25 * cell + 0.7 * em);
            canvas.text("name alarm", below, Anchor::Middle, &canvas.shortened("down", cell));
        }
    }
}
