//! apt's repositories: `apt-get update`, and the tools that add a source or its signing key.
//!
//! A signing key is any file that names its owner, as the downloaded ones do.

use crate::manifest::read_text_files;
use crate::packages::{DOCKER_URL, KUBERNETES_SIGNER, KUBERNETES_URL, LISTS, RELEASES, list_path};
use crate::tools::kubeadm::shell_quote;
use crate::tools::{Effect, MachineContext, ToolResult};
use orrery_sim::{Duration, Printout, declined};
use orrery_userland::Stream;
use orrery_userland::files::Entry;
use orrery_userland::getopt::Args;

const SOURCES_DIR: &str = "/etc/apt/sources.list.d";
/// The directory of the keys that apt trusts for every repository.
const TRUSTED_DIR: &str = "/etc/apt/trusted.gpg.d";
const NO_KEY: &str = "gpg: no valid OpenPGP data found.";

/// An entry of a source list.
struct Source {
    url: String,
    suite: String,
    /// The path of the signing key; empty for the keys in `TRUSTED_DIR`.
    key: String,
}

/// Parses a line such as `deb [signed-by=KEY] URL SUITE`.
fn parse_line(line: &str) -> Option<Source> {
    let rest = line.trim().strip_prefix("deb ")?.trim_start();
    let (options, rest) =
        rest.strip_prefix('[').map_or(Some(("", rest)), |it| it.split_once(']'))?;
    let key = options.split(' ').find_map(|it| it.strip_prefix("signed-by=")).unwrap_or_default();
    let mut words = rest.split_whitespace().map(str::to_owned);
    Some(Source { url: words.next()?, suite: words.next()?, key: key.to_owned() })
}

/// Parses a stanza of a `.sources` file.
fn parse_stanza(text: &str) -> Option<Source> {
    let field = |name| text.lines().find_map(|it| Some(it.strip_prefix(name)?.trim().to_owned()));
    let key = field("Signed-By:").unwrap_or_default();
    Some(Source { url: field("URIs:")?, suite: field("Suites:")?, key })
}

/// Reads all sources, or returns apt's error for a malformed line.
fn read(ctx: &MachineContext<'_>) -> Result<Vec<Source>, String> {
    let main = ctx.read("/etc/apt/sources.list").map(|it| ("/etc/apt/sources.list".to_owned(), it));
    let others = read_text_files(SOURCES_DIR, ctx.files).into_iter();
    let others = others.map(|(name, text, _)| (format!("{SOURCES_DIR}/{name}"), text));
    let mut all = Vec::new();
    for (path, text) in main.into_iter().chain(others) {
        if path.ends_with(".sources") {
            all.extend(text.split("\n\n").filter_map(parse_stanza));
        }
        for (line, number) in text.lines().zip(1..).filter(|_| path.ends_with(".list")) {
            let line = line.trim();
            if !line.is_empty() && !line.starts_with('#') && !line.starts_with("deb-src ") {
                all.push(parse_line(line).ok_or_else(|| {
                    format!(
                        "E: Malformed entry {number} in list file {path} (URI)\nE: The list of \
                         sources could not be read.\n"
                    )
                })?);
            }
        }
    }
    Ok(all)
}

/// Returns apt's error if it cannot fetch or verify a repository's package list.
fn fetch_error(source: &Source, ctx: &MachineContext<'_>) -> Option<Printout> {
    let url = source.url.trim_end_matches('/');
    let suite = source.suite.trim_end_matches('/');
    let minor = url.strip_prefix(KUBERNETES_URL).and_then(|it| it.strip_suffix("/deb"));
    let is_gone = url.contains("apt.kubernetes.io") || url.contains("packages.cloud.google.com");
    let (signer, key_id) = match minor {
        _ if url.ends_with("debian.org/debian") => return None,
        Some(minor) if RELEASES.iter().any(|it| it.0 == minor) => {
            (KUBERNETES_SIGNER, "234654DA9A296436")
        }
        None if url == DOCKER_URL && suite == "bookworm" => ("docker.com", "7EA0A9C3F273FCD8"),
        None if is_gone || url.contains("docker.com/linux/ubuntu") && suite == "bookworm" => {
            return Some(
                format!(
                    "E: The repository '{url} {suite} Release' does not have a Release file.\n"
                )
                .into(),
            );
        }
        _ => {
            return Some(declined!(
                "E: The repository '{url}' is not simulated. The machine runs Debian 12, and \
                 pkgs.k8s.io has v{} to v{}.\n",
                RELEASES[0].0,
                RELEASES[2].0
            ));
        }
    };
    let is_signed = match source.key.as_str() {
        "" => read_text_files(TRUSTED_DIR, ctx.files).iter().any(|it| it.1.contains(signer)),
        path => ctx.read(path).is_some_and(|key| key.contains(signer)),
    };
    (!is_signed).then(|| {
        format!(
            "W: GPG error: {url} {suite} InRelease: The following signatures couldn't be verified \
             because the public key is not available: NO_PUBKEY {key_id}\nE: The repository \
             '{url} {suite} InRelease' is not signed.\n"
        )
        .into()
    })
}

