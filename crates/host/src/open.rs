//! Loads a document (script, link, manifest or example): parses it, replays it and swaps it in.
//!
//! All work runs in slices, so no document can freeze the page.
//!
//! Invariant: the current session is untouched until the document has been replayed to its saved
//! position.

use smol_str::SmolStr;

use orrery_cluster::portable::Import;
use orrery_cluster::{Cluster, Command, Config, Session, Style};
use orrery_scenario::{
    self as scenario, Action, Problem, Reader, Runner, Script, Verdict, link, plain,
};
use orrery_sim::{Duration, VecSet};
use orrery_view::document::{Mistake, Opened, Trouble};
use orrery_view::host::{Change, Imported, Notice, Slice};
use orrery_view::library::{Library, SCRIPT};
use orrery_view::manuscript::{Caret, FileView};
use orrery_view::subject::Subject;

use super::document;
use super::drive::{Work, is_up};
use super::host::EngineHost;
use super::tale::Tale;

/// Maximum number of events handled per slice.
const SLICE: u64 = 128;
/// Maximum number of script steps parsed or started per slice.
const STEPS: usize = 64;
/// Maximum number of steps in a document.
const STEPS_MAX: usize = 200_000;
/// Number of errors after which parsing stops.
const MISTAKES_MAX: usize = 20;

/// A document being loaded.
pub struct Opening {
    stage: Stage,
    /// The script text, returned to the user if it has errors.
    text: String,
    /// True if the end of the link is missing.
    is_cut: bool,
    /// True if the result is to be stashed until the user leaves the Raft sandbox.
    pub goes_aside: bool,
    /// The summary to show after importing a real cluster; playback then starts.
    imported: Option<Imported>,
    /// True if the replay differs from that of the version that saved the document.
    differs: bool,
}

enum Stage {
    Reads(Box<Reader>),
    Plays { runner: Box<Runner>, script: Box<Script>, length: Duration, next: usize },
}

/// The user's cluster, kept while a standalone etcd cluster is displayed.
pub enum Aside {
    /// The live session.
    Session(Box<Session>),
    /// A saved script, loaded when the user returns to the cluster.
    Document(String),
}

/// The result of one slice of loading.
enum Came {
    Under,
    Open,
    Not(Opened),
}

impl Opening {
    /// Starts loading a script or URL hash. A manifest is applied to a new cluster with `seed`.
    pub fn of(text: &str, seed: u64, library: &Library) -> Result<Self, Trouble> {
        let (mut is_cut, hash) = (false, text.trim().trim_start_matches('#'));
        let script = if let Some(manifest) = hash.strip_prefix("yaml=") {
            applied("manifest.yaml", &plain(manifest), seed)
        } else if let Some(name) = hash.strip_prefix("example=") {
            let name = plain(name);
            let example = library.named(&name).ok_or_else(|| Trouble::NoExample(name.into()))?;
            match example.name.ends_with(SCRIPT) {
                true => example.text,
                false => applied(&example.name, &example.text, seed),
            }
        } else if text.trim().contains(char::is_whitespace) {
            text.to_owned()
        } else {
            let read = link::read(hash).map_err(|why| match why {
                link::Unreadable::Newer(form) => Trouble::Newer(form.into()),
                link::Unreadable::Damaged => Trouble::Damaged,
                link::Unreadable::TooLong => Trouble::TooLong,
            })?;
            is_cut = !read.is_whole;
            // This terminates a heredoc that was cut off.
            if is_cut { read.text + "\nEOF\n" } else { read.text }
        };
        Self::script(script, is_cut)
    }

    fn script(text: String, is_cut: bool) -> Result<Self, Trouble> {
        if text.len() > link::TEXT_MAX {
            return Err(Trouble::TooLong);
        }
        let stage = Stage::Reads(Box::new(Reader::new(&text)));
        Ok(Self { stage, text, is_cut, goes_aside: false, imported: None, differs: false })
    }

    /// Returns the progress, in percent.
    pub fn percent(&self) -> u8 {
        let Stage::Plays { runner, length, .. } = &self.stage else { return 0 };
        let cluster = runner.session().cluster();
        let gone = cluster.now().since(cluster.config().start).as_micros();
        (gone * 100 / length.as_micros().max(1)).min(99) as u8
    }

