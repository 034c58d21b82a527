//! A reader runs the blocks of a tutorial.

mod blocks;
mod causes;
mod checker;
mod implied;
mod lab;
mod offers;
mod sessions;
mod shells;

use std::collections::BTreeMap;

use orrery_api::Value;
use orrery_cluster::Config;
use orrery_protocol::host::{Change, Host};
use orrery_sim::Duration;
use orrery_ui_model::intent::Intent;
use orrery_view::document::{OpenAt, Workspace};
use orrery_view::download::DownloadRequest;
use orrery_view::tutorial::BlockState::{self, *};
use orrery_view::tutorial::{Block, BlockView, TutorialAction, TutorialChange, TutorialPage};

use crate::Presenter;

const WEB: &str = "kubectl create deployment web --image=nginx:1.28 --replicas=3";
const POD: &str = "kubectl run box --image=nginx:1.28";
const SETTINGS: &str =
    "# settings.yaml\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n";

fn page(setup: &str, texts: &[&str]) -> TutorialPage {
    let block = |text: &&str| {
        let language = if text.contains("\napiVersion") { "yaml" } else { "bash" };
        Block { language: language.into(), text: (*text).into(), ..Block::default() }
    };
    TutorialPage {
        id: "/one".into(),
        setup: setup.into(),
        blocks: texts.iter().map(block).collect(),
        ..TutorialPage::default()
    }
}

struct Reader {
    host: Presenter,
    blocks: BTreeMap<usize, BlockView>,
    errors: Vec<String>,
    download: Option<DownloadRequest>,
    /// The author's files that the presenter has asked for.
    wanted: Vec<String>,
    /// The lab, as the page has it.
    lab: Value,
}

impl Reader {
    fn new(texts: &[&str]) -> Self {
        Self::open(None, page("", texts))
    }

    fn open(saved: Option<String>, page: TutorialPage) -> Self {
        let mut reader = Self::without_page(saved);
        reader.act(TutorialAction::Page(page));
        reader
    }

    fn without_page(saved: Option<String>) -> Self {
        let host = Presenter::new(Config::teaching(7));
        let mut reader = Self {
            host,
            blocks: BTreeMap::new(),
            errors: Vec::new(),
            download: None,
            wanted: Vec::new(),
            lab: Value::Null,
        };
        saved.into_iter().for_each(|saved| reader.send(Intent::Open(saved)));
        reader
    }

    fn reload(&self, page: TutorialPage) -> Self {
        Self::open(Some(self.host.save(&Workspace::default(), OpenAt::Resume).hash), page)
    }

    /// Sends an intent, and does the work that needs no real time.
    fn send(&mut self, intent: Intent) {
        self.host.send(intent);
        while self.host.run(Duration::ZERO).busy {}
        self.drain();
    }

    fn act(&mut self, action: TutorialAction) {
        self.send(Intent::Tutorial(action));
    }

    fn run(&mut self, block: usize) -> BlockView {
        self.act(TutorialAction::Run { block, text: None });
        self.blocks[&block].clone()
    }

    fn choose(&mut self, block: usize, choice: usize) -> BlockView {
        self.act(TutorialAction::Choose { block, choice });
        self.blocks[&block].clone()
    }

    fn wait(&mut self, seconds: u64) {
        assert!(self.host.speed().is_some(), "time plays");
        let until = self.host.session.cluster().now() + Duration::from_secs(seconds);
        while self.host.session.cluster().now() < until {
            self.host.run(Duration::from_secs(1));
        }
        self.drain();
    }

    fn states(&self) -> Vec<BlockState> {
        self.blocks.values().map(|it| it.state).collect()
    }

    fn drain(&mut self) {
        for change in self.host.changes() {
            match change {
                Change::Tutorial(TutorialChange::Block(it)) => {
                    _ = self.blocks.insert(it.block, *it)
                }
                Change::Tutorial(TutorialChange::Cleared) => self.blocks.clear(),
                Change::Tutorial(TutorialChange::Error([text, _])) => self.errors.push(text),
                Change::Tutorial(TutorialChange::Wanted(paths)) => self.wanted.extend(paths),
                Change::Tutorial(TutorialChange::Lab(json)) => {
                    self.lab = orrery_manifest::parse_json(&json).unwrap()
                }
                Change::Download(request) => self.download = request,
                Change::Opened(opened) => assert!(opened.is_loaded, "{opened:?}"),
                _ => {}
            }
        }
    }
}

#[track_caller]
fn check(view: &BlockView, state: BlockState, output: &str) {
    assert!(view.state == state && view.output.contains(output), "{view:#?}");
}

#[test]
fn a_block_offers_the_trace_of_each_command_that_calls_the_cluster() {
    let mut reader = Reader::new(&[&format!("{WEB}\necho between\n{POD}")]);
    let commands = reader.run(0).commands;
    assert_eq!(commands.iter().map(|it| it.1.as_str()).collect::<Vec<_>>(), [WEB, POD]);
    for (number, line) in commands {
        let command = &reader.host.session.commands()[number as usize].command;
        assert!(format!("{command:?}").contains(&line), "{command:?}");
    }
}
