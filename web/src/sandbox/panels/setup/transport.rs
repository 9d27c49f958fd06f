//! Transport settings: datagrams, or connections and their options.

use lightcone_protocols::chunk;
use lightcone_sim::protocol::TRANSPORT;
use lightcone_sim::validate::is_common_param;
use lightcone_sim::{ProtocolEntry, Scenario};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::base::parts::pick_list::PickList;
use crate::sandbox::panels::setup::params;
use crate::sandbox::panels::setup::row::Form;
use crate::state::actions::Actions;

const DATAGRAMS: &str = "datagrams";
const CONNECTIONS: &str = "connections";

pub fn transport(form: &Form<'_>, entry: &ProtocolEntry) -> Vec<Html> {
    let Form { actions, scenario, .. } = *form;
    let Some(connected) = entry.connected else { return vec![] };
    let is_connected = scenario.params.get(TRANSPORT).is_some_and(|transport| transport == CONNECTIONS);
    let choices = [
        (DATAGRAMS.into(), "datagrams: unordered".into()),
        (CONNECTIONS.into(), "connections: in order".into()),
    ];
    let (old, actions) = (scenario.clone(), actions.clone());
    let usual = entry.info.params;
    let onpick = Callback::from(move |chosen: String| {
        let mut new = (*old).clone();
        if chosen == CONNECTIONS {
            new.params.insert(TRANSPORT.to_owned(), chosen.into());
        } else {
            new.params
                .retain(|name, _| is_common_param(name) || usual.iter().any(|(known, _)| known == name));
        }
        apply(&actions, new);
    });
    let value = if is_connected { CONNECTIONS } else { DATAGRAMS };
    let mut rows = vec![html! {
        <div key="transport"><PickList label="transport" choices={choices.to_vec()} {value} {onpick} name="transport" /></div>
    }];
    if is_connected {
        let connected = connected();
        let known = |name: &str| name == TRANSPORT || usual.iter().any(|(known, _)| *known == name);
        let own: Vec<_> = connected.info.params.iter().copied().filter(|(name, _)| !known(name)).collect();
        rows.extend(params::params(form, connected, &own));
    }
    rows
}

fn apply(actions: &Actions, scenario: Scenario) {
    if chunk::is_here(&scenario) {
        return actions.apply(scenario);
    }
    let actions = actions.clone();
    spawn_local(async move {
        match chunk::fetch(&scenario).await {
            Ok(()) => actions.apply(scenario),
            Err(lost) => actions.complain_of_download(format!(
                "Connections could not be loaded: {lost}. Nothing else has changed."
            )),
        }
    });
}
