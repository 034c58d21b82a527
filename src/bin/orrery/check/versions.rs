//! The flags that name an old version, and the request with which both versions are read.

use std::path::PathBuf;

use super::config;
use super::flags::{Flags, text};
use clap::Args;
use orrery_load::Repository;
use orrery_repository::Request;
use orrery_stress::{Options, Recipe};

#[derive(Args)]
#[command(next_help_heading = "Change")]
pub(super) struct OldFlags {
    /// Test the change from this old version, which is any kind of PATH or a dump; repeatable
    #[arg(long, value_name = "OLD", group = "old_version")]
    #[arg(conflicts_with_all = ["fix", "diff"])]
    pub from: Vec<PathBuf>,
    /// Test the change from this commit, or from its merge base with HEAD, to the work tree
    #[arg(long, value_name = "GIT_REF", value_parser = text(), group = "old_version")]
    #[arg(conflicts_with_all = ["fix", "diff"])]
    pub since: Option<String>,
    /// Keep the objects that the new version lacks, as a plain kubectl apply does
    #[arg(long, requires = "old_version")]
    pub no_prune: bool,
    /// Test each named file with the unit that deploys it; --since implies this
    #[arg(long, conflicts_with = "from")]
    pub in_context: bool,
}

impl OldFlags {
    pub(super) fn is_given(&self) -> bool {
        self.since.is_some() || !self.from.is_empty()
    }
}

/// Reads the paths, and their old version if the flags name one.
pub(super) fn read(flags: &Flags, options: &Options, helm: &Recipe) -> Result<Repository, String> {
    if let Some(row) = options.disruptions.iter().find(|it| it.is_of_change())
        && !flags.old.is_given()
    {
        return Err(format!("{} needs an old version; add --from or --since", row.name()));
    }
    orrery_repository::read(&request(flags), options, helm)
}

pub(super) fn request(flags: &Flags) -> Request {
    Request {
        paths: flags.paths.clone(),
        namespace: flags.namespace.clone(),
        from: flags.old.from.clone(),
        since: flags.old.since.clone(),
        in_context: flags.old.in_context,
        has_helm_flags: flags.helm.is_given(),
        values_files: flags.helm.values.clone(),
        set_files: flags.helm.set_file_paths().collect(),
        profiles: flags.profile.clone(),
        settings: flags.config.settings(&flags.config_flags),
        read_settings: config::read_settings,
        allows_commands: flags.config_flags.allow_commands,
        error_with_nodes: flags.check_against_nodes().err(),
    }
}
