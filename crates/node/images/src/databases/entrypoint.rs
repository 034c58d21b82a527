//! The entrypoints of the mysql, mariadb and postgres images, which set up an empty data directory.
//!
//! Models their docker-entrypoint.sh: it checks the environment, creates the first users and
//! database, and runs the scripts of [`INIT_DIR`] against a temporary server. Invariant: a data
//! directory is set up once; later changes to the variables or the scripts have no effect on it.

use super::create_dir_all;
use super::sql::{Accounts, Dialect};
use crate::Cause;
use crate::capabilities::SETGID_SETUID;
use crate::images::base_name;
use crate::launch::failed;
use crate::view::View;
use orrery_api::{Str, Timestamp};
use orrery_sim::{Fingerprint, Printout, wrap};
use orrery_userland::files::{Entry, FileKind, Files};
use orrery_userland::shell::Shell;
use orrery_userland::shell::eprint_command;
use orrery_userland::{ProgramState, Stream, World};

const INIT_DIR: &str = "/docker-entrypoint-initdb.d";
const SCRIPT: &str = "/usr/local/bin/docker-entrypoint.sh";
/// The variable that is exported to init scripts, whose clients reach the temporary server.
pub(crate) const INITIALIZING: &str = "DATABASE_INITIALIZING";
const NO_POSTGRES_PASSWORD: &str = "\
Error: Database is uninitialized and superuser password is not specified.
       You must specify POSTGRES_PASSWORD to a non-empty value for the
       superuser. For example, \"-e POSTGRES_PASSWORD=password\" on \"docker run\".
";

/// The entrypoint of one container.
struct Entrypoint<'a, 'v> {
    view: &'a mut View<'v>,
    dialect: Dialect,
    /// The prefixes of its variables, the preferred one first.
    prefixes: &'static [&'static str],
}

/// Runs the entrypoint if `argv` starts the server of a database image. Returns `None` if the
/// program can start now.
pub(crate) fn run(view: &mut View<'_>, argv: &[Str], shell: &Shell) -> Option<ProgramState> {
    let config = &view.container().config;
    let image = config.image.known().filter(|image| image.is_own_program(base_name(&argv[0])))?;
    // The server fails before this if it cannot switch from root to its own user.
    (config.place.uid != 0 || config.is_capable(SETGID_SETUID)).then_some(())?;
    let (dialect, prefixes): (_, &[_]) = match image.like() {
        "mysql" => (Dialect::MySql, &["MYSQL"]),
        "mariadb" => (Dialect::MySql, &["MARIADB", "MYSQL"]),
        "postgres" => (Dialect::Postgres, &["POSTGRES"]),
        _ => return None,
    };
    let mut entrypoint = Entrypoint { view, dialect, prefixes };
    if shell.is_set(INITIALIZING) {
        entrypoint.log_completion();
        return None;
    }
    entrypoint.run(argv).unwrap_or_else(|error| Some(failed(1, error)))
}

/// Returns the directory that holds a server's databases, and its accounts. Sets up the data
/// directory if no entrypoint has, as in an image that is not known.
pub(super) fn open(view: &mut View<'_>, dialect: Dialect) -> (String, Accounts) {
    let prefixes: &[_] =
        if dialect == Dialect::MySql { &["MARIADB", "MYSQL"] } else { &["POSTGRES"] };
    let mut entrypoint = Entrypoint { view, dialect, prefixes };
    let root = entrypoint.root();
    let stored = Accounts::load(entrypoint.view, &root, dialect);
    (root, stored.unwrap_or_else(|| entrypoint.set_up()))
}

/// Quotes a word for the shell.
fn quoted(word: &str) -> String {
    format!("'{}'", word.replace('\'', "'\\''"))
}

