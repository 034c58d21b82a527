//! Validation tests, against responses recorded from real API servers and against our own tables.

mod long_lists;
mod recorded;
mod recorded_updates;
mod table;
