//! The gzip file format (RFC 1952).

use miniz_oxide::deflate::core::{
    CompressorOxide, TDEFLFlush, compress_to_output, create_comp_flags_from_zip_params,
};
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};
use orrery_sim::budget::{BYTES_MAX, Exceeded};

/// The first bytes of every gzip file.
pub const MAGIC: [u8; 2] = [0x1f, 0x8b];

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

/// Decompresses a file of one member. An error has the message of GNU gzip.
pub fn decompress(file: &[u8]) -> Result<Vec<u8>, String> {
    if !file.starts_with(&MAGIC) && !file.is_empty() {
        return Err("not in gzip format".into());
    }
    let (body, trailer) = split(file).ok_or("unexpected end of file")?;
    match decompress_to_vec_with_limit(body, BYTES_MAX) {
        Ok(data) if trailer.starts_with(&crc32(&data).to_le_bytes()) => Ok(data),
        Ok(_) => Err("invalid compressed data--crc error".into()),
        Err(error) if error.status == TINFLStatus::HasMoreOutput => {
            Err(Exceeded::Bytes.to_string())
        }
        Err(_) => Err("invalid compressed data--format violated".into()),
    }
}

/// Skips the header. Returns the compressed data and the trailer.
fn split(file: &[u8]) -> Option<(&[u8], &[u8])> {
    const HEADER_CRC: u8 = 2;
    const EXTRA: u8 = 4;
    const NAME: u8 = 8;
    const COMMENT: u8 = 16;
    let (flags, mut rest) = (*file.get(3)?, file.get(10..)?);
    if flags & EXTRA != 0 {
        rest = rest.get(2 + usize::from(u16::from_le_bytes(*rest.first_chunk()?))..)?;
    }
    for _ in 0..(flags & (NAME | COMMENT)).count_ones() {
        rest = &rest[rest.iter().position(|byte| *byte == 0)? + 1..];
    }
    rest = rest.get(if flags & HEADER_CRC != 0 { 2 } else { 0 }..)?;
    rest.split_at_checked(rest.len().checked_sub(8)?)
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
