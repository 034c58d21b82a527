//! Tests that the engine behaves the same through the protocol as when called directly.

use std::sync::Mutex;

use orrery_protocol::remote::{DEFAULT_SEED, Remote};
use orrery_view::editor::Caret;

use super::*;
use crate::Server;
use crate::library_tests::bundle;

fn remote() -> Remote {
    let server = Mutex::new(Server::new(|| Duration::ZERO, None));
    Remote::start(move |request| server.lock().unwrap().handle(request), DEFAULT_SEED, bundle())
}

/// Applies a Deployment, opens every view and a lesson, and returns all of the host's responses.
fn visit(host: &mut dyn Host) -> Vec<String> {
    let FileView { name, text } = library().first().unwrap();
    let mut log = Vec::new();
    for intent in [
        Intent::Check { file: name.clone(), text: "kind: Pod\nspec: 1\n".into() },
        Intent::Play,
        Intent::Apply { file: name, text },
        Intent::Bench(true),
        Intent::Network(true),
        Intent::Complete("kubectl ge".into()),
        Intent::Open("#example=figure-8".into()),
        Intent::Select(Some(Subject::Script)),
        Intent::Beat { back: false },
    ] {
        while host.run(Duration::ZERO).busy {}
        host.send(intent);
        for _ in 0..30 {
            let slice = host.run(Duration::from_millis(50));
            log.push(format!("{slice:?} {:?} {:?}", host.speed(), host.changes()));
        }
    }
    log.push(format!("{:?}", host.suggest("kind: Pod\n", Caret { line: 2, col: 1 })));
    log.push(format!("{:?}", host.save(&Workspace::default(), OpenAt::Resume)));
    log.extend([host.export(), host.lesson_draft(), host.report()]);
    log
}

#[test]
fn every_response_survives_encoding() {
    let direct = visit(&mut Presenter::with_library(Config::teaching(DEFAULT_SEED), library()));
    for kind in ["Picture(", "Raft(", "Network(", "Inspector(Some", "Diagnostics(", "Opened("] {
        assert!(direct.iter().any(|line| line.contains(kind)), "the visit never saw {kind}");
    }
    for (remote, direct) in visit(&mut remote()).iter().zip(&direct) {
        assert_eq!(remote, direct);
    }
}
