//! Loads a document (script, link, manifest or example): parses it and replays it.
//!
//! All work runs in slices, so no document can freeze the page.
//!
//! Invariant: the current session is untouched until the document has been replayed to its saved
//! position.

use smol_str::SmolStr;

use orrery_cluster::{Command, Config, Session};
use orrery_protocol::host::Change;
use orrery_protocol::worker::Handover;
use orrery_scenario::{
    self as scenario, Action, Reader, Script, ScriptError, ScriptRunner, Verdict, link, unescape,
};
use orrery_sim::{Duration, VecSet};
use orrery_ui_model::intent::Intent;
use orrery_view::document::{Imported, OpenError, OpenResult, ScriptDiagnostic};
use orrery_view::editor::{Caret, FileView};
use orrery_view::library::{Library, SCRIPT, current_name, example_name};

use crate::document;
use crate::map::picture::is_large;
use crate::timebar::History;
use orrery_player::{Origin, Player};

/// Maximum number of events handled per slice.
const SLICE: u64 = 128;
/// Maximum number of script steps parsed or started per slice.
const STEPS_PER_SLICE: usize = 64;
/// Maximum number of steps in a document.
pub(crate) const STEPS_MAX: usize = 200_000;
/// Number of errors after which parsing stops.
const ERRORS_MAX: usize = 20;

/// A document being loaded.
#[derive(Default)]
pub(crate) struct DocumentLoader {
    stage: LoadStage,
    /// The script text, returned to the user if it has errors.
    text: String,
    /// True if the end of the link is missing.
    is_truncated: bool,
    pub purpose: Purpose,
    /// The ready pods during the replay, which the records do not give.
    history: History,
    /// True if the replay differs from that of the version that saved the document.
    differs: bool,
    /// The first goal of a lesson that failed, with its line.
    missed_goal: Option<String>,
    /// The name of the library's entry that is being loaded; may be empty.
    name: SmolStr,
    /// The whole script of a lesson for the player. Only its set-up is replayed.
    pub lesson: Option<Box<Script>>,
    /// The intent that makes another engine load the same document, until it is handed over.
    pub intent: Option<Intent>,
}

/// What becomes of a document once it is loaded.
#[derive(Default)]
pub(crate) struct Purpose {
    /// True if the result is to be stashed until the user leaves the Raft sandbox.
    pub stash_result: bool,
    /// True if the document is the stashed one, which changes places with the displayed session.
    pub is_stashed: bool,
    /// The summary to show after importing a real cluster; playback then starts.
    pub imported: Option<Imported>,
    /// Whether the lesson is a task of an exam, if the page has said so during loading.
    pub is_exam: Option<bool>,
}

/// A document that has been replayed to its saved position.
pub(crate) struct Document {
    pub session: Session,
    pub history: History,
    pub player: Option<Player>,
    pub is_saved_session: bool,
    pub workspace: scenario::Workspace,
    pub opened: OpenResult,
    pub missed_goal: Option<String>,
    pub purpose: Purpose,
}

#[derive(Default)]
enum LoadStage {
    #[default]
    Empty,
    Parsing(Box<Reader>),
    Replaying {
        runner: Box<ScriptRunner>,
        script: Box<Script>,
        length: Duration,
        next: usize,
    },
}

/// The result of one slice of loading.
enum LoadStatus {
    InProgress,
    Done,
    Failed(OpenResult),
}

