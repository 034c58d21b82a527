//! The notes below a block, and what their buttons do.

use orrery_api::{Object, Resource, Value};
use orrery_cluster::{Command, Session, shell_word};
use orrery_diagnosis::hints::{self, HintKind, RunHint};
use orrery_i18n::{Message, blocks as texts, hints as labels, in_both};
use orrery_images::base_name;
use orrery_repair::{Checker, Live, Offline, Server, Severity, TextFinding, Verdict};
use orrery_rules::near_miss::is_slip;
use orrery_terminal::HOST_TOOLS;
use orrery_terminal::results::{Cause, Results};
use orrery_userland::files::absolute_path;
use orrery_view::Bilingual;

use super::entry::{Entry, Outcome, Role};
use super::repairs::Repair;
use super::settling::{fault_of, objects};
use super::steps::{Place, Step, on_machine};
use super::supplies;
use super::{Plan, Remedy, Runner, lines, setup};
use crate::ShellCommand;
use crate::author_files::{Access, Mention, creates_namespace, mentions};
use crate::file_uses::writes;
use crate::kind::file_names;
use crate::shown_files::opened_file;
use crate::text::words;

/// The folders that only a machine of the cluster has.
const NODE_FOLDERS: [&str; 5] =
    ["/etc/kubernetes", "/etc/cni", "/etc/containerd", "/var/lib/kubelet", "/var/lib/etcd"];

/// A note about a command, which may have a button.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Offer {
    pub text: Bilingual,
    /// Whether it names an assumption, and no fault.
    pub is_assumption: bool,
    pub label: Option<Bilingual>,
    /// The command's index in the session.
    pub(super) command: usize,
    pub(super) action: Action,
    /// What it is called, if it may be no more than a missing part of the surroundings.
    pub(super) remedy: Option<Remedy>,
    pub(super) role: Option<hints::Role>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Action {
    /// Runs a line in place of what the block still runs.
    Show(String),
    /// Runs a line while the block goes on.
    Beside(String),
    /// Runs the page's other way to do what the command did.
    Also(String),
    /// Runs a line, and then the command again.
    First(String),
    Instead(String),
    On(String),
    /// Runs the command again, with the file of its remedy.
    Again,
    /// Saves the block's file, although another has its name.
    Overwrite,
    /// Writes a file, and runs the command again.
    Rewrite {
        name: String,
        text: String,
        repair: Repair,
    },
}

impl Offer {
    fn new(entry: &Entry, text: Message, label: Message, action: Action) -> Self {
        Self { label: Some(in_both(label)), action, ..Self::note(entry, in_both(text)) }
    }

    /// Returns an offer without a button.
    const fn note(entry: &Entry, text: Bilingual) -> Self {
        Self {
            text,
            is_assumption: false,
            label: None,
            command: entry.at.index,
            action: Action::Again,
            remedy: None,
            role: None,
        }
    }

    fn of_hint(entry: &Entry, hint: RunHint) -> Self {
        let line = hint.button.as_ref().map(|it| it.line.clone()).unwrap_or_default();
        let role = hint.button.as_ref().map(|it| it.role.clone());
        let (action, remedy) = match role.clone() {
            None | Some(hints::Role::Shows) => (Action::Show(line), None),
            Some(hints::Role::Corrects) => (Action::Instead(line), None),
            Some(hints::Role::Renames { authors, own }) => {
                (Action::Instead(line), Some(Remedy::Node { authors, own }))
            }
            Some(_) => (Action::First(line.clone()), Some(Remedy::Command(line))),
        };
        Self {
            text: hint.text,
            is_assumption: hint.kind == HintKind::Assumption,
            label: hint.button.map(|it| it.label),
            command: entry.at.index,
            action,
            remedy,
            role,
        }
    }
}

fn is_built_in(kind: &str) -> bool {
    Resource::served().any(|it| it.info().kind == kind)
}

/// A server that has every custom kind, since the command's own error tells of a missing one.
struct AnyKind;

impl Live for AnyKind {}

impl Server for AnyKind {
    fn dry_run(&mut self, objects: &[Value]) -> Vec<Verdict> {
        Offline.dry_run(objects)
    }

    fn serves(&self, _: &str, kind: &str) -> bool {
        !is_built_in(kind)
    }
}

