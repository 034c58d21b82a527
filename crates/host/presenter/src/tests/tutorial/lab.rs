//! A reader takes a lab. A model wrote the labs and the expectations.

use orrery_view::download::DownloadFailure;
use orrery_view::grading::{GradeError, HandIn, TaskState};
use orrery_view::node::ComponentState;
use orrery_view::tutorial::{LabAction, Source};

use super::*;
use crate::teaching::Teaching;

const INDEX: &str = r#"{"title": "Tea", "backend": {"imageid": "kubernetes-kubeadm-1node"}, "details": {
  "intro": {"background": "setup.sh", "foreground": "wait.sh"},
  "steps": [{"text": "one.md", "verify": "one.sh"}, {"text": "two.md", "background": "two.sh"}]}}"#;
const FILES: [(&str, &str); 6] = [
    ("index.json", INDEX),
    ("wait.sh", "until [ -f /tmp/ready ]; do sleep 1; done; export NAME=tea"),
    ("one.md", "Repair it: `kubectl set image pod/$NAME tea=nginx`{{exec}}"),
    ("one.sh", "echo looking; kubectl wait --for=condition=Ready pod/tea --timeout=20s"),
    ("two.md", "`cat /tmp/visits`{{exec}}"),
    ("two.sh", "echo visit >> /tmp/visits"),
];
const SETUP: &str = "kubectl run tea --image=nginx:9.99; sleep 15; touch /tmp/ready";

fn open_lab(saved: Option<String>, setup: &str) -> Reader {
    let mut reader = Reader::without_page(saved);
    let source = Source { address: "https://example.org/index.json".into(), ..Source::default() };
    reader.in_lab(LabAction::Open { folder: String::new(), source });
    while let Some(path) = reader.wanted.pop() {
        let text = FILES.iter().find(|it| it.0 == path).map_or(setup, |it| it.1);
        reader.act(TutorialAction::Supply { path, text: Some(text.to_owned()) });
    }
    reader
}

impl Reader {
    fn in_lab(&mut self, action: LabAction) {
        self.act(TutorialAction::Lab(action));
    }

    fn check_state(&self) -> &str {
        self.lab.at("parts").items()[1].at("state").text()
    }

    fn sentence(&self, notice: &str, field: &str) -> &str {
        self.lab.at(notice).at(field).items().first().map_or("", Value::text)
    }
}

#[test]
fn a_failed_check_has_its_output_and_its_cause_and_a_passed_one_is_kept() {
    let mut reader = open_lab(None, SETUP);
    assert!(reader.lab.at("activity").is_null() && reader.lab.at("setup").is_null());
    reader.in_lab(LabAction::Show(1));
    reader.in_lab(LabAction::Check);
    assert_eq!(reader.check_state(), "failed");
    assert!(reader.lab.at("check").at("output").text().starts_with("looking\n"));
    let diagnosis = reader.sentence("check", "diagnosis");
    assert!(diagnosis.contains("pod/tea: ") && diagnosis.contains("9.99"), "{diagnosis}");

    check(&reader.run(0), Done, "pod/tea image updated");
    reader.in_lab(LabAction::Check);
    assert_eq!(reader.check_state(), "passed");
    assert_eq!(reader.host.session.cluster().terminal().shells().count(), 1);
    reader.in_lab(LabAction::Show(2));

    let saved = reader.host.save(&Workspace::default(), OpenAt::Resume).hash;
    assert_resumes(saved);
}

/// Opens a session that has passed the first step, and shows the second.
fn assert_resumes(saved: String) {
    let mut reader = open_lab(Some(saved), SETUP);
    assert_eq!((reader.check_state(), reader.lab.at("shown").as_int()), ("passed", Some(2)));
    reader.in_lab(LabAction::Show(1));
    check(&reader.blocks[&0], Done, "pod/tea image updated");
    reader.in_lab(LabAction::Show(2));
    assert_eq!(reader.run(0).output, "visit\n");
    reader.act(TutorialAction::Reset);
    assert_eq!((reader.check_state(), reader.lab.at("shown").as_int()), ("open", Some(0)));
}

