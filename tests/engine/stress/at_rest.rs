//! What fails before any disruption.
