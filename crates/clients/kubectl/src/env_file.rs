//! Env files, as `--from-env-file` and kustomize's `envs` read them.
//!
//! Models kubectl/pkg/cmd/util/env_file.go.

use orrery_api::bytes::{self, escaped_byte};

/// A line that is not UTF-8.
pub(crate) struct InvalidLine<'a> {
    /// Its number, from 1.
    pub number: usize,
    pub text: &'a str,
}

impl InvalidLine<'_> {
    /// Returns its bytes as Go prints them, such as `[65 61 199]`.
    pub(crate) fn bytes(&self) -> String {
        format!("{:?}", bytes::from_text(self.text)).replace(',', "")
    }
}

/// Returns the keys and values of a file.
pub(crate) fn pairs(text: &str) -> Result<Vec<(&str, &str)>, InvalidLine<'_>> {
    let mut all = Vec::new();
    for (line, number) in text.split('\n').zip(1..) {
        let line = line.strip_suffix('\r').unwrap_or(line);
        if bytes::canonical(line).contains(|c| escaped_byte(c).is_some()) {
            return Err(InvalidLine { number, text: line });
        }
        let line =
            line.strip_prefix('\u{feff}').filter(|_| number == 1).unwrap_or(line).trim_start();
        if !line.is_empty() && !line.starts_with('#') {
            all.push(line.split_once('=').unwrap_or((line, "")));
        }
    }
    Ok(all)
}
