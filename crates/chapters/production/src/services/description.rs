//! A system as a scenario describes it: tiers of servers, and the calls between them.
//!
//! The fields that end in `percent` hold parts per million once they are read, except `cold_percent`.

use lightcone_building_blocks::load::backoff::Jitter;
use lightcone_building_blocks::load::balancer::Pick;
use lightcone_building_blocks::load::queue::Order;
use lightcone_sim::Ns;
use lightcone_sim::scenario::Latency;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::fields::Kind::{Choice, Distribution, List, Name, Percent, Switch, Time, Whole, Wholes};
use super::fields::{Field, Kind, checked, complete, described};

const MANY: u32 = 1_000_000;

/// The raw JSON parameters. [`Params::read`] validates them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Params {
    pub clients: Value,
    pub tiers: Value,
}

impl Default for Params {
    fn default() -> Params {
        Params::of_size(5)
    }
}

impl Params {
    /// The default system for this many servers. It always has web servers. With two or more servers it also has a
    /// database, and with three or more a load balancer.
    pub(crate) fn of_size(servers: u16) -> Params {
        let work = |ms| json!({ "exponential": { "min": 0, "mean": Ns::ms(ms) } });
        let balancer = json!({ "name": "balancer", "calls": [{ "to": "web" }] });
        let count = servers.saturating_sub(2).max(1);
        let mut web = json!({ "name": "web", "count": count, "workers": 4, "work": work(20) });
        let db = json!({ "name": "db", "workers": 1, "work": work(50) });
        if servers > 1 {
            web["calls"] = json!([{ "to": "db", "timeout": Ns::s(10) }]);
        }
        let tiers = match servers {
            0 | 1 => json!([web]),
            2 => json!([web, db]),
            _ => json!([balancer, web, db]),
        };
        Params { clients: json!({ "timeout": Ns::s(1), "attempts": 4 }), tiers }
    }

    pub fn read(&self) -> Result<(Call, Vec<Tier>), String> {
        let clients = complete("`clients`", &self.clients, CALL)?;
        let tiers = checked("", "tiers", List("tier", TIER), &self.tiers)?;
        serde_json::from_value(json!([clients, tiers])).map_err(|error| format!("`tiers`: {error}"))
    }
}

