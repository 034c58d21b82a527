//! `compress FILE...`: writes `FILE.br` next to each file and prints its sizes.
//!
//! Each output line has the raw, brotli and gzip size of one file. Servers can send the brotli
//! files unchanged. This is a separate package so that `cargo xtask` compiles quickly.

use std::fs;
use std::io::{self, Write};
use std::path::Path;
use std::process::ExitCode;

use brotli::enc::BrotliEncoderParams;
use brotli::enc::backward_references::BrotliEncoderMode;

/// The default level of gzip, which hosts such as GitHub Pages use.
const GZIP_LEVEL: u8 = 6;
/// The header and trailer that gzip puts around a deflate stream.
const GZIP_FRAME_BYTES: usize = 18;

fn main() -> ExitCode {
    for file in std::env::args_os().skip(1) {
        if let Err(error) = compress(Path::new(&file)) {
            eprintln!("error: {}: {error}", file.display());
            return ExitCode::FAILURE;
        }
    }
    ExitCode::SUCCESS
}

fn compress(file: &Path) -> io::Result<()> {
    let raw = fs::read(file)?;
    // Quality 11 of 11, and the largest window that browsers accept.
    let mut params = BrotliEncoderParams { quality: 11, lgwin: 24, ..Default::default() };
    if file.extension().is_some_and(|extension| extension == "wasm") {
        // Much of a module is valid UTF-8, so brotli would choose the context model for text.
        params.mode = BrotliEncoderMode::BROTLI_FORCE_MSB_PRIOR;
    }
    let mut writer = brotli::CompressorWriter::with_params(Vec::new(), 1 << 16, &params);
    writer.write_all(&raw)?;
    let brotli = writer.into_inner();
    let mut name = file.as_os_str().to_owned();
    name.push(".br");
    fs::write(name, &brotli)?;
    let gzip = miniz_oxide::deflate::compress_to_vec(&raw, GZIP_LEVEL).len() + GZIP_FRAME_BYTES;
    println!("{} {} {gzip}", raw.len(), brotli.len());
    Ok(())
}
