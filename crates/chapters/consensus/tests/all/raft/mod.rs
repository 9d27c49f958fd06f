mod elections;
mod examples;
mod membership;
mod params;
mod prevote;
mod published;
mod reads;
mod replication;
mod script;
mod scripted;
mod snapshots;
mod stage;
mod tables;
mod transfer;
mod variants;

#[test]
fn texts() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/texts/raft");
    lightcone_story::texts::check(&crate::entry("raft"), folder);
}
