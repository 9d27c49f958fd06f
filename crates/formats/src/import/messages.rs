//! Derives happens-before from messages.

use lightcone_sim::causality::vectors::Pasts;
use lightcone_sim::pauses;

use super::{BadTrace, Event, ExternalTrace, Lanes, MESSAGE_CYCLE};

impl ExternalTrace {
    /// Builds a trace from events and `(send, receive)` index pairs. Each lane's events must be in order.
    pub(super) async fn of_messages(
        lanes: Lanes,
        events: Vec<Event>,
        messages: Vec<(u32, u32)>,
        pause: &impl AsyncFn(),
    ) -> Result<ExternalTrace, BadTrace> {
        let mut lines = vec![Vec::new(); lanes.names.len()];
        let mut places = Vec::with_capacity(events.len());
        for (event, number) in events.iter().zip(0..) {
            let line: &mut Vec<u32> = &mut lines[event.lane as usize];
            line.push(number);
            places.push(line.len() as u32);
        }
        let mut trace =
            ExternalTrace { lanes: lanes.names, events, lines, places, messages, ..ExternalTrace::default() };
        pause().await;
        trace.pasts = trace.follow(pause).await?;
        Ok(trace)
    }

    /// Computes every event's causal past, in topological order. Fails on a cycle.
    pub(super) async fn follow(&self, pause: &impl AsyncFn()) -> Result<Pasts, BadTrace> {
        let mut causes: Vec<Vec<u32>> = vec![Vec::new(); self.events.len()];
        let mut effects = causes.clone();
        for &(from, to) in &self.messages {
            causes[to as usize].push(from);
            effects[from as usize].push(to);
        }
        let mut missing: Vec<usize> = causes
            .iter()
            .zip(&self.places)
            .map(|(causes, &place)| causes.len() + usize::from(place > 1))
            .collect();
        pause().await;
        let mut pasts = Pasts::new(self.lanes.len());
        let mut is_over = vec![false; self.events.len()];
        let mut ready: Vec<u32> =
            (0..).zip(&missing).filter(|&(_, &missing)| missing == 0).map(|(n, _)| n).collect();
        let place = |event: u32| (self.events[event as usize].lane as usize, self.places[event as usize]);
        let mut done = 0;
        while let Some(event) = ready.pop() {
            done += 1;
            pauses::after(done, pause).await;
            let (lane, own) = place(event);
            pasts.add(lane, causes[event as usize].iter().map(|&cause| place(cause)));
            is_over[event as usize] = true;
            for &next in effects[event as usize].iter().chain(self.lines[lane].get(own as usize)) {
                missing[next as usize] -= 1;
                if missing[next as usize] == 0 {
                    ready.push(next);
                }
            }
        }
        match is_over.iter().position(|is_over| !is_over) {
            Some(event) => Err(self.cycle(event, &is_over, &causes)),
            None => Ok(pasts),
        }
    }

    /// Reports two events on a causal cycle, found by walking back through unprocessed causes.
    fn cycle(&self, event: usize, is_over: &[bool], causes: &[Vec<u32>]) -> BadTrace {
        let back = |event: usize| {
            let line = &self.lines[self.events[event].lane as usize];
            let before = self.places[event].checked_sub(2).map(|before| line[before as usize]);
            let mut all = causes[event].iter().copied().chain(before).map(|cause| cause as usize);
            all.find(|&cause| !is_over[cause]).unwrap_or(event)
        };
        let one = (0..self.events.len()).fold(event, |event, _| back(event));
        let lines = (self.events[one].line, self.events[back(one)].line);
        BadTrace::between(lines.0, lines.1, MESSAGE_CYCLE)
    }
}
