//! The menus of the page's blocks: running all, and rewinding to, finding and tracing one.

use std::sync::Arc;

use leptos::prelude::*;

use super::Tutorial;
use crate::widgets::menu::{Group, Item};
use orrery_i18n::{chrome, dock as texts, shorten};
use orrery_view::subject::Subject;
use orrery_view::tutorial::{BlockView, TutorialAction};

pub const MENU_BUTTON: &str = "block-menu";
/// Maximum number of characters of a command in a menu.
const COMMAND_MAX: usize = 60;

pub fn open_menu(tutorial: Tutorial) {
    let lang = tutorial.cx().lang.get();
    let blocks = tutorial.cx().store.tutorial.blocks.get();
    let current = tutorial.current.get().map(|it| it.block);
    let item = |block: &Arc<BlockView>, choose: fn(Tutorial, usize)| {
        let index = block.block;
        let label = format!("{}. {}", block.number, shorten(&block.summary, COMMAND_MAX));
        Item::new(&label, move || choose(tutorial, index))
    };
    let rewind = |tutorial: Tutorial, index| tutorial.act(TutorialAction::Rewind(index));
    let reveal = |tutorial: Tutorial, index: usize| tutorial.emit("reveal", index.into());
    let earlier = blocks.iter().filter(|it| it.time.is_some() && Some(it.block) != current);
    let has_run = blocks.iter().any(|it| it.time.is_some());
    let passed = blocks.iter().filter(|it| it.passes).count();
    let result = has_run.then(|| texts::passed(passed, blocks.len()).text(lang));
    let run_all = Item::new(texts::RUN_ALL[lang], move || tutorial.act(TutorialAction::RunAll));
    let groups = vec![
        Group::new(&result.unwrap_or_default(), vec![run_all]),
        Group::new(texts::REWIND[lang], earlier.map(|it| item(it, rewind)).collect()),
        Group::new(texts::REVEAL[lang], blocks.iter().map(|it| item(it, reveal)).collect()),
    ];
    tutorial.cx().menu.open_at(MENU_BUTTON, texts::BLOCKS[lang].into(), groups);
}

/// Opens the trace of a block's command, or a menu of them if it has several.
pub fn trace(tutorial: Tutorial, index: usize) {
    let cx = tutorial.cx();
    let blocks = cx.store.tutorial.blocks.get();
    let Some(block) = blocks.iter().find(|it| it.block == index) else { return };
    tutorial.emit("fold", false.into());
    if let [(number, _)] = block.commands[..] {
        return cx.select(Subject::Command(number));
    }
    let item = |(number, line): &(u32, String)| {
        let command = Subject::Command(*number);
        Item::new(&shorten(line, COMMAND_MAX), move || cx.select(command.clone()))
    };
    let title = chrome::TRACE[cx.lang.get()];
    let commands = Group::new(title, block.commands.iter().map(item).collect());
    cx.menu.open_at(MENU_BUTTON, title.into(), vec![commands]);
}
