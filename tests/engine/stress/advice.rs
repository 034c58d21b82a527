//! Proposals and advice.