    /// Runs one slice.
    fn go_on(&mut self) -> Came {
        match &mut self.stage {
            Stage::Reads(reader) => {
                let more = reader.read(STEPS);
                let (steps, mistakes) = reader.count();
                if steps > STEPS_MAX {
                    return Came::Not(Trouble::TooLong.into());
                }
                if more && mistakes < MISTAKES_MAX {
                    return Came::Under;
                }
                self.begin()
            }
            Stage::Plays { runner, script, next, .. } => {
                for _ in 0..STEPS {
                    if !runner.go_on(SLICE) {
                        return Came::Under;
                    }
                    let last = next.checked_sub(1).and_then(|last| script.steps.get(last));
                    let differs = |step: &scenario::Step| {
                        matches!(runner.played(step).verdict, Verdict::Differs { .. })
                    };
                    match last {
                        Some(step) if matches!(step.action, Action::Stand { .. }) => {
                            self.differs = differs(step);
                        }
                        Some(step)
                            if matches!(step.action, Action::Branch { .. }) && differs(step) =>
                        {
                            return Came::Not(Trouble::TooLong.into());
                        }
                        _ => {}
                    }
                    match script.steps.get(*next) {
                        Some(step) => *next += usize::from(runner.begin(step)),
                        None if runner.catch_up() => {}
                        None => return Came::Open,
                    }
                }
                Came::Under
            }
        }
    }

    /// Finishes parsing, then powers on the script's cluster or reports the errors.
    fn begin(&mut self) -> Came {
        let nothing = Stage::Reads(Box::new(Reader::new("")));
        let Stage::Reads(reader) = std::mem::replace(&mut self.stage, nothing) else {
            return Came::Under;
        };
        let (script, problems) = reader.end();
        if problems.is_empty() && !self.is_cut {
            let (runner, length) = (Box::new(Runner::switched_on(&script)), script.length());
            self.stage = Stage::Plays { runner, script: Box::new(script), length, next: 0 };
            return Came::Under;
        }
        let mut files = texts(&script);
        let trouble = if self.is_cut {
            Trouble::Cut(self.text.lines().count().saturating_sub(1))
        } else {
            let name = SmolStr::new_static("script.case");
            files.push(FileView { name, text: std::mem::take(&mut self.text) });
            Trouble::Mistakes(problems.into_iter().map(mistake).collect())
        };
        let typing = script.desk.typing;
        Came::Not(Opened { is_there: false, files, typing, trouble: Some(trouble) })
    }
}

impl EngineHost {
    /// Starts loading a document.
    pub(super) fn open(&mut self, text: &str) {
        let seed = self.session.cluster().config().seed;
        match Opening::of(text, seed, &self.library) {
            Ok(opening) => self.opening = Some(Box::new(opening)),
            Err(trouble) => self.out.push(Change::Opened(trouble.into())),
        }
    }

    /// Imports a real cluster: its nodes, if the text lists any, then its objects.
    pub(super) fn import(&mut self, text: &str) {
        const FILE: &str = "imported.yaml";
        let import = match Import::read(text) {
            Ok(import) => import,
            Err(why) => return self.out.push(Change::Notice(Notice::Text(why.into()))),
        };
        let config = import.config(self.session.cluster().config().seed);
        let told = imported(&import);
        let text = import.manifests;
        match config {
            Some(config) => {
                let mut script = scenario::cluster(&config);
                if told.objects > 0 {
                    script += &scenario::applied(FILE, &text);
                }
                match Opening::script(script, false) {
                    Ok(opening) => {
                        let opening = Opening { imported: Some(told), ..opening };
                        self.opening = Some(Box::new(opening));
                    }
                    Err(trouble) => self.out.push(Change::Opened(trouble.into())),
                }
            }
            None => {
                if told.objects > 0 {
                    let name = SmolStr::new_static(FILE);
                    self.out.push(Change::Open(FileView { name, text: text.clone() }));
                    self.execute(Command::Write { name: FILE.to_owned(), text });
                    self.tell_terminal(Command::Type { line: format!("kubectl apply -f {FILE}") });
                }
                self.out.push(Change::Notice(Notice::Imported(told)));
            }
        }
    }

    /// Cancels loading. Returns whether a document was being loaded.
    pub(super) fn stop_opening(&mut self) -> bool {
        let was_opening = self.opening.take().is_some();
        if was_opening {
            self.out.push(Change::Opened(Trouble::Stopped.into()));
        }
        was_opening
    }