described! {
    /// Servers of one kind.
    Tier, TIER {
        /// What the tier is called; its servers are `web 1`, `web 2` and so on
        name: String = "\"server\"", Name, "basics";
        /// How many servers it has
        count: u16 = "1", Whole(1, 1_000), "basics";
        /// How many requests a server works on at once; not set: any number
        workers: Option<u32> = "null", Whole(1, MANY), "basics";
        /// How long a worker works on a request, before it makes the calls
        work: Latency = "0", Distribution, "basics";
        /// The calls that each request makes to other tiers, in order
        calls: Vec<Call> = "[]", List("call", CALL), "basics";
        /// How many requests may wait for a worker; not set: the queue grows
        queue: Option<u32> = "null", Whole(0, MANY), "queue";
        /// Which request a free worker takes: the oldest, the newest, or the one with the earliest deadline
        order: Order = "\"fifo\"", Choice(&["fifo", "lifo", "deadline"]), "queue";
        /// What a full queue does: reject the newcomer, drop it silently, shed the oldest, or make callers wait
        full: Full = "\"reject\"", Choice(&["reject", "drop", "shed", "push-back"]), "queue";
        /// Skip requests whose caller has given up, and pass the time that is left on to calls
        deadlines: bool = "false", Switch, "queue";
        /// With more requests than this, the process runs out of memory and restarts
        memory: Option<u32> = "null", Whole(1, MANY), "queue";
        /// Acknowledge a request as soon as it is queued, as a message broker does
        acknowledge: bool = "false", Switch, "queue";
        /// The worker stays busy while the request waits for its calls
        blocking: bool = "true", Switch, "work";
        /// Classes of requests that take another time than `work`
        classes: Vec<Class> = "[]", List("class", CLASS), "work";
        /// The share of requests that take `slow_work` longer
        slow_percent: u32 = "0", Percent, "work";
        /// How much longer a slow request takes
        slow_work: Latency = "\"1s\"", Distribution, "work";
        /// The share of requests that end in an error after their work
        error_percent: u32 = "0", Percent, "work";
        /// A request with this key kills the process that starts to work on it
        deadly_key: Option<u32> = "null", Whole(0, u32::MAX), "work";
        /// How many waiting requests a worker takes together, for one `work`
        batch: u32 = "1", Whole(1, 10_000), "batches";
        /// How long the oldest request waits for a batch to fill
        batch_wait: Ns = "0", Time, "batches";
        /// More work for each item of a request or a batch
        item_work: Ns = "0", Time, "batches";
        /// How long a restart takes; meanwhile the server refuses requests
        start: Ns = "0", Time, "restarts";
        /// How long a restarted server takes to warm up
        cold: Ns = "0", Time, "restarts";
        /// How long work takes right after a restart, in percent of the usual time
        cold_percent: u32 = "300", Whole(100, 100_000), "restarts";
        /// Before a deploy, the server fails its health checks and keeps serving for so long
        drain: Ns = "0", Time, "restarts";
        /// A deep health check also fails when one of this tier's calls has no healthy server
        health: Health = "\"shallow\"", Choice(&["shallow", "deep"]), "restarts";
        /// The version that the servers run at first
        version: u16 = "1", Whole(1, 1_000), "versions";
        /// The version that has a bug
        bad_version: Option<u16> = "null", Whole(1, 1_000), "versions";
        /// The share of requests that the bad version fails
        bad_percent: u32 = "100", Percent, "versions";
        /// Fail requests that have passed through a newer version than the server's own
        strict: bool = "false", Switch, "versions";
        /// How long a rollout watches each server before it goes on to the next
        bake: Ns = "0", Time, "versions";
        /// A rollout rolls back if a server fails more than this share of requests while it is watched
        halt_percent: u32 = "100", Percent, "versions";
        /// The tier that serves feature flags to this one
        flags_from: Option<String> = "null", Kind::Tier, "flags";
        /// How often a server asks for the flags
        flags_every: Ns = "\"1s\"", Time, "flags";
        /// Without an answer for so long, flags fall back to `flags_default`; not set: the last answer stays
        flags_expire: Option<Ns> = "null", Time, "flags";
        /// Whether flags are on for a server that has no answer
        flags_default: bool = "true", Switch, "flags";
        /// Health checks wait for a worker as requests do, so a swamped server misses them
        queue_checks: bool = "false", Switch, "health checks";
    }
}

