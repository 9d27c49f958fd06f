//! Validates flows in Chrome's trace-event format, independently of our importer.
//!
//! Sources: *Trace Event Format*, sections on complete and flow events, and Perfetto's `json_trace_parser_impl.cc`,
//! which accepts an integer or a hex string as a flow id.

use std::collections::BTreeMap;

use serde_json::Value;

/// Counts the flows. Fails unless each is a single arrow between slices that viewers can draw.
pub fn flows(text: &str) -> Result<usize, String> {
    let trace: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
    let events = trace["traceEvents"].as_array().ok_or("no list")?;
    let track = |event: &Value| (event["pid"].to_string(), event["tid"].to_string());
    let at =
        |event: &Value, name: &str| event[name].as_f64().ok_or(format!("`{name}` of {event} is no number"));
    let mut slices: BTreeMap<_, Vec<(f64, f64)>> = BTreeMap::new();
    for slice in events.iter().filter(|event| event["ph"] == "X") {
        let (from, length) = (at(slice, "ts")?, at(slice, "dur")?);
        slices.entry(track(slice)).or_default().push((from, from + length));
    }
    // Perfetto drops partly overlapping slices. Require a gap of 1 ns, so that its rounding cannot cause an overlap.
    if let Some(pair) =
        slices.values().flat_map(|track| track.windows(2)).find(|pair| pair[1].0 - pair[0].1 < 0.001)
    {
        return Err(format!("these slices touch: {pair:?}"));
    }
    // Each flow's points, keyed by category, name and id.
    let mut flows: BTreeMap<(String, String, u64), Vec<&Value>> = BTreeMap::new();
    for point in events.iter().filter(|event| ["s", "t", "f"].iter().any(|phase| event["ph"] == *phase)) {
        let id = match &point["id"] {
            Value::Number(id) => id.as_u64(),
            Value::String(id) => u64::from_str_radix(id.trim_start_matches("0x"), 16).ok(),
            _ => None,
        };
        let id = id.ok_or(format!("no viewer takes the identifier of {point}"))?;
        let time = at(point, "ts")?;
        let around =
            slices.get(&track(point)).into_iter().flatten().any(|&(from, to)| from <= time && time <= to);
        if !around {
            return Err(format!("{point} is in no slice"));
        }
        flows.entry((point["cat"].to_string(), point["name"].to_string(), id)).or_default().push(point);
    }
    for points in flows.values() {
        match points[..] {
            [from, to] if from["ph"] == "s" && to["ph"] == "f" && at(from, "ts")? <= at(to, "ts")? => {}
            _ => return Err(format!("these are not the two ends of one arrow: {points:?}")),
        }
    }
    Ok(flows.len())
}
