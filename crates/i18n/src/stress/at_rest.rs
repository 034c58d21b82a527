//! The sentences on what fails before any disruption.