/// Returns the editor's sentence and fix for the first error in a file.
fn repair(entry: &Entry, mention: &Mention, name: String, text: &str) -> Option<Offer> {
    let findings = Checker::default().check(text, &mut AnyKind);
    let finding = findings.iter().find(|it| it.severity == Severity::Error)?;
    let fixes = finding.fixes.iter().filter(|fix| fix.fields.is_empty());
    let (label, fixed) =
        fixes.filter_map(|fix| Some((fix.label.clone(), fix.apply(text, &[])?))).next().unzip();
    let fixed: String = fixed.unwrap_or_default();
    let sentence = |at: usize| {
        let whole =
            texts::refused(&mention.word, finding.at.span.from.line, &finding.sentence()[at]);
        in_both(whole)[at].replace('`', "")
    };
    let reason = finding.sentence().map(|it| it.replace('`', ""));
    let repair = Repair::new(base_name(&name), [text, &fixed], reason);
    Some(Offer {
        text: [sentence(0), sentence(1)],
        is_assumption: false,
        label: label.map(|it| it.map(|text| text.replace('`', ""))),
        command: entry.at.index,
        action: Action::Rewrite { name, text: fixed, repair },
        remedy: None,
        role: None,
    })
}

/// Returns the hints for the objects on which a command depends.
fn needs(entry: &Entry, session: &Session) -> Vec<Offer> {
    let text = entry.text.as_str();
    let calls = lines::calls_network(text);
    let names = |kind: Resource| {
        lines::words(text)
            .flat_map(|it| it.split([',', '/']))
            .any(|it| Resource::named(it) == Some(kind))
    };
    let needs_pods =
        lines::needs_pods(text) || names(Resource::PODS) || lines::has(text, &["rollout", "wait"]);
    let wanted = [
        (Resource::PERSISTENTVOLUMECLAIMS, needs_pods),
        (Resource::PODS, needs_pods),
        (Resource::SERVICES, calls),
        (Resource::INGRESSES, calls),
        (Resource::HORIZONTALPODAUTOSCALERS, false),
    ];
    let kinds: Vec<Resource> =
        wanted.iter().filter(|it| it.1 || names(it.0)).map(|it| it.0).collect();
    let found = hints::of_objects(session.cluster(), &kinds);
    found.into_iter().map(|hint| Offer::of_hint(entry, hint)).collect()
}

/// Returns the fault of a Service that a request names.
fn service_fault(entry: &Entry, session: &Session) -> Option<Offer> {
    if !lines::calls_network(&entry.text) {
        return None;
    }
    let is_part_of_host = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '.';
    let hosts: Vec<&str> = entry.text.split(|c| !is_part_of_host(c)).collect();
    let own = lines::namespace(&entry.text).unwrap_or("default");
    let is_called = |service: &&Object| {
        let body = service.body_value();
        let address = body.at("spec").at("clusterIP").as_str();
        let is_its_name = |host: &str| {
            let mut labels = host.split('.');
            labels.next() == Some(service.name())
                && labels.next().unwrap_or(own) == service.namespace()
        };
        hosts.iter().any(|it| is_its_name(it) || Some(*it) == address)
    };
    let mut called = objects(session.cluster(), Resource::SERVICES).filter(is_called);
    Some(Offer::note(entry, called.find_map(|it| fault_of(it, session))?))
}

impl Runner {
    /// Returns the notes and buttons of a block's latest run.
    pub fn offers(&self, block: usize, session: &Session) -> Vec<Offer> {
        let mut all: Vec<Offer> = Vec::new();
        let entries = self.shown_entries(block, session);
        for (at, entry) in entries.iter().enumerate() {
            for offer in self.offers_of(entry, session) {
                let is_taken = match &offer.action {
                    Action::Also(line) | Action::Instead(line) | Action::Show(line) => {
                        entries[at + 1..].iter().any(|later| later.text == *line)
                    }
                    _ => false,
                };
                if !is_taken && all.iter().all(|other| other.text != offer.text) {
                    all.push(offer);
                }
            }
        }
        all
    }

    pub(super) fn offers_of(&self, entry: &Entry, session: &Session) -> Vec<Offer> {
        let mut all = entry.past_review(session).map(|it| it.offers.clone()).unwrap_or_default();
        all.extend(self.machine(entry, session));
        if entry.past_end(session).is_some_and(|it| it.reading.outcome == Some(Outcome::NotSaved)) {
            let text = texts::would_overwrite(&entry.file);
            let label = texts::overwrite(&entry.file);
            all.push(Offer::new(entry, text, label, Action::Overwrite));
        }
        let hints = entry.terminal_run(session).map(|run| hints::of_run(session.cluster(), run));
        all.extend(hints.into_iter().flatten().map(|hint| Offer::of_hint(entry, hint)));
        let is_serving = entry.shell(session).is_some_and(|it| it.is_serving());
        if let Some(url) = lines::served_address(&entry.text).filter(|_| is_serving) {
            let call = Action::Beside(format!("curl -sS {url}"));
            all.push(Offer::new(
                entry,
                texts::local_address(&url),
                texts::SHOW_ANSWER.into(),
                call,
            ));
        }
        if let Some(other @ [.., last]) = self.alternative_to(entry, session) {
            let lines: Vec<&str> = other.iter().map(|it| it.text.as_str()).collect();
            let text = texts::alternative(last.text.lines().next().unwrap_or_default());
            let run = Action::Also(lines.join("\n"));
            all.push(Offer::new(entry, text, texts::RUN_ALTERNATIVE.into(), run));
        }
        all
    }

