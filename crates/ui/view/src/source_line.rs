//! A line of one of the user's files, as a panel quotes it.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::subject::ObjectId;

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SourceLine {
    pub file: SmolStr,
    /// The object whose manifest has the line.
    pub object: ObjectId,
    /// The line's number, from 1.
    pub number: u32,
    /// The line without its indentation, and without any value of a Secret.
    pub text: String,
}
