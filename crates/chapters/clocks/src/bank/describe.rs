//! The bank: text for lanes, arrows and the inspector.

use itertools::Itertools;
use lightcone_building_blocks::words::JoinOr;
use lightcone_sim::protocol::pictures::{Item, Legend, Picture};
use lightcone_sim::protocol::{MsgView, Status, View, Weight};

use super::account::{Account, Recording, SnapshotTotals};
use super::messages::Body;
use super::{Bank, Method, State};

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

pub(super) const LEGEND: Legend = Legend {
    columns: &[
        ("recorded balance", "The account recorded this balance for its latest snapshot."),
        ("recorded in flight", "The account recorded these payments as the state of its incoming channels."),
        ("balance", "The account has this much money now."),
    ],
    others: &[
        ("recorded", "The account's part of its latest snapshot: its balance, and each channel's sum."),
        ("total", "The account's last complete snapshot counted this much money."),
    ],
    ..Legend::EMPTY
};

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
    if let Some(recording) = last {
        pictures.extend(recorded_columns(bank, recording));
    }
    pictures
}

/// The process state and the channel states apart, as textbooks list them. The naive method records no channels.
fn recorded_columns(bank: &Bank, recording: &Recording) -> impl Iterator<Item = Picture> {
    let Recording { snapshot, part, .. } = recording;
    let balance = Picture::value("recorded balance", Item::new(part.books.balance));

    let payments = part.channels.iter().flat_map(|(payer, amounts)| {
        amounts.iter().map(move |amount| Item::new(amount).version(format!("from {payer}")))
    });
    let has_channels = bank.params.snapshot == Method::ChandyLamport;
    let in_flight = has_channels.then(|| Picture::set("recorded in flight", payments));

    let epoch = bank.number(*snapshot);
    [balance].into_iter().chain(in_flight).map(move |picture| picture.of_epoch(epoch))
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
