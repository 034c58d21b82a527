//! Load generators: programs that keep several requests in flight.
//!
//! They do no networking. Each consumes results, and returns how many calls to make next.

use std::net::Ipv4Addr;

use super::apache_bench::ApacheBench;
use super::load_test::LoadTest;
use orrery_sim::Time;
use orrery_userland::net::{NetRequest, NetResult, ProgramOutput};

/// A running load generator.
#[derive(Clone, Debug)]
pub(crate) enum Load {
    ApacheBench(ApacheBench),
    Test(LoadTest),
}

/// The next step of a load generator after a result.
pub enum NextAction {
    /// Print this output and send this many more requests.
    Send(ProgramOutput, u32),
    /// Print this output and exit with this code.
    Exit(ProgramOutput, i32),
}

impl Load {
    /// Returns the server's address, once resolved.
    pub(crate) fn ip(&self) -> Option<Ipv4Addr> {
        match self {
            Self::ApacheBench(bench) => bench.ip,
            Self::Test(test) => test.ip,
        }
    }

    /// Returns the call to make next.
    pub(crate) fn next_request(&self, now: Time) -> NetRequest {
        match self {
            Self::ApacheBench(bench) => bench.next_request(),
            Self::Test(test) => test.next_request(now),
        }
    }

    /// Records that the next call was made, with this number.
    pub(crate) fn record_sent(&mut self, number: u64, now: Time) {
        match self {
            Self::ApacheBench(bench) => bench.record_sent(number, now),
            Self::Test(test) => test.record_sent(number, now),
        }
    }

    pub(crate) fn handle_result(
        &mut self,
        number: u64,
        result: &NetResult,
        now: Time,
    ) -> NextAction {
        match self {
            Self::ApacheBench(bench) => bench.handle_result(number, result, now),
            Self::Test(test) => test.handle_result(number, result, now),
        }
    }
}
