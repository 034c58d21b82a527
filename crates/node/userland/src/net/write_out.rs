//! curl's `--write-out`.

use std::net::Ipv4Addr;

use super::headers::{joined, response_lines};
use super::{Fetch, ProgramOutput};
use crate::{BYTES_MAX, Stream};
use orrery_api::HttpResponse;
use orrery_sim::budget::Exceeded;
use orrery_sim::{Printout, Time, declined};

/// The end of a transfer: the server's address and response, the exit code and its message.
type Outcome<'a> = (Option<(Ipv4Addr, &'a HttpResponse)>, i32, &'a str);

/// The variables of curl that have no value here.
const NOT_SIMULATED: &str = "certs filename_effective ftp_entry_path header_json http_connect json \
    local_ip local_port num_certs onerror proxy_ssl_verify_result size_request ssl_verify_result";

/// Prints the format, if the command has one.
pub(super) fn write_out(fetch: &Fetch, outcome: Outcome, now: Time, output: &mut ProgramOutput) {
    let Some(format) = fetch.command.value("w") else { return };
    let is_http2 = fetch.tls.0 && !fetch.command.has("http1.1");
    let head =
        outcome.0.map(|(_, it)| response_lines(it, now, (is_http2, true))).unwrap_or_default();
    let format = format.replace("\\n", "\n").replace("\\t", "\t").replace("\\r", "\r");
    let mut rest = format.as_str();
    let mut stream = Stream::Out;
    let mut bytes = 0;
    while let Some((text, after)) = rest.split_once('%') {
        output.push((stream, text.into()));
        let between = |open| after.strip_prefix(open).and_then(|it: &str| it.split_once('}'));
        let value;
        (value, rest) = if let Some((wanted, after)) = between("header{") {
            let mut headers = head.iter().filter_map(|line| line.split_once(": "));
            let found = headers.find(|(name, _)| name.eq_ignore_ascii_case(wanted));
            (found.map(|(_, value)| value.to_owned()), after)
        } else if let Some((name @ ("stdout" | "stderr"), after)) = between("{") {
            stream = if name == "stdout" { Stream::Out } else { Stream::Err };
            (None, after)
        } else if let Some((name, after)) = between("{") {
            let value = variable(name, fetch, outcome, (&head, now));
            let error = match NOT_SIMULATED.split(' ').any(|known| known == name) {
                true => declined!("curl: --write-out variable '{name}' is not simulated\n"),
                false => format!("curl: unknown --write-out variable: '{name}'\n").into(),
            };
            output.extend(value.is_none().then_some((Stream::Err, error)));
            (value, after)
        } else {
            (Some("%".to_owned()), after.strip_prefix('%').unwrap_or(after))
        };
        bytes += value.as_ref().map_or(0, String::len) + 64;
        if bytes > BYTES_MAX {
            return output.push((Stream::Err, Printout::from("curl: ") + Exceeded::Bytes + "\n"));
        }
        output.extend(value.map(|value| (stream, value.into())));
    }
    output.push((stream, rest.into()));
}

/// Returns the value of a variable. `head` is the status line and the headers.
fn variable(
    name: &str,
    fetch: &Fetch,
    outcome: Outcome,
    (head, now): (&[String], Time),
) -> Option<String> {
    let (received, code, message) = outcome;
    let response = received.map(|(_, response)| response);
    let body = response
        .filter(|_| fetch.request.method != "HEAD")
        .map_or(0, |it| orrery_api::bytes::len(&it.body));
    let total = now.since(fetch.started).as_micros() as u64;
    // The phases before the request is sent take parts of the first millisecond.
    let phase = |quarters: u64| if response.is_some() { total.min(1000) * quarters / 4 } else { 0 };
    let seconds = |micros: u64| format!("{}.{:06}", micros / 1_000_000, micros % 1_000_000);
    let speed = |bytes: usize| (bytes as u64 * 1_000_000 / total.max(1)).to_string();
    Some(match name {
        "content_type" => response.map_or("", |it| it.media_type).to_owned(),
        "errormsg" => message.to_owned(),
        "exitcode" => code.to_string(),
        "http_code" | "response_code" => format!("{:03}", response.map_or(0, |it| it.code)),
        "http_version" => {
            head.first().and_then(|it| it[5..].split(' ').next()).unwrap_or("0").into()
        }
        "method" => fetch.request.method.to_string(),
        "num_connects" => u8::from(response.is_some()).to_string(),
        "num_headers" => head.len().saturating_sub(1).to_string(),
        "num_redirects" => fetch.redirects.to_string(),
        "redirect_url" => {
            response.and_then(|it| fetch.redirected(it)).map(|next| next.url()).unwrap_or_default()
        }
        "referer" => fetch.request.header("referer").to_owned(),
        "remote_ip" => received.map(|(ip, _)| ip.to_string()).unwrap_or_default(),
        "remote_port" => fetch.port.to_string(),
        "scheme" => if fetch.tls.0 { "HTTPS" } else { "HTTP" }.to_owned(),
        "size_download" => body.to_string(),
        "size_header" => response.map_or(0, |_| joined("", head, "\r\n").len() + 2).to_string(),
        "size_upload" => orrery_api::bytes::len(&fetch.request.body).to_string(),
        "speed_download" => speed(body),
        "speed_upload" => speed(orrery_api::bytes::len(&fetch.request.body)),
        "time_namelookup" => seconds(phase(1)),
        "time_connect" => seconds(phase(2)),
        "time_appconnect" => seconds(if fetch.tls.0 { phase(3) } else { 0 }),
        "time_pretransfer" => seconds(phase(3)),
        "time_redirect" => {
            seconds(total * u64::from(fetch.redirects) / u64::from(fetch.redirects + 1))
        }
        "time_starttransfer" => seconds(response.map_or(0, |_| total)),
        "time_total" => seconds(total),
        "url" => fetch.command.urls.get(fetch.url_index)?.to_string(),
        "url_effective" => fetch.url(),
        "urlnum" => fetch.url_index.to_string(),
        _ => return None,
    })
}
