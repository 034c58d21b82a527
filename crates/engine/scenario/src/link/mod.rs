//! Share links: encodes a script as a URL fragment, so that a link is self-contained.
//!
//! The format is `s1.` followed by unpadded base64url of the UTF-8 script, compressed with raw
//! deflate (RFC 1951) and `dictionary.txt` as a preset dictionary: back-references before the start
//! of the data point into the end of that file. Human-readable links use `yaml=` with a
//! percent-encoded manifest, `lesson=` with a lesson, or `example=` with the name of an example.
//!
//! Invariant: every later version can read a link. The dictionary therefore never changes; a new
//! one needs a new format, `s2.`.

use miniz_oxide::deflate::core::{
    CompressorOxide, TDEFLFlush, TDEFLStatus, compress_to_output, create_comp_flags_from_zip_params,
};
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};

use orrery_api::base64;

/// The preset dictionary: text common in scripts, with the most frequent last.
const DICTIONARY: &[u8] = include_bytes!("dictionary.txt");
/// The prefix of the current format.
const FORMAT_PREFIX: &str = "s1.";
/// Maximum size of a decoded script, in bytes.
pub const TEXT_MAX: usize = 8 << 20;
/// Size in bytes below which two compression strategies are tried and the shorter result is kept.
const SHORT: usize = 16 << 10;
/// Size in bytes above which a faster compression level is used.
const LONG: usize = 128 << 10;

/// A decoded link.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DecodedLink {
    /// The script, or as much of it as could be decoded.
    pub text: String,
    /// Whether the script is complete.
    pub is_whole: bool,
}

/// An error in decoding a link.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Unreadable {
    /// The link has this format, which only newer versions support.
    Newer(String),
    /// The text is not a link, or nothing could be decoded.
    Damaged,
    /// The script exceeds [`TEXT_MAX`].
    TooLong,
}

impl std::fmt::Display for Unreadable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Newer(format) => {
                write!(f, "this link has the format {format} of a newer version")
            }
            Self::Damaged => f.write_str("this is not a link, or it is damaged"),
            Self::TooLong => f.write_str("the script in this link exceeds the size limit"),
        }
    }
}

impl std::error::Error for Unreadable {}

/// Encodes a script as a URL fragment, without `#`.
pub fn write(script: &str) -> String {
    const DEFAULT_STRATEGY: i32 = 0;
    const FIXED_STRATEGY: i32 = 4;
    let default = deflated(script.as_bytes(), DEFAULT_STRATEGY);
    let fixed = (script.len() < SHORT).then(|| deflated(script.as_bytes(), FIXED_STRATEGY));
    let shorter = fixed.filter(|fixed| fixed.len() < default.len()).unwrap_or(default);
    FORMAT_PREFIX.to_owned() + &base64::encode_url(&shorter)
}

/// Decodes a URL fragment.
pub fn read(hash: &str) -> Result<DecodedLink, Unreadable> {
    let hash = hash.trim().trim_start_matches('#');
    let Some(data) = hash.strip_prefix(FORMAT_PREFIX) else {
        let version = hash.split_once('.').map(|(version, _)| version);
        let number = version.and_then(|version| version.strip_prefix('s')).unwrap_or_default();
        let is_newer =
            (1..=3).contains(&number.len()) && number.bytes().all(|b| b.is_ascii_digit());
        let newer = || Unreadable::Newer(format!("s{number}"));
        return Err(if is_newer { newer() } else { Unreadable::Damaged });
    };
    // The stream marks its own end, so text after the link, such as `)`, is ignored.
    let bytes = decoded(data);
    let (mut text, stream_ended) = inflated(&bytes)?;
    let valid = std::str::from_utf8(&text).map_or_else(|error| error.valid_up_to(), str::len);
    let is_complete = stream_ended && valid == text.len();
    text.truncate(valid);
    match String::from_utf8(text) {
        Ok(text) if is_complete || !text.is_empty() => {
            Ok(DecodedLink { text, is_whole: is_complete })
        }
        _ => Err(Unreadable::Damaged),
    }
}

/// Compresses `data` with the preset dictionary, by compressing the dictionary first and discarding
/// that output.
fn deflated(data: &[u8], strategy: i32) -> Vec<u8> {
    const RAW: i32 = -15;
    let level = if data.len() > LONG { 3 } else { 9 };
    let mut state = CompressorOxide::new(create_comp_flags_from_zip_params(level, RAW, strategy));
    let mut out = Vec::new();
    let (status, _) = compress_to_output(&mut state, DICTIONARY, TDEFLFlush::Sync, |_| true);
    debug_assert_eq!(status, TDEFLStatus::Okay);
    let (status, _) = compress_to_output(&mut state, data, TDEFLFlush::Finish, |part| {
        out.extend_from_slice(part);
        true
    });
    debug_assert_eq!(status, TDEFLStatus::Done);
    out
}

/// Decompresses as much of `data` as possible, and returns whether the stream was complete.
fn inflated(data: &[u8]) -> Result<(Vec<u8>, bool), Unreadable> {
    let mut state = DecompressorOxide::new();
    let mut out = DICTIONARY.to_vec();
    let mut read = 0;
    let mut written = DICTIONARY.len();
    loop {
        out.resize((out.len() * 2).min(DICTIONARY.len() + TEXT_MAX), 0);
        let flags = TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
        let (status, more, new) = decompress(&mut state, &data[read..], &mut out, written, flags);
        (read, written) = (read + more, written + new);
        if status == TINFLStatus::HasMoreOutput {
            if written >= DICTIONARY.len() + TEXT_MAX {
                return Err(Unreadable::TooLong);
            }
            continue;
        }
        out.truncate(written);
        return Ok((out.split_off(DICTIONARY.len()), status == TINFLStatus::Done));
    }
}

/// Decodes base64url up to the first invalid character.
fn decoded(text: &str) -> Vec<u8> {
    let is_base64 = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    let end = text.find(|c| !is_base64(c)).unwrap_or(text.len());
    // A single trailing character does not encode a byte.
    let usable = if end % 4 == 1 { end - 1 } else { end };
    base64::decode_url(&text[..usable]).unwrap_or_default()
}

#[cfg(test)]
mod tests;
