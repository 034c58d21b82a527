//! SPDY/3 header blocks: name/value pairs, compressed as one zlib stream across all frames.
//!
//! Models section 2.6.10 of the protocol. Invariant: the memory kept per client is bounded.

use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::{
    TINFL_FLAG_HAS_MORE_INPUT, TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF,
};
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};

/// The maximum decompressed size of one header block, in bytes.
const BLOCK_MAX: usize = 64 << 10;
/// The size of the deflate window, in bytes.
const WINDOW: usize = 32 << 10;

/// The first part of the preset zlib dictionary. Each word is stored with a length prefix.
const DICTIONARY_PREFIXED: &str = "options head post put delete trace accept accept-charset accept-encoding \
    accept-language accept-ranges age allow authorization cache-control connection content-base \
    content-encoding content-language content-length content-location content-md5 content-range \
    content-type date etag expect expires from host if-match if-modified-since if-none-match \
    if-range if-unmodified-since last-modified location max-forwards pragma proxy-authenticate \
    proxy-authorization range referer retry-after server te trailer transfer-encoding upgrade \
    user-agent vary via warning www-authenticate method get status 200_OK version HTTP/1.1 url \
    public set-cookie keep-alive origin";
/// The rest of the dictionary, stored as is.
const DICTIONARY_TAIL: &str = "100101201202205206300302303304305306307402405406407408409410411412413414415416\
    417502504505203 Non-Authoritative Information204 No Content301 Moved Permanently400 Bad \
    Request401 Unauthorized403 Forbidden404 Not Found500 Internal Server Error501 Not \
    Implemented503 Service UnavailableJan Feb Mar Apr May Jun Jul Aug Sept Oct Nov Dec 00:00:00 \
    Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMTchunked,text/html,image/png,image/jpg,image/gif,\
    application/xml,application/xhtml+xml,text/plain,text/javascript,publicprivatemax-age=gzip,\
    deflate,sdchcharset=utf-8charset=iso-8859-1,utf-,*,enq=0.";

fn dictionary() -> Vec<u8> {
    let entries = DICTIONARY_PREFIXED.split(' ').map(|entry| entry.replace('_', " "));
    let entries = entries
        .flat_map(|entry| [&(entry.len() as u32).to_be_bytes()[..], entry.as_bytes()].concat());
    entries.chain(DICTIONARY_TAIL.bytes()).collect()
}

/// The header decompressor of one session.
#[derive(Default)]
pub(super) struct HeaderDecoder {
    state: DecompressorOxide,
    /// The dictionary followed by the latest output; empty before the first frame.
    window: Vec<u8>,
}

impl HeaderDecoder {
    /// Decompresses and parses the next header block. Returns `None` if it is invalid.
    pub(super) fn read(&mut self, mut block: &[u8]) -> Option<Vec<(String, String)>> {
        if self.window.is_empty() {
            // The zlib header has two bytes, followed by a four-byte dictionary ID if FDICT is set.
            let has_dictionary = block.get(1)? & 0x20 != 0;
            block = block.get(if has_dictionary { 6 } else { 2 }..)?;
            self.window = dictionary();
        }
        let excess = self.window.len().saturating_sub(WINDOW);
        self.window.drain(..excess);
        let from = self.window.len();
        self.window.resize(from + BLOCK_MAX, 0);
        let flags = TINFL_FLAG_HAS_MORE_INPUT | TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
        let (status, _, len) = decompress(&mut self.state, block, &mut self.window, from, flags);
        self.window.truncate(from + len);
        let is_complete = matches!(status, TINFLStatus::NeedsMoreInput | TINFLStatus::Done);
        is_complete.then(|| parse_pairs(&self.window[from..])).flatten()
    }
}

fn parse_pairs(mut text: &[u8]) -> Option<Vec<(String, String)>> {
    let number = |text: &mut &[u8]| {
        let (number, rest) = text.split_first_chunk::<4>()?;
        *text = rest;
        Some(u32::from_be_bytes(*number) as usize)
    };
    let count = number(&mut text)?;
    let mut string = || {
        let len = number(&mut text)?;
        let (string, rest) = text.split_at_checked(len)?;
        text = rest;
        Some(String::from_utf8_lossy(string).into_owned())
    };
    // The declared count may exceed the actual number of pairs.
    (0..count).map(|_| Some((string()?, string()?))).collect()
}

/// Encodes an empty header block. `is_first` prepends the zlib header.
pub(super) fn empty_block(is_first: bool) -> Vec<u8> {
    let begin: &[u8] = if is_first { &[0x78, 0x01] } else { &[] };
    // A stored block holds the four-byte header count. The empty block after it is a sync flush, so
    // that the reader does not wait for more input.
    [begin, &[0, 4, 0, 0xfb, 0xff, 0, 0, 0, 0], &[0, 0, 0, 0xff, 0xff]].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dictionary_checksum_matches_the_spec() {
        // Clients identify the dictionary by its Adler-32 checksum.
        let (low, high) = dictionary().iter().fold((1_u32, 0_u32), |(low, high), byte| {
            let low = (low + u32::from(*byte)) % 65_521;
            (low, (high + low) % 65_521)
        });
        assert_eq!(high << 16 | low, 0xe3c6_a7c2);
    }

    #[test]
    fn decompression_continues_across_frames() {
        let mut headers = HeaderDecoder::default();
        let block = |first: &[u8], text: &[u8]| {
            let len = text.len() as u16;
            [first, &[0], &len.to_le_bytes(), &(!len).to_le_bytes(), text].concat()
        };
        let port = b"\0\0\0\x01\0\0\0\x04port\0\0\0\x0280";
        let expected = vec![("port".to_owned(), "80".to_owned())];
        let first = block(&[0x78, 0xbb, 0xe3, 0xc6, 0xa7, 0xc2], port);
        assert_eq!(headers.read(&first), Some(expected.clone()));
        assert_eq!(headers.read(&block(&[], port)), Some(expected));
        assert_eq!(headers.read(&empty_block(false)), Some(Vec::new()));
        assert_eq!(headers.read(&block(&[], b"\xff\xff\xff\xff")), None);
        assert_eq!(headers.read(b"\xff"), None);
    }
}
