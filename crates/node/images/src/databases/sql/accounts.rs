//! The users of a SQL server and their passwords, stored in its data directory.
//!
//! Departure: every user may do everything, and from any host.

use super::tokens::Token;
use super::{Dialect, Session, StatementResult};
use orrery_sim::{Printout, wrap};
use orrery_userland::files::{FileKind, Files, FsError};

/// The name and password of each user. An empty password accepts any.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Accounts(Vec<(String, String)>);

fn path(root: &str, dialect: Dialect) -> String {
    format!("{root}/{}", if dialect == Dialect::MySql { "mysql.ibd" } else { "pg_authid" })
}

impl Dialect {
    /// Returns the server's error for data that it could not write.
    pub(super) fn write_error(self, error: FsError) -> Printout {
        match self {
            Self::MySql => {
                wrap!(
                    error,
                    "ERROR 1030 (HY000) at line 1: Got error '{error}' from storage engine"
                )
            }
            Self::Postgres => wrap!(error, "ERROR:  could not write to file: {error}"),
        }
    }
}

impl Accounts {
    /// Reads the accounts from the directory that holds the databases, if that is set up.
    pub(crate) fn load(files: &dyn Files, root: &str, dialect: Dialect) -> Option<Self> {
        let FileKind::Text(text) = files.entry(&path(root, dialect)).ok()?.kind else {
            return None;
        };
        let all = text.split_terminator('\0').filter_map(|account| account.split_once('\t'));
        Some(Self(all.map(|(user, password)| (user.to_owned(), password.to_owned())).collect()))
    }

    pub(crate) fn store(
        &self,
        files: &mut dyn Files,
        root: &str,
        dialect: Dialect,
    ) -> Result<(), Printout> {
        let text: String = self.0.iter().flat_map(|(user, it)| [user, "\t", it, "\0"]).collect();
        let written = files.write(&path(root, dialect), FileKind::Text(text.into()));
        written.map_err(|error| dialect.write_error(error))
    }

    /// Returns a user's password, or `None` if there is no such user.
    pub(crate) fn password(&self, user: &str) -> Option<&str> {
        self.0.iter().find(|(name, _)| name == user).map(|(_, password)| password.as_str())
    }

    /// Adds a user or changes its password.
    pub(crate) fn set(&mut self, user: &str, password: &str) {
        self.0.retain(|(name, _)| name != user);
        self.0.push((user.to_owned(), password.to_owned()));
    }
}

impl Session<'_> {
    /// Executes `CREATE`, `ALTER` or `DROP` of the user or role `name`.
    pub(super) fn change_account(
        &mut self,
        name: &str,
        tokens: &[Token],
    ) -> Result<StatementResult, Printout> {
        let name = name.split('@').next().unwrap_or_default();
        let mut accounts = Accounts::load(self.files, self.root, self.dialect).unwrap_or_default();
        let keyword = tokens.iter().position(|token| token.is("by") || token.is("password"));
        let password = keyword.and_then(|at| tokens.get(at + 1)).map(Token::text);
        let is_kept = accounts.password(name).is_some() && tokens.iter().any(|it| it.is("exists"));
        match password {
            _ if tokens[0].is("drop") => accounts.0.retain(|(user, _)| user != name),
            _ if tokens[0].is("create") && is_kept => {}
            None if tokens[0].is("alter") => {}
            password => accounts.set(name, password.unwrap_or_default()),
        }
        accounts.store(self.files, self.root, self.dialect)?;
        Ok(StatementResult::Done(format!("{} ROLE", tokens[0].text().to_uppercase())))
    }
}