    /// Returns the commands that the page gives as another way, if this one has done the work. They
    /// may write a file first, and end with the first that calls the cluster.
    pub(super) fn alternative_to(
        &self,
        entry: &Entry,
        session: &Session,
    ) -> Option<&[ShellCommand]> {
        let later = self.plans[self.block_of(entry.key)?].commands().get(entry.index? + 1..)?;
        let results = &entry.terminal_run(session)?.results;
        let has_worked = !results.writes().is_empty() && results.failures().is_empty();
        if !has_worked || !later.first()?.is_alternative {
            return None;
        }
        let last = later.iter().position(|it| lines::is_for_host(&it.text))?;
        Some(&later[..=last])
    }

    /// Returns the ways on from a failure that need the page or the author's files.
    pub(super) fn ways_on(
        &self,
        block: usize,
        entry: &Entry,
        results: &Results,
        session: &Session,
    ) -> Vec<Offer> {
        let mut all =
            Vec::from_iter(self.variable(entry).or_else(|| self.kubeconfig(entry, results)));
        let shell = entry.shell(session).filter(|_| !entry.is_in_container);
        if let Some(shell) = shell {
            let prefix = supplies::prefix(shell);
            let [home, cwd] = shell.directories();
            let is_manifest =
                |it: &Mention| it.access == Access::Files && !entry.text.contains("--from-file");
            for mention in mentions(&entry.text, home, cwd) {
                let name = format!("{prefix}{}", mention.path);
                // An unknown kind that is built in has a version that was removed.
                let is_refused = results.failures().iter().any(|it| match &it.cause {
                    Cause::UnknownKind { kind, .. } => is_built_in(kind),
                    _ => true,
                });
                all.extend(match session.cluster().terminal().file(&name) {
                    Some(text) if is_manifest(&mention) && is_refused => {
                        repair(entry, &mention, name, text)
                    }
                    Some(_) => None,
                    None => self.other_file(block, entry, &mention, home),
                });
            }
        }
        all.extend(needs(entry, session));
        all.extend(service_fault(entry, session));
        all
    }

    /// Returns whether the set-up, a command so far or any command of the page passes a test.
    fn any_command(&self, test: &dyn Fn(&str) -> bool) -> bool {
        let planned = self.plans.iter().flat_map(Plan::commands).map(|it| it.text.as_str());
        let typed = self.entries.iter().map(|it| it.text.as_str());
        planned.chain(typed).chain(self.setup.lines()).any(test)
    }

    fn variable(&self, entry: &Entry) -> Option<Offer> {
        let name = lines::namespace(&entry.text)?.strip_prefix('$')?.trim_matches(['{', '}']);
        let is_name =
            !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
        let forms = [format!("{name}="), format!("for {name} "), format!("read {name}")];
        let sets_it = |text: &str| {
            forms.iter().any(|it| text.contains(it)) && crate::placeholder(text).is_none()
        };
        let line = format!("export {name}=default");
        let label = texts::USE_DEFAULT_NAMESPACE.into();
        let offer =
            Offer::new(entry, texts::unset_variable(name), label, Action::First(line.clone()));
        (is_name && self.lab.is_none() && !self.any_command(&sets_it))
            .then_some(Offer { remedy: Some(Remedy::Command(line)), ..offer })
    }

    /// Offers the workstation's kubeconfig, after the page has chosen the one of a master.
    fn kubeconfig(&self, entry: &Entry, results: &Results) -> Option<Offer> {
        let line = "unset KUBECONFIG".to_owned();
        let latest = self.entries.iter().rfind(|it| it.text.contains("KUBECONFIG"))?;
        let has_no_server = results.failures().iter().any(|it| it.text.contains("localhost:8080"));
        let label = texts::USE_OWN_KUBECONFIG.into();
        let offer =
            Offer::new(entry, texts::MASTERS_KUBECONFIG.into(), label, Action::First(line.clone()));
        let is_masters = latest.text.contains("KUBECONFIG=/etc/kubernetes/");
        (has_no_server && is_masters)
            .then_some(Offer { remedy: Some(Remedy::Command(line)), ..offer })
    }

