//! Helm's command line, checked against `helm.support`. Models cobra as helm/pkg/cmd uses it.
//!
//! A command has the flags of every table that names it. Its `# usage` line gives the least and the
//! most operands, and their names.

use orrery_api::{Str, parse_bool, parse_duration, quote};
use orrery_sim::support::{Arity, Support, Table};
use orrery_sim::{Duration, Printout, VecMap, declined};
use orrery_userland::getopt::{Flags, Style};

const SUPPORT: &str = include_str!("helm.support");

/// Helm's flags for the client, with the variable that sets each and kubectl's name for it.
const CLIENT_FLAGS: [[&str; 3]; 8] = [
    ["namespace", "HELM_NAMESPACE", "namespace"],
    ["kubeconfig", "", "kubeconfig"],
    ["kube-context", "HELM_KUBECONTEXT", "context"],
    ["kube-apiserver", "HELM_KUBEAPISERVER", "server"],
    ["kube-token", "HELM_KUBETOKEN", "token"],
    ["kube-as-user", "HELM_KUBEASUSER", "as"],
    ["kube-as-group", "HELM_KUBEASGROUPS", "as-group"],
    [
        "kube-insecure-skip-tls-verify",
        "HELM_KUBEINSECURE_SKIP_TLS_VERIFY",
        "insecure-skip-tls-verify",
    ],
];

/// A checked command line.
#[derive(Clone, Debug, Default)]
pub(crate) struct Invocation {
    /// The command without aliases, such as `helm get values`.
    pub path: String,
    pub args: Vec<String>,
    flags: Vec<(String, String)>,
    variables: VecMap<Str, Str>,
}

/// Returns the tables of a command, the global one last.
fn tables(path: &str) -> Vec<Table> {
    let own =
        Table::all(SUPPORT).filter(|it| path != "helm" && it.name.split('|').any(|it| it == path));
    own.chain([Table::of(SUPPORT, "helm")]).collect()
}

fn subcommands(path: &str) -> Option<Table> {
    Table::find(SUPPORT, &format!("{path} commands"))
}

impl Invocation {
    pub(crate) fn parse(args: &[String], variables: VecMap<Str, Str>) -> Result<Self, Printout> {
        let mut rest: Vec<&str> = args.iter().map(String::as_str).collect();
        let mut path = String::from("helm");
        let mut at = 0;
        while let (Some(table), Some(word)) = (subcommands(&path), rest.get(at).copied()) {
            if word.starts_with('-') {
                let flag = Table::of(SUPPORT, "helm").get(word.trim_start_matches('-'));
                at += 1 + usize::from(flag.is_some_and(|flag| flag.arity == Arity::Value));
                continue;
            }
            match table.get(word) {
                Some(entry) if entry.support == Support::NotSimulated => {
                    return Err(declined!("{path} {} is not simulated", entry.name()));
                }
                Some(_) if word == "help" => rest[at] = "--help",
                Some(entry) => {
                    path = format!("{path} {}", entry.name());
                    rest.remove(at);
                }
                None => {
                    let word = quote(word);
                    let name = quote(&path);
                    return Err(format!(
                        "unknown command {word} for {name}\nRun '{path} --help' for usage."
                    )
                    .into());
                }
            }
        }
        let parsed = Flags::new(&path, &tables(&path), Style::Pflag).parse(&rest);
        let parsed = parsed.map_err(|error| error.message)?;
        let flags = parsed.flags.iter().map(|(name, it)| ((*name).into(), (*it).into())).collect();
        let args = parsed.operands.iter().map(|operand| (*operand).into()).collect();
        let invocation = Self { path, args, flags, variables };
        if !invocation.wants_help() {
            invocation.check_operands()?;
            invocation.check_values()?;
        }
        Ok(invocation)
    }

