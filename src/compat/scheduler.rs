//! kube-scheduler: the queue, the scheduling cycle, the framework and its plugins.

pub use orrery_scheduler::*;

// Aliases for the names of earlier releases. A module below shadows the re-exported one.

pub mod framework {
    pub use orrery_scheduler::framework::*;

    #[deprecated(note = "renamed to `PostFilterContext`")]
    pub use orrery_scheduler::framework::PostFilterContext as Help;
}

pub mod pod {
    pub use orrery_scheduler::pod::*;

    #[deprecated(note = "renamed to `has_same_needs`")]
    pub use orrery_scheduler::pod::has_same_needs as asks_the_same;
}

pub mod queue {
    pub use orrery_scheduler::queue::*;

    #[deprecated(note = "renamed to `SubQueue`")]
    pub use orrery_scheduler::queue::SubQueue as Place;
}