    /// Runs one slice of loading.
    pub(super) fn go_on_opening(&mut self, mut opening: Box<Opening>) -> Slice {
        let came = opening.go_on();
        // Only the progress changes until loading ends.
        self.moved |= !matches!(came, Came::Under);
        match came {
            Came::Under => self.opening = Some(opening),
            Came::Open => self.put_in_place(*opening),
            Came::Not(opened) => self.out.push(Change::Opened(opened)),
        }
        Slice { busy: true, ..Slice::default() }
    }

    /// Displays or stashes the session of a loaded document.
    fn put_in_place(&mut self, opening: Opening) {
        let Stage::Plays { runner, script, .. } = opening.stage else { return };
        let tale = Tale::of(&script, &runner);
        let session = runner.into_session();
        let seed = session.cluster().config().seed;
        let files = open_files(&script, document::files(&session));
        if opening.goes_aside && !is_bench(session.cluster()) {
            self.aside = Some(Aside::Session(Box::new(session)));
        } else {
            self.show(session);
            let is_kept = script.steps.iter().any(|it| matches!(it.action, Action::Stand { .. }));
            self.tell(tale, document::subject(&script.desk.selected), is_kept);
        }
        if !script.desk.aside.is_empty() {
            self.aside = Some(Aside::Document(script.desk.aside));
        }
        self.out.push(Change::Seed(seed));
        let version = script.title.strip_prefix("Orrery ").unwrap_or(&script.title);
        self.out.push(Change::Opened(Opened {
            is_there: true,
            files,
            typing: script.desk.typing,
            trouble: opening.differs.then(|| Trouble::OtherRecord(version.into())),
        }));
        if let Some(imported) = opening.imported {
            self.out.push(Change::Notice(Notice::Imported(imported)));
            self.work = Work::Play;
        }
    }

    /// Installs the script's lesson. A handwritten lesson starts at its first step; a saved session
    /// restores its selection.
    fn tell(&mut self, tale: Option<Tale>, selected: Option<Subject>, is_kept: bool) {
        let begins = tale.is_some() && !is_kept;
        self.inspector.tale = tale;
        self.select(if begins { Some(Subject::Script) } else { selected });
        if begins {
            let first = self.inspector.tale.as_ref().and_then(Tale::beginning);
            first.into_iter().for_each(|first| self.seek(first));
        }
    }

    /// Switches to `session`, stashing the user's cluster if the new one is standalone etcd.
    fn show(&mut self, session: Session) {
        let goes_on_bench = is_bench(session.cluster());
        let before = std::mem::replace(&mut self.session, session);
        match goes_on_bench {
            true if !is_bench(before.cluster()) => {
                self.aside = Some(Aside::Session(Box::new(before)));
            }
            true => {}
            false => self.aside = None,
        }
        self.work = self.first_work();
        self.forget();
    }

    /// Returns the initial state for a session just swapped in, which may still need to boot.
    pub(super) fn first_work(&self) -> Work {
        let is_new = self.session.commands().is_empty() && self.session.is_at_head();
        if is_new && !is_up(self.session.cluster()) { Work::Boot } else { Work::Rest }
    }

    /// Returns the script of the stashed cluster, or an empty string.
    pub(super) fn kept_aside(&self) -> String {
        match &self.aside {
            Some(Aside::Session(session)) => {
                scenario::write(session, &scenario::Desk::default(), scenario::Place::Here)
            }
            Some(Aside::Document(document)) => document.clone(),
            None => String::new(),
        }
    }
}

fn is_bench(cluster: &Cluster) -> bool {
    cluster.config().style == Style::Etcd
}

/// Returns a script that applies a manifest to a teaching cluster.
fn applied(name: &str, manifest: &str, seed: u64) -> String {
    scenario::cluster(&Config::teaching(seed)) + &scenario::applied(name, manifest)
}

fn imported(import: &Import) -> Imported {
    Imported {
        nodes: import.nodes_total(),
        objects: import.objects,
        owned: import.owned,
        other: import.common + import.unknown,
    }
}

/// Returns the files to open in the editor: the script's drafts, with omitted texts taken from
/// `session_files`, or all of `session_files` if there are no drafts.
fn open_files(script: &Script, known: Vec<FileView>) -> Vec<FileView> {
    if script.desk.drafts.is_empty() {
        return known;
    }
    let text = |name: &String, text: &Option<String>| {
        let known = || known.iter().find(|file| file.name == name.as_str());
        text.clone().or_else(|| known().map(|file| file.text.clone()))
    };
    let files = script.desk.drafts.iter();
    let files = files.filter_map(|(name, draft)| Some((name.into(), text(name, draft)?)));
    once_each(files)
}