impl DocumentLoader {
    /// Starts loading a script or URL hash. A manifest is applied to a new cluster with `seed`.
    pub(crate) fn new(text: &str, seed: u64, library: &Library) -> Result<Self, OpenError> {
        let mut is_truncated = false;
        let hash = text.trim().trim_start_matches('#');
        let mut id = SmolStr::default();
        let script = if let Some(manifest) = hash.strip_prefix("yaml=") {
            apply_script("manifest.yaml", &unescape(manifest), seed)
        } else if let Some(lesson) = hash.strip_prefix("lesson=") {
            let lesson = unescape(lesson);
            scenario::from_markdown("lesson.md", &lesson).unwrap_or(lesson)
        } else if let Some(name) = example_name(hash) {
            id = current_name(&library.groups, &name).into();
            let unknown = || OpenError::UnknownExample(unescape(&hash["example=".len()..]).into());
            let example = library.named(&id).ok_or_else(unknown)?;
            match text.trim_start().split_once('\n').filter(|(_, below)| !below.trim().is_empty()) {
                Some((_, script)) => script.to_owned(),
                None if example.name.ends_with(SCRIPT) => example.text,
                None => apply_script(&example.name, &example.text, seed),
            }
        } else if text.trim().contains(char::is_whitespace) {
            text.to_owned()
        } else {
            let read = link::read(hash).map_err(|error| match error {
                link::Unreadable::Newer(form) => OpenError::NewerFormat(form.into()),
                link::Unreadable::Damaged => OpenError::Damaged,
                link::Unreadable::TooLong => OpenError::TooLong,
            })?;
            is_truncated = !read.is_whole;
            // This terminates a heredoc that was cut off.
            if is_truncated { read.text + "\nEOF\n" } else { read.text }
        };
        Ok(Self { name: id, ..Self::script(script, is_truncated)? })
    }

    pub(crate) fn script(text: String, is_truncated: bool) -> Result<Self, OpenError> {
        if text.len() > link::TEXT_MAX {
            return Err(OpenError::TooLong);
        }
        let stage = LoadStage::Parsing(Box::new(Reader::new(&text)));
        Ok(Self { stage, text, is_truncated, ..Self::default() })
    }

    /// Returns the progress, in percent.
    pub(crate) fn percent(&self) -> u8 {
        let LoadStage::Replaying { runner, length, .. } = &self.stage else { return 0 };
        let cluster = runner.session().cluster();
        let elapsed = cluster.now().since(cluster.config().start).as_micros();
        (elapsed * 100 / length.as_micros().max(1)).min(99) as u8
    }

    /// Returns whether the document is valid and describes a large cluster to display.
    pub(crate) fn suits_worker(&self) -> bool {
        let LoadStage::Replaying { runner, .. } = &self.stage else { return false };
        // A worker would open a stashed cluster alone, without the drafts and the sandbox.
        let is_displayed = !self.purpose.stash_result && !self.purpose.is_stashed;
        is_displayed && is_large(runner.session().cluster())
    }

