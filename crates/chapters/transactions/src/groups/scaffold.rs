//! Code that all protocols with groups share.

use lightcone_consensus::multi;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node<S, C> {
    Server(Box<S>),
    Client(Box<C>),
}

pub(crate) fn timer_name(timer: &multi::Timer) -> &'static str {
    if *timer == multi::Timer::Leader { "no leader heard" } else { "heartbeat" }
}

/// Generates the common methods of `impl Pictures` from the calling module's `State`, `Disk` and `describe`.
macro_rules! pictures {
    () => {
        fn view(&self, state: &State, disk: &Disk) -> lightcone_sim::protocol::View {
            describe::view(state, disk)
        }

        fn pictures(
            &self,
            state: Option<&State>,
            disk: &Disk,
        ) -> Vec<lightcone_sim::protocol::pictures::Picture> {
            describe::pictures(state, disk)
        }

        fn log(
            &self,
            state: Option<&State>,
            disk: &Disk,
            before: u64,
            count: u64,
        ) -> Option<lightcone_sim::protocol::LogView> {
            (!matches!(state, Some(State::Client(_))))
                .then(|| $crate::groups::log_view(&disk.log, before, count))
        }
    };
}

/// Implements `Grouped` for a protocol with the fields `groups` and `params.patience`, and with `Timer::Log`.
macro_rules! grouped {
    ($protocol:ty) => {
        impl $crate::groups::Grouped for $protocol {
            fn groups(&self) -> &Groups {
                &self.groups
            }

            fn patience(&self) -> Ns {
                self.params.patience
            }

            fn log_timer(timer: multi::Timer) -> Timer {
                Timer::Log(timer)
            }
        }
    };
}

pub(crate) use {grouped, pictures};
