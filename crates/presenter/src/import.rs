//! Import: the objects of a real cluster, in a new cluster with its nodes or in the present one.

use smol_str::SmolStr;

use crate::Presenter;
use crate::open::DocumentLoader;
use orrery_cluster::Command;
use orrery_cluster::portable::Import;
use orrery_protocol::host::{Change, Notice};
use orrery_scenario as scenario;
use orrery_ui_model::intent::Intent;
use orrery_view::document::Imported;
use orrery_view::editor::FileView;

impl Presenter {
    /// Imports a real cluster: its nodes, if the text lists any, then its objects.
    pub(super) fn import(&mut self, text: &str) {
        const FILE: &str = "imported.yaml";
        const DEFINITIONS: &str = "definitions.yaml";
        // A new Namespace gets its ServiceAccount, and a new CRD is served, a moment later.
        const PAUSE: &str = "sleep 5";
        let import = match Import::read(text) {
            Ok(import) => import,
            Err(reason) => return self.out.push(Change::Notice(Notice::Text(reason.into()))),
        };
        let config = import.config(self.session.cluster().config().seed);
        let summary = imported(&import);
        let (intent, text) = (Some(Intent::Import(text.to_owned())), import.manifests);
        match config {
            Some(config) => {
                let mut script = scenario::cluster(&config);
                if !import.definitions.is_empty() {
                    script += &scenario::applied(DEFINITIONS, &import.definitions);
                    script += &format!("$ {PAUSE}\n");
                }
                if summary.objects > 0 {
                    script += &scenario::applied(FILE, &text);
                }
                match DocumentLoader::script(script, false) {
                    Ok(mut loader) => {
                        (loader.imported, loader.intent) = (Some(summary), intent);
                        self.loader = Some(Box::new(loader));
                    }
                    Err(error) => self.out.push(Change::Opened(error.into())),
                }
            }
            None => {
                if summary.objects > 0 {
                    let name = SmolStr::new_static(FILE);
                    self.out.push(Change::Open(FileView { name, text: text.clone() }));
                    self.execute(Command::Write { name: FILE.to_owned(), text });
                    let mut line = format!("kubectl apply -f {FILE}");
                    if !import.definitions.is_empty() {
                        let (name, text) = (DEFINITIONS.to_owned(), import.definitions);
                        self.execute(Command::Write { name, text });
                        line = format!("kubectl apply -f {DEFINITIONS}; {PAUSE}; {line}");
                    }
                    self.send_to_terminal(Command::Type { line });
                }
                self.out.push(Change::Notice(Notice::Imported(summary)));
            }
        }
    }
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
