//! Facts of programs: what `images/programs.txt` knows of them, and what a profile can say instead.

use std::sync::LazyLock;

use crate::behavior::Origin;
use crate::records::{self, Record};
use crate::{Image, Reference};
use orrery_api::types::Container;
use orrery_api::{Str, Value};

const TEXT: &str = include_str!("images/programs.txt");
/// The publishers that any record covers.
const PUBLISHERS: [&str; 3] = ["library", "bitnami", "bitnamilegacy"];

static RECORDS: LazyLock<Vec<Record>> = LazyLock::new(|| records::parse(TEXT));

/// Something that holds of a program or does not. `Behavior::has` resolves it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Property {
    /// A second copy would not have its data.
    KeepsData,
    /// It runs until it is stopped, and so keeps a Job from ending.
    NeverExits,
    /// It works only while more than half of its replicas do.
    NeedsMajority,
    /// People or other programs wait for its answers.
    ServesUsers,
    /// It passes requests on, and keeps nothing.
    Forwards,
    /// It is a database, which calls no address of its variables.
    Database,
    /// It resolves the names that match no Service outside the cluster, as by a search domain.
    ResolvesOutside,
}

impl Property {
    pub const ALL: [Self; 7] = [
        Self::KeepsData,
        Self::NeverExits,
        Self::NeedsMajority,
        Self::ServesUsers,
        Self::Forwards,
        Self::Database,
        Self::ResolvesOutside,
    ];

    /// Returns its key in a profile and in the catalog.
    pub const fn key(self) -> &'static str {
        match self {
            Self::KeepsData => "keeps-data",
            Self::NeverExits => "never-exits",
            Self::NeedsMajority => "needs-majority",
            Self::ServesUsers => "serves-users",
            Self::Forwards => "forwards",
            Self::Database => "database",
            Self::ResolvesOutside => "resolves-outside",
        }
    }
}

/// The catalog's record of the program that an image is named after.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct KnownProgram {
    record: &'static Record,
    /// False if only the image's name suggests the program.
    is_certain: bool,
}

impl KnownProgram {
    pub fn of(image: &str) -> Option<Self> {
        let reference = Reference::parse(image).ok()?;
        let mut parts = reference.path.rsplit('/');
        let name = parts.next()?;
        let record = &RECORDS[RECORDS.binary_search_by(|it| it.name.cmp(name)).ok()?];
        let is_certain = match parts.next() {
            Some(it) => it == name || PUBLISHERS.contains(&it) || record.list("from").contains(&it),
            None => Image::of(&reference).is_some(),
        };
        Some(Self { record, is_certain })
    }

    pub fn origin(self) -> Origin {
        if self.is_certain { Origin::Catalog } else { Origin::Assumption }
    }

    /// Returns the items of one of its fields, such as `delay-setting`.
    pub fn list(self, field: &str) -> &'static [&'static str] {
        self.record.list(field)
    }

    /// Returns whether it has a property, when it runs as this container.
    pub(crate) fn has(self, property: Property, container: &Container) -> bool {
        let env = container.other("env").map_or(&[][..], Value::items);
        let is_mentioned = |wanted: &&str| {
            let arguments = container.command.iter().chain(container.args.iter()).map(Str::as_str);
            let variables = env.iter().flat_map(|it| [it.at("name").text(), it.at("value").text()]);
            arguments.chain(variables).any(|it| it.to_ascii_lowercase().contains(wanted))
        };
        let conditions = self.list(property.key());
        self.record.has(property.key())
            && conditions.iter().filter(|it| !it.is_empty()).all(is_mentioned)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::behavior::Behavior;
    use crate::profile::Profiles;
    use orrery_api::Codec;
    use orrery_api::types::{ObjectMeta, PodSpec};

    fn origin(container: &str, property: Property, profile: &str) -> Option<Origin> {
        let pod = format!("containers: [{{name: a, {container}}}]");
        let pod = PodSpec::load(&orrery_manifest::read(&pod).0[0].value);
        let mut profiles = Profiles::default();
        let header = "apiVersion: orrery.sim/v1\nkind: ImageProfile\nimages";
        profiles.load("p", &format!("{header}: [{profile}]")).unwrap();
        Behavior::of(&pod.containers[0], &pod, &ObjectMeta::default(), &profiles).has(property)
    }

    #[test]
    fn the_table_is_well_formed() {
        records::assert_well_formed(TEXT);
    }

    #[test]
    fn a_namesake_is_only_assumed_to_be_the_program() {
        for (image, expected) in [
            ("redis", Some(Origin::Catalog)),
            ("bitnami/redis", Some(Origin::Catalog)),
            ("quay.io/prometheus/pushgateway", Some(Origin::Catalog)),
            ("acme/redis", Some(Origin::Assumption)),
            ("acme/redis-browser", None),
        ] {
            assert_eq!(origin(&format!("image: {image}"), Property::KeepsData, ""), expected);
        }
    }

    #[test]
    fn a_property_may_depend_on_the_arguments() {
        let votes = |container| origin(container, Property::NeedsMajority, "").is_some();
        assert!(votes("image: mongo, args: [--replSet, rs0]"));
        assert!(!votes("image: mongo"));
    }

    #[test]
    fn a_profile_wins_over_the_catalog() {
        let denial = "{image: redis, keeps-data: false}";
        assert_eq!(origin("image: redis", Property::KeepsData, denial), None);
        let claim = "{image: acme/shop, never-exits: true}";
        let found = origin("image: acme/shop", Property::NeverExits, claim);
        assert_eq!(found, Some(Origin::Profile { file: "p".into(), line: 3 }));
    }
}
