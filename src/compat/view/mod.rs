//! The page's view models, and the engine that fills them.
//!
//! The page downloads its examples. Native programs cannot, so the items here use a compiled-in
//! copy of `examples/`.

pub use orrery_protocol::{pace, remote, worker};
pub use orrery_ui_model::{console, keys, share};
pub use orrery_view::*;

pub use orrery_report as stress;

pub mod actions {
    use orrery_view::picture::Picture;
    use orrery_view::subject::Subject;

    use super::i18n::Lang;

    pub use orrery_ui_model::actions::*;

    pub fn actions_for(picture: &Picture, subject: &Subject, lang: Lang) -> Vec<MenuGroup> {
        orrery_ui_model::actions::actions_for(picture, subject, lang.internal())
    }

    pub fn break_menu(picture: &Picture, lang: Lang) -> Vec<MenuGroup> {
        orrery_ui_model::actions::break_menu(picture, lang.internal())
    }
}

pub mod announce {
    use orrery_view::pod::PodView;

    use super::i18n::Lang;

    pub use orrery_ui_model::announce::*;

    pub fn pods_sentence<'a>(pods: impl Iterator<Item = &'a PodView>, lang: Lang) -> String {
        orrery_ui_model::announce::pods_sentence(pods, lang.internal())
    }
}

pub mod i18n {
    pub use orrery_i18n::*;

    pub use crate::compat::lang::Lang;
    pub use orrery_finding_texts::{repair, rules};

    #[deprecated(note = "renamed to `close_up`")]
    pub use orrery_i18n::close_up as component;

    #[deprecated(note = "renamed to `cluster`")]
    pub use orrery_i18n::cluster as stage;
}

pub mod editor {
    pub use orrery_view::editor::*;

    /// Returns the worst severity in `diagnostics` and its count.
    pub fn worst(diagnostics: &[Diagnostic]) -> Option<(Severity, usize)> {
        let worst = diagnostics.iter().map(|it| it.severity).min()?;
        Some((worst, diagnostics.iter().filter(|it| it.severity == worst).count()))
    }
}

pub mod host {
    pub use orrery_protocol::host::*;
    pub use orrery_view::document::Imported;
}

pub mod intent {
    pub use orrery_ui_model::intent::*;
    pub use orrery_view::clock::SeekTo;
}

pub mod lanes;

pub mod overview {
    pub use orrery_ui_model::{overview_paint as paint, overview_table as table};
    pub use orrery_view::overview::*;
}

pub mod panel {
    pub use orrery_i18n::ProblemKind;
    pub use orrery_ui_model::panel::*;
    pub use orrery_view::editor::is_on_machine;
}

use host::Host as _;

/// Implements `Host` for a wrapper by forwarding to its field.
macro_rules! forward_host {
    ($wrapper:ty) => {
        impl $wrapper {
            /// Builds a panel, like the trait's method, in the library's `Lang`.
            pub fn panel(&mut self, topic: &panel::Topic, lang: i18n::Lang) -> panel::Panel {
                self.0.panel(topic, lang.internal())
            }
        }

        impl host::Host for $wrapper {
            fn send(&mut self, intent: intent::Intent) {
                self.0.send(intent);
            }
            fn speed(&self) -> Option<clock::Speed> {
                self.0.speed()
            }
            fn run(&mut self, owed: std::time::Duration) -> host::Slice {
                self.0.run(owed)
            }
            fn changes(&mut self) -> Vec<host::Change> {
                self.0.changes()
            }
            fn suggest(&self, text: &str, at: editor::Caret) -> Option<editor::Suggestions> {
                self.0.suggest(text, at)
            }
            fn logs(&self, subject: &subject::Subject) -> String {
                self.0.logs(subject)
            }
            fn panel(&mut self, topic: &panel::Topic, lang: orrery_lang::Lang) -> panel::Panel {
                self.0.panel(topic, lang)
            }
            fn export(&self) -> String {
                self.0.export()
            }
            fn save(
                &self,
                workspace: &document::Workspace,
                open_at: document::OpenAt,
            ) -> document::SavedSession {
                self.0.save(workspace, open_at)
            }
            fn lesson_draft(&self) -> String {
                self.0.lesson_draft()
            }
            fn report(&self) -> String {
                self.0.report()
            }
        }
    };
}

forward_host!(engine::EngineHost);
forward_host!(relay::Relay);

/// The example manifests and lessons.
pub mod library {
    use orrery_view::editor::{ExampleGroup, FileView};

    pub use orrery_view::library::*;

    /// Returns the compiled-in library.
    pub fn built_in() -> Library {
        let bundle = include_str!(concat!(env!("OUT_DIR"), "/examples.txt"));
        Library::parse(bundle).expect("a test parses the same files")
    }

    /// Returns all groups of examples.
    pub fn examples() -> Vec<ExampleGroup> {
        built_in().groups
    }

    /// Returns the groups without lessons.
    pub fn manifests() -> Vec<ExampleGroup> {
        built_in().manifests()
    }

    /// Returns the example file that links refer to as `name`.
    pub fn named(name: &str) -> Option<FileView> {
        built_in().named(name)
    }

