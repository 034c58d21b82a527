//! Connect subresources (`log`, `exec`, `attach`, `portforward`, `proxy`): parses their options.
//!
//! Models PodLogOptions, PodExecOptions, PodAttachOptions and the proxy options of
//! staging/src/k8s.io/api/core/v1/types.go, and pkg/apis/core/validation ValidatePodLogOptions.

use std::sync::Arc;

use super::call::not_allowed;
use super::parameters::{Parameters, is_true, number, text};
use super::request_info::RequestInfo;
use crate::connect::web_proxy::FORWARDED_URI;
use orrery_api::rpc::Call;
use orrery_api::{
    Cause, Connect, ExecOptions, HttpRequest, Key, List, LogOptions, ProxyOptions, Reason,
    Resource, Status, Str, Timestamp, parse_rfc3339, quote,
};

/// Maximum number of ports per connection: each takes two of the 255 channels.
const PORTS_MAX: usize = 127;

/// Builds the call for a request that is proxied to a node.
pub(super) fn build_call(
    info: &RequestInfo,
    http: &HttpRequest,
    parameters: &Parameters,
) -> Result<Call, Status> {
    let resource = info.resource.ok_or_else(not_allowed)?;
    let method = http.method.as_str();
    let (key, connect) = match (info.subresource.as_str(), method) {
        ("log", "GET") => (info.key(), Connect::Log(log(info, parameters)?)),
        ("exec", "GET" | "POST") => {
            require_upgrade(http)?;
            let options = exec(http, parameters);
            if options.command.is_empty() {
                return Err(Status::bad_request("you must specify at least 1 command"));
            }
            (info.key(), Connect::Exec(options))
        }
        ("attach", "GET" | "POST") => {
            require_upgrade(http)?;
            (info.key(), Connect::Attach(exec(http, parameters)))
        }
        ("proxy", _) => {
            let (name, port) = name_and_port(resource, &info.name)?;
            let request = Arc::new(proxied_request(info, http));
            let options = ProxyOptions { port: port.into(), from: Str::default(), request };
            (Key::new(&info.namespace, name), Connect::Proxy(options))
        }
        ("portforward", "GET" | "POST") => {
            require_upgrade(http)?;
            (info.key(), Connect::PortForward(ports(parameters)?))
        }
        _ => return Err(not_allowed()),
    };
    Ok(Call::Connect { resource, key, how: Arc::new(connect) })
}

fn log(info: &RequestInfo, params: &Parameters) -> Result<LogOptions, Status> {
    let since = text(params, "sinceTime");
    let since_time = match since {
        "" => None,
        since => Some(parse_rfc3339(since).map(|micros| Timestamp(micros.div_euclid(1_000_000))))
            .map(|time| {
                time.ok_or_else(|| {
                    let since = quote(since);
                    Status::bad_request(format!("parsing time {since}: cannot parse it"))
                })
            })
            .transpose()?,
    };
    let options = LogOptions {
        container: text(params, "container").into(),
        follow: is_true(params, "follow"),
        previous: is_true(params, "previous"),
        since_seconds: number(params, "sinceSeconds")?,
        since_time,
        timestamps: is_true(params, "timestamps"),
        tail_lines: number(params, "tailLines")?,
        limit_bytes: number(params, "limitBytes")?,
    };
    match validate_log_options(&options) {
        Some(cause) => Err(invalid(&info.name, cause)),
        None => Ok(options),
    }
}

/// Returns the first error in the log options. Models ValidatePodLogOptions.
fn validate_log_options(options: &LogOptions) -> Option<Cause> {
    let cause = |field: &str, reason: &str, message: String| {
        Some(Cause { reason: reason.into(), message: message.into(), field: field.into() })
    };
    let error = |field: &str, value: i64, bound: &str| {
        let message = format!("Invalid value: {value}: must be greater than {bound}");
        cause(field, "FieldValueInvalid", message)
    };
    if let Some(tail) = options.tail_lines.filter(|tail| *tail < 0) {
        return error("tailLines", tail, "or equal to 0");
    }
    if let Some(limit) = options.limit_bytes.filter(|limit| *limit < 1) {
        return error("limitBytes", limit, "0");
    }
    match options.since_seconds {
        Some(_) if options.since_time.is_some() => {
            let text = "Forbidden: at most one of `sinceTime` or `sinceSeconds` may be specified";
            cause("", "FieldValueForbidden", text.to_owned())
        }
        Some(secs) if secs < 1 => error("sinceSeconds", secs, "0"),
        _ => None,
    }
}

