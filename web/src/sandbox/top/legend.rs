//! The legend of symbols, each drawn as the diagram draws it.

use yew::prelude::*;

use crate::base::icons::{Sign, icon};

/// Each symbol's shapes, as (diagram class, SVG path on a 44×16 grid), and its meaning.
const SIGNS: &[(&[(&str, &str)], &str)] = &[
    (&[("arrow", "M2 8H34"), ("head", "M34 4l8 4l-8 4z")], "a message that arrived"),
    (
        &[
            ("arrow", "M2 8H18"),
            ("in-flight-tip", "M13 4.6L18 8L13 11.4"),
            ("ghost", "M20 8H33"),
            ("head ghost-head", "M34 4l8 4l-8 4z"),
        ],
        "under way: the dotted part is still to come",
    ),
    (&[("arrow", "M2 8H22"), ("cross", "M17 3l10 10m0 -10l-10 10")], "lost on the way"),
    (
        &[
            ("band", "M22 0h22v16h-22z"),
            ("edge", "M22 0v16"),
            ("arrow", "M2 8H22"),
            ("cross", "M17 3l10 10m0 -10l-10 10"),
        ],
        "stopped by a cut link",
    ),
    (&[("arrow", "M2 8H34"), ("head open", "M34 4l8 4l-8 4z")], "sent to a node that was down"),
    (
        &[
            ("arrow", "M2 1L8 7"),
            ("head", "M12 11l-6 -2.5l3.5 -3.5z"),
            ("lane thin", "M2 13H42"),
            ("wait", "M13 9.5H34V13"),
        ],
        "arrived and waiting: its receiver is paused or busy",
    ),
    (
        &[("lane thin", "M2 8H42"), ("interval", "M12 2h20v12h-20z")],
        "by a node's clock, the true time is in this interval",
    ),
    (
        &[("arrow", "M2 8H15"), ("held-ground", "M22 1a7 7 0 1 0 .01 0z"), ("held-bars", "M20 4.5v7m4 -7v7")],
        "held until you let it go",
    ),
    (&[("arrow copy", "M2 8H34"), ("head copy", "M34 5l8 3l-8 3z")], "a copy of a message"),
    (
        &[(
            "pulse",
            "M22 13c-4.2 -3.4 -5.8 -5.2 -5.8 -7.2c0 -1.9 1.3 -3.2 3 -3.2c1.2 0 2.2 0.7 2.8 1.8c0.6 -1.1 1.6 -1.8 2.8 -1.8c1.7 0 3 1.3 3 3.2c0 2 -1.6 3.8 -5.8 7.2z",
        )],
        "×8: 8 rounds of heartbeats, folded",
    ),
    (
        &[(
            "pulse again",
            "M26.2 5.4c-1.8 -2.8 -5.6 -3 -7.6 -0.7c-2.4 2.7 -1 7 2.4 7.8c2.6 0.6 5 -1 5.4 -3.6m0.6 -7.2l-0.6 4l-3.8 -1.2",
        )],
        "×3: the same message, sent 3 times",
    ),
    (&[("timer-ghost", "M22 3.4a4.6 4.6 0 1 0 .01 0M22 5.1v2.9h2.3")], "a timer, where it would fire"),
    (
        &[("lane thin", "M2 8H42"), ("last-ring", "M22 2a6 6 0 1 0 .01 0z")],
        "gold: the event that you selected, or else the last one",
    ),
    (
        &[("arrow refusal", "M2 8H34"), ("head", "M34 4l8 4l-8 4z")],
        "a message that says no, such as an abort",
    ),
    (&[("cone past", "M2 1h40v14h-40z"), ("lane thin", "M2 8H42")], "blue: the past of the selected event"),
    (
        &[("cone future", "M2 1h40v14h-40z"), ("lane thin", "M2 8H42")],
        "orange: its future. Events in neither region are concurrent with it",
    ),
    (&[("lane thick", "M2 8H42")], "this node leads"),
    (&[("lane dashed", "M2 8H42")], "it asks to lead"),
    (
        &[("lane thick", "M2 8H42"), ("lane-stale", "M2 8H42")],
        "it still leads, but another has superseded it",
    ),
    (&[("lane thin", "M2 8H42"), ("lane-lies", "M2 4H42")], "this node is byzantine: it may say anything"),
    (&[("glow", "M10 8H34"), ("lane thin", "M2 8H42")], "turquoise: what your last change may have affected"),
    (&[("break-edge", "M4 8h16m-2 5l4 -10m4 0l-4 10m2 -5h16")], "a quiet period that is left out"),
    (
        &[("late-join", "M2 8H24"), ("arrow", "M24 8H34"), ("head", "M34 4l8 4l-8 4z")],
        "a message that arrives late",
    ),
];

pub fn legend() -> Html {
    let sign = |(parts, means): &(&[(&'static str, &'static str)], &'static str)| {
        html! {
            <li key={*means}>
                <svg class="lightcone sign e1" viewBox="0 0 44 16" aria-hidden="true">{ for parts.iter().map(|&(class, d)| html! { <path {class} {d} /> }) }</svg>
                <span>{ *means }</span>
            </li>
        }
    };
    html! {
        <ul class="legend">
            { for SIGNS.iter().map(sign) }
            <li key="disk"><span class="sign">{ icon(Sign::Disk) }</span><span>{ "on disk: it survives a crash" }</span></li>
            <li key="log"><span class="sign"><span class="log-item">{ "x=2" }</span></span><span>{ "in the log, not known to be committed" }</span></li>
        </ul>
    }
}
