//! Scripts as the hash of an address, so that a link holds all there is to see.
//!
//! `s1.` and then, in the alphabet of base64url without padding, the script as UTF-8, compressed as
//! RFC 1951 has it (raw deflate) behind the text of `dictionary.txt`: what the compressed data
//! points back to before its own start is the end of that text. Links with a manifest in plain
//! sight are `yaml=` and the manifest as in an address, or `example=` and the name of an example.
//!
//! Invariant: a link is read by every later version. So the dictionary never changes; another one
//! would be another form, `s2.`.

use miniz_oxide::deflate::core::{
    CompressorOxide, TDEFLFlush, TDEFLStatus, compress_to_output, create_comp_flags_from_zip_params,
};
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};

use orrery_api::base64;

/// Texts that most scripts have something of, the likeliest last.
const DICTIONARY: &[u8] = include_bytes!("dictionary.txt");
/// The form that is written.
const FORM: &str = "s1.";
/// How long a script may be that comes out of a link.
pub const TEXT_MAX: usize = 8 << 20;
/// Up to this length no effort is spared: the shorter of two ways to compress is looked for.
const SHORT: usize = 16 << 10;
/// Beyond this length it must be quick.
const LONG: usize = 128 << 10;

/// What was read of a link.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Read {
    /// The script, as far as it is there.
    pub text: String,
    /// Whether that is all of it.
    pub is_whole: bool,
}

/// Why a link cannot be read.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Unreadable {
    /// It is in a form that only newer versions know, of this name.
    Newer(String),
    /// It is no link, or nothing can be made out.
    Damaged,
    /// There is more in it than a script may have.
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

/// Writes a script as the hash of an address, without `#`.
pub fn write(script: &str) -> String {
    const USUAL: i32 = 0;
    const FIXED: i32 = 4;
    let usual = deflated(script.as_bytes(), USUAL);
    let fixed = (script.len() < SHORT).then(|| deflated(script.as_bytes(), FIXED));
    let shorter = fixed.filter(|fixed| fixed.len() < usual.len()).unwrap_or(usual);
    FORM.to_owned() + &base64::encode_url(&shorter)
}

/// Reads the hash of an address.
pub fn read(hash: &str) -> Result<Read, Unreadable> {
    let hash = hash.trim().trim_start_matches('#');
    let Some(data) = hash.strip_prefix(FORM) else {
        let form = hash.split_once('.').map(|(form, _)| form);
        let number = form.and_then(|form| form.strip_prefix('s')).unwrap_or_default();
        let is_newer =
            (1..=3).contains(&number.len()) && number.bytes().all(|b| b.is_ascii_digit());
        let newer = || Unreadable::Newer(format!("s{number}"));
        return Err(if is_newer { newer() } else { Unreadable::Damaged });
    };
    let (bytes, is_whole) = decoded(data);
    let (mut text, ends) = inflated(&bytes)?;
    let valid = std::str::from_utf8(&text).map_or_else(|error| error.valid_up_to(), str::len);
    let is_whole = ends && is_whole && valid == text.len();
    text.truncate(valid);
    match String::from_utf8(text) {
        Ok(text) if is_whole || !text.is_empty() => Ok(Read { text, is_whole }),
        _ => Err(Unreadable::Damaged),
    }
}

/// Compresses `data` behind the dictionary: the dictionary goes first, and what it comes to is left
/// away.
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

/// What `data` holds, as far as it can be read, and whether that is all.
fn inflated(data: &[u8]) -> Result<(Vec<u8>, bool), Unreadable> {
    let mut state = DecompressorOxide::new();
    let mut out = DICTIONARY.to_vec();
    let (mut read, mut written) = (0, DICTIONARY.len());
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

/// The bytes of a text up to the first character that has no place in it, and whether there is
/// none.
fn decoded(text: &str) -> (Vec<u8>, bool) {
    let text = text.trim_end_matches('=');
    let is_letter = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    let end = text.find(|c| !is_letter(c)).unwrap_or(text.len());
    // A single letter of a group says nothing.
    let whole = if end % 4 == 1 { end - 1 } else { end };
    (base64::decode_url(&text[..whole]).unwrap_or_default(), whole == text.len())
}

#[cfg(test)]
mod tests;
