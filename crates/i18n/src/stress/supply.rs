//! The sentences on what the test supplies.