described! {
    /// How the clients, or the servers of one tier, call another tier.
    Call, CALL {
        /// The tier that is called; clients call the first tier if it is not set
        to: Option<String> = "null", Kind::Tier, "basics";
        /// How the caller picks a server: in turn, at random, the least loaded, the better of two, by key, or the first healthy one
        pick: Pick = "\"turn\"", Choice(&["turn", "random", "least", "two", "hash", "first"]), "basics";
        /// How long the caller waits for each attempt; not set: for ever
        timeout: Option<Ns> = "null", Time, "basics";
        /// How often the caller tries, the first time included
        attempts: u32 = "1", Whole(1, 1_000), "basics";
        /// Retry budget: each success earns this share of a retry or hedge; not set: no budget
        budget_percent: Option<u32> = "null", Percent, "retries";
        /// How many retries the budget holds at most, and at first
        budget_tokens: u32 = "10", Whole(1, MANY), "retries";
        /// The pause before the first retry; it doubles with each further one
        backoff: Ns = "0", Time, "retries";
        /// The longest pause before a retry
        backoff_max: Ns = "\"10s\"", Time, "retries";
        /// How much of the pause is random: nothing, its second half, or all
        jitter: Jitter = "\"none\"", Choice(&["none", "equal", "full"]), "retries";
        /// How long the whole call may take, with all attempts and pauses
        deadline: Option<Ns> = "null", Time, "retries";
        /// Without an answer for so long, send a copy to another server and take the first answer
        hedge: Option<Ns> = "null", Time, "retries";
        /// The circuit breaker opens after so many failed attempts in a row
        breaker: Option<u32> = "null", Whole(1, MANY), "protection";
        /// How long an open breaker fails calls before it lets one through
        breaker_wait: Ns = "\"1s\"", Time, "protection";
        /// How many of these calls one caller may have under way
        limit: Option<u32> = "null", Whole(1, MANY), "protection";
        /// What a call does that is over the limit
        over_limit: OverLimit = "\"fail\"", Choice(&["fail", "wait"]), "protection";
        /// How many keys the caller caches; the least recently used one goes first
        cache: Option<u32> = "null", Whole(1, MANY), "protection";
        /// How long a cached answer is good; not set: for ever
        cache_ttl: Option<Ns> = "null", Time, "protection";
        /// If the call fails, the request fails or goes on degraded; nobody waits for a mirrored call
        need: Need = "\"required\"", Choice(&["required", "optional", "mirror"]), "when";
        /// Make the call side by side with the one before it
        beside: bool = "false", Switch, "when";
        /// Only requests of this class make the call
        class: Option<String> = "null", Name, "when";
        /// The call is made only while this feature flag is on
        flag: Option<String> = "null", Name, "when";
        /// The share of requests that make the call
        percent: u32 = "100", Percent, "when";
        /// To how many servers the call goes at once; 0: to all
        fan: u16 = "1", Whole(0, 1_000), "fan-out";
        /// How many of them must answer; not set: all
        enough: Option<u16> = "null", Whole(1, 1_000), "fan-out";
        /// How many items the call fetches, in one round trip after another
        items: u32 = "1", Whole(1, 10_000), "fan-out";
        /// How many items one round trip fetches
        batch: u32 = "1", Whole(1, 10_000), "fan-out";
        /// Answers pass through the queue of this tier's first server, as through a switch
        via: Option<String> = "null", Kind::Tier, "fan-out";
        /// How often the caller checks each server's health and load; not set: never
        check_every: Option<Ns> = "null", Time, "balancing";
        /// After so many unanswered checks a server counts as unhealthy
        check_misses: u32 = "2", Whole(1, 100), "balancing";
        /// If no server is healthy, use them all
        fail_open: bool = "false", Switch, "balancing";
        /// The load that `least` and `two` compare: the caller's own open requests, or what the last check reported
        load: Load = "\"own\"", Choice(&["own", "reported"]), "balancing";
        /// One weight for each server; empty: all weigh the same
        weights: Vec<u32> = "[]", Wholes, "balancing";
        /// Each key uses only so many of the servers
        shard: Option<u16> = "null", Whole(1, 1_000), "balancing";
        /// Shuffle sharding: each key has its own set of servers, in place of one of a few fixed sets
        shuffle: bool = "false", Switch, "balancing";
    }
}

described! {
    /// A class of requests with a work time of its own.
    Class, CLASS {
        /// The first word of the client's operation
        name: String = "\"get\"", Name, "basics";
        /// How long a worker works on such a request
        work: Latency = "0", Distribution, "basics";
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Full {
    Reject,
    /// The arriving request is dropped silently.
    Drop,
    /// The request at the queue's head gets an error.
    Shed,
    /// Backpressure: each caller gets a share of the capacity, and holds back requests that exceed it or find the queue
    /// full.
    PushBack,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Health {
    Shallow,
    /// Also checks the server's dependencies.
    Deep,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OverLimit {
    Fail,
    Wait,
}

/// Whether a request waits for one of its calls, and whether it fails if the call does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Need {
    Required,
    /// The request waits for the call, and continues degraded if it fails.
    Optional,
    /// The request does not wait for the call.
    Mirror,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Load {
    /// The caller's own count of requests in flight.
    Own,
    Reported,
}
