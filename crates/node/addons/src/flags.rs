//! The command line of an add-on, checked against its support table.
//!
//! A table lists the flags of one release. A container of that release exits at an unknown flag. In
//! another release the flag may exist, so it is reported as not simulated.

use std::str::FromStr;

use super::installed::known;
use super::unsimulated::is_in_effect;
use super::{cloud, gateway, metallb, metrics, nginx};
use orrery_api::types::Container;
use orrery_api::{Str, parse_bool, parse_duration};
use orrery_sim::Duration;
use orrery_sim::support::{Arity, Support, Table};
use orrery_userland::getopt::{Arg, Parser, Style};

/// The image repository, support file, name and release of each program that has a table of flags.
const PROGRAMS: [(&str, &str, &str, &str); 6] = [
    ("ingress-nginx/controller", nginx::SUPPORT, nginx::NAME, "1.14."),
    ("nginx/nginx-gateway-fabric", gateway::SUPPORT, gateway::NAME, "1.6."),
    ("metallb/controller", metallb::SUPPORT, metallb::NAME, "0.15."),
    ("metallb/speaker", metallb::SUPPORT, metallb::NAME, "0.15."),
    ("metrics-server/metrics-server", metrics::SUPPORT, "metrics-server", "0.9."),
    ("cluster-autoscaler", cloud::SUPPORT, cloud::AUTOSCALER, "1.35."),
];

/// A parsed command line.
#[derive(Clone, Default, Debug)]
pub(crate) struct Flags {
    /// The program's name; empty if it has no table.
    pub program: &'static str,
    values: Vec<(&'static str, Str)>,
    /// The flags that are given and not simulated, with their dashes.
    pub unsimulated: Vec<String>,
    /// The message and the exit code with which the program refuses to start.
    pub error: Option<(String, i32)>,
}

impl Flags {
    /// Parses the command line of a container in `namespace`.
    pub(crate) fn of(container: &Container, namespace: &str) -> Self {
        let args = container.command.iter().chain(container.args.iter()).map(Str::as_str);
        Self::parse(&container.image, args.collect(), namespace)
    }

    /// Parses the command and arguments of an image that runs in `namespace`.
    pub(crate) fn parse(image: &str, mut args: Vec<&str>, namespace: &str) -> Self {
        let program = known(image).and_then(|known| PROGRAMS.iter().find(|it| it.0 == known));
        let Some(&(_, file, program, release)) = program else { return Self::default() };
        let table = Table::of(file, &format!("{program} flags"));
        let logging = Table::all(include_str!("klog.support")).next().unwrap_or_default();
        let is_wrapped = args.first().is_some_and(|command| command.ends_with("sh"));
        let is_modeled =
            !is_wrapped && [":", ":v"].iter().any(|it| image.contains(&format!("{it}{release}")));
        let mut flags = Self { program, ..Self::default() };
        args.retain(|arg| *arg != "--");
        let mut parser = Parser::from_vec(args, Style::LongOnly);
        while let Some(arg) = parser.next() {
            let (Arg::Short(name) | Arg::Long(name)) = arg else { continue };
            let entry = table.get(name).or_else(|| logging.get(name));
            let value = match entry.map(|entry| entry.arity) {
                Some(Arity::Value) => parser.value().unwrap_or_default(),
                _ => parser.attached_value().unwrap_or("true"),
            };
            match entry.map(|entry| (entry.support, entry)) {
                Some((Support::Honored, entry)) => {
                    if let (Arity::Switch, Err(error)) = (entry.arity, parse_bool(value)) {
                        flags.refuse(name, value, &error);
                    }
                    let value = value.replace("$(POD_NAMESPACE)", namespace);
                    flags.values.push((entry.name(), value.into()));
                }
                Some((Support::Harmless, _)) => {}
                None if is_modeled => {
                    let line = table.line("unknown").and_then(|line| line.split_once(' '));
                    let (code, text) = line.unwrap_or_default();
                    flags
                        .error
                        .get_or_insert((text.replace("%n", name), code.parse().unwrap_or(1)));
                }
                _ if is_in_effect(name, value) => flags.unsimulated.push(format!("--{name}")),
                _ => {}
            }
        }
        flags
    }

    fn refuse(&mut self, name: &str, value: &str, error: &str) {
        let message = format!("invalid argument \"{value}\" for \"--{name}\" flag: {error}");
        self.error.get_or_insert((message, 2));
    }

    /// Returns the last value of a flag, unless it is empty.
    pub(crate) fn get(&self, name: &str) -> Option<Str> {
        let found = self.values.iter().rev().find(|(flag, _)| *flag == name);
        found.map(|(_, value)| value.clone()).filter(|value| !value.is_empty())
    }

    pub(crate) fn text(&self, name: &str, default: &'static str) -> Str {
        self.get(name).unwrap_or(Str::new_static(default))
    }

    pub(crate) fn is_on(&self, name: &str, default: bool) -> bool {
        self.get(name).and_then(|value| parse_bool(&value).ok()).unwrap_or(default)
    }

    /// Returns the value of a duration flag. An invalid one sets `error`.
    pub(crate) fn duration(&mut self, name: &str, default_secs: u64) -> Duration {
        let default = Duration::from_secs(default_secs);
        let Some(value) = self.get(name) else { return default };
        parse_duration(&value).map_err(|error| self.refuse(name, &value, &error)).unwrap_or(default)
    }

    /// Returns the value of a numeric flag. An invalid one sets `error`.
    pub(crate) fn number<T: FromStr>(&mut self, name: &str, default: T) -> T {
        let Some(value) = self.get(name) else { return default };
        value.parse().map_err(|_| self.refuse(name, &value, "parse error")).unwrap_or(default)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(tag: &str, line: &str) -> Flags {
        Flags::parse(&format!("ingress-nginx/controller:{tag}"), line.split(' ').collect(), "web")
    }

    #[test]
    fn no_flag_is_dropped() {
        let line = "/controller --configmap $(POD_NAMESPACE)/a --update-status=false -v=2 \
            --enable-metrics=false --enable-ssl-passthrough";
        let flags = parse("v1.14.1", line);
        assert_eq!(flags.text("configmap", ""), "web/a");
        assert!(!flags.is_on("update-status", true) && flags.error.is_none());
        assert_eq!(flags.unsimulated, ["--enable-ssl-passthrough"]);
        assert_eq!(parse("v1.14.1", "--old").error, Some(("unknown flag: --old".into(), 255)));
        assert_eq!(parse("v0.30.0", "--old").unsimulated, ["--old"]);
        assert!(parse("v1.14.1", "--update-status=maybe").error.is_some());
    }
}