fn invalid(name: &Str, cause: Cause) -> Status {
    let text = format!("PodLogOptions {} is invalid: {cause}", quote(name));
    let status = Status::new(422, Reason::Invalid, text);
    Status { causes: [cause].into(), kind: "PodLogOptions".into(), name: name.clone(), ..status }
}

/// Requires an `Upgrade` header, because plain HTTP cannot stream in both directions.
fn require_upgrade(http: &HttpRequest) -> Result<(), Status> {
    match http.header("upgrade") {
        "" => Err(Status::bad_request("Upgrade request required")),
        _ => Ok(()),
    }
}

/// Returns the requested upgrade protocol if it is unsupported. Clients fall back to SPDY when a
/// WebSocket is rejected and report only that second error, so this check must come last.
pub(super) fn unsupported_protocol(http: &HttpRequest) -> Option<Str> {
    let protocol = http.header("upgrade").to_ascii_lowercase();
    (!matches!(protocol.as_str(), "" | "websocket")).then(|| protocol.into())
}

/// Parses the ports to forward. Models Convert_Slice_string_To_Slice_int32 and the kubelet's own
/// validation.
fn ports(params: &Parameters) -> Result<List<u16>, Status> {
    let params = params.iter().filter(|(name, _)| name == "ports");
    let ports = params.flat_map(|(_, ports)| ports.split(',')).map(|port| {
        let error = |reason: &str| Status::bad_request(format!("port {} {reason}", quote(port)));
        match port.parse::<u16>() {
            Ok(0) => Err(error("must be > 0")),
            Ok(number) => Ok(number),
            Err(_) => Err(error("is not a valid port number")),
        }
    });
    let ports: List<u16> = ports.collect::<Result<_, _>>()?;
    match ports.len() {
        0 => Err(Status::bad_request("query parameter \"port\" is required")),
        1..=PORTS_MAX => Ok(ports),
        _ => Err(Status::bad_request(format!("more than {PORTS_MAX} ports at once"))),
    }
}

fn exec(http: &HttpRequest, params: &Parameters) -> ExecOptions {
    let command = params.iter().filter(|(name, _)| name == "command");
    let body = http.body.clone();
    ExecOptions {
        container: text(params, "container").into(),
        command: command.map(|(_, arg)| Str::from(arg.as_str())).collect(),
        stdin: is_true(params, "stdin"),
        stdout: is_true(params, "stdout"),
        stderr: is_true(params, "stderr"),
        tty: is_true(params, "tty"),
        input: (!body.is_empty()).then_some(body),
    }
}

/// Parses `NAME`, `NAME:PORT` or `SCHEME:NAME:PORT`. Models utilnet.SplitSchemeNamePort.
fn name_and_port(resource: Resource, text: &str) -> Result<(&str, &str), Status> {
    let parts: Vec<&str> = text.split(':').collect();
    match parts[..] {
        [name] if !name.is_empty() => Ok((name, "")),
        [name, port] if !name.is_empty() => Ok((name, port)),
        ["" | "http" | "https", name, port] if !name.is_empty() => Ok((name, port)),
        _ => {
            let kind = resource.info().kind.to_lowercase();
            Err(Status::bad_request(format!("invalid {kind} request {}", quote(text))))
        }
    }
}

