//! The sentences on proposals and advice.
