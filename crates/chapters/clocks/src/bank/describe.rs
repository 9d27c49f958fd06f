//! The bank: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_kit::words::JoinOr;
use lightcone_sim::pictures::{Item, Picture};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::account::{Account, Recording, SnapshotTotals};
use super::messages::Body;
use super::{Bank, State};

pub(super) fn status(bank: &Bank, state: &State) -> Status {
    let account = match state {
        State::Client(_) => return Status { role: "client", weight: Weight::Thin, epoch: None },
        State::Gone => return Status { role: "out", weight: Weight::Thin, epoch: None },
        State::Account(account) => account,
    };
    let is_open = account.recordings.values().any(|recording| !recording.open.is_empty());
    let (role, weight) = match account.last {
        None => ("account", Weight::Thin),
        Some(_) if is_open => ("recording", Weight::Dashed),
        Some(_) => ("recorded", Weight::Thin),
    };
    Status { role, weight, epoch: account.last.map(|snapshot| bank.number(snapshot)) }
}

pub(super) fn view(state: &State) -> View {
    match state {
        State::Client(_) => View::default(),
        State::Gone => View::default().field("state", "forgotten in a crash: it takes no part any more"),
        State::Account(account) => account_view(account),
    }
}

fn account_view(account: &Account) -> View {
    let mut view = View::default().field("balance", account.books.balance);
    for recording in account.recordings.values() {
        view = view.field("recorded", recorded(recording));
    }
    if let Some(parts) = &account.gathered {
        view = view.field("parts that have come", parts.keys().join_or(", ", "none"));
    }
    if let Some(SnapshotTotals { total, balances, on_the_way, .. }) = &account.result {
        let balances = balances.iter().map(|(node, balance)| format!("{node} {balance}")).join(" + ");
        view = view.field("total", total).field("counted", format!("{balances} + on the way {on_the_way}"));
    }
    if account.channels.early() > 0 {
        view = view.field("came early", account.channels.early());
    }
    view
}

fn recorded(Recording { snapshot, part, open }: &Recording) -> String {
    let mut text = format!("{snapshot}: {}", part.books.balance);
    for (payer, amounts) in &part.channels {
        text.push_str(&format!("; on its way from {payer}: {}", amounts.iter().join(", ")));
    }
    if !open.is_empty() {
        text.push_str(&format!("; still recording from {}", open.iter().join(", ")));
    }
    text
}

pub(super) fn pictures(bank: &Bank, state: Option<&State>) -> Vec<Picture> {
    let Some(State::Account(account)) = state else { return Vec::new() };
    let mut pictures = vec![Picture::value("balance", Item::new(account.books.balance))];
    let last = account.last.and_then(|snapshot| account.recordings.get(&snapshot.initiator));
    if let Some(Recording { snapshot, part, .. }) = last {
        let mut recorded = vec![Item::new(part.books.balance)];
        for (payer, amounts) in &part.channels {
            let amount = amounts.iter().sum::<u64>();
            recorded.push(Item::new(format!("+{amount}")).version(format!("from {payer}")));
        }
        pictures.push(Picture::set("recorded", recorded).of_epoch(bank.number(*snapshot)));
    }
    if let Some(SnapshotTotals { snapshot, total, .. }) = &account.result {
        pictures.push(Picture::value("total", Item::new(total.counted)).of_epoch(bank.number(*snapshot)));
    }
    pictures
}

pub(super) fn message(bank: &Bank, body: &Body) -> MsgView {
    let (kind, label, sentence, snapshot) = match body {
        Body::Pay(amount) => ("pay", format!("pay {amount}"), format!("Here is {amount} for you."), None),
        Body::Marker(snapshot) => (
            "marker",
            format!("marker {snapshot}"),
            format!(
                "I have recorded my state for {snapshot}. My later messages are not part of that snapshot."
            ),
            Some(*snapshot),
        ),
        Body::WriteDown(snapshot) => (
            "write down",
            format!("write down {snapshot}"),
            format!("Write down what you have, for {snapshot}."),
            Some(*snapshot),
        ),
        Body::Report(snapshot, part) => {
            let (balance, way) = (part.books.balance, part.on_the_way());
            (
                "report",
                format!("{snapshot}: {balance} + {way}"),
                format!("For {snapshot}, I recorded {balance} of my own, and {way} on its way to me."),
                Some(*snapshot),
            )
        }
        Body::Take(_) => ("snapshot", "snapshot".to_owned(), "Please take a snapshot.".to_owned(), None),
        Body::Counted(_, total) => ("counted", total.to_string(), format!("I count {total}."), None),
    };
    MsgView { kind, label, sentence, epoch: snapshot.map(|snapshot| bank.number(snapshot)), routine: false }
}