    /// Offers another file for one that the workstation lacks.
    fn other_file(
        &self,
        block: usize,
        entry: &Entry,
        mention: &Mention,
        home: &str,
    ) -> Option<Offer> {
        let word = mention.word.as_str();
        let name = base_name(&mention.path);
        let is_path = mention.access != Access::Word || file_names(word).next().is_some();
        if !is_path || !entry.end.as_ref()?.reading.output.contains(name) {
            return None;
        }
        let saved = self
            .plans
            .iter()
            .filter_map(|it| if let Plan::File { name, .. } = it { Some(name) } else { None });
        let mut earlier =
            self.plans[..=block].iter().flat_map(Plan::commands).map(|it| it.text.as_str());
        let is_made_here = saved.clone().any(|it| it.split('/').any(|part| part == name))
            || earlier.any(|it| {
                writes(it, name)
                    || it.contains("mkdir") && it.contains(name)
                    || !it.contains("cat ") && opened_file(it) == Some(word)
            });
        if let Some(source) = self.files.elsewhere(mention, home) {
            if !is_made_here && absolute_path("/", word) == source && !word.starts_with('/') {
                let label = texts::GO_TO_TOP.into();
                let offer = Offer::new(entry, texts::from_top(word), label, Action::Again);
                let path = mention.path.strip_suffix(&source).unwrap_or(home).to_owned();
                return Some(Offer {
                    remedy: Some(Remedy::File { path, source: "/".into() }),
                    ..offer
                });
            }
            let path = source.trim_start_matches('/');
            let offer = Offer::new(
                entry,
                texts::file_elsewhere(word, path),
                texts::use_file(path),
                Action::Again,
            );
            return (!is_made_here).then(|| Offer {
                remedy: Some(Remedy::File { path: mention.path.clone(), source: source.clone() }),
                ..offer
            });
        }
        if !is_made_here && self.files.is_unlisted_folder(mention) {
            return Some(Offer::note(entry, in_both(texts::unlisted_folder(word))));
        }
        let mut known = saved
            .map(|it| base_name(it).to_owned())
            .chain(self.files.siblings(&mention.path, home));
        let meant = known.find(|it| it != name && is_slip(name, it))?;
        let line = entry.text.replace(name, &meant);
        Some(Offer::new(
            entry,
            texts::near_file(name, &meant),
            labels::run_with(&meant),
            Action::Instead(line),
        ))
    }

    /// Offers a machine to a command that needs a node's program or file. The author's prompt may
    /// name it.
    fn machine(&self, entry: &Entry, session: &Session) -> Option<Offer> {
        let review = entry.past_review(session).filter(|_| entry.role == Role::Own)?;
        let results = &entry.terminal_run(session)?.results;
        let is_remote = lines::has(&entry.text, &["kubectl", "k", "ssh", "minikube", "docker"]);
        if !review.is_on_workstation || is_remote && !review.has_failed() {
            return None;
        }
        let mut missing = results.missing_programs().iter().map(|it| it.name.as_str());
        let own = lines::outside_container(&entry.text);
        let folder = || NODE_FOLDERS.into_iter().find(|it| own.contains(it));
        let lack = missing.find(|it| HOST_TOOLS.contains(it)).or_else(folder)?;
        let cluster = session.cluster();
        let prompt = self.command_of(entry).and_then(|it| it.prompt.split_once('@'));
        let named = prompt.and_then(|(_, rest)| hints::machine_like(cluster, words(rest).next()?));
        let host = named.unwrap_or(cluster.topology().name(cluster.topology().master(0)));
        let offer = Offer::new(
            entry,
            texts::only_on_nodes(lack),
            texts::run_on(host),
            Action::On(host.into()),
        );
        Some(Offer { remedy: named.map(|it| Remedy::Host(it.into())), ..offer })
    }

    /// Returns whether a remedy hides no mistake of the author; `None` until files have been read.
    pub(super) fn completes_surroundings(
        &mut self,
        offer: &Offer,
        remedy: &Remedy,
        session: &Session,
    ) -> Option<bool> {
        let mut texts = self.page.blocks.iter().map(|it| it.text.as_str());
        Some(match (&offer.role, remedy) {
            (Some(hints::Role::AddsNamespace(name)), _) => {
                !texts.any(|text| creates_namespace(text, name))
                    && self.files.has_creation_of(name)?
            }
            (Some(hints::Role::AddsContext(name)), _) => {
                let config = session.cluster().terminal().kubeconfig();
                let mut known = config.iter().flat_map(|it| it.contexts.iter());
                !known.any(|it| is_slip(name, &it.name))
                    && !texts.any(|text| text.contains(&format!("set-context {name}")))
            }
            // A page that knows this cluster's names has misspelled one.
            (_, Remedy::Node { .. }) => {
                let topology = session.cluster().topology();
                let is_own = |word: &str| topology.hosts().any(|host| topology.name(host) == word);
                setup::argument_of("node", &self.setup).is_none()
                    && !texts.any(|text| words(text).any(is_own))
            }
            _ => true,
        })
    }

