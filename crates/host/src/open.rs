//! Documents that are opened: read, played and put in the place of what is shown.
//!
//! All of it goes in slices, so that the page stays alive whatever is in a document. Invariant:
//! what was there before stays as it is until the document has been played up to where it stands.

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

/// Events handled in one slice.
const SLICE: u64 = 128;
/// Steps read or begun in one.
const STEPS: usize = 64;
/// Steps a document may have.
const STEPS_MAX: usize = 200_000;
/// So many mistakes are told; who reads them has enough.
const MISTAKES_MAX: usize = 20;

/// A document that is being opened.
pub struct Opening {
    stage: Stage,
    /// The text, to be given back if it cannot be opened.
    text: String,
    /// Whether its end is missing.
    is_cut: bool,
    /// Whether it is to wait until whoever is on the bench leaves it.
    pub goes_aside: bool,
    /// What to say when it is open, if it is a real cluster that was read; time then runs.
    imported: Option<Imported>,
    /// The record differs from that of the version that wrote it.
    differs: bool,
}

enum Stage {
    Reads(Box<Reader>),
    Plays { runner: Box<Runner>, script: Box<Script>, length: Duration, next: usize },
}

/// The person's own cluster, while members of etcd alone are on the bench.
pub enum Aside {
    /// As it was left.
    Session(Box<Session>),
    /// As it was kept: it is opened when somebody returns to it.
    Document(String),
}

/// What came of a slice.
enum Came {
    /// There is more to do.
    Under,
    /// It is open.
    Open,
    /// It cannot be opened.
    Not(Opened),
}

impl Opening {
    /// Begins with a document: a script, or the hash of an address. A manifest is applied to a
    /// cluster of this seed.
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
            // A text that is cut ends there.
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

    /// How far it has come, in percent.
    pub fn percent(&self) -> u8 {
        let Stage::Plays { runner, length, .. } = &self.stage else { return 0 };
        let cluster = runner.session().cluster();
        let gone = cluster.now().since(cluster.config().start).as_micros();
        (gone * 100 / length.as_micros().max(1)).min(99) as u8
    }

    /// Does a slice of the work.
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

    /// It has been read: switches its cluster on, or says what is wrong.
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
    /// Opens a document.
    pub(super) fn open(&mut self, text: &str) {
        let seed = self.session.cluster().config().seed;
        match Opening::of(text, seed, &self.library) {
            Ok(opening) => self.opening = Some(Box::new(opening)),
            Err(trouble) => self.out.push(Change::Opened(trouble.into())),
        }
    }

    /// Takes over a real cluster: its nodes, if they are told, then its objects.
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

    /// Stops opening a document. Says whether one was being opened.
    pub(super) fn stop_opening(&mut self) -> bool {
        let was_opening = self.opening.take().is_some();
        if was_opening {
            self.out.push(Change::Opened(Trouble::Stopped.into()));
        }
        was_opening
    }

    /// Does a slice of opening a document.
    pub(super) fn go_on_opening(&mut self, mut opening: Box<Opening>) -> Slice {
        let came = opening.go_on();
        // Until then, all that changes is how far it has come.
        self.moved |= !matches!(came, Came::Under);
        match came {
            Came::Under => self.opening = Some(opening),
            Came::Open => self.put_in_place(*opening),
            Came::Not(opened) => self.out.push(Change::Opened(opened)),
        }
        Slice { busy: true, ..Slice::default() }
    }

    /// Shows a document that has been opened.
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

    /// Has what the script tells be told. One that was written by hand begins with its first beat,
    /// a document where whoever wrote it stood.
    fn tell(&mut self, tale: Option<Tale>, selected: Option<Subject>, is_kept: bool) {
        let begins = tale.is_some() && !is_kept;
        self.inspector.tale = tale;
        self.select(if begins { Some(Subject::Script) } else { selected });
        if begins {
            let first = self.inspector.tale.as_ref().and_then(Tale::beginning);
            first.into_iter().for_each(|first| self.seek(first));
        }
    }

    /// Shows another session. A person's own cluster is kept while members of etcd alone are shown.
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

    /// What a session that has just been put in its place is busy with: it may not have come up
    /// yet.
    pub(super) fn first_work(&self) -> Work {
        let is_new = self.session.commands().is_empty() && self.session.is_at_head();
        if is_new && !is_up(self.session.cluster()) { Work::Boot } else { Work::Rest }
    }

    /// The document of the person's own cluster, while others are on the bench.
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

/// A script that applies a manifest to a teaching cluster.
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

/// The files that were open, some of them as they are `known`; where nothing is said, all of those.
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

/// The texts on the desk of whoever wrote a script.
fn drafts(script: &Script) -> impl Iterator<Item = (SmolStr, String)> {
    let drafts = script.desk.drafts.iter();
    drafts.filter_map(|(name, text)| Some((name.into(), text.clone()?)))
}

/// The texts of a script: those on the desk, then those that it writes, as they are last.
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

/// The first text of each name.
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

    /// A page with the cluster that it begins with, still coming up.
    fn page() -> Relay {
        let mut relay = Relay::new(7);
        relay.connect(Box::new(EngineHost::with_library(Config::teaching(7), library())));
        relay
    }

    /// Lets it work until it has nothing to do; what was opened meanwhile.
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
        let opened = work(&mut relay).expect("an answer");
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
        assert!(!kept(&relay).script.contains("namespace"), "it is no part of what is shared");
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
            let trouble = opened.trouble.expect("trouble");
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
        let opened = work(&mut relay).expect("an answer");
        assert_eq!(opened.trouble, Some(Trouble::Stopped));
        assert!(kept(&relay).script.contains("$ kubectl get pods"), "what was asked is done then");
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
        assert!(kept(&relay).script.contains(cluster), "it is still there");
    }
}
