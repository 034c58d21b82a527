//! Validation tests, against responses recorded from real API servers and against our own tables.

mod long;
mod recorded;
mod table;
mod updated;