    /// Returns the manifest that is open on a first visit.
    pub fn first() -> FileView {
        built_in().first().expect("the library has a manifest")
    }
}

/// The simulated cluster as a `Host`.
pub mod engine {
    /// An `orrery_presenter::Presenter` with the compiled-in library.
    pub struct EngineHost(pub(super) orrery_presenter::Presenter);

    impl EngineHost {
        /// Creates a host for the cluster that `config` describes. The cluster boots first.
        pub fn new(config: orrery_cluster::Config) -> Self {
            let library = super::library::built_in();
            Self(orrery_presenter::Presenter::with_library(config, library))
        }
    }
}

/// The queue in front of an engine that is not ready yet.
pub mod relay {
    /// An `orrery_protocol::relay::Relay` with the compiled-in library.
    pub struct Relay(pub(super) orrery_protocol::relay::Relay);

    impl Relay {
        /// Creates a relay that waits for an engine with this seed.
        pub fn new(seed: u64) -> Self {
            Self(orrery_protocol::relay::Relay::with_library(seed, &super::library::built_in()))
        }

        /// Connects the engine, which then receives the queued intents.
        pub fn connect(&mut self, engine: Box<dyn super::host::Host>) {
            self.0.connect(engine);
        }

        /// Does nothing: `connect` already completes the setup.
        #[deprecated(note = "`connect` is enough")]
        pub fn complete(&mut self) {}
    }
}

// Aliases for the names of earlier releases. A module below shadows the re-exported one.

pub mod clock {
    pub use orrery_view::clock::*;

    #[deprecated(note = "renamed to `StepSize`")]
    pub use orrery_view::clock::StepSize as Grain;
}

#[deprecated(note = "renamed to `close_up`")]
pub use orrery_view::close_up as component;

pub mod float {
    pub use orrery_view::float::*;

    #[deprecated(note = "renamed to `position`")]
    pub use orrery_view::float::position as place;
}

#[deprecated(note = "renamed to `actions`")]
pub mod hands {
    pub use super::actions::*;

    #[deprecated(note = "renamed to `MenuAction`")]
    pub use orrery_ui_model::actions::MenuAction as Act;

    #[deprecated(note = "renamed to `MenuItem`")]
    pub type Hand = MenuItem;

    #[deprecated(note = "renamed to `MenuGroup`")]
    pub type HandGroup = MenuGroup;

    #[deprecated(note = "renamed to `actions_for`")]
    pub use super::actions::actions_for as hands_for;
}

#[deprecated(note = "renamed to `editor`")]
pub mod manuscript {
    pub use super::editor::*;
}

pub mod object;
pub mod pod;

#[deprecated(note = "renamed to `pod_card`")]
pub mod pod_detail {
    pub use orrery_view::pod_card::*;

    #[deprecated(note = "renamed to `PodCardView`")]
    pub type PodDetail = PodCardView;
}

mod raft_terms;

pub mod raft {
    pub use super::raft_terms::{Meaning, MessageField};
    pub use orrery_view::raft::*;

    #[deprecated(note = "renamed to `FollowerProgress`")]
    pub type Known = FollowerProgress;

    #[deprecated(note = "renamed to `SafetyInvariant`")]
    pub use orrery_view::raft::SafetyInvariant as Lamp;

    #[deprecated(note = "renamed to `MemberAction`")]
    pub use orrery_view::raft::MemberAction as MemberDeed;

    #[deprecated(note = "renamed to `MessageAction`")]
    pub use orrery_view::raft::MessageAction as MessageDeed;

    #[deprecated(note = "renamed to `RaftAction`")]
    pub use orrery_view::raft::RaftAction as RaftDeed;

    #[deprecated(note = "renamed to `RaftLogLine`")]
    pub type Saying = RaftLogLine;

    #[deprecated(note = "renamed to `EntryState`")]
    pub use orrery_view::raft::EntryState as Standing;

    #[deprecated(note = "renamed to `SandboxMembers`")]
    pub use orrery_view::raft::SandboxMembers as Troupe;

    #[deprecated(note = "renamed to `StabilityWarning`")]
    pub use orrery_view::raft::StabilityWarning as Unrest;
}

pub mod stage;

pub mod story {
    pub use orrery_view::story::*;

    #[deprecated(note = "renamed to `Explanation`")]
    pub use orrery_view::story::Explanation as Answer;

    #[deprecated(note = "renamed to `TextSpan`")]
    pub use orrery_view::story::TextSpan as Bit;

    #[deprecated(note = "renamed to `ActivityEvent`")]
    pub use orrery_view::story::ActivityEvent as Deed;

    #[deprecated(note = "renamed to `WakeReason`")]
    pub use orrery_view::story::WakeReason as Errand;
}

pub mod subject {
    pub use orrery_view::subject::*;

    #[deprecated(note = "renamed to `Location`")]
    pub use orrery_view::subject::Location as Place;
}

#[deprecated(note = "renamed to `i18n`")]
pub mod words {
    pub use super::i18n::*;
}
