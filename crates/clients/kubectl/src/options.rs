//! Flags shared by several commands, and their parsing.
//!
//! Models kubectl/pkg/cmd/util/helpers.go and cli-runtime/pkg/resource FilenameOptions.

use super::error::Error;
use super::flags::{Flag, FlagKind, Flags};
use super::step::RequestOptions;
use super::verbosity;
use orrery_api::rpc::{FieldValidation, Part};
use orrery_api::{parse_bool, quote};
use orrery_sim::Time;
use orrery_telemetry::klog;

/// `-f`, `-k` and `-R`.
pub const FILES: &[Flag] = &[
    Flag::text("filename", "Manifest files or directories.").short('f').kind(FlagKind::List),
    Flag::text("kustomize", "A kustomization directory.").short('k'),
    Flag::switch("recursive", "Read directories recursively.").short('R'),
];

/// `-f` and `-R` for commands that recurse by default.
pub const FILES_RECURSIVE: &[Flag] = &[FILES[0], Flag { default: "true", ..FILES[2] }];

/// Returns whether `-f` or `-k` was given. Models IsFilenameSliceEmpty, negated.
pub fn has_file_input(flags: &Flags) -> bool {
    flags.is_given("filename") || flags.is_given("kustomize")
}

pub const SELECTOR: &[Flag] = &[Flag::text("selector", "Label selector to filter on.").short('l')];

pub const FIELD_SELECTOR: &[Flag] = &[Flag::text("field-selector", "Field selector to filter on.")];

pub const ALL_NAMESPACES: &[Flag] =
    &[Flag::switch("all-namespaces", "Include all namespaces.").short('A')];

pub const DRY_RUN: &[Flag] = &[Flag::text(
    "dry-run",
    "client: only show what would be sent. server: send it without persisting it.",
)
.kind(FlagKind::Optional("unchanged"))
.default("none")];

pub const VALIDATE: &[Flag] = &[Flag::text(
    "validate",
    "How to handle unknown fields: strict rejects them, warn drops them and warns, ignore \
     drops them.",
)
.kind(FlagKind::Optional("strict"))
.default("strict")];

/// Returns the `--field-manager` flag with a command's default manager name.
pub const fn field_manager(default: &'static str) -> Flag {
    Flag::text("field-manager", "Name of the manager that owns the fields.").default(default)
}

pub const CHUNK_SIZE: &[Flag] =
    &[Flag::int("chunk-size", "500", "Page size for lists; 0 disables paging.")];

/// `--record`, which upstream still accepts but hides from help.
pub const RECORD: &[Flag] = &[Flag::switch("record", "Record the command in an annotation.")
    .deprecated("--record will be removed in the future")];

pub const LOCAL: Flag = Flag::switch("local", "Operate on the files, without the server.");

/// Returns whether `--local` is set. Fails if it is combined with `--dry-run=server`.
pub fn is_local(flags: &Flags) -> Result<bool, Error> {
    let is_local = flags.is_on("local");
    if is_local && DryRun::of(flags)? == DryRun::Server {
        let text = "cannot specify --local and --dry-run=server - did you mean --dry-run=client?";
        return Err(Error::plain(text));
    }
    Ok(is_local)
}

/// The `--dry-run` strategy.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DryRun {
    /// Not a dry run.
    None,
    /// No changes are sent to the server.
    Client,
    /// The server processes requests without persisting them.
    Server,
}

impl DryRun {
    /// Parses `--dry-run`.
    pub fn of(flags: &Flags) -> Result<Self, Error> {
        match flags.text("dry-run") {
            "none" => Ok(Self::None),
            "client" | "unchanged" => Ok(Self::Client),
            "server" => Ok(Self::Server),
            other => match parse_bool(other) {
                Ok(true) => Ok(Self::Client),
                Ok(false) => Ok(Self::None),
                Err(_) => Err(Error::plain(format!(
                    "Invalid dry-run value ({other}). Must be \"none\", \"server\", or \"client\"."
                ))),
            },
        }
    }

    /// Returns the log line about a `--dry-run` that has no value, or a boolean one.
    pub(crate) fn deprecation(flags: &Flags, now: Time) -> Option<String> {
        let value = flags.text("dry-run");
        let boolean = format!("--dry-run={value} is deprecated (boolean value)");
        let (source, problem, instead) = match value {
            "unchanged" => ("helpers.go:719", "--dry-run is deprecated", "client"),
            _ if parse_bool(value).ok()? => ("helpers.go:733", boolean.as_str(), "client"),
            _ => ("helpers.go:736", boolean.as_str(), "none"),
        };
        let text = format!("{problem} and can be replaced with --dry-run={instead}.");
        Some(klog::line('W', now, verbosity::PID, source, &text))
    }

    /// Returns the suffix for status lines such as `pod/a created`.
    pub fn suffix(self) -> &'static str {
        match self {
            Self::None => "",
            Self::Client => " (dry run)",
            Self::Server => " (server dry run)",
        }
    }

    /// Returns request options with `dry_run` set for a server dry run.
    pub fn request_options(self) -> RequestOptions {
        RequestOptions { dry_run: self == Self::Server, ..RequestOptions::default() }
    }
}

/// Parses `--subresource`. The error is the unknown name.
pub fn subresource(flags: &Flags) -> Result<Part, &str> {
    match flags.text("subresource") {
        "" => Ok(Part::Main),
        "status" => Ok(Part::Status),
        "scale" => Ok(Part::Scale),
        "resize" => Ok(Part::Resize),
        other => Err(other),
    }
}

/// Parses `--validate`.
pub fn validation(flags: &Flags) -> Result<FieldValidation, Error> {
    match flags.text("validate") {
        "strict" | "true" => Ok(FieldValidation::Strict),
        "warn" => Ok(FieldValidation::Warn),
        "ignore" | "false" => Ok(FieldValidation::Ignore),
        other => Err(Error::plain(format!(
            "invalid - validate option {}; must be one of: strict (or true), warn, ignore (or \
             false)",
            quote(other)
        ))),
    }
}
