//! Paths that earlier releases made public. Most of this test is that it compiles.

#![allow(unused_imports)]

use lightcone_diagram::Layout;
use lightcone_diagram::overlay::Overlay;
use lightcone_sim::trace::Trace;
use lightcone_sim::vectors::Pasts;

// Every public path of the diagram at commits 1df9152 and b8fbfa3. Some names occur twice, so there are several blocks.
const _: () = {
    use lightcone_diagram::calls::{Call, Calls, Fate, Part};
    use lightcone_diagram::critical::{
        CriticalPath, Section, Share, critical_path, request_of, requests, slowest,
    };
    use lightcone_diagram::differences::{Difference, Differences, Stretch, Texts};
    use lightcone_diagram::groups::{Group, groups};
    use lightcone_diagram::lit::{CSS, LAYER, hits, layer, path};
    use lightcone_diagram::{
        Anchor, Caption, ClockFormatter, Cluster, Flow, Frame, Geometry, Labels, Layer, Layout, LogEntry,
        LogRow, Overview, Scale, Scene, Selected, Shape, Sheet, Space, Stamps, Strip, Target, Teller, Theme,
        TimeScale, View, Way, can_format, can_tell, clock_words, cluster, css, entered, format_logical_clock,
        has_logs, logs, longest_log, overview, rules, shapes, strip, svg, svg_between, svg_of_either, svg_on,
        svg_with_caption, tell_ghosts, variables, with_ghosts,
    };
};

const _: () = {
    use lightcone_diagram::overlay::{CSS, Overlay, Side, Two};
    use lightcone_diagram::palette::{EPOCHS, Theme, css, host_hue, hue, rules, variables};
    use lightcone_diagram::scene::{Anchor, Geometry, Layer, Scene, Shape, Target};
    use lightcone_diagram::search::{
        BadQuery, Index, Item, LANES, MAX_ITEMS, Matches, Motif, PATTERN_KEY, Query, Trait,
    };
    use lightcone_diagram::slower::{Slower, slower};
    use lightcone_diagram::table::{Filter, SORTS, events, is_error, sentence, sort_of, title};
    use lightcone_diagram::text::{bold_width, brief, width};
    use lightcone_diagram::view::{
        Flow, Frame, Labels, MIN_TEXT_PX, PRESENTER_TEXT_PX, Selected, Space, Stamps, TimeScale, View,
    };
};

const _: () = {
    use lightcone_diagram::witness::{Before, CSS, Effect, Extent, Ground, Ring, Witness, reach, witness};
};

// The old names in `compat`.
const _: () = {
    use lightcone_check::availability::Asked;
    use lightcone_check::runs::{Told, told};
    use lightcone_check::{Outcome as _, history::Outcome as _, linear::Leaves};
    use lightcone_explore::Deed;
    use lightcone_explore::linear::Seen;
    use lightcone_explore::story::Untold;
    use lightcone_explore::{Found, Growing, valency::AtAnEnd};
    use lightcone_sim::causality::ghost;
    use lightcone_sim::scenario::DEEDS;
    use lightcone_sim::{alone::Told as _, here, recorded::Told as _};
    use lightcone_sim::{faults::What, here::Here, layer::Beside, numbers::Outcome};
    let _ = (Layout::tell, Overlay::tell, Trace::heard, Trace::heard_at, Pasts::heard);
};
