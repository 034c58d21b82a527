//! `agnhost mounttest`: creates files, and prints the type, mode, owner and content of files.
//!
//! Models test/images/agnhost/mounttest.

use super::local::{integer, run_script};
use crate::launch::done;
use crate::view::View;
use orrery_api::parse_bool;
use orrery_sim::{Printout, wrap};
use orrery_userland::files::{Entry, FileKind, Files, FsError, absolute_path};
use orrery_userland::getopt::Args;
use orrery_userland::{ProgramState, World};

const NEW_CONTENT: &str = "mount-tester new file\n";
/// The flags that name a path, in the order in which they run.
const STEPS: &str = "fs_type new_file_0644 new_file_0666 new_file_0660 new_file_0777 file_mode \
    file_perm file_owner file_content";
/// Prints `$1`, then the file `$3` every two seconds, `$4` times or until it holds `$5`. `$2` is
/// the exit code so far.
const READ_IN_LOOP: &str = r#"printf %s "$1"; left=$4; code=0
while [ $left -gt 0 ]; do
  if text=$(cat "$3" 2>/dev/null && echo .); then
    code=0; printf 'content of file "%s": %s\n' "$3" "${text%.}"
    [ "$text" = "$5." ] && [ -n "$5" ] && break
    [ -n "$5" ] && echo "Unexpected content. Expected: $5. Retrying"
  else
    code=1; why='no such file or directory'; [ -e "$3" ] && why='permission denied'
    echo "Error reading file $3: open $3: $why, retrying"
  fi
  left=$((left - 1)); sleep 2
done
exit $((code | $2))"#;

/// Runs the steps that the flags ask for. Fails with pflag's message.
pub(super) fn run(view: &mut View<'_>, args: &Args<'_>) -> Result<ProgramState, Printout> {
    let rounds = integer(args, "retry_time", 180)?.saturating_add(1) / 2;
    let given = |flag| args.value(flag).filter(|path| !path.is_empty());
    let mut out = Printout::default();
    let mut code = 0;
    for flag in STEPS.split(' ') {
        let Some(name) = given(flag) else { continue };
        let line = step(view, flag, name).map(Printout::from).unwrap_or_else(|error| {
            code = 1;
            let context = match flag {
                "fs_type" => format!("from statfs(\"{name}\"):"),
                "file_owner" => format!("from stat(\"{name}\"):"),
                "file_mode" | "file_perm" => format!("from Stat(\"{name}\"): stat {name}:"),
                "file_content" => format!("reading file content for \"{name}\": open {name}:"),
                _ => format!("writing new file \"{name}\": open {name}:"),
            };
            wrap!(error, "error {context} {}", error.to_lowercase())
        });
        out += line + "\n";
    }
    let Some(path) = given("file_content_in_loop") else { return Ok(done(code, out)) };
    let stops = args
        .value("break_on_expected_content")
        .filter(|it| !it.is_empty())
        .map_or(Ok(true), parse_bool)?;
    let expected = if stops { NEW_CONTENT } else { "" };
    Ok(run_script(
        READ_IN_LOOP,
        &[out.as_str(), &code.to_string(), path, &rounds.to_string(), expected],
    ))
}

fn step(view: &mut View<'_>, flag: &str, name: &str) -> Result<String, FsError> {
    let path = absolute_path(&view.container().config.directory, name);
    if let Some(digits) = flag.strip_prefix("new_file_") {
        let is_new = view.stat(&path).is_err();
        view.write(&path, FileKind::Text(NEW_CONTENT.into()))?;
        if let Some(mode) = u16::from_str_radix(digits, 8).ok().filter(|_| is_new) {
            view.set_mode(&path, mode)?;
        }
    }
    let entry = view.entry(&path)?;
    Ok(match flag {
        "fs_type" => {
            // Other types are printed as their magic numbers.
            let kind = match view.disk_usage(&path).0.as_str() {
                "tmpfs" => "tmpfs",
                "overlay" => "2035054128",
                _ => "61267",
            };
            format!("mount type of \"{name}\": {kind}")
        }
        "file_mode" => format!("mode of file \"{name}\": {}", go_mode(&entry, true)),
        "file_perm" => format!("perms of file \"{name}\": {}", go_mode(&entry, false)),
        "file_owner" => {
            let Entry { owner, group, .. } = entry;
            format!("owner UID of \"{name}\": {owner}\nowner GID of \"{name}\": {group}")
        }
        _ if !view.is_permitted(&entry, 4) => return Err(FsError::PermissionDenied),
        _ => format!("content of file \"{name}\": {}", entry.kind.read()?),
    })
}

/// Formats a mode as Go's `FileMode` does, with or without the bits above the permissions.
fn go_mode(entry: &Entry, has_type: bool) -> String {
    let bits = u16::from(entry.is_dir()) << 12 | entry.mode;
    let is_set = |bit: usize| bits >> bit & 1 == 1;
    let kind = "dugt".chars().enumerate().filter(|(at, _)| has_type && is_set(12 - at));
    let mut text: String = kind.map(|(_, letter)| letter).collect();
    if text.is_empty() {
        text.push('-');
    }
    text.extend("rwxrwxrwx".char_indices().map(|(at, it)| if is_set(8 - at) { it } else { '-' }));
    text
}
