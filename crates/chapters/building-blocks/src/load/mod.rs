//! Policies for servers and callers under load. None has its own clock or random generator: the protocol passes in its
//! local time and a function that draws numbers.

pub mod agenda;
pub mod backoff;
pub mod balancer;
pub mod breaker;
pub mod budget;
pub mod cache;
pub mod chunked;
pub mod queue;
