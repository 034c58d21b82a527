//! Container runtime startup: validates the runtime's configuration file.
//!
//! Models how containerd, CRI-O and dockerd reject an unparsable file, and containerd's
//! `disabled_plugins` and runtime handlers. All other settings are ignored.
//!
//! `SystemdCgroup` can have either value, because the kubelet asks the runtime for its cgroup
//! driver. Departure: every runtime reports container errors in containerd's wording.

use super::{Engine, read_text};
use orrery_api::Str;
use orrery_manifest as manifest;
use orrery_userland::files::Files;

/// The configuration of containerd on a prepared machine.
pub const CONTAINERD: &str = "version = 3\n\n\
    [plugins.'io.containerd.cri.v1.images'.pinned_images]\n  \
    sandbox = 'registry.k8s.io/pause:3.10.2'\n\n\
    [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]\n  \
    runtime_type = 'io.containerd.runc.v2'\n\n  \
    [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]\n    \
    SystemdCgroup = true\n";
const CRIO: &str = "[crio.runtime]\ndefault_runtime = \"crun\"\ncgroup_manager = \"systemd\"\n";
const DOCKER: &str = "{\n  \"exec-opts\": [\"native.cgroupdriver=systemd\"]\n}\n";

/// Returns the path and initial contents of a runtime's configuration file.
pub const fn configuration(engine: Engine) -> (&'static str, &'static str) {
    match engine {
        Engine::Containerd => ("/etc/containerd/config.toml", CONTAINERD),
        Engine::CriO => ("/etc/crio/crio.conf.d/10-crio.conf", CRIO),
        Engine::Docker => ("/etc/docker/daemon.json", DOCKER),
    }
}

/// Returns whether a runtime that starts now serves the CRI. A missing file means defaults.
///
/// # Errors
///
/// Returns the message that the runtime prints before exiting.
pub fn start(engine: Engine, files: &dyn Files) -> Result<bool, String> {
    let (path, _) = configuration(engine);
    let text = read_text(path, files).unwrap_or_default();
    match engine {
        Engine::Containerd => {
            let settings = parse_toml(&text)
                .map_err(|reason| format!("containerd: failed to load TOML: {path}: {reason}"))?;
            let disables_cri = |(key, value): &(&str, String)| {
                *key == "disabled_plugins" && value.split(['"', '\'', '.']).any(|it| it == "cri")
            };
            Ok(!settings.iter().any(disables_cri))
        }
        Engine::CriO => parse_toml(&text)
            .map(|_| true)
            .map_err(|reason| format!("unable to decode configuration {path}: {reason}")),
        Engine::Docker if text.trim().is_empty() => Ok(true),
        Engine::Docker => manifest::parse_json(&text).map(|_| true).map_err(|reason| {
            format!("unable to configure the Docker daemon with file {path}: {reason}")
        }),
    }
}

/// Returns the names of the tables `….runtimes.NAME` in a runtime's configuration file.
pub fn handlers(engine: Engine, files: &dyn Files) -> Vec<Str> {
    let text = read_text(configuration(engine).0, files).unwrap_or_default();
    let name = |line: &str| {
        let (_, rest) = without_comment(line).strip_prefix('[')?.split_once(".runtimes.")?;
        Some(rest.split(['.', ']']).next()?.trim_matches(['"', '\'']).into())
    };
    text.lines().filter_map(name).collect()
}

/// Returns a CRI client's error for a socket with no listener.
pub fn dial_error(socket: &str) -> String {
    let reason = format!(
        "Unavailable desc = connection error: desc = \"transport: Error while dialing: dial unix \
         {socket}: connect: no such file or directory\""
    );
    connection_error(socket, &reason)
}

/// Returns a CRI client's error for a containerd socket with the CRI plugin disabled.
pub fn unimplemented_error(socket: &str) -> String {
    connection_error(socket, "Unimplemented desc = unknown service runtime.v1.RuntimeService")
}

fn connection_error(socket: &str, reason: &str) -> String {
    format!(
        "validate service connection: validate CRI v1 runtime API for endpoint \
         \"unix://{socket}\": rpc error: code = {reason}"
    )
}

/// Parses TOML into keys and raw values. Catches common editing errors only; a full parser would
/// add to the page's size for no benefit.
fn parse_toml(text: &str) -> Result<Vec<(&str, String)>, String> {
    let mut settings = Vec::new();
    let mut lines = text.lines().map(without_comment).zip(1..);
    while let Some((line, number)) = lines.next() {
        let syntax_error = |reason: &str| format!("toml: line {number}: {reason}");
        if line.starts_with('[') && !line.ends_with(']') {
            return Err(syntax_error("expected character ]"));
        }
        if line.is_empty() || line.starts_with('[') {
            continue;
        }
        let (key, value) =
            line.split_once('=').ok_or_else(|| syntax_error("expected character ="))?;
        let mut value = value.trim().to_owned();
        if let Some(quotes) = ["\"\"\"", "'''"].into_iter().find(|it| value.starts_with(it)) {
            while !value[quotes.len()..].ends_with(quotes) {
                value +=
                    lines.next().ok_or_else(|| syntax_error("multiline string not terminated"))?.0;
            }
        }
        while value.starts_with('[') && !value.ends_with(']') {
            value += lines.next().ok_or_else(|| syntax_error("array is incomplete"))?.0;
        }
        let pairs = [('"', '"'), ('\'', '\''), ('[', ']'), ('{', '}')];
        let is_closed = |(a, b)| value.strip_prefix(a).is_some_and(|rest| rest.ends_with(b));
        let is_number = value.trim_start_matches(['-', '+']).starts_with(char::is_numeric);
        if !(pairs.into_iter().any(is_closed) || is_number || value.parse::<bool>().is_ok()) {
            return Err(syntax_error(&format!("expected a value but found {value}")));
        }
        settings.push((key.trim(), value));
    }
    Ok(settings)
}

fn without_comment(line: &str) -> &str {
    let mut quote = None;
    let end = line.find(|c| {
        match quote {
            None if matches!(c, '"' | '\'') => quote = Some(c),
            Some(open) if open == c => quote = None,
            _ => {}
        }
        c == '#' && quote.is_none()
    });
    line[..end.unwrap_or(line.len())].trim()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn toml_parses_and_errors_report_their_line() {
        assert!(parse_toml(CONTAINERD).is_ok() && parse_toml(CRIO).is_ok());
        let read = parse_toml("a = [ # list\n 'x#',\n]\n[t]\nb=-1").unwrap();
        assert_eq!(read, [("a", "['x#',]".to_owned()), ("b", "-1".to_owned())]);
        assert_eq!(parse_toml("a = \"\"\"\n[no table\n\"\"\"\nb = 1").map(|all| all.len()), Ok(2));
        for (text, expected) in [
            ("\n[plugins", "toml: line 2: expected character ]"),
            ("SystemdCgroup: true", "toml: line 1: expected character ="),
            ("a = '''\nb = 1", "toml: line 1: multiline string not terminated"),
            ("a = [", "toml: line 1: array is incomplete"),
            ("a = True", "toml: line 1: expected a value but found True"),
            ("a = \"", "toml: line 1: expected a value but found \""),
        ] {
            assert_eq!(parse_toml(text).unwrap_err(), expected);
        }
    }
}
