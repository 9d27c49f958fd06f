//! Random histories as the page draws a file, each with a witness: an order, or a cycle among neighbouring calls.

use std::rc::Rc;

use lightcone_diagram::calls::{Call, Calls, Fate, Part};
use lightcone_diagram::witness::{Effect, Precedence, Ring, Surface, Witness, witness};
use lightcone_diagram::{Flow, Layer, Scene, audit};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

use crate::{Picture, SIZES};

const HISTORIES: u64 = 60;
const MOMENTS: u32 = 24;

pub fn pictures(nth: usize, take: &mut dyn FnMut(Picture)) {
    for seed in (0..HISTORIES).step_by(nth) {
        let mut random = SplitMix64::seed_from_u64(seed);
        let mut below = |end: u32| random.random_range(0..end);
        let clients = 2 + below(5);
        let calls = calls(clients, &mut below);
        let proof = proof(calls.len() as u32, &mut below);

        let mut required: Vec<String> = calls.iter().map(|call| call.words.clone()).collect();
        required.extend(proof.rings.iter().map(|ring| ring.tag.clone()));
        required.extend(proof.edges.iter().map(|edge| edge.label.clone()).chain([proof.text.clone()]));
        required.retain(|text| !text.is_empty());

        for (size, room) in SIZES {
            let names = (0..clients).map(|client| format!("client {client}")).collect();
            let laid = Calls::new(names, calls.clone(), MOMENTS as usize, (room.text_px, room.height));
            let scene = scene(&laid, &proof, laid.natural(room.width), room.text_px);
            let report = audit::view(&scene, &required, room.text_px);
            take(Picture {
                name: format!("history/{seed}"),
                size,
                window: (0.0, scene.width),
                scene,
                report,
            });
        }
    }
}

fn calls(clients: u32, below: &mut dyn FnMut(u32) -> u32) -> Vec<Call> {
    let mut calls: Vec<Call> = Vec::new();
    for moment in 0..MOMENTS {
        let client = below(clients);
        if let Some(open) = calls.iter_mut().find(|call| call.client == client && call.ended.is_none()) {
            open.ended = Some(moment);
            open.fate = Fate::Ok;
            continue;
        }
        let words = match below(5) {
            0 => format!("r x [1 2 3], append y {moment}, r z [4 5], append x 6"),
            1 | 2 => format!("read x → {moment}"),
            _ => format!("write x {moment}"),
        };
        calls.push(Call { client, began: moment, ended: None, words, fate: Fate::Open });
    }
    calls
}

fn proof(calls: u32, below: &mut dyn FnMut(u32) -> u32) -> Witness {
    if below(3) == 0 {
        let points = (0..calls).map(|operation| Effect { operation, along: None, place: operation + 1 });
        return Witness { points: points.collect(), ..Witness::default() };
    }

    let length = 2 + below(3);
    let first = below(calls - length);
    let ring = |operation| Ring { operation, tag: format!("T{operation}"), title: String::new() };
    let edge = |(index, label): (u32, &str)| Precedence {
        from: first + index,
        to: first + (index + 1) % length,
        label: label.to_owned(),
        title: String::new(),
    };
    Witness {
        rings: (first..first + length).map(ring).collect(),
        edges: (0..length).zip(["wr x", "rw y", "rt", "ww z"]).map(edge).collect(),
        text: format!(
            "Each of these {length} transactions must come before the next, and the last before the first."
        ),
        points: Vec::new(),
    }
}

fn scene(calls: &Calls, proof: &Witness, zoom: f64, text_px: f64) -> Scene {
    let (width, height) = (calls.length(zoom), calls.across());
    let surface = Surface { flow: Flow::LeftToRight, text_px, size: (width, height), window: (0.0, width) };
    let layer = |name, shapes| Layer { name, chunk: 0, shapes: Rc::new(shapes) };
    let layers = vec![
        layer("ops", calls.shapes(&Part { zoom, along: surface.window, across: (0.0, height) })),
        layer("witness", witness(proof, &|call| calls.bar(call, zoom), &surface)),
    ];
    Scene {
        width,
        height,
        gutter: 0.0,
        flow: surface.flow,
        title: "History".to_owned(),
        desc: String::new(),
        heads: Vec::new(),
        layers,
    }
}