    fn line(&self, keyword: &str) -> &'static str {
        tables(&self.path).iter().find_map(|table| table.line(keyword)).unwrap_or_default()
    }

    fn usage(&self) -> String {
        let operands = self.line("# usage").splitn(3, ' ').nth(2).map(|it| format!(" {it}"));
        format!("Usage:  {}{} [flags]", self.path, operands.unwrap_or_default())
    }

    fn check_operands(&self) -> Result<(), Printout> {
        let mut bounds = self.line("# usage").split(' ').map(|it| it.parse().unwrap_or(usize::MAX));
        let least = bounds.next().unwrap_or(0);
        let most = bounds.next().unwrap_or(0);
        let plural = |count| format!("{count} argument{}", if count == 1 { "" } else { "s" });
        let problem = match self.args.len() {
            count if (least..=most).contains(&count) => return Ok(()),
            _ if most == 0 => "accepts no arguments".into(),
            _ if least == most => format!("requires {}", plural(least)),
            count if count < least => format!("requires at least {}", plural(least)),
            _ => format!("accepts at most {}", plural(most)),
        };
        Err(format!("{} {problem}\n\n{}", quote(&self.path), self.usage()).into())
    }

    fn check_values(&self) -> Result<(), Printout> {
        let tables = tables(&self.path);
        for (name, value) in &self.flags {
            let is_switch = tables
                .iter()
                .find_map(|it| it.get(name))
                .is_some_and(|it| it.arity == Arity::Switch);
            let problem = match (name.as_str(), value.as_str()) {
                ("server-side", "false") | ("wait", "legacy") => {
                    return Err(declined!("{}: --{name}={value} is not simulated", self.path));
                }
                ("wait", "" | "true" | "false" | "watcher" | "hookOnly")
                | ("output", "table" | "json" | "yaml")
                | ("server-side", "" | "true" | "auto")
                | ("cascade", "background" | "foreground" | "orphan")
                | ("dry-run", "" | "true" | "false" | "none" | "client" | "server") => continue,
                ("dry-run", _) => "must be \"none\", \"server\", or \"client\"".into(),
                ("output", _) => "invalid format type".into(),
                ("wait" | "server-side" | "cascade", _) => "unknown value".into(),
                ("timeout", _) => match parse_duration(value) {
                    Ok(_) => continue,
                    Err(error) => error,
                },
                ("revision" | "max" | "offset" | "history-max" | "max-col-width", _)
                    if value.parse::<i64>().is_err() =>
                {
                    format!("strconv.ParseInt: parsing {}: invalid syntax", quote(value))
                }
                _ if is_switch && !value.is_empty() && parse_bool(value).is_err() => {
                    format!("strconv.ParseBool: parsing {}: invalid syntax", quote(value))
                }
                _ => continue,
            };
            return Err(format!(
                "invalid argument {} for \"--{name}\" flag: {problem}",
                quote(value)
            )
            .into());
        }
        Ok(())
    }

    pub(crate) fn wants_help(&self) -> bool {
        self.is_on("help") || subcommands(&self.path).is_some()
    }

    /// Returns the command's subcommands or flags, as far as they are simulated.
    pub(crate) fn help(&self) -> String {
        let usable =
            |table: Table| table.entries().filter(|it| it.support != Support::NotSimulated);
        if let Some(table) = subcommands(&self.path) {
            let names: Vec<&str> = usable(table).map(|entry| entry.name()).collect();
            let path = &self.path;
            let names = names.join("\n  ");
            return format!("Usage:  {path} [command]\n\nAvailable Commands:\n  {names}\n");
        }
        let mut text = format!("{}\n\n{}\n\nFlags:\n", self.line("about"), self.usage());
        for entry in tables(&self.path).into_iter().flat_map(usable) {
            let short = entry.names.split('|').find(|name| name.len() == 1);
            let short = short.map_or_else(|| "   ".into(), |name| format!("-{name},"));
            let value = if entry.arity == Arity::Value { " VALUE" } else { "" };
            text += &format!("  {short} --{}{value}\n", entry.name());
        }
        text
    }

    /// Returns every value of a flag.
    pub(crate) fn all(&self, flag: &str) -> Vec<&str> {
        self.flags.iter().filter(|(name, _)| name == flag).map(|(_, it)| it.as_str()).collect()
    }

    /// Returns every value of a flag, split at commas.
    pub(crate) fn list(&self, flag: &str) -> Vec<&str> {
        self.all(flag).into_iter().flat_map(|value| value.split(',')).collect()
    }

    /// Returns the last value of a flag.
    pub(crate) fn value(&self, flag: &str) -> Option<&str> {
        self.all(flag).pop()
    }

    pub(crate) fn text(&self, flag: &str) -> &str {
        self.value(flag).unwrap_or_default()
    }

    pub(crate) fn number(&self, flag: &str) -> Option<usize> {
        self.text(flag).parse().ok()
    }

    pub(crate) fn is_on(&self, flag: &str) -> bool {
        let is_off = |it| matches!(it, "none" | "hookOnly") || parse_bool(it) == Ok(false);
        self.value(flag).is_some_and(|value| !is_off(value))
    }

    pub(crate) fn variable(&self, name: &str) -> Option<&str> {
        self.variables.get(name).map(Str::as_str).filter(|value| !value.is_empty())
    }

    pub(crate) fn timeout(&self) -> Duration {
        parse_duration(self.text("timeout")).unwrap_or(Duration::from_secs(300))
    }

    pub(crate) fn rolls_back_on_failure(&self) -> bool {
        self.is_on("rollback-on-failure") || self.is_on("atomic")
    }

    pub(crate) fn waits(&self) -> bool {
        self.is_on("wait") || self.rolls_back_on_failure()
    }

    /// Returns the warnings for deprecated flags.
    pub(crate) fn deprecations(&self) -> String {
        let line = |(name, value): &(String, String)| match (name.as_str(), value.as_str()) {
            ("atomic", _) => {
                "Flag --atomic has been deprecated, use --rollback-on-failure instead\n"
            }
            ("validate", _) => {
                "Flag --validate has been deprecated, use '--dry-run=server' instead\n"
            }
            ("dry-run", "") if self.path != "helm uninstall" => {
                "level=WARN msg=\"--dry-run is deprecated and should be replaced with '--dry-run=client'\"\n"
            }
            _ => "",
        };
        self.flags.iter().map(line).collect()
    }

    /// Returns the flags that configure the client, as kubectl spells them.
    pub(crate) fn client_flags(&self) -> Vec<String> {
        let mut all = Vec::new();
        for [flag, variable, name] in CLIENT_FLAGS {
            for value in self.variable(variable).into_iter().chain(self.all(flag)) {
                let is_bare = value.is_empty() && name.starts_with("insecure");
                all.push(format!("--{name}={}", if is_bare { "true" } else { value }));
            }
        }
        all
    }
}
