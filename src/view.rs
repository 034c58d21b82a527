//! The page's view models, and the engine that fills them.
//!
//! The page downloads its examples. Native programs cannot, so the items here use a compiled-in
//! copy of `examples/`.

pub use orrery_view::*;

/// Implements `Host` for a wrapper by forwarding to its field.
macro_rules! forward_host {
    ($wrapper:ty) => {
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
            fn suggest(
                &self,
                text: &str,
                at: manuscript::Caret,
            ) -> Option<manuscript::Suggestions> {
                self.0.suggest(text, at)
            }
            fn logs(&self, subject: &subject::Subject) -> String {
                self.0.logs(subject)
            }
            fn sheet(&mut self, topic: &sheet::Topic, lang: words::Lang) -> sheet::Sheet {
                self.0.sheet(topic, lang)
            }
            fn export(&self) -> String {
                self.0.export()
            }
            fn keep(&self, desk: &document::Desk, stand: document::Stand) -> document::Kept {
                self.0.keep(desk, stand)
            }
            fn told(&self) -> String {
                self.0.told()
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
    use orrery_view::manuscript::{ExampleGroup, FileView};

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
    /// An `orrery_host::EngineHost` with the compiled-in library.
    pub struct EngineHost(pub(super) orrery_host::EngineHost);

    impl EngineHost {
        /// Creates a host for the cluster that `config` describes. The cluster boots first.
        pub fn new(config: orrery_cluster::Config) -> Self {
            Self(orrery_host::EngineHost::with_library(config, super::library::built_in()))
        }
    }
}

/// The queue in front of an engine that is not ready yet.
pub mod relay {
    /// An `orrery_view::relay::Relay` with the compiled-in library.
    pub struct Relay(pub(super) orrery_view::relay::Relay);

    impl Relay {
        /// Creates a relay that waits for an engine with this seed.
        pub fn new(seed: u64) -> Self {
            Self(orrery_view::relay::Relay::with_library(seed, &super::library::built_in()))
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
