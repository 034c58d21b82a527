//! What a container's command does: its programs, sleeps and hosts, as two dry runs show them.

use super::Container;
use orrery_api::{Resource, Str, Value};
use orrery_images::assumed::is_addon;
use orrery_images::conventions::{CONNECTING_PROGRAMS, DATABASE_CLIENTS};
use orrery_images::overrides::duration;
use orrery_images::{base_name, expanded};
use orrery_userland::dry_run::{DryRun, Stage, UNKNOWN};
use orrery_userland::replace_bounded;
use orrery_userland::shell::{DEV_TCP, Dialect};

/// The commands that do the same in every image, whatever its files.
const TRIVIAL: &str = ": break continue date echo exit false printf set sleep true";
const SLEEP_MAX: u64 = 3600;

fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|it| it == word)
}

fn is_shell(argv: &[Str]) -> bool {
    Dialect::of(&argv[0], true).is_some()
}

/// The runs of a command in which its programs first succeed, and first fail.
#[derive(Clone, Default)]
pub(super) struct Script([DryRun; 2]);

impl Script {
    pub(super) fn of(argv: &[Str], variables: &[(Str, Str)], files: &[(&str, &str)]) -> Self {
        if argv.is_empty() {
            return Self::default();
        }
        Self([true, false].map(|succeeds| Stage { variables, files, succeeds }.run(argv)))
    }

    fn all(&self) -> impl Iterator<Item = &[Str]> {
        self.0.iter().flat_map(|it| &it.commands).map(Vec::as_slice)
    }

    /// Returns the name of each command that does more than start another one.
    pub(super) fn programs(&self) -> impl Iterator<Item = &str> {
        let names = self.all().filter(|it| !is_shell(it)).map(|it| base_name(&it[0]));
        names.filter(|it| !matches!(*it, "exec" | "timeout"))
    }

    /// Returns the arguments of its commands, and the paths that its shell uses.
    pub(super) fn words(&self) -> impl Iterator<Item = &str> {
        self.all().flatten().chain(self.0.iter().flat_map(|it| &it.paths)).map(Str::as_str)
    }

    pub(super) fn is_shell(&self) -> bool {
        self.all().any(is_shell)
    }

    /// Returns whether it is no command, or a shell without a script.
    pub(super) fn is_empty(&self) -> bool {
        self.all().all(|it| is_shell(it) && it[1..].iter().all(|arg| arg.starts_with('-')))
    }

    /// Returns whether it has used a value that the input does not have.
    pub(super) fn is_uncertain(&self) -> bool {
        self.0.iter().any(|it| it.has_read_unset_variable)
            || self.all().filter(|it| !is_shell(it)).flatten().any(|it| it.contains(UNKNOWN))
    }

    /// Returns the programs that a shell starts before it hands its process over to another.
    pub(super) fn before_exec(&self) -> impl Iterator<Item = &str> {
        self.0.iter().flat_map(|run| {
            let is_exec = |it: &Vec<Str>| it[0] == "exec" && it.len() > 1;
            let before = &run.commands[..run.commands.iter().rposition(is_exec).unwrap_or(0)];
            let started = before.iter().filter(|it| run.started.contains(&it[0]));
            started.map(|it| base_name(&it[0]))
        })
    }

    /// Returns whether it runs only trivial programs, and those of a list.
    pub(super) fn runs_only(&self, programs: &str) -> bool {
        self.programs().all(|it| is_among(it, TRIVIAL) || is_among(it, programs))
    }

    /// Returns whether its result depends on nothing but its text.
    pub(super) fn is_trivial(&self) -> bool {
        self.programs().next().is_some()
            && self.runs_only("")
            && self.0.iter().all(|it| it.paths.is_empty())
            && !self.is_uncertain()
    }

    /// Returns whether it does nothing but connect to hosts.
    pub(super) fn only_connects(&self) -> bool {
        let connects = |it: &str| it == base_name(DEV_TCP) || CONNECTING_PROGRAMS.contains(it);
        self.programs().all(|it| is_among(it, TRIVIAL) || connects(it))
    }

    pub(super) fn has_loop(&self) -> bool {
        self.0.iter().any(|run| (0..run.commands.len()).any(|at| is_repeated(run, at)))
    }

    /// Returns the seconds that it sleeps before it does anything else.
    pub(super) fn initial_sleep(&self) -> u32 {
        seconds(self.once().take_while(|it| is_shell(it) || is_among(base_name(&it[0]), TRIVIAL)))
    }

    /// Returns the seconds that it sleeps if its programs succeed.
    pub(super) fn total_sleep(&self) -> u32 {
        seconds(self.once())
    }

    /// Returns the commands of the run that succeeds, and of an endless loop only one round.
    fn once(&self) -> impl Iterator<Item = &[Str]> {
        let run = &self.0[0];
        let kept = (0..run.commands.len()).filter(|at| !run.is_cut_off || !is_repeated(run, *at));
        kept.map(|at| run.commands[at].as_slice())
    }

    /// Returns the hosts that it connects to, other than its own pod.
    pub(super) fn hosts(&self) -> impl Iterator<Item = String> {
        self.all().flat_map(|words| {
            let has_url = words.iter().any(|it| it.contains("://"));
            let program = base_name(&words[0]);
            let is_client = words[0] == DEV_TCP || CONNECTING_PROGRAMS.contains(program);
            let addresses = words.windows(2).filter(move |pair| match pair[0].as_str() {
                "-h" | "--host" => DATABASE_CLIENTS.contains(program),
                "getent" | "-o" | "-O" => false,
                _ => is_client && pair[1].contains("://") == has_url,
            });
            addresses.filter_map(|pair| host_of(&pair[1]))
        })
    }
}

