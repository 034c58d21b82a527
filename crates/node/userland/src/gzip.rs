//! The gzip file format (RFC 1952).

use miniz_oxide::deflate::core::{
    CompressorOxide, TDEFLFlush, compress_to_output, create_comp_flags_from_zip_params,
};
use miniz_oxide::inflate::stream::{InflateState, inflate};
use miniz_oxide::{DataFormat, MZError, MZFlush, MZStatus};
use orrery_sim::Printout;
use orrery_sim::budget::{BYTES_MAX, Exceeded};

/// The first bytes of every gzip file.
pub const MAGIC: [u8; 2] = [0x1f, 0x8b];
const TRUNCATED: &str = "unexpected end of file";

fn crc32(data: &[u8]) -> u32 {
    let shift = |crc: u32, _| crc >> 1 ^ if crc & 1 == 1 { 0xedb8_8320 } else { 0 };
    !data.iter().fold(u32::MAX, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), shift))
}

/// Compresses data, without a name or time in the header.
pub fn compress(data: &[u8]) -> Vec<u8> {
    let mut out = [&MAGIC[..], &[8, 0, 0, 0, 0, 0, 0, 3]].concat();
    let mut state = CompressorOxide::new(create_comp_flags_from_zip_params(6, -15, 0));
    compress_to_output(&mut state, data, TDEFLFlush::Finish, |part| {
        out.extend_from_slice(part);
        true
    });
    out.extend([crc32(data), data.len() as u32].map(u32::to_le_bytes).concat());
    out
}

/// Decompresses all members of a file. An error has the message of GNU gzip.
pub fn decompress(mut file: &[u8]) -> Result<Vec<u8>, Printout> {
    if !file.starts_with(&MAGIC) && !file.is_empty() {
        return Err("not in gzip format".into());
    }
    let mut data = Vec::new();
    let mut state = InflateState::new_boxed(DataFormat::Raw);
    loop {
        let start = data.len();
        state.reset(DataFormat::Raw);
        let rest = inflate_member(skip_header(file).ok_or(TRUNCATED)?, &mut state, &mut data)?;
        let (trailer, rest) = rest.split_at_checked(8).ok_or(TRUNCATED)?;
        if !trailer.starts_with(&crc32(&data[start..]).to_le_bytes()) {
            return Err("invalid compressed data--crc error".into());
        }
        // gzip ignores what follows the last member.
        if !rest.starts_with(&MAGIC) {
            return Ok(data);
        }
        file = rest;
    }
}

/// Appends the data of one member to `data`, and returns what follows it.
fn inflate_member<'a>(
    mut body: &'a [u8],
    state: &mut InflateState,
    data: &mut Vec<u8>,
) -> Result<&'a [u8], Printout> {
    let mut buffer = [0; 4096];
    while data.len() <= BYTES_MAX {
        let result = inflate(state, body, &mut buffer, MZFlush::None);
        data.extend(&buffer[..result.bytes_written]);
        body = &body[result.bytes_consumed..];
        match result.status {
            Ok(MZStatus::StreamEnd) => return Ok(body),
            Ok(_) if result.bytes_written + result.bytes_consumed > 0 => {}
            Ok(_) | Err(MZError::Buf) => return Err(TRUNCATED.into()),
            Err(_) => return Err("invalid compressed data--format violated".into()),
        }
    }
    Err(Exceeded::Bytes.printout())
}

/// Returns what follows the header of a member.
fn skip_header(file: &[u8]) -> Option<&[u8]> {
    const HEADER_CRC: u8 = 2;
    const EXTRA: u8 = 4;
    const NAME: u8 = 8;
    const COMMENT: u8 = 16;
    let flags = *file.get(3)?;
    let mut rest = file.get(10..)?;
    if flags & EXTRA != 0 {
        rest = rest.get(2 + usize::from(u16::from_le_bytes(*rest.first_chunk()?))..)?;
    }
    for _ in 0..(flags & (NAME | COMMENT)).count_ones() {
        rest = &rest[rest.iter().position(|byte| *byte == 0)? + 1..];
    }
    rest.get(if flags & HEADER_CRC != 0 { 2 } else { 0 }..)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_of_gnu_gzip_are_read_and_damage_is_found() {
        let file = orrery_api::base64::decode("H4sIAAAAAAAAA0tMSuYCAE6BiEcEAAAA").unwrap();
        assert_eq!(decompress(&file).unwrap(), b"abc\n");
        assert_eq!(decompress(&compress(&file)).unwrap(), file);
        assert!((0..file.len()).all(|len| decompress(&file[..len]).is_err()));
    }
}
