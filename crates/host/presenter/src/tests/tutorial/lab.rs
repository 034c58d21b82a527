//! A reader takes a lab. A model wrote the labs and the expectations.

use orrery_view::download::DownloadFailure;
use orrery_view::tutorial::{LabAction, Source};

use super::*;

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
fn a_stored_sample_opens_at_its_step() {
    assert_resumes(include_str!("saved-lab.link").trim().to_owned());
}

#[test]
fn a_failed_download_ends_the_set_up_and_can_be_skipped() {
    let setup = format!("set -e\ncurl -sfO https://example.org/tool.tgz\n{SETUP}");
    let mut reader = open_lab(None, &setup);
    let decline = |reader: &mut Reader| {
        let url = reader.download.take().unwrap().url;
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
}

#[test]
fn each_preset_opens_by_its_link() {
    use orrery_view::document::PRESETS;
    assert_eq!(PRESETS.map(|it| it.0), orrery_scenario::PRESETS.map(|it| it.0));
    let reader = Reader::without_page(Some("#cluster=docker-desktop".into()));
    let topology = reader.host.session.cluster().topology();
    assert_eq!(topology.name(topology.master(0)), "docker-desktop");
}