/// Runs `apt-get update`.
pub(super) fn update(ctx: &MachineContext<'_>) -> ToolResult {
    let sources = match read(ctx) {
        Ok(sources) => sources,
        Err(error) => return ToolResult::failed(100, error),
    };
    let mut out = String::new();
    let mut errors = Printout::default();
    let mut effects = vec![Effect::Remove(LISTS.to_owned())];
    for (source, number) in sources.iter().zip(1..) {
        let list = list_path(&source.url);
        let error = fetch_error(source, ctx);
        let verb = match &error {
            Some(_) => "Err",
            None if ctx.files.entry(&list).is_ok() => "Hit",
            None => "Get",
        };
        let url = source.url.trim_end_matches('/');
        let suite = source.suite.trim_end_matches('/');
        out += &format!("{verb}:{number} {url} {suite} InRelease\n");
        effects.extend(error.is_none().then(|| Effect::Put(list.into(), Entry::text(""))));
        errors += error.unwrap_or_default();
    }
    let code = if errors.is_empty() { 0 } else { 100 };
    let output = vec![
        (Stream::Out, Printout::from(out) + "Reading package lists... Done\n"),
        (Stream::Err, errors),
    ];
    ToolResult {
        output,
        code,
        effects,
        duration: Duration::from_secs(2),
        script: None,
        unknown_machine: None,
    }
}

/// Returns a result that continues as a shell script.
fn script(text: String) -> ToolResult {
    ToolResult { script: Some(text.into()), ..ToolResult::default() }
}

/// Runs `add-apt-repository LINE`.
pub(super) fn add(args: &Args<'_>, line: &str) -> ToolResult {
    let Some(source) = parse_line(line) else {
        return super::not_simulated("add-apt-repository", &[line]);
    };
    let name = source.url.replace("://", "_").replace(['/', '.'], "_");
    let path = format!("{SOURCES_DIR}/archive_uri-{name}-bookworm.list");
    let effects = vec![Effect::Put(path.into(), Entry::text(format!("{line}\n")))];
    let update = if args.has("n") { "" } else { "apt-get update" };
    ToolResult { effects, ..script(update.to_owned()) }
}

/// Returns the script that reads an armored key from a file or stdin, and prints it without armor.
fn read_key(file: &str) -> String {
    format!(
        "key=$(cat {})\ncase $key in *'BEGIN PGP'*) ;; *) echo '{NO_KEY}' >&2; exit 2;; esac\n\
         echo \"$key\" | grep -v -e -----",
        shell_quote(file)
    )
}

/// Runs `gpg --dearmor [-o FILE] [FILE]`.
pub(super) fn dearmor(args: &Args<'_>, operands: &[&str]) -> ToolResult {
    if !args.has("dearmor") {
        return super::not_simulated("gpg", operands);
    }
    let file = operands.first().copied();
    let target = args.value("o").map(str::to_owned).or(file.map(|it| format!("{it}.gpg")));
    let redirection = target.map(|it| format!(" > {}", shell_quote(&it))).unwrap_or_default();
    script(read_key(file.unwrap_or("-")) + &redirection)
}

/// Runs `apt-key add FILE`.
pub(super) fn add_key(file: &str) -> ToolResult {
    script(format!(
        "echo 'Warning: apt-key is deprecated. Manage keyring files in trusted.gpg.d instead (see \
         apt-key(8)).' >&2\n{} >> {TRUSTED_DIR}/trusted.gpg && echo OK",
        read_key(file)
    ))
}