    /// Runs one slice.
    fn run_slice(&mut self) -> LoadStatus {
        match &mut self.stage {
            LoadStage::Empty => LoadStatus::Done,
            LoadStage::Parsing(reader) => {
                let more = reader.read(STEPS_PER_SLICE);
                let (steps, errors) = reader.count();
                if steps > STEPS_MAX {
                    return LoadStatus::Failed(OpenError::TooLong.into());
                }
                if more && errors < ERRORS_MAX {
                    return LoadStatus::InProgress;
                }
                self.start_replay()
            }
            LoadStage::Replaying { runner, script, next, .. } => {
                for _ in 0..STEPS_PER_SLICE {
                    let is_done = runner.go_on(SLICE);
                    self.history.count_ready_pods(runner.session());
                    if !is_done {
                        return LoadStatus::InProgress;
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
                            return LoadStatus::Failed(OpenError::TooLong.into());
                        }
                        Some(step)
                            if matches!(step.action, Action::Await(_) | Action::AwaitCheck(_)) =>
                        {
                            let failure =
                                scenario::step_failure(step, &runner.played(step).verdict);
                            let missed =
                                failure.map(|it| format!("{}: {}: {it}", step.line, step.source));
                            self.missed_goal = self.missed_goal.take().or(missed);
                        }
                        _ => {}
                    }
                    match script.steps.get(*next) {
                        Some(step) => *next += usize::from(runner.begin(step)),
                        None if runner.catch_up() => {}
                        None => return LoadStatus::Done,
                    }
                }
                LoadStatus::InProgress
            }
        }
    }

    /// Finishes parsing, then powers on the script's cluster or reports the errors.
    fn start_replay(&mut self) -> LoadStatus {
        let LoadStage::Parsing(reader) = std::mem::take(&mut self.stage) else {
            return LoadStatus::InProgress;
        };
        let (mut script, errors) = reader.end();
        if errors.is_empty() && !self.is_truncated {
            if let Some(length) = Player::setup_length(&script) {
                self.lesson = Some(Box::new(script.clone()));
                script.steps.truncate(length);
                script.beats.clear();
            }
            let runner = Box::new(ScriptRunner::switched_on(&script));
            let length = script.length();
            self.stage = LoadStage::Replaying { runner, script: Box::new(script), length, next: 0 };
            return LoadStatus::InProgress;
        }
        let mut files = texts(&script);
        let error = if self.is_truncated {
            OpenError::Truncated(self.text.lines().count().saturating_sub(1))
        } else {
            let name = SmolStr::new_static("script.case");
            files.push(FileView { name, text: std::mem::take(&mut self.text) });
            OpenError::Script(errors.into_iter().map(script_error).collect())
        };
        let typing = script.desk.typing;
        LoadStatus::Failed(OpenResult {
            is_loaded: false,
            files,
            terminal_input: typing,
            error: Some(error),
        })
    }

    /// Returns the document, once it has been replayed.
    fn finish(self, library: &Library) -> Option<Document> {
        let LoadStage::Replaying { mut runner, mut script, .. } = self.stage else { return None };
        for text in [&mut script.desk.selected, &mut script.desk.typing] {
            *text = runner.rebind(text);
        }
        let version = script.title.strip_prefix("Orrery ").unwrap_or(&script.title).into();
        let notice = match self.differs || script.other_version().is_some() {
            _ if runner.redraws_drill() => Some(OpenError::DrillMayDiffer(version)),
            differs => differs.then_some(OpenError::ReplayDiffers(version)),
        };
        let narrated = Player::narrated(self.name.clone(), &script, &runner);
        let session = runner.into_session();
        let is_challenge = library.is_challenge(&self.name);
        let origin = Origin { id: self.name, is_challenge, source: self.text };
        let player = self.lesson.map(|lesson| Player::new(origin, *lesson));
        let shown_file = player.as_ref().and_then(|it| it.shown_files().pop());
        let player = player.or_else(|| Player::restore(&script.desk, &session));
        let mut files = document::files(&session);
        for (name, text) in session.cluster().profiles().files() {
            if files.iter().all(|file| file.name != name) {
                files.push(FileView { name: name.into(), text: text.to_owned() });
            }
        }
        // A lesson's set-up removes the files that would give its fault away.
        files
            .retain(|it| player.is_none() || session.cluster().terminal().file(&it.name).is_some());
        let mut files = open_files(&script, files);
        if let Some(at) = shown_file.and_then(|name| files.iter().position(|it| it.name == name)) {
            files.swap(0, at);
        }
        let terminal_input = std::mem::take(&mut script.desk.typing);
        Some(Document {
            session,
            history: self.history,
            player: player.or(narrated),
            is_saved_session: script
                .steps
                .iter()
                .any(|it| matches!(it.action, Action::Stand { .. })),
            workspace: script.desk,
            opened: OpenResult { is_loaded: true, files, terminal_input, error: notice },
            missed_goal: self.missed_goal,
            purpose: self.purpose,
        })
    }
}

/// The documents that can be named, and the one that is being loaded.
#[derive(Default)]
pub(crate) struct Documents {
    pub library: Library,
    pub loader: Option<Box<DocumentLoader>>,
    /// Whether large clusters are left to an engine in a worker.
    pub uses_worker: bool,
    /// The progress of loading that the page has.
    pub percent: Option<u8>,
}

