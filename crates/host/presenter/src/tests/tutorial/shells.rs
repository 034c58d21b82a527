//! The shell that carries on from block to block.

use super::*;

#[test]
fn later_blocks_go_on_beside_a_watch_with_the_same_state() {
    for setup in ["", "terminal master-1"] {
        let texts = [
            "export NAME=dev\nalias new='kubectl create ns'\ncd /tmp",
            "kubectl get ns -w\npwd",
            "$ echo $NAME\n$ new $NAME",
        ];
        let mut reader = Reader::open(None, page(setup, &texts));
        reader.run(0);
        check(&reader.run(1), Running, "/tmp\n");
        assert_eq!(reader.run(2).output, "dev\nnamespace/dev created\n");
        reader.wait(1);
        reader.act(TutorialAction::Stop(1));
        check(&reader.blocks[&1], Stopped, "\ndev ");
        check(&reader.run(2), Failed, "already exists");
    }
}

#[test]
fn the_oldest_watch_gives_way_when_the_shells_run_out() {
    let mut reader = Reader::new(&["kubectl get ns -w"; 9]);
    for block in 0..9 {
        check(&reader.run(block), Running, "default");
    }
    check(&reader.blocks[&0], Stopped, "default");
}

#[test]
fn a_forwarded_port_serves_the_next_block() {
    let forward = format!("{POD}\nkubectl port-forward pod/box 8080:80");
    let mut reader = Reader::new(&[&forward, "curl -s localhost:8080"]);
    check(&reader.run(0), Running, "Forwarding from");
    check(&reader.run(1), Done, "Welcome to nginx");
    reader.act(TutorialAction::Stop(0));
    assert_eq!(reader.run(1).state, Failed);
}

#[test]
fn a_container_gets_only_the_commands_that_were_typed_in_it() {
    let mut reader = Reader::new(&[
        &format!("{POD}\nkubectl exec -it box -- sh"),
        "echo $(hostname)\nls /none",
        "$ hostname",
        "root@box:/# hostname",
        "echo $(kubectl get pod -o name)",
    ]);
    assert_ne!(reader.run(0).prompt, "");
    reader.act(TutorialAction::Input { block: 0, line: "echo typed".into() });
    check(&reader.blocks[&0], Done, "typed\n");
    check(&reader.run(1), Failed, "box\n");
    assert_eq!(reader.blocks[&0].prompt, "");
    assert_eq!(reader.run(2).output, "workstation\n");
    assert_eq!(reader.run(3).output, "box\n");
    assert_eq!(reader.run(4).output, "pod/box\n");
}

#[test]
fn the_commands_for_a_container_that_did_not_open_run_nowhere() {
    let view = Reader::new(&["kubectl exec -it none -- sh\nhostname\nexit"]).run(0);
    assert!(view.state == Failed && !view.output.contains("workstation"), "{view:#?}");
    assert!(view.notes[0][0].ends_with(": hostname"));
}

#[test]
fn a_login_lasts_until_its_exit() {
    let mut reader = Reader::new(&["ssh node-1", "cat <<EOF\n$HOSTNAME\nEOF", "exit\nhostname"]);
    assert_eq!(reader.run(0).prompt, "root@node-1:~# ");
    assert_eq!(reader.run(1).output, "node-1\n");
    check(&reader.run(2), Done, "workstation\n");
}

#[test]
fn a_block_waits_for_its_editor_and_for_input() {
    let mut reader =
        Reader::new(&["$ vi note.txt\n$ cat note.txt\n$ read name\n$ echo hello $name"]);
    assert_eq!(reader.run(0).state, Running);
    reader.send(Intent::Apply { file: "note.txt".into(), text: "written\n".into() });
    reader.wait(6);
    check(&reader.blocks[&0], Running, "written\n");
    reader.act(TutorialAction::Input { block: 0, line: "you".into() });
    check(&reader.blocks[&0], Done, "hello you\n");
}

#[test]
fn no_event_quotes_the_query_for_an_exit_code() {
    use crate::command_events::{command_event, is_tutorials_own, run_event};

    let mut reader = Reader::new(&[&format!("{POD}\nkubectl exec -it box -- sh\nls /none")]);
    reader.run(0);
    let session = &reader.host.session;
    let query = &session.done().iter().find(|it| is_tutorials_own(&it.command)).unwrap().command;
    let topology = session.cluster().topology();
    let events = [command_event(query, topology), run_event(session.run_of(query).unwrap())];
    assert!(!format!("{events:?}").contains("code=$?"), "{events:?}");
}