#[test]
fn a_hand_in_is_graded_by_the_teacher_s_check_and_not_by_its_claims() {
    let mut reader = open_lab(None, SETUP);
    let key = reader.lab.at("grader").text().to_owned();
    let hand_in = |reader: &Reader| {
        let named = Workspace { learner: "Kim".into(), ..Workspace::default() };
        reader.host.save(&named, OpenAt::Current).script
    };
    let grade = |key: &str, text: String| {
        let hand_in = HandIn { source: String::new(), text };
        let row = Teaching::default().grade(key.to_owned(), &[], &hand_in).unwrap();
        assert_eq!(row.learner, "Kim");
        row.grades.map(|all| all[0].state)
    };
    assert_eq!(grade(&key, hand_in(&reader)), Ok(TaskState::NotReached));
    reader.in_lab(LabAction::Show(1));
    reader.in_lab(LabAction::Check);
    let forged = hand_in(&reader).replace(" code=1", " code=0");
    assert_eq!(grade(&key, forged), Ok(TaskState::Unsolved));

    reader.run(0);
    assert_eq!(grade(&key, hand_in(&reader)), Ok(TaskState::Solved));
    reader.in_lab(LabAction::Check);
    reader.send(Intent::Type("kubectl delete pod tea".into()));
    reader.wait(40);
    assert_eq!(grade(&key, hand_in(&reader)), Ok(TaskState::Solved), "later steps may clean up");
    let with_python = key.replace("check=echo", "check=python3");
    assert_eq!(grade(&with_python, hand_in(&reader)), Ok(TaskState::Undecided));
    let other = grade(&key.replace("title=Tea", "title=Rice"), hand_in(&reader));
    assert!(matches!(other, Err(GradeError::OtherLesson(_))), "{other:?}");

    let opened = open_lab(Some(hand_in(&reader)), SETUP);
    assert!(opened.lab.at("grader").is_null(), "a hand-in brings no copy of the lab");
}

#[test]
fn a_lab_s_session_has_the_same_record_after_a_seek_and_a_replay() {
    let mut reader = open_lab(None, SETUP);
    reader.in_lab(LabAction::Show(1));
    reader.run(0);
    reader.in_lab(LabAction::Check);
    let hash = reader.host.session.cluster().record_hash();
    let saved = reader.host.save(&Workspace::default(), OpenAt::Resume).hash;
    assert_eq!(Reader::without_page(Some(saved)).host.session.cluster().record_hash(), hash);
    let session = &mut reader.host.session;
    session.seek_position(100);
    session.seek_head();
    session.settle();
    assert_eq!(session.cluster().record_hash(), hash);
}

#[test]
fn the_only_node_of_a_lab_has_a_kubelet_on_the_map() {
    let reader = open_lab(None, "kubectl create deploy a --image=nginx; touch /tmp/ready");
    let master = reader.host.pictures.current().masters.values().next().unwrap();
    let node = master.as_worker.as_ref().unwrap();
    assert_eq!(node.components.as_ref().unwrap().states, [ComponentState::Running; 3]);
    assert!(node.cpu.used() > 0 && node.cpu.used() < node.cpu.capacity, "{node:?}");
}

#[test]
fn a_stored_sample_opens_at_its_step() {
    assert_resumes(include_str!("saved-lab.link").trim().to_owned());
}

#[test]
fn a_failed_download_ends_the_set_up_and_can_be_skipped() {
    let setup = format!("set -e\ncurl -sfO https://example.org/tool.tgz\n{SETUP}");
    let mut reader = open_lab(None, &setup);
    let decline = |reader: &mut Reader| {
        let DownloadRequest { url, is_for_script, .. } = reader.download.take().unwrap();
        assert!(is_for_script);
        reader.send(Intent::Downloaded { url, result: Err(DownloadFailure::Declined) });
    };
    decline(&mut reader);
    let sentence = "The set-up could not download https://example.org/tool.tgz";
    assert_eq!(reader.sentence("setup", "sentence"), sentence);
    assert!(reader.lab.at("activity").is_null());
    assert_eq!(reader.lab.at("maySkip").as_bool(), Some(true));

    reader.in_lab(LabAction::Skip);
    decline(&mut reader);
    assert_eq!(reader.sentence("setup", "sentence"), sentence);
    assert_eq!(reader.lab.at("maySkip").as_bool(), Some(false));
    reader.in_lab(LabAction::Show(1));
    check(&reader.run(0), Done, "pod/tea image updated");
    reader.in_lab(LabAction::Check);
    assert_eq!(reader.check_state(), "passed");
    assert!(reader.sentence("check", "diagnosis").starts_with("Part of the set-up did not happen"));
}

#[test]
fn each_preset_opens_by_its_link() {
    use orrery_view::document::PRESETS;
    assert_eq!(PRESETS.map(|it| it.0), orrery_scenario::PRESETS.map(|it| it.0));
    let reader = Reader::without_page(Some("#cluster=docker-desktop".into()));
    let topology = reader.host.session.cluster().topology();
    assert_eq!(topology.name(topology.master(0)), "docker-desktop");
}
