//! Converts Chrome flow events to messages between slices.

use super::Slice;

pub(super) struct Point {
    /// The key shared by all points of one flow.
    pub flow: String,
    /// The point's index in file order.
    pub index: usize,
    pub at: i64,
    pub lane: u32,
    /// The index of the bound slice, once resolved.
    pub slice: Option<u32>,
    pub role: Role,
    pub tie: BindingPoint,
}

/// A point's role in its flow. An `End` may be followed by further ends, or by another flow that reuses the id.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Start,
    Step,
    End,
}

impl Role {
    pub fn of(comes_in: bool, goes_out: bool) -> Role {
        match (comes_in, goes_out) {
            (false, _) => Role::Start,
            (true, true) => Role::Step,
            (true, false) => Role::End,
        }
    }
}

/// The flows of a trace, as pairs of slices.
#[derive(Default)]
pub(super) struct Flows {
    pub messages: Vec<(u32, u32)>,
    /// Flows that end before they start, probably because of clock skew between processes.
    pub backward: Vec<(u32, u32)>,
    /// The number of flows dropped because the receiving slice began before the flow did.
    pub late: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BindingPoint {
    /// Binds to the enclosing slice.
    Around,
    /// Binds to the next slice that begins.
    Next,
    /// Binds to the slice that carries the flow's `bind_id`.
    Named,
}

/// Connects the slices along each flow, in time order. `processes` holds each lane's process.
pub(super) fn connect(slices: &[Slice], points: &mut Vec<Point>, processes: &[String]) -> Flows {
    tie(slices, points);
    for (slice, index) in slices.iter().zip(0..) {
        let Some((flow, comes_in, goes_out)) = &slice.flow else { continue };
        if *comes_in || *goes_out {
            points.push(Point {
                flow: format!("bind_id {flow}"),
                index: points.len(),
                at: slice.from,
                lane: slice.lane,
                slice: Some(index),
                role: Role::of(*comes_in, *goes_out),
                tie: BindingPoint::Named,
            });
        }
    }
    points.sort_by(|one, other| (&one.flow, one.at, one.index).cmp(&(&other.flow, other.at, other.index)));
    let mut flows = Flows::default();
    for flow in points.chunk_by(|one, other| one.flow == other.flow) {
        if let [end @ Point { role: Role::End, .. }, start @ Point { role: Role::Start, .. }] = flow {
            if end.at == start.at || processes[end.lane as usize] != processes[start.lane as usize] {
                flows.backward.extend(start.slice.zip(end.slice).filter(|(from, to)| from != to));
            }
            continue;
        }
        let mut source: Option<&Point> = None;
        for point in flow {
            if let Some(source) = source.filter(|_| point.role != Role::Start) {
                match source.slice.zip(point.slice).filter(|(from, to)| from != to) {
                    Some((from, to)) if slices[to as usize].from >= source.at => {
                        flows.messages.push((from, to))
                    }
                    Some(_) => flows.late += 1,
                    None => {}
                }
            }
            if point.role != Role::End {
                source = Some(point);
            }
        }
    }
    flows
}

/// Binds each point to the innermost open slice or to the next slice. Falls back to an instant at the same time.
fn tie(slices: &[Slice], points: &mut [Point]) {
    points.sort_by_key(|point| (point.lane, point.at));
    let proper: Vec<u32> =
        (0..slices.len() as u32).filter(|&index| !slices[index as usize].is_point).collect();
    let (mut begun, mut open) = (0, Vec::new());
    for point in points.iter_mut() {
        while slices.get(begun).is_some_and(|slice| (slice.lane, slice.from) <= (point.lane, point.at)) {
            if !slices[begun].is_point {
                open.push(begun as u32);
            }
            begun += 1;
        }
        let is_over = |slice: &mut u32| {
            let slice = &slices[*slice as usize];
            slice.lane != point.lane || slice.to < point.at
        };
        while open.pop_if(is_over).is_some() {}
        point.slice = if point.tie == BindingPoint::Next {
            next_slice_on_lane(slices, &proper, point)
        } else {
            open.last().copied()
        };
        point.slice = point.slice.or_else(|| slice_starting_at(slices, point));
    }
}

fn next_slice_on_lane(slices: &[Slice], proper: &[u32], point: &Point) -> Option<u32> {
    let start = |index: u32| (slices[index as usize].lane, slices[index as usize].from);
    let later = proper.partition_point(|&index| start(index) < (point.lane, point.at));
    proper.get(later).copied().filter(|&index| start(index).0 == point.lane)
}

fn slice_starting_at(slices: &[Slice], point: &Point) -> Option<u32> {
    let index = slices.partition_point(|slice| (slice.lane, slice.from) < (point.lane, point.at));
    let slice = slices.get(index)?;
    ((slice.lane, slice.from) == (point.lane, point.at)).then_some(index as u32)
}