/// Returns the editor drafts saved in a script.
fn drafts(script: &Script) -> impl Iterator<Item = (SmolStr, String)> {
    let drafts = script.desk.drafts.iter();
    drafts.filter_map(|(name, text)| Some((name.into(), text.clone()?)))
}

/// Returns a script's drafts, then the last version of each file that it writes.
fn texts(script: &Script) -> Vec<FileView> {
    let of_steps = script.steps.iter().rev().filter_map(|step| match &step.action {
        Action::Do(Command::Write { name, text })
        | Action::At { command: Some(Command::Write { name, text }), .. } => {
            Some((name.into(), text.clone()))
        }
        _ => None,
    });
    once_each(drafts(script).chain(of_steps))
}

/// Keeps the first text for each name.
fn once_each(texts: impl Iterator<Item = (SmolStr, String)>) -> Vec<FileView> {
    let mut known = VecSet::new();
    let first = texts.filter(|(name, _)| known.insert(name.clone()));
    first.map(|(name, text)| FileView { name, text }).collect()
}

fn mistake(problem: Problem) -> Mistake {
    let at = Caret { line: problem.line as u32, col: problem.column as u32 };
    Mistake { file: problem.file.into(), at, message: problem.message.into() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::library_tests::library;
    use orrery_view::document::{Desk, Kept, Make, Stand};
    use orrery_view::host::Host;
    use orrery_view::intent::{Intent, SeekTo};
    use orrery_view::raft::Troupe;
    use orrery_view::relay::Relay;
    use orrery_view::subject::{ObjectId, Subject};

    /// Returns a relay connected to a default cluster that has not booted yet.
    fn page() -> Relay {
        let mut relay = Relay::new(7);
        relay.connect(Box::new(EngineHost::with_library(Config::teaching(7), library())));
        relay
    }

    /// Runs until idle and returns the last load result.
    fn work(relay: &mut Relay) -> Option<Opened> {
        let mut opened = None;
        while relay.run(Duration::ZERO).busy {
            let changes = relay.changes().into_iter();
            opened = changes.fold(opened, |opened, change| match change {
                Change::Opened(new) => Some(new),
                _ => opened,
            });
        }
        opened
    }

    fn kept(relay: &Relay) -> Kept {
        relay.keep(&Desk::default(), Stand::Here)
    }

    fn open(text: &str) -> (Relay, Opened) {
        let mut relay = page();
        relay.send(Intent::Open(text.to_owned()));
        let opened = work(&mut relay).expect("a load result");
        (relay, opened)
    }

    #[test]
    fn what_was_kept_opens_as_it_was_left() {
        let mut relay = page();
        let text = library().first().unwrap().text;
        relay.send(Intent::Apply { file: "web.yaml".into(), text: text.clone() });
        relay.send(Intent::Run("kubectl get pods".into()));
        work(&mut relay);
        let draft = FileView { name: "new.yaml".into(), text: "kind: Secret".into() };
        let same = FileView { name: "web.yaml".into(), text };
        let desk = Desk { drafts: vec![draft.clone(), same.clone()], ..Desk::default() };
        let early = relay.keep(&desk, Stand::Here);
        assert!(early.script.contains("\ndraft web.yaml\n"), "{}", early.script);
        assert_eq!(open(&early.hash).1.files, desk.drafts);

        relay.send(Intent::Seek(SeekTo::Time(Duration::from_secs(9))));
        relay.send(Intent::Run("kubectl get nodes".into()));
        work(&mut relay);
        let pod = Subject::from(ObjectId::new("Deployment", "default", "web"));
        let desk = Desk { typing: "kubectl ".into(), selected: Some(pod), ..desk };
        let kept = relay.keep(&desk, Stand::Here);
        assert_eq!((kept.commands, kept.files, kept.secrets), (3, 2, true));
        assert!(kept.script.contains("select deployment/default/web"), "{}", kept.script);

        for document in [&kept.script, &kept.hash, &format!("#{}", kept.hash)] {
            let (relay, opened) = open(document);
            assert_eq!((opened.is_there, &opened.trouble), (true, &None));
            assert_eq!(opened.typing, "kubectl ");
            assert_eq!(opened.files[0], draft);
            assert_eq!(relay.keep(&desk, Stand::Here), kept);
        }
        let start = relay.keep(&desk, Stand::Start);
        let (relay, opened) = open(&start.hash);
        assert_eq!(opened.files, [draft, same]);
        assert_eq!(relay.keep(&desk, Stand::Start), start);
    }

    #[test]
    fn the_own_cluster_is_kept_while_others_are_on_the_bench() {
        let mut relay = page();
        relay.send(Intent::Run("kubectl create namespace dev".into()));
        work(&mut relay);
        let own = kept(&relay);
        relay.send(Intent::Troupe(Troupe::Alone(3)));
        work(&mut relay);
        assert!(!kept(&relay).script.contains("namespace"), "the stash is not shared");
        let all = relay.keep(&Desk::default(), Stand::Back);
        let (mut relay, _) = open(&all.hash);
        assert_eq!(relay.keep(&Desk::default(), Stand::Back), all);
        relay.send(Intent::Troupe(Troupe::Cluster));
        work(&mut relay);
        assert_eq!(kept(&relay), own);
    }

    #[test]
    fn manifests_and_examples_are_applied() {
        let manifest = "yaml=apiVersion: v1%0Akind: Namespace%0Ametadata: {name: dev}%0A";
        for hash in [manifest, "#example=namespace"] {
            let (relay, opened) = open(hash);
            assert!(opened.is_there && opened.files[0].text.contains("kind: Namespace"));
            assert!(relay.export().contains("kind: Namespace"), "{}", relay.export());
        }
    }

    #[test]
    fn what_cannot_be_opened_changes_nothing() {
        let untouched = {
            let mut relay = page();
            work(&mut relay);
            kept(&relay)
        };
        let whole =
            link::write("seed 1\nfile a.yaml <<EOF\nkind: Pod\nmetadata: {name: ab}\nEOF\n");
        let cut = &whole[..whole.len() - 8];
        let many = "$ x\n".repeat(STEPS_MAX + 1);
        let check = |text: &str, expected: fn(&Trouble) -> bool| {
            let (relay, opened) = open(text);
            let trouble = opened.trouble.expect("an error");
            assert!(!opened.is_there && expected(&trouble), "{text:.40}: {trouble:?}");
            assert_eq!(kept(&relay), untouched, "{text:.40}");
            opened.files
        };
        check("s9.abc", |it| *it == Trouble::Newer("s9".into()));
        check("rubbish", |it| *it == Trouble::Damaged);
        check("", |it| *it == Trouble::Damaged);
        check("example=no", |it| *it == Trouble::NoExample("no".into()));
        check(&many, |it| *it == Trouble::TooLong);
        check(&"a b".repeat(4 << 20), |it| *it == Trouble::TooLong);
        let found = check(
            "seed 1\n  wait x\n",
            |it| matches!(it, Trouble::Mistakes(all) if all[0].at == Caret { line: 2, col: 8 }),
        );
        assert!(found[0].text.contains("wait x"));
        let found = check(cut, |it| matches!(it, Trouble::Cut(_)));
        assert!(found[0].text.starts_with("kind: Pod"), "{found:?}");
    }

    #[test]
    fn a_document_that_takes_long_can_be_stopped() {
        let mut relay = page();
        relay.send(Intent::Open("cluster teaching\nwait 8760h\n".into()));
        relay.send(Intent::Run("kubectl get pods".into()));
        for _ in 0..100 {
            assert!(relay.run(Duration::ZERO).busy);
        }
        relay.send(Intent::Interrupt);
        let opened = work(&mut relay).expect("a load result");
        assert_eq!(opened.trouble, Some(Trouble::Stopped));
        assert!(kept(&relay).script.contains("$ kubectl get pods"), "the queued command runs");
    }

    #[test]
    fn another_cluster_is_made_as_it_is_asked_for() {
        let mut relay = page();
        let make = Make { masters: 1, workers: 4, cpu: "8".into(), zones: 2, ..Make::default() };
        relay.send(Intent::Begin(Make { seed: Some(3), ..make }));
        assert_eq!(work(&mut relay), None);
        let script = kept(&relay).script;
        let cluster = "cluster kubeadm\nmasters 1\nnodes 4 cpu=8 memory=4Gi zones=2\nseed 3\n";
        assert!(script.contains(cluster), "{script}");
        relay.send(Intent::Begin(Make { workers: 501, ..Make::default() }));
        let trouble = work(&mut relay).and_then(|opened| opened.trouble);
        assert!(matches!(trouble, Some(Trouble::NoSuchCluster(_))), "{trouble:?}");
        assert!(kept(&relay).script.contains(cluster), "the old cluster remains");
    }
}