impl Entrypoint<'_, '_> {
    fn run(&mut self, argv: &[Str]) -> Result<Option<ProgramState>, Printout> {
        self.check_file_variables()?;
        if Accounts::load(self.view, &self.root(), self.dialect).is_some() {
            if self.dialect == Dialect::Postgres {
                let text = "PostgreSQL Database directory appears to contain a database";
                self.view.print(Stream::Out, &format!("\n{text}; Skipping initialization\n\n"));
            }
            return Ok(None);
        }
        match self.dialect {
            Dialect::MySql => self.check_mysql_variables()?,
            Dialect::Postgres => self.check_postgres_variables()?,
        }
        self.check_data_dir()?;
        let accounts = self.set_up();
        if self.variable("RANDOM_ROOT_PASSWORD").is_some() {
            let password = accounts.password("root").unwrap_or_default();
            self.log("Note", &format!("GENERATED ROOT PASSWORD: {password}"));
        }
        let Some(script) = self.init_script(&accounts) else {
            self.log_completion();
            return Ok(None);
        };
        let shell = if self.view.has_program("bash") { "bash" } else { "sh" };
        let command = [shell, "-ec", &script, SCRIPT].map(Str::from);
        Ok(Some(ProgramState::Exec([&command, argv].concat())))
    }

    /// Returns a variable that is not empty, or the content of the file that its `_FILE` variant
    /// names.
    fn variable(&self, name: &str) -> Option<Str> {
        self.prefixes.iter().find_map(|prefix| {
            let given = self.view.env_var(&format!("{prefix}_{name}")).filter(|it| !it.is_empty());
            let path = self.view.env_var(&format!("{prefix}_{name}_FILE"));
            let read = || match self.view.entry(path?).ok()?.kind {
                FileKind::Text(text) => Some(Str::from(text.trim_end_matches('\n'))),
                _ => None,
            };
            given.cloned().or_else(read).filter(|value| !value.is_empty())
        })
    }

    /// Formats a line of the entrypoint's own log.
    fn line(&self, level: &str, text: &str) -> String {
        let time =
            Timestamp::at(self.view.now).to_string().replace('T', " ").replace('Z', "+00:00");
        match self.dialect {
            Dialect::MySql => format!("{time} [{level}] [Entrypoint]: {text}\n"),
            Dialect::Postgres => format!("{text}\n"),
        }
    }

    fn log(&mut self, level: &str, text: &str) {
        let line = self.line(level, text);
        self.view.print(if level == "Note" { Stream::Out } else { Stream::Err }, &line);
    }

    fn log_completion(&mut self) {
        self.log(
            "Note",
            match self.prefixes[0] {
                "MYSQL" => "MySQL init process done. Ready for start up.",
                "MARIADB" => "MariaDB init process done. Ready for start up.",
                _ => "PostgreSQL init process complete; ready for start up.",
            },
        );
    }

    fn check_file_variables(&self) -> Result<(), Printout> {
        for (name, path) in &self.view.container().config.env {
            let is_own = self.prefixes.iter().any(|prefix| name.starts_with(prefix));
            let Some(plain) = name.strip_suffix("_FILE").filter(|_| is_own && !path.is_empty())
            else {
                continue;
            };
            if !["PASSWORD", "USER", "DB", "DATABASE"].iter().any(|it| plain.ends_with(it)) {
                continue;
            }
            if self.view.env_var(plain).is_some_and(|value| !value.is_empty()) {
                let both = if self.dialect == Dialect::MySql { "Both" } else { "error: both" };
                let text = format!("{both} {plain} and {name} are set (but are exclusive)");
                return Err(self.line("ERROR", &text).into());
            }
            if let Err(error) = self.view.entry(path) {
                return Err(wrap!(error, "{SCRIPT}: {path}: {error}\n"));
            }
        }
        Ok(())
    }

