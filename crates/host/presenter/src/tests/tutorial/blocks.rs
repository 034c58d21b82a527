//! The outcomes of blocks, their pace and their questions.

use orrery_tutorial::runner::OUTPUT_MAX;

use super::*;

#[test]
fn a_failure_marks_its_block_and_stops_nothing() {
    let mut reader = Reader::new(&[
        "kubectl get pod none\necho after",
        "docker run nginx || true",
        "echo it is not simulated",
    ]);
    let failed = reader.run(0);
    check(&failed, Failed, "not found\nafter\n");
    assert_eq!(failed.status[0], "Exit code 1");
    check(&reader.run(1), NotSimulated, "docker run");
    reader.send(Intent::Pause);
    check(&reader.run(2), Done, "simulated");
    assert!(reader.host.speed().is_some());
}

#[test]
fn a_transcript_lets_pods_start_but_plain_commands_catch_them_starting() {
    let transcript = format!("$ {WEB}\ndeployment.apps/web created\n$ kubectl get pods");
    let scale = "kubectl scale deployment web --replicas=5\nkubectl get pods";
    let mut reader = Reader::new(&[&transcript, scale]);
    assert_eq!(reader.run(0).output.matches("Running").count(), 3);
    let scaled = reader.run(1);
    let starting = scaled.output.lines().filter(|line| line.contains("ContainerCreating"));
    let starting: Vec<_> = starting.filter_map(|line| line.split(' ').next()).collect();
    assert_eq!((starting.len(), scaled.pods.len()), (2, 2), "{scaled:#?}");
    assert!(scaled.pods.iter().all(|pod| starting.contains(&pod.as_str())));
    assert_eq!(reader.blocks[&0].pods.len(), 3);
}

#[test]
fn a_file_is_applied_unless_a_command_does_that_and_can_be_edited() {
    let applied = Reader::new(&[SETTINGS]).run(0);
    check(&applied, Done, "configmap/settings created");
    assert_eq!([&applied.label, &applied.status[0]], ["settings.yaml", "Applied"]);

    let mut reader = Reader::new(&[SETTINGS, "kubectl apply -f settings.yaml"]);
    assert_eq!(reader.run(0).status[0], "Saved");
    check(&reader.run(1), Done, "configmap/settings created");
    let text = Some(SETTINGS.replace("name: settings", "name: mine"));
    reader.act(TutorialAction::Run { block: 0, text });
    assert_eq!(reader.run(1).output, "configmap/mine created\n");
    reader.act(TutorialAction::Run { block: 1, text: Some("echo 'open".into()) });
    assert_eq!(reader.states(), [Done, Failed]);
    assert_eq!(reader.run(1).output, "configmap/mine unchanged\n");
}

#[test]
fn running_ahead_offers_the_earlier_blocks() {
    let texts = [WEB, "kubectl get pods -w", "kubectl edit deploy web", "kubectl get deploy"];
    let mut reader = Reader::new(&texts);
    assert_eq!(reader.run(3).notes[0][0], "Blocks 1 to 3 have not run yet.");
    check(&reader.choose(3, 0), Done, "3/3");
    assert_eq!(reader.states(), [Done, Stopped, Stopped, Done]);

    reader.act(TutorialAction::Reset);
    assert_eq!(reader.run(3).state, Asking);
    check(&reader.choose(3, 1), Done, "No resources found");
    assert_eq!(reader.states(), [Idle, Idle, Idle, Done]);
}

#[test]
fn the_readers_own_names_and_addresses_are_offered() {
    let mut reader = Reader::new(&[
        &format!("{WEB}\nkubectl expose deployment web --port=80"),
        "$ kubectl get svc web\nNAME TYPE CLUSTER-IP\nweb ClusterIP 10.0.0.9",
        "kubectl exec web-6c9d8b7f54-4kq2x -- curl -s http://10.0.0.9:80/",
    ]);
    reader.run(0);
    reader.run(1);
    assert_eq!(reader.run(2).state, Asking);
    check(&reader.choose(2, 1), Failed, "not found");
    reader.run(2);
    reader.choose(2, 0);
    reader.wait(3);
    check(&reader.blocks[&2], Done, "Welcome to nginx");
}

#[test]
fn a_hint_has_a_button_that_runs_its_command() {
    let mut reader = Reader::new(&["kubectl top nodes"]);
    assert_eq!(reader.run(0).choices.len(), 1);
    reader.choose(0, 0);
    reader.wait(120);
    check(&reader.blocks[&0], Done, "CPU(cores)");
    assert!(reader.blocks[&0].notes[0][0].ends_with("enable metrics-server"));
    assert!(reader.blocks[&0].choices.is_empty());
}

#[test]
fn long_output_keeps_its_end_and_says_so() {
    let view = Reader::new(&["seq 1000000 1004500"]).run(0);
    assert!(view.output.len() <= OUTPUT_MAX && view.output.ends_with("1004500\n"));
    assert!(view.notes[0][0].contains("32 kB"));
}

#[test]
fn a_download_waits_for_the_reader() {
    let mut reader = Reader::new(&["kubectl apply -f https://example.org/a.yaml"]);
    assert_eq!(reader.run(0).state, Running);
    let request = reader.download.clone().unwrap();
    assert!(!request.is_confirmed);
    reader.send(Intent::Downloaded { url: request.url, result: Ok(SETTINGS.into()) });
    check(&reader.blocks[&0], Done, "configmap/settings created");
}

#[test]
fn actions_on_unknown_blocks_change_nothing() {
    let mut reader = Reader::new(&["echo a"]);
    reader.act(TutorialAction::Run { block: 9, text: None });
    for block in [0, usize::MAX] {
        reader.act(TutorialAction::Stop(block));
        reader.act(TutorialAction::Rewind(block));
        reader.act(TutorialAction::Choose { block, choice: 5 });
        reader.act(TutorialAction::Input { block, line: "ls".into() });
    }
    assert!(reader.host.session.commands().is_empty());
}

#[test]
fn the_reader_is_told_of_a_line_that_may_be_a_command() {
    let mut reader = Reader::new(&["ls\nmeshctl install"]);
    assert!(reader.run(0).notes[0][0].ends_with(": meshctl install"));
    reader.act(TutorialAction::Run { block: 0, text: Some("ls\n$ meshctl install".into()) });
    assert!(reader.blocks[&0].output.contains("meshctl: command not found"));
    assert!(reader.blocks[&0].notes.is_empty());
}
