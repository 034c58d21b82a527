//! Applies redirections to the standard streams of a process.
//!
//! Models the redirections of POSIX sh (2.7).

use crate::device::Device;
use crate::files::{FileKind, FsError, absolute_path, entry_named};
use crate::machine::Sink;
use crate::process::{Kernel, Process};
use crate::shell::ast::Dialect;
use crate::shell::expand::RedirectTarget;
use crate::shell::work::Work;
use orrery_api::Str;
use orrery_sim::{Printout, declined, wrap};

impl Process {
    /// Applies redirections. Prints an error and returns `false` if one fails.
    pub(super) fn redirect(&mut self, targets: &[RedirectTarget], kernel: &mut Kernel<'_>) -> bool {
        let mut io = self.io.clone();
        for target in targets {
            let done = match target {
                RedirectTarget::Duplicate(fd, other) => match io.sink(*other) {
                    Some(sink) => {
                        io.set_sink(*fd, sink);
                        Ok(())
                    }
                    None => Err(format!("{other}: Bad file descriptor").into()),
                },
                RedirectTarget::To(fd, path, append) => {
                    self.open_output(path, *append, kernel).map(|sink| io.set_sink(*fd, sink))
                }
                RedirectTarget::Failed(message) => Err(message.clone()),
                RedirectTarget::Both(path, append) => {
                    self.open_output(path, *append, kernel).map(|sink| {
                        (io.out, io.err) = (sink.clone(), sink);
                    })
                }
                RedirectTarget::Text(text) => {
                    io.input = Some(kernel.pipes.open_with_text(text.clone(), self.id));
                    Ok(())
                }
                RedirectTarget::From(path) => {
                    self.open_input(path, kernel).map(|source| io.input = source)
                }
            };
            if let Err(message) = done {
                self.print_error(kernel, &message);
                self.shell.code = if self.shell.dialect == Dialect::Dash { 2 } else { 1 };
                self.check_errexit();
                return false;
            }
        }
        self.io = io;
        true
    }

    fn open_output(
        &self,
        name: &str,
        append: bool,
        kernel: &mut Kernel<'_>,
    ) -> Result<Sink, Printout> {
        match name {
            "/dev/null" => return Ok(Sink::Null),
            "/dev/stdout" | "/proc/1/fd/1" | "/proc/self/fd/1" | "/dev/tty" => {
                return Ok(Sink::Out);
            }
            "/dev/stderr" | "/proc/1/fd/2" | "/proc/self/fd/2" => return Ok(Sink::Err),
            _ => {}
        }
        let path = absolute_path(&self.shell.cwd, name);
        let before = kernel.world.stat(&path);
        let created = match &before {
            Ok(entry) if entry.is_dir() => Err(FsError::IsDir),
            _ if name.ends_with('/') => Err(FsError::IsDir),
            Ok(entry) if append => kernel.world.write(&path, entry.kind.clone()),
            _ => kernel.world.write(&path, FileKind::Text(Str::default())),
        };
        created.map_err(|error| match (self.shell.dialect, error) {
            (Dialect::Ash, FsError::NotFound) => {
                format!("can't create {name}: nonexistent directory").into()
            }
            (Dialect::Ash, error) => wrap!(error, "can't create {name}: {error}"),
            (Dialect::Dash, FsError::NotFound) => {
                format!("cannot create {name}: Directory nonexistent").into()
            }
            (Dialect::Dash, error) => wrap!(error, "cannot create {name}: {error}"),
            (_, error) => wrap!(error, "{name}: {error}"),
        })?;
        if let (Some(mask), Err(_)) = (self.shell.limits.umask, before) {
            _ = kernel.world.set_mode(&path, 0o666 & !mask);
        }
        Ok(Sink::File(path.into()))
    }

    /// Opens an endless pipe, if `name` is a device.
    fn open_device(&self, name: &str, kernel: &mut Kernel<'_>) -> Option<u32> {
        let device = Device::open(name, kernel.world, kernel.pipes.last_id())?;
        Some(kernel.pipes.open_device(device, self.id))
    }

    /// Connects a device among the operands of a filter to stdin, which it reads in parts.
    pub(super) fn read_device_as_stdin(
        &mut self,
        name: &str,
        argv: &mut [Str],
        kernel: &mut Kernel<'_>,
    ) {
        if !matches!(name, "base64" | "cat" | "fold" | "head" | "od") {
            return;
        }
        let opened = argv.iter_mut().find_map(|arg| Some((self.open_device(arg, kernel)?, arg)));
        if let Some((id, arg)) = opened {
            self.work.push(Work::RestoreIo(self.io.clone()));
            (self.io.input, *arg) = (Some(id), "-".into());
        }
    }

    fn open_input(&self, name: &str, kernel: &mut Kernel<'_>) -> Result<Option<u32>, Printout> {
        if name == "/dev/null" {
            return Ok(None);
        }
        if matches!(name, "/dev/fd/0" | "/dev/stdin" | "/dev/tty") {
            return Ok(self.io.input);
        }
        if let Some(id) = self.open_device(name, kernel) {
            return Ok(Some(id));
        }
        let text = match self.shell.read_fd_file(name) {
            Some(text) => Ok(text.clone()),
            None if name.starts_with("/dev/fd/") => {
                return Err(declined!("{name}: reading from a file descriptor is not simulated"));
            }
            None => entry_named(kernel.world, &self.shell.cwd, name).and_then(|it| it.kind.read()),
        };
        let text = text.map_err(|error| match (self.shell.dialect, error) {
            (Dialect::Ash, FsError::NotFound) => format!("can't open {name}: no such file").into(),
            (Dialect::Ash, error) => wrap!(error, "can't open {name}: {error}"),
            (Dialect::Dash, FsError::NotFound) => {
                format!("cannot open {name}: No such file").into()
            }
            (Dialect::Dash, error) => wrap!(error, "cannot open {name}: {error}"),
            (_, error) => wrap!(error, "{name}: {error}"),
        })?;
        Ok(Some(kernel.pipes.open_with_text(text.to_string(), self.id)))
    }
}
