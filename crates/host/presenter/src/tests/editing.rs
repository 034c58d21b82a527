//! Tests of the editor's fixes, and of what the page learns about the terminal's editor and prompt.

use orrery_view::review::{FixChoice, FixPreview, FixRequest, Review, Verdict, fingerprint};

use super::*;

/// The file that the tests edit.
pub(super) const FILE: &str = "untitled.yaml";

/// What the editor has received.
#[derive(Default)]
pub(super) struct Shown {
    pub review: Option<Arc<Review>>,
    pub applied: Vec<FileView>,
    pub edited: Vec<String>,
    pub preview: Option<Arc<FixPreview>>,
}

impl Page {
    pub(super) fn review(&self) -> Arc<Review> {
        self.editor.review.clone().unwrap()
    }

    /// Puts a text into the editor, and returns its review.
    pub(super) fn edit(&mut self, text: &str) -> Arc<Review> {
        self.send(Intent::Check { file: FILE.into(), text: text.into() });
        assert_eq!(self.review().fingerprint, fingerprint(text));
        self.review()
    }

    /// Presses *Fix*, or *Fix all* for `None`.
    pub(super) fn preview(&mut self, text: &str, choice: Option<FixChoice>) -> Arc<FixPreview> {
        let file = FileView { name: FILE.into(), text: text.into() };
        self.send(Intent::PreviewFix(Box::new(FixRequest { file, choice })));
        self.editor.preview.take().unwrap()
    }

    /// Runs a command line, and returns whether it succeeded.
    pub(super) fn succeeds(&mut self, line: &str) -> bool {
        self.output.clear();
        self.run(&format!("{line}; echo status=$?"));
        for _ in 0..60 {
            if let Some(status) = self.output.iter().find_map(|it| it.strip_prefix("status=")) {
                return status == "0";
            }
            self.play(1);
        }
        panic!("{line} does not end: {:#?}", self.output);
    }
}

#[test]
fn a_preview_shows_its_change_and_fits_only_its_text() {
    let good = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: a\n  labels: {a: b}\n";
    let bad = good.replace("labels", "lables");
    let mut page = Page::new();
    let problem = page.edit(&bad).diagnostics[0].clone();
    let choice = problem.fixes[0].choose(problem.from);
    for choice in [Some(choice.clone()), None] {
        let preview = page.preview(&bad, choice);
        assert_eq!(preview.text.as_deref(), Some(good));
        assert_eq!(preview.line, 5);
        assert_eq!(preview.diff.iter().map(|it| it.sign).collect::<String>(), "  -+");
    }
    assert_eq!(page.preview(good, Some(choice)).text, None);
    assert_eq!(page.review().verdict, Verdict::Accepted);
    assert!(page.host.session.commands().is_empty());
}

fn run(page: &mut Page, line: &str) -> Vec<Change> {
    page.record(Intent::Type(line.into()))
}

fn edits(changes: &[Change]) -> bool {
    changes.iter().any(|it| matches!(it, Change::Console(ConsoleChange::Editing(Some(_)))))
}

#[test]
fn quitting_the_editor_creates_no_file() {
    let mut page = Page::new();
    assert!(edits(&run(&mut page, "vi new.yaml && touch after")));
    assert!(run(&mut page, ":q!").contains(&Change::Console(ConsoleChange::Editing(None))));
    let terminal = page.host.session.cluster().terminal();
    assert!(terminal.file("new.yaml").is_none() && terminal.file("after").is_some());
}

#[test]
fn an_edit_with_a_syntax_error_opens_again() {
    let mut page = Page::new();
    assert!(edits(&run(&mut page, "kubectl edit namespace default")));
    let file = page.host.session.cluster().terminal().editing().unwrap().clone();
    assert!(edits(&page.record(Intent::Apply { file, text: "a: [".into() })));
    assert!(run(&mut page, ":q!").contains(&Change::Console(ConsoleChange::Editing(None))));
}

#[test]
fn an_edit_of_the_past_is_not_offered() {
    let mut page = Page::new();
    run(&mut page, "vi a");
    let during = page.host.session.cluster().moment().position - 1;
    run(&mut page, ":q");
    run(&mut page, "kubectl get nodes");
    assert!(!edits(&page.record(Intent::Seek(SeekTo::Position(during)))));
    assert!(page.host.session.cluster().terminal().editing().is_some());
}

#[test]
fn a_session_saved_in_vi_on_a_machine_opens_with_its_prompt() {
    let mut page = Page::new();
    run(&mut page, "ssh node-1");
    run(&mut page, "vi /etc/hosts");
    let link = page.save(OpenAt::Resume).hash;
    let changes = Page::new().record(Intent::Open(link));
    assert!(edits(&changes));
    assert!(
        changes.contains(&Change::Console(ConsoleChange::LoggedIn(Some("root@node-1:~# ".into()))))
    );
}

#[test]
fn a_here_document_is_reported_until_it_ends() {
    let mut page = Page::new();
    assert!(run(&mut page, "cat <<END").contains(&Change::Console(ConsoleChange::Continued(true))));
    assert!(run(&mut page, "END").contains(&Change::Console(ConsoleChange::Continued(false))));
}