    fn check_mysql_variables(&mut self) -> Result<(), String> {
        let prefix = self.prefixes[0];
        let is_mysql = self.prefixes[0] == "MYSQL";
        let empty = if is_mysql { "ALLOW_EMPTY_PASSWORD" } else { "ALLOW_EMPTY_ROOT_PASSWORD" };
        let choices = ["ROOT_PASSWORD", empty, "RANDOM_ROOT_PASSWORD"];
        let list: String = choices.iter().map(|name| format!("\n    - {prefix}_{name}")).collect();
        let mut accepted = choices.iter().chain(&["ALLOW_EMPTY_PASSWORD", "ROOT_PASSWORD_HASH"]);
        if accepted.all(|name| self.variable(name).is_none()) {
            let text = format!(
                "Database is uninitialized and password option is not specified\n    You need to \
                 specify one of the following as an environment variable:{list}"
            );
            self.view.state(Cause::MissingVariable(format!("{prefix}_ROOT_PASSWORD").into()));
            return Err(self.line("ERROR", &text));
        }
        match (self.variable("USER").as_deref(), self.variable("PASSWORD").is_some()) {
            (Some("root"), _) if is_mysql => {
                let text = format!(
                    "MYSQL_USER=\"root\", MYSQL_USER and MYSQL_PASSWORD are for configuring a \
                     regular user and cannot be used for the root user\n    Remove \
                     MYSQL_USER=\"root\" and use one of the following to control the root user \
                     password:{list}"
                );
                self.view.state(Cause::InvalidVariable("MYSQL_USER".into()));
                return Err(self.line("ERROR", &text));
            }
            (Some("root"), true) => {
                let reason = "Operation CREATE USER failed for 'root'@'%'";
                return Err(format!("ERROR 1396 (HY000) at line 1: {reason}\n"));
            }
            (Some(_), false) if is_mysql => self.log(
                "Warn",
                "MYSQL_USER specified, but missing MYSQL_PASSWORD; MYSQL_USER will not be created",
            ),
            (None, true) if is_mysql => self.log(
                "Warn",
                "MYSQL_PASSWORD specified, but missing MYSQL_USER; MYSQL_PASSWORD will be ignored",
            ),
            _ => {}
        }
        Ok(())
    }

    fn check_postgres_variables(&mut self) -> Result<(), String> {
        let is_trusting = self.variable("HOST_AUTH_METHOD").is_some_and(|it| it == "trust");
        if is_trusting || self.variable("PASSWORD").is_some() {
            return Ok(());
        }
        self.view.state(Cause::MissingVariable("POSTGRES_PASSWORD".into()));
        Err(NO_POSTGRES_PASSWORD.to_owned())
    }

    /// Checks that the data directory holds nothing else. MariaDB does not mind.
    fn check_data_dir(&self) -> Result<(), String> {
        let dir = self.data_dir();
        let names = self.view.list(&dir).unwrap_or_default();
        let is_ignored = |name: &Str| name.starts_with('.') || name == "lost+found";
        match self.prefixes[0] {
            "POSTGRES" if !names.is_empty() => {
                Err(format!("initdb: error: directory \"{dir}\" exists but is not empty\n"))
            }
            "MYSQL" if !names.iter().all(|(name, _)| is_ignored(name)) => {
                let text =
                    "--initialize specified but the data directory has files in it. Aborting.";
                Err(format!(
                    "{} 0 [ERROR] [MY-010457] [Server] {text}\n",
                    Timestamp::at(self.view.now)
                ))
            }
            _ => Ok(()),
        }
    }

    fn data_dir(&self) -> String {
        match self.dialect {
            Dialect::MySql => "/var/lib/mysql",
            Dialect::Postgres => {
                let dir = self.view.env_var("PGDATA");
                dir.map_or("/var/lib/postgresql/data", |dir| dir.trim_end_matches('/'))
            }
        }
        .to_owned()
    }

    /// Returns the directory that holds the databases.
    fn root(&self) -> String {
        self.data_dir() + if self.dialect == Dialect::Postgres { "/base" } else { "" }
    }

    fn superuser(&self) -> Str {
        match self.dialect {
            Dialect::MySql => "root".into(),
            Dialect::Postgres => self.variable("USER").unwrap_or("postgres".into()),
        }
    }