fn is_repeated(run: &DryRun, at: usize) -> bool {
    run.commands[..at].contains(&run.commands[at])
}

fn seconds<'a>(commands: impl Iterator<Item = &'a [Str]>) -> u32 {
    let sleeps = commands.filter(|it| base_name(&it[0]) == "sleep");
    let lengths = sleeps.filter_map(|it| duration(it.get(1)?));
    lengths.map(|it| it.as_secs()).fold(0, u64::saturating_add).min(SLEEP_MAX) as u32
}

/// Returns the host of an address or a URL, unless that is the pod itself.
pub(super) fn host_of(address: &str) -> Option<String> {
    let authority = address.rsplit("://").next()?.split('/').next()?;
    let host = authority.rsplit('@').next()?.split(':').next()?;
    // What follows a Service's name is often the namespace, read from a file.
    let host = host.split(&format!(".{UNKNOWN}")).next()?;
    let is_name =
        host.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "-._".contains(c));
    // An empty variable leaves a gap in a name.
    let has_gap =
        host.trim_end_matches('.').split('.').any(|it| it.is_empty() || it.ends_with('-'));
    let is_other = host.starts_with('-') || duration(host).is_some();
    let is_own = ["localhost", "127.0.0.1", "0.0.0.0", "unix"].contains(&host);
    (is_name && !has_gap && !is_other && !is_own).then(|| host.to_owned())
}

impl Container<'_> {
    /// Returns the entries of the ConfigMaps that its pod uses.
    pub(super) fn config(&self) -> impl Iterator<Item = (&str, &str)> {
        let maps =
            self.item.references().into_iter().filter(|it| it.resource == Resource::CONFIGMAPS);
        maps.filter_map(|it| self.input.referred(self.item, it.resource, it.name))
            .flat_map(|it| it.entries())
    }

    /// Returns the value of a variable, if the input has it.
    fn variable(&self, name: &str) -> Option<&str> {
        let own = self.spec.at("env").items().iter().rfind(|it| it.at("name").text() == name);
        let key =
            own.map_or(name, |it| it.at_path(&["valueFrom", "configMapKeyRef", "key"]).text());
        let literal = own.and_then(|it| it.at("value").as_str());
        literal.or_else(|| self.config().find(|(it, _)| *it == key).map(|(_, value)| value))
    }

    /// Returns the variables of its `env` whose values the input has.
    pub(super) fn known_env(&self) -> Vec<(Str, Str)> {
        let names = self.spec.at("env").items().iter().map(|it| it.at("name").text());
        names.filter_map(|it| Some((it.into(), self.variable(it)?.into()))).collect()
    }

    /// Returns its variables. An entry of a ConfigMap may be one too.
    fn variables(&self) -> Vec<(Str, Str)> {
        let names = self.spec.at("env").items().iter().map(|it| it.at("name").text());
        let own = names.map(|it| (it, self.variable(it).unwrap_or(UNKNOWN)));
        let entries = self.config().filter(|(key, _)| !key.contains(['.', '-']));
        entries.chain(own).map(|(name, value)| (name.into(), value.into())).collect()
    }

    /// Runs a command, with the files of its ConfigMaps.
    pub(super) fn script(&self, argv: &[Value]) -> Script {
        let variables = self.variables();
        let argv: Vec<Str> = argv.iter().map(|it| expanded(it.text(), &variables).into()).collect();
        Script::of(&argv, &variables, &self.config().collect::<Vec<_>>())
    }

    pub(super) fn program(&self) -> Script {
        self.script(&[self.spec.at("command").items(), self.spec.at("args").items()].concat())
    }

    /// Returns false if its program is an unknown one anyway.
    pub(super) fn is_simulated(&self) -> bool {
        let image = self.image();
        let script = self.program();
        image.known().is_some()
            || is_addon(&image)
            || script.is_shell()
            || script.programs().next().is_some_and(|it| image.has(it, false))
    }

    /// Returns the first argument of each of these directives, if it is nginx.
    pub(super) fn directives(&self, names: &str) -> Vec<String> {
        if self.image().known().is_none_or(|it| it.like() != "nginx") {
            return Vec::new();
        }
        let mut text: String = self.config().flat_map(|(_, it)| [it, "\n"]).collect();
        // The image's entrypoint fills in the variables of a template.
        for (name, value) in self.variables() {
            for reference in [format!("${{{name}}}"), format!("${name}")] {
                text = replace_bounded(&text, &reference, &value).unwrap_or(text);
            }
        }
        let lines = text.lines().filter_map(|it| it.split('#').next());
        let directives = lines
            .flat_map(|it| it.split([';', '{', '}']))
            .filter_map(|it| it.trim().split_once([' ', '\t']));
        let named = directives.filter(|(name, _)| is_among(name, names));
        named.filter_map(|(_, rest)| rest.split_whitespace().next()).map(str::to_owned).collect()
    }

    /// Returns the hosts to which it forwards, if it is nginx.
    pub(super) fn upstreams(&self) -> Vec<String> {
        let groups = self.directives("upstream");
        let hosts = self.directives("proxy_pass server").into_iter().filter_map(|it| host_of(&it));
        hosts.filter(|it| !groups.contains(it)).collect()
    }

    /// Returns whether it is nginx, and forwards in a way that is not simulated.
    pub(super) fn cannot_forward(&self) -> bool {
        self.directives("proxy_pass").iter().any(|it| it.contains('$'))
            || !self.directives("fastcgi_pass grpc_pass scgi_pass uwsgi_pass").is_empty()
    }
}
