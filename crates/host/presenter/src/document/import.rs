//! Import: the objects of a real cluster, in a new cluster with its nodes or in the present one.

use super::open::{DocumentLoader, Documents};
use orrery_cluster::Command;
use orrery_cluster::portable::Import;
use orrery_protocol::host::{Change, Notice};
use orrery_scenario as scenario;
use orrery_ui_model::intent::Intent;
use orrery_view::document::Imported;
use orrery_view::editor::FileView;

const FILE: &str = "imported.yaml";
const DEFINITIONS: &str = "definitions.yaml";
/// A new Namespace gets its ServiceAccount, and a new CRD is served, a moment later.
const PAUSE: &str = "sleep 5";

impl Documents {
    /// Starts loading a real cluster if the text lists its nodes. Otherwise returns the commands
    /// that apply its objects.
    pub(crate) fn import(
        &mut self,
        text: String,
        seed: u64,
        out: &mut Vec<Change>,
    ) -> Vec<Command> {
        let read =
            Import::read(&text).map_err(|it| out.push(Change::Notice(Notice::Text(it.into()))));
        let Ok(import) = read else { return Vec::new() };
        let Some(config) = import.config(seed) else { return apply(import, out) };
        let mut script = scenario::cluster(&config);
        if !import.definitions.is_empty() {
            script += &scenario::applied(DEFINITIONS, &import.definitions);
            script += &format!("$ {PAUSE}\n");
        }
        if import.objects > 0 {
            script += &scenario::applied(FILE, &import.manifests);
        }
        match DocumentLoader::script(script, false) {
            Ok(mut loader) => {
                loader.purpose.imported = Some(imported(&import));
                loader.intent = Some(Intent::Import(text));
                self.loader = Some(Box::new(loader));
            }
            Err(error) => out.push(Change::Opened(error.into())),
        }
        Vec::new()
    }
}

fn apply(import: Import, out: &mut Vec<Change>) -> Vec<Command> {
    let summary = imported(&import);
    let mut commands = Vec::new();
    if import.objects > 0 {
        out.push(Change::Open(FileView { name: FILE.into(), text: import.manifests.clone() }));
        commands.push(Command::Write { name: FILE.into(), text: import.manifests });
        let mut line = format!("kubectl apply -f {FILE}");
        if !import.definitions.is_empty() {
            commands.push(Command::Write { name: DEFINITIONS.into(), text: import.definitions });
            line = format!("kubectl apply -f {DEFINITIONS}; {PAUSE}; {line}");
        }
        commands.push(Command::Type { line });
    }
    out.push(Change::Notice(Notice::Imported(summary)));
    commands
}

fn imported(import: &Import) -> Imported {
    Imported {
        nodes: import.nodes_total(),
        objects: import.objects,
        owned: import.owned,
        other: import.common,
        unknown: import.unknown,
        has_stand_ins: import.has_stand_ins(),
    }
}