    /// Returns the steps that take an offer for a step that has failed.
    pub(super) fn steps_of(&mut self, offer: &Offer, mut step: Step) -> Vec<Step> {
        step.remedies.extend(offer.remedy.clone());
        if let Some(Remedy::File { path, source }) = &offer.remedy {
            self.files.link(path, source);
        }
        match offer.action.clone() {
            Action::Show(line)
            | Action::Beside(line)
            | Action::Also(line)
            | Action::Instead(line) => {
                vec![Step { command: Command::Type { line }, is_corrected: true, ..step }]
            }
            Action::First(line) => vec![Step::helper(&line, Place::Host), step],
            Action::On(host) => {
                step.remedies.extend(offer.remedy.is_none().then(|| Remedy::Host(host.clone())));
                on_machine(&host, vec![step])
            }
            Action::Again | Action::Overwrite => vec![step],
            Action::Rewrite { name, text, repair } => {
                step.remedies.push(Remedy::Repair(repair));
                vec![
                    Step { role: Role::Helper, ..Step::on_host(Command::Write { name, text }) },
                    step,
                ]
            }
        }
    }

    /// Takes the offer of a button. A remedy runs the block's failed commands again.
    pub fn take(&mut self, block: usize, offer: &Offer, session: &mut Session) {
        let later = self
            .shown_entries(block, session)
            .into_iter()
            .filter(|it| it.at.index >= offer.command);
        let failed =
            later.filter(|it| it.past_review(session).is_some_and(|review| review.has_failed()));
        let failed: Vec<Entry> = failed.cloned().collect();
        let has_failed = failed.first().is_some_and(|it| it.at.index == offer.command);
        match &offer.action {
            Action::Overwrite => {
                self.enqueue(block, None, None, false);
                return self.jobs.back_mut().into_iter().for_each(|job| job.may_overwrite = true);
            }
            Action::Beside(line) | Action::Also(line) => return self.add_line(block, line),
            Action::Show(line) => return self.replace_running(block, line, session),
            Action::First(line) | Action::Instead(line) if !has_failed => {
                return self.replace_running(block, line, session);
            }
            Action::On(host) if !has_failed => {
                self.hosts.insert(self.keys[block], host.clone());
                return self.enqueue(block, None, None, false);
            }
            _ => {}
        }
        let mut steps = Vec::new();
        for entry in &failed {
            // A command that ran outside, because its pod did not open, belongs in that pod.
            let follows_opener = steps.iter().any(|it: &Step| lines::opens_container(it.text()));
            let is_inside =
                entry.is_in_container || follows_opener && !lines::is_for_host(&entry.text);
            let place = if is_inside { Place::Container } else { Place::Host };
            let step =
                Step { line: entry.line, index: entry.index, place, ..Step::typed(&entry.text) };
            // A file may need several repairs, and each stays in view.
            let repairs = entry.remedies.iter().filter(|it| matches!(it, Remedy::Repair(_)));
            let step = Step { remedies: repairs.cloned().collect(), ..step };
            let is_same_kind = matches!(offer.action, Action::On(_));
            steps.extend(if steps.is_empty() || is_same_kind {
                self.steps_of(offer, step)
            } else {
                vec![step]
            });
        }
        for entry in self
            .entries
            .iter_mut()
            .filter(|it| failed.iter().any(|own| own.at.index == it.at.index && own.key == it.key))
        {
            entry.role = Role::Superseded;
        }
        self.add_steps(block, steps);
    }

    /// Shows the answer of an address on localhost below a block.
    pub fn visit(&mut self, block: usize, url: &str) {
        self.add_line(block, &format!("curl -sS {}", shell_word(url)));
    }

    fn add_line(&mut self, block: usize, line: &str) {
        self.add_steps(block, vec![Step { is_corrected: true, ..Step::typed(line) }]);
    }

    fn replace_running(&mut self, block: usize, line: &str, session: &mut Session) {
        if let Some(&key) = self.keys.get(block) {
            self.interrupt_block(key, session);
            self.add_line(block, line);
        }
    }
}
