//! The request log of `kubectl -v=6`.
//!
//! Models the debugging round tripper of client-go/transport/round_trippers.go.
//!
//! Departure: levels above 6 print no headers or bodies.

use super::config::files::ConfigFiles;
use super::flags::Flags;
use super::url;
use orrery_api::quote;
use orrery_api::rpc::{Call, FieldValidation, Request, Response, ResponseBody};
use orrery_cli_runtime::screen::OutputChunk;
use orrery_sim::{Printout, Time, declined};
use orrery_telemetry::klog;
use orrery_userland::net::reason_phrase;

/// The lowest verbosity at which requests are logged.
pub(crate) const REQUESTS: i64 = 6;
/// The process ID in log lines.
pub(crate) const PID: u32 = 4242;

/// Returns the lines that precede the first request.
pub(crate) fn preamble(flags: &Flags, files: &ConfigFiles, now: Time) -> Option<OutputChunk> {
    let verbosity = Some(flags.int("v")).filter(|level| *level >= REQUESTS)?;
    let texts = files.loaded().map(|name| format!("Config loaded from file:  {name}"));
    let mut lines: Printout =
        texts.map(|text| klog::line('I', now, PID, "loader.go:407", &text)).collect();
    if verbosity > REQUESTS {
        lines += declined!(
            "kubectl: the headers and bodies that -v=7 and above add are not simulated\n"
        );
    }
    Some(OutputChunk::err(lines))
}

/// Returns the line for a request to `server`, sent and answered at these times.
pub(crate) fn response_line(
    server: &str,
    (request, sent): (&Request, Time),
    (response, now): (Option<&Response>, Time),
) -> String {
    let call = &request.call;
    let mut url = url::of(server, &request.call);
    if matches!(call, Call::Create { .. } | Call::Update { .. } | Call::Patch { .. }) {
        let dry_run = if request.dry_run { "dryRun=All&" } else { "" };
        url += &format!("?{dry_run}fieldManager={}", request.manager);
        if request.field_validation == FieldValidation::Strict {
            url += "&fieldValidation=Strict";
        }
    }
    let verb = match call {
        Call::Http(http) => http.method.to_string(),
        _ => url::verb(call).to_uppercase(),
    };
    let status = response.map_or(String::new(), |response| {
        let code = match &response.result {
            Err(status) => status.code,
            Ok(ResponseBody::Http(http)) => http.code,
            Ok(_) if verb == "POST" => 201,
            Ok(_) => 200,
        };
        format!("{code} {}", reason_phrase(code))
    });
    let url = quote(&url);
    let milliseconds = now.since(sent).as_millis();
    let text = format!(
        "\"Response\" verb=\"{verb}\" url={url} status=\"{status}\" milliseconds={milliseconds}"
    );
    klog::line('I', now, PID, "round_trippers.go:632", &text)
}
