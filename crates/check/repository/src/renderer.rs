//! Runs the command with which a team renders a unit, such as the real Helm.
//!
//! Invariant: no shell reads the command, and its time and its output are bounded.

use std::io::{ErrorKind, Read};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::JoinHandle;
use std::time::Duration;

use crate::files::{BYTES_MAX, absolute};

const POLL: Duration = Duration::from_millis(5);
/// The most characters of a command's error that a report repeats.
const ERROR_MAX: usize = 500;

#[derive(Clone, PartialEq)]
pub struct Renderer {
    /// The program and its arguments.
    pub words: Vec<String>,
    /// The folder in which it runs.
    pub folder: PathBuf,
    pub timeout: Duration,
}

impl Renderer {
    pub const TIMEOUT: Duration = Duration::from_secs(60);
    pub const TIMEOUT_MAX: Duration = Duration::from_secs(600);

    /// Returns what the command prints, or else why it has failed.
    pub(crate) fn run(&self) -> Result<String, String> {
        let (program, arguments) = self.words.split_first().ok_or("its command is empty")?;
        let mut command = match Path::new(program).components().count() {
            1 => Command::new(program),
            _ => Command::new(absolute(&self.folder.join(program))),
        };
        command.args(arguments).current_dir(&self.folder);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().map_err(|error| match error.kind() {
            ErrorKind::NotFound => format!("{program} was not found"),
            _ => format!("{program} does not start: {error}"),
        })?;
        let output = self.wait(&mut child);
        _ = child.kill();
        _ = child.wait();
        output.map_err(|reason| format!("{program} {reason}"))
    }

    fn wait(&self, child: &mut Child) -> Result<String, String> {
        let pipes = [capture(child.stdout.take()), capture(child.stderr.take())];
        let mut waited = Duration::ZERO;
        let status = loop {
            match child.try_wait().map_err(|error| format!("was lost: {error}"))? {
                Some(status) if pipes.iter().all(JoinHandle::is_finished) => break status,
                _ if waited >= self.timeout => {
                    return Err(format!("did not end within {:?}", self.timeout));
                }
                _ => std::thread::sleep(POLL),
            }
            waited += POLL;
        };
        let [output, errors] = pipes.map(|it| it.join().unwrap_or_default());
        if output.len().max(errors.len()) > BYTES_MAX {
            return Err(format!("printed more than {} MiB", BYTES_MAX >> 20));
        }
        if !status.success() {
            return Err(format!("failed ({status}): {}", cause(&String::from_utf8_lossy(&errors))));
        }
        let text = String::from_utf8(output).map_err(|_| "printed no UTF-8 text")?;
        match text.contains("apiVersion") {
            true => Ok(text),
            false => Err("printed no manifest".to_owned()),
        }
    }
}

/// Reads a pipe, and closes it beyond the limit.
#[expect(clippy::disallowed_methods, reason = "a child of the command may never close the pipe")]
fn capture(pipe: Option<impl Read + Send + 'static>) -> JoinHandle<Vec<u8>> {
    std::thread::spawn(|| {
        let mut bytes = Vec::new();
        _ = pipe.map(|it| it.take(BYTES_MAX as u64 + 1).read_to_end(&mut bytes));
        bytes
    })
}

/// Returns a tool's error without the warnings before it.
fn cause(errors: &str) -> String {
    let error = errors.split_once("Error: ").or(errors.split_once("error: "));
    let cause = crate::kustomization::cause(error.map_or(errors, |it| it.1).trim());
    orrery_lang::shorten(cause, ERROR_MAX).to_string()
}
