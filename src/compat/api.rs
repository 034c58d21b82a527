//! The Kubernetes API: types, the field table, defaulting, validation, requests and responses.

pub use orrery_api::*;
pub use orrery_cron as cron;
pub use orrery_diff as diff;
pub use orrery_pki::{SigningRequest, certificate, der};
pub use orrery_telemetry::{klog, prometheus};
pub use orrery_validation::{self as validation, defaults, warnings};

// Aliases for the names of earlier releases. A module below shadows the re-exported one.

pub mod budget {
    pub use orrery_api::budget::*;

    #[deprecated(note = "renamed to `set_condition`")]
    pub use orrery_api::budget::set_condition as note;

    #[deprecated(note = "renamed to `update_disruption_allowed_condition`")]
    pub use orrery_api::budget::update_disruption_allowed_condition as note_allowed;
}

pub mod decode {
    pub use orrery_api::decode::*;

    #[deprecated(note = "renamed to `DecodeError`")]
    pub type Mistake = DecodeError;
}

pub mod managed {
    pub use orrery_api::managed::*;

    #[deprecated(note = "renamed to `validation_error`")]
    pub use orrery_api::managed::validation_error as mistakes;
}

pub mod quota {
    use orrery_api::{Object, Quantity, Resource};

    pub use orrery_api::quota::*;

    /// Returns the resource whose objects count towards the quota `name`.
    #[deprecated(note = "use `quota::counts`")]
    pub fn resource_of(name: &str) -> Option<Resource> {
        let counted = Resource::all().find(|resource| counts(*resource, name));
        counted.or_else(|| (!name.starts_with("count/")).then_some(Resource::PODS))
    }

    /// Returns how much of the quota `name` an object uses, or `None` if it uses none.
    #[deprecated(note = "use `quota::usage`")]
    pub fn amount(object: &Object, name: &str) -> Option<Quantity> {
        let usage = usage(object, [name].into_iter(), orrery_sim::Time::default());
        usage.into_iter().next().filter(|amount| *amount != Quantity::default())
    }
}

#[deprecated(note = "renamed to `rbac`")]
pub mod rights {
    pub use orrery_api::rbac::*;
}

pub mod rpc {
    pub use orrery_api::rpc::*;

    #[deprecated(note = "renamed to `ResponseBody`")]
    pub use orrery_api::rpc::ResponseBody as Answer;
}

pub mod volumes {
    pub use orrery_api::volumes::*;

    #[deprecated(note = "renamed to `matches_allowed_topologies`")]
    pub use orrery_api::volumes::matches_allowed_topologies as is_made_for;

    #[deprecated(note = "renamed to `bind_volume_to_claim`")]
    pub use orrery_api::volumes::bind_volume_to_claim as set_aside;
}