/// Builds the request that the backend receives. Its path is what follows `proxy`.
fn proxied_request(info: &RequestInfo, http: &HttpRequest) -> HttpRequest {
    let marker = format!("/{}/proxy", info.name);
    let decoded = http.path.replace("%3A", ":").replace("%3a", ":");
    let path = decoded.split_once(&marker).map_or("/", |(_, path)| path);
    let path = if path.is_empty() { "/" } else { path };
    let is_forwarded = |(name, _): &&(Str, Str)| name != "authorization" && name != FORWARDED_URI;
    let uri = (Str::new_static(FORWARDED_URI), decoded.as_str().into());
    HttpRequest {
        method: http.method.clone(),
        path: path.into(),
        query: http.query.clone(),
        headers: http.headers.iter().filter(is_forwarded).cloned().chain([uri]).collect(),
        body: http.body.clone(),
        ..HttpRequest::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_connect(http: &HttpRequest) -> Result<Connect, String> {
        let info = RequestInfo::parse(&http.segments(), List::default).unwrap();
        match build_call(&info, http, &http.parameters()) {
            Ok(Call::Connect { how: connect, .. }) => Ok((*connect).clone()),
            Ok(_) => panic!("expected a connect call"),
            Err(status) => Err(format!("{} {}", status.code, status.message)),
        }
    }

    #[test]
    fn log_options_come_from_the_query() {
        let path = "/api/v1/namespaces/a/pods/b/log";
        let check = |query: &str, expected: LogOptions| {
            let http = HttpRequest::get(&format!("{path}?{query}"));
            assert_eq!(parse_connect(&http), Ok(Connect::Log(expected)), "{query}");
        };
        let options = LogOptions::default;
        check("", options());
        check("container=c&follow=true&tailLines=3", {
            LogOptions { container: "c".into(), follow: true, tail_lines: Some(3), ..options() }
        });
        check("sinceTime=1970-01-01T00:01:00Z&timestamps=1", {
            LogOptions { since_time: Some(Timestamp(60)), timestamps: true, ..options() }
        });
        let check_rejected = |query: &str, expected: &str| {
            let http = HttpRequest::get(&format!("{path}?{query}"));
            assert_eq!(parse_connect(&http), Err(expected.to_owned()), "{query}");
        };
        check_rejected("tailLines=-1", {
            "422 PodLogOptions \"b\" is invalid: tailLines: Invalid value: -1: must be greater than \
             or equal to 0"
        });
        check_rejected("limitBytes=0", {
            "422 PodLogOptions \"b\" is invalid: limitBytes: Invalid value: 0: must be greater than 0"
        });
        check_rejected("sinceSeconds=0", {
            "422 PodLogOptions \"b\" is invalid: sinceSeconds: Invalid value: 0: must be greater \
             than 0"
        });
        check_rejected("tailLines=x", "400 strconv.ParseInt: parsing \"x\": invalid syntax");
    }

    #[test]
    fn exec_requires_an_upgrade() {
        let path = "/api/v1/namespaces/a/pods/b/exec?command=ls&command=-l&stdout=true";
        let with = |upgrade: &str| {
            let headers = vec![("upgrade".into(), upgrade.into())];
            parse_connect(&HttpRequest { headers, ..HttpRequest::get(path) })
        };
        let command = ["ls", "-l"].map(Str::from).into_iter().collect();
        let options = ExecOptions { command, stdout: true, ..ExecOptions::default() };
        assert_eq!(with("websocket"), Ok(Connect::Exec(options)));
        assert_eq!(with(""), Err("400 Upgrade request required".to_owned()));
        let headers = vec![("upgrade".into(), "SPDY/3.1".into())];
        let spdy = HttpRequest { headers, ..HttpRequest::get(path) };
        assert!(parse_connect(&spdy).is_ok(), "other errors are reported first");
        assert_eq!(unsupported_protocol(&spdy), Some("spdy/3.1".into()));
    }

    #[test]
    fn proxy_forwards_the_rest_of_the_path() {
        let check = |path: &str, port: &str, inner: &str| {
            let Ok(Connect::Proxy(options)) = parse_connect(&HttpRequest::get(path)) else {
                panic!("{path}")
            };
            assert_eq!((&*options.port, &*options.request.path), (port, inner), "{path}");
        };
        check("/api/v1/namespaces/a/services/web/proxy", "", "/");
        check("/api/v1/namespaces/a/services/http:web:80/proxy/x/y?z=1", "80", "/x/y");
        check("/api/v1/nodes/node-1:30080/proxy/", "30080", "/");
        check("/api/v1/namespaces/a/pods/b%3A8080/proxy/x", "8080", "/x");
    }
}