    fn first_database(&self) -> Option<Str> {
        match self.dialect {
            Dialect::MySql => self.variable("DATABASE"),
            Dialect::Postgres => self.variable("DB").or(Some(self.superuser())),
        }
    }

    /// Creates the data directory with the first database and accounts, and returns those.
    fn set_up(&mut self) -> Accounts {
        let root = self.root();
        let dir = self.data_dir();
        create_dir_all(self.view, &dir);
        if self.view.entry(&dir).is_err() {
            // The image has this directory, and lets any user write to it.
            let layer = &mut self.view.container_mut().writable_layer;
            layer.insert(dir.into(), Some(Entry::dir().with_mode(0o1777)));
        }
        create_dir_all(self.view, &root);
        if let Some(name) = self.first_database() {
            _ = self.view.create_dir(&format!("{root}/{name}"));
        }
        let mut accounts = Accounts::default();
        let password = self.variable("PASSWORD");
        if self.dialect == Dialect::Postgres {
            accounts.set(&self.superuser(), &password.unwrap_or_default());
        } else {
            let random = self.variable("RANDOM_ROOT_PASSWORD").map(|_| {
                let mut hash = Fingerprint::new();
                hash.u64(self.view.now.as_micros());
                Str::from(format!("{:016x}", hash.finish()))
            });
            accounts.set("root", &random.or(self.variable("ROOT_PASSWORD")).unwrap_or_default());
            if let Some((user, password)) = self.variable("USER").zip(password) {
                accounts.set(&user, &password);
            }
        }
        // If this fails, so does the server's first write.
        _ = accounts.store(self.view, &root, self.dialect);
        accounts
    }

    /// Returns the shell script that runs the init scripts and then its arguments, or `None` if
    /// there are no init scripts.
    fn init_script(&self, accounts: &Accounts) -> Option<String> {
        let mut names = self.view.list(INIT_DIR).ok()?;
        names.retain(|(name, _)| !name.starts_with('.'));
        names.first()?;
        let user = self.superuser();
        let database = self.first_database().unwrap_or_default();
        let password = quoted(accounts.password(&user).unwrap_or_default());
        let user = quoted(&user);
        let database = quoted(&database);
        let (setup, client, read) = match self.prefixes[0] {
            "POSTGRES" => (
                format!("POSTGRES_USER={user} POSTGRES_DB={database}"),
                format!("psql -v ON_ERROR_STOP=1 -U {user} -d {database}"),
                "-f",
            ),
            name => {
                let program = name.to_lowercase();
                (String::new(), format!("MYSQL_PWD={password} {program} -uroot -D {database}"), "<")
            }
        };
        let mut script = format!(
            "export {INITIALIZING}=1 {setup}\ndocker_process_sql() {{ {client} \"$@\"; }}\n"
        );
        for (name, _) in names {
            let path = format!("{INIT_DIR}/{name}");
            let entry = self.view.entry(&path).ok();
            let file = quoted(&path);
            let (action, command) = match name.rsplit_once('.').map_or("", |(_, suffix)| suffix) {
                "sh" if entry.is_some_and(|it| it.mode & 0o111 != 0) => ("running", file),
                "sh" => ("sourcing", format!(". {file}")),
                "sql" => ("running", format!("docker_process_sql {read} {file}")),
                _ if name.contains(".sql.") => {
                    let text = format!("{SCRIPT}: decompression is not simulated; ignoring {path}");
                    let notice = Printout::declined(self.line("Note", &text));
                    script += &format!("{{ {}}} 2>&1\n", eprint_command(&notice));
                    continue;
                }
                _ => ("ignoring", String::new()),
            };
            let note = self.line("Note", &format!("{SCRIPT}: {action} {path}"));
            script += &format!("echo {}\n{command}\n", quoted(note.trim_end()));
        }
        Some(script + "exec \"$@\"\n")
    }
}
