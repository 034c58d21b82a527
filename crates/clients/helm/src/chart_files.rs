//! The files of a chart, from a directory or an archive.
//!
//! Models helm/pkg/chart/loader/archive, pkg/chart/v2/loader/directory.go and pkg/ignore.

use orrery_api::bytes::from_text;
use orrery_api::{Str, quote};
use orrery_cli_runtime::files::Files;
use orrery_sim::Printout;
use orrery_sim::budget::Budget;
use orrery_userland::files::FileKind;
use orrery_userland::{glob, gzip, tar_members};

/// A chart's files, by their path in its directory.
pub(crate) type ChartFiles = Vec<(String, Str)>;

/// The size of the largest file that Helm unpacks.
const FILE_BYTES_MAX: usize = 5 << 20;

fn without_bom(text: &Str) -> Str {
    text.strip_prefix('\u{feff}').map_or_else(|| text.clone(), Str::from)
}

/// Reads a directory, without the files that its `.helmignore` names.
pub(crate) fn read_dir(files: &Files, dir: &str) -> Result<ChartFiles, Printout> {
    let rules = files.get(&format!("{dir}/.helmignore")).map(without_bom).unwrap_or_default();
    let rules = rules.lines().map(str::trim).filter(|it| !it.is_empty() && !it.starts_with('#'));
    let rules: Vec<&str> = rules.chain(["templates/.?*"]).collect();
    if rules.iter().any(|rule| rule.contains("**")) {
        return Err("double-star (**) syntax is not supported".into());
    }
    let is_ignored = |path: &str, is_dir: bool| {
        rules.iter().any(|rule| {
            let is_negated = rule.starts_with('!');
            let rule = rule.trim_start_matches('!');
            let pattern = rule.trim_end_matches('/');
            let name =
                if pattern.contains('/') { path } else { path.rsplit('/').next().unwrap_or(path) };
            let applies = is_dir || !rule.ends_with('/');
            is_negated != (applies && glob::matches(pattern.trim_start_matches('/'), name))
        })
    };
    let all = files.read_through_links(dir).map_err(|link| {
        format!("error evaluating symlink {link}: no such file or directory, or too many links")
    })?;
    let kept = all.into_iter().filter(|(path, _)| {
        !is_ignored(path, false)
            && !path.match_indices('/').any(|(at, _)| is_ignored(&path[..at], true))
    });
    Ok(kept.map(|(path, text)| (path, without_bom(&text))).collect())
}

/// Reads a gzipped tar archive, whose only top directory is the chart's. All archives of a chart
/// share one `budget`.
pub(crate) fn read_archive(archive: &str, budget: &mut Budget) -> Result<ChartFiles, Printout> {
    let bytes = from_text(archive);
    if !bytes.starts_with(&[0x1f, 0x8b]) {
        return Err("gzip: invalid header".into());
    }
    let unpacked = gzip::decompress(&bytes)?;
    budget.allocate(unpacked.len())?;
    let mut all = ChartFiles::new();
    for (name, _, kind) in tar_members(&unpacked).ok_or("unexpected EOF")? {
        let FileKind::Text(text) = kind else { continue };
        if orrery_api::bytes::len(&text) > FILE_BYTES_MAX {
            return Err(format!(
                "decompressed chart file {} is larger than the maximum file size {FILE_BYTES_MAX}",
                quote(&name)
            )
            .into());
        }
        if let Some((_, path)) = name.replace('\\', "/").split_once('/') {
            all.push((path.to_owned(), without_bom(&text)));
        }
    }
    if all.is_empty() { Err("no files in chart archive".into()) } else { Ok(all) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::chart::Chart;

    /// Packs a chart whose `Chart.yaml` has `size` bytes.
    fn archive(size: usize) -> Str {
        let mut tar = format!("{:\0<124}{size:\0<388o}", "a/Chart.yaml").into_bytes();
        tar.extend(b"{name: a, version: 1}");
        tar.resize(512 + size, b' ');
        orrery_api::bytes::to_text(&gzip::compress(&tar)).into()
    }

    #[test]
    fn archives_share_one_budget() {
        let load = |count| {
            let mut budget = Budget::default();
            budget.allocate(orrery_sim::budget::BYTES_MAX - 2048).unwrap();
            let mut files = vec![("Chart.yaml".into(), "{name: b, version: 1}".into())];
            files.extend((0..count).map(|at| (format!("charts/{at}.tgz"), archive(512))));
            Chart::load(files, &mut budget).map(|chart| chart.subcharts.len())
        };
        assert_eq!(load(2), Ok(2));
        assert!(load(3).unwrap_err().as_str().ends_with("more than 32 MiB of data"));
    }

    #[test]
    fn a_packed_file_has_at_most_5_mib() {
        let error = read_archive(&archive(FILE_BYTES_MAX + 1), &mut Budget::default()).unwrap_err();
        assert!(error.as_str().ends_with("larger than the maximum file size 5242880"));
    }
}
