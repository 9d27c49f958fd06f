//! Imports a trace whose format defines its events. The import can be cancelled until it opens.

use lightcone_formats::import::Kind;
use yew::prelude::*;

use crate::sandbox::import::job::{How, ReadStatus, use_reading};
use crate::sandbox::import::log::name;
use crate::sandbox::import::open::{Wanted, use_open};
use crate::sandbox::parts::reading::reading_sheet;
use crate::state::actions::{ImportTarget, use_actions};

#[derive(Clone, Properties, PartialEq)]
pub struct TraceProps {
    pub files: Vec<web_sys::File>,
    pub kind: Kind,
    pub goes: ImportTarget,
}

#[component]
pub fn Trace(props: &TraceProps) -> Html {
    let actions = use_actions();
    let status = use_reading(&props.files, &How::Trace(props.kind), 0);
    let name = name(&props.files);
    let (_, onopen) = use_open(&name, props.goes);
    use_effect_with(status.clone(), {
        let (actions, name) = (actions.clone(), name.clone());
        move |status| match &**status {
            ReadStatus::Reading(_) => {}
            ReadStatus::Read(read) => {
                onopen.emit(Wanted { executions: read.clone(), chosen: 0, second: None })
            }
            ReadStatus::Refused(bad) => {
                let bad = bad.to_string();
                let text = format!(
                    "{name} could not be opened: {}. Nothing else has changed.",
                    bad.trim_end_matches('.')
                );
                actions.pop.set(None);
                actions.complain(text);
            }
        }
    });
    let percent = match &*status {
        ReadStatus::Reading(percent) => *percent,
        _ => 100,
    };
    reading_sheet(&actions, &name, percent as usize)
}