impl Documents {
    /// Starts loading a document, in place of any earlier one.
    pub(crate) fn open(&mut self, text: String, seed: u64, out: &mut Vec<Change>) {
        self.loader = None;
        match DocumentLoader::new(&text, seed, &self.library) {
            Ok(loader) => self.loader.insert(Box::new(loader)).intent = Some(Intent::Open(text)),
            Err(error) => out.push(Change::Opened(error.into())),
        }
    }

    /// Cancels loading. Returns whether a document was being loaded.
    pub(crate) fn cancel(&mut self, out: &mut Vec<Change>) -> bool {
        out.extend(self.loader.as_ref().map(|_| Change::Opened(OpenError::Interrupted.into())));
        self.loader.take().is_some()
    }

    /// Returns the progress of loading if it has changed.
    pub(crate) fn update(&mut self) -> Option<Change> {
        let percent = self.loader.as_ref().map(|loader| loader.percent());
        (std::mem::replace(&mut self.percent, percent) != percent)
            .then_some(Change::Loading(percent))
    }

    /// Returns whether loading waits for a worker, and the first time also what that must open
    /// after the `intents` that set it up.
    pub(crate) fn handover(&mut self, seed: u64, mut intents: Vec<Intent>) -> Handover {
        let loader = self.loader.as_mut().filter(|it| self.uses_worker && it.suits_worker());
        let Some(loader) = loader else { return Handover::None };
        let Some(open) = loader.intent.take() else { return Handover::Waiting };
        intents.push(open);
        Handover::Start { seed, intents }
    }

    /// Runs one slice of loading, and returns the document at its end.
    pub(crate) fn run(&mut self, out: &mut Vec<Change>) -> Option<Document> {
        let mut loader = self.loader.take_if(|it| !(self.uses_worker && it.suits_worker()))?;
        match loader.run_slice() {
            LoadStatus::InProgress => self.loader = Some(loader),
            LoadStatus::Done => return loader.finish(&self.library),
            LoadStatus::Failed(opened) => out.push(Change::Opened(opened)),
        }
        None
    }
}

/// Returns the session of a script, unless replaying it would block the page for seconds.
pub(crate) fn replay_briefly(script: &str) -> Option<Session> {
    const SLICES_MAX: usize = 1000;
    let loader = Some(Box::new(DocumentLoader::script(script.to_owned(), false).ok()?));
    // A large cluster waits for a worker, and so is not replayed.
    let mut documents = Documents { loader, uses_worker: true, ..Documents::default() };
    Some((0..SLICES_MAX).find_map(|_| documents.run(&mut Vec::new()))?.session)
}

/// Returns a script that applies a manifest to a teaching cluster.
fn apply_script(name: &str, manifest: &str, seed: u64) -> String {
    scenario::cluster(&Config::teaching(seed)) + &scenario::applied(name, manifest)
}

/// Returns the files to open in the editor: the script's drafts, with omitted texts taken from
/// `session_files`, or all of `session_files` if there are no drafts.
fn open_files(script: &Script, session_files: Vec<FileView>) -> Vec<FileView> {
    if script.desk.drafts.is_empty() {
        return session_files;
    }
    let text = |name: &String, text: &Option<String>| {
        let session_files = || session_files.iter().find(|file| file.name == name.as_str());
        text.clone().or_else(|| session_files().map(|file| file.text.clone()))
    };
    let files = script.desk.drafts.iter();
    let files = files.filter_map(|(name, draft)| Some((name.into(), text(name, draft)?)));
    dedup_by_name(files)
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
    dedup_by_name(drafts(script).chain(of_steps))
}

/// Keeps the first text for each name.
fn dedup_by_name(texts: impl Iterator<Item = (SmolStr, String)>) -> Vec<FileView> {
    let mut seen = VecSet::new();
    let first = texts.filter(|(name, _)| seen.insert(name.clone()));
    first.map(|(name, text)| FileView { name, text }).collect()
}

pub(crate) fn script_error(problem: ScriptError) -> ScriptDiagnostic {
    let at = Caret { line: problem.line as u32, col: problem.column as u32 };
    ScriptDiagnostic { file: problem.file.into(), at, message: problem.message.into() }
}
