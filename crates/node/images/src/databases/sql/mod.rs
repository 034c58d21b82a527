//! A minimal SQL engine for tutorials: databases, tables and rows stored in a server's files.
//!
//! Models the statements that MySQL and PostgreSQL have in common. Invariant: all data is in files,
//! so it lives as long as its volume.

mod accounts;
mod skipped;
mod tokens;

pub(crate) use self::accounts::Accounts;
use self::tokens::{Token, parenthesized, split_commas, statements};
use orrery_sim::{Printout, SharedSort};
use orrery_userland::files::{FileKind, Files};

/// The product whose messages and system databases are used.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Dialect {
    MySql,
    Postgres,
}

/// The result of a statement.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum StatementResult {
    /// Column names and rows.
    Rows(Vec<String>, Vec<Vec<String>>),
    /// Success, with a PostgreSQL-style command tag.
    Done(String),
    /// The statement is not simulated; holds the notice for the user.
    Skipped(Printout),
}

/// A client session.
pub(crate) struct Session<'a> {
    pub files: &'a mut dyn Files,
    /// The directory that holds the databases.
    pub root: &'a str,
    /// The current database.
    pub database: String,
    pub dialect: Dialect,
}

/// A table loaded from its file.
struct Table {
    path: String,
    columns: Vec<String>,
    rows: Vec<Vec<String>>,
}

impl Session<'_> {
    /// Executes the statements in `text` up to the first failure. Returns their results, and the
    /// line and error message of the failure.
    pub(crate) fn run(&mut self, text: &str) -> (Vec<StatementResult>, Option<(usize, Printout)>) {
        let mut results = Vec::new();
        for (line, statement) in statements(text, self.dialect) {
            match self.execute(&statement) {
                Ok(result) => results.push(result),
                Err(error) => return (results, Some((line, error))),
            }
        }
        (results, None)
    }

    // long: one arm for each statement.
    fn execute(&mut self, tokens: &[Token]) -> Result<StatementResult, Printout> {
        let key = |it: &Token| {
            if let Token::Word(word) = it { word.to_lowercase() } else { String::new() }
        };
        let keys: Vec<String> = tokens.iter().map(key).collect();
        let keys: Vec<&str> = keys.iter().map(String::as_str).collect();
        // `IF NOT EXISTS` and `IF EXISTS` suppress the error.
        // A PostgreSQL schema is stored as a database, whose name it may share.
        let is_schema = self.dialect == Dialect::Postgres && keys.get(1) == Some(&"schema");
        let is_lenient = keys.contains(&"exists") || is_schema;
        let name = |skip: usize| {
            let mut rest = tokens.iter().skip(skip);
            let is_identifier =
                |it: &&Token| !["if", "not", "exists"].iter().any(|keyword| it.is(keyword));
            rest.find(is_identifier).map(|it| it.text().to_owned()).unwrap_or_default()
        };
        let done = |tag: &str| Ok(StatementResult::Done(tag.to_owned()));
        match &keys[..] {
            _ if skipped::is_complex(&keys, &self.database) => Ok(skipped::notice(&keys)),
            ["create" | "alter" | "drop", "user" | "role", ..] => {
                self.change_account(&name(2), tokens)
            }
            ["show", "databases" | "schemas"] | ["\\l", ..] => {
                Ok(column("Database", self.databases()))
            }
            ["show", "tables"] | ["\\dt", ..] => {
                let title = format!("Tables_in_{}", self.database);
                Ok(column(&title, self.tables(&self.database)?))
            }
            ["use" | "\\c" | "\\connect", ..] => {
                let name = name(1);
                self.check_database(&name)?;
                self.database = name;
                done("USE")
            }
            ["create", "database" | "schema", ..] => {
                let path = format!("{}/{}", self.root, name(2));
                let name = name(2);
                if self.files.create_dir(&path).is_err() && !is_lenient {
                    return Err(match self.dialect {
                        Dialect::MySql => format!(
                            "ERROR 1007 (HY000) at line 1: Can't create database '{name}'; \
                             database exists"
                        )
                        .into(),
                        Dialect::Postgres => {
                            format!("ERROR:  database \"{name}\" already exists").into()
                        }
                    });
                }
                done("CREATE DATABASE")
            }
            ["drop", "database" | "schema", ..] => {
                let name = name(2);
                for table in self.tables(&name).or_else(|it| is_lenient.then(Vec::new).ok_or(it))? {
                    _ = self.files.remove(&format!("{}/{name}/{table}.tbl", self.root));
                }
                _ = self.files.remove(&format!("{}/{name}", self.root));
                done("DROP DATABASE")
            }
            ["create", "table", _, "as" | "like", ..] => Ok(skipped::notice(&keys)),
            ["create", "table", ..] => self.create_table(&name(2), tokens, is_lenient),
            ["drop", "table", ..] => {
                let (database, table) = self.resolve_table(&name(2));
                let path = format!("{}/{database}/{table}.tbl", self.root);
                if self.files.remove(&path).is_err() && !is_lenient {
                    return Err(self.missing_table_error(&database, &table).into());
                }
                done("DROP TABLE")
            }
            ["insert", "into", ..] => self.insert(&tokens[2..]),
            ["insert", "ignore", "into", ..] => self.insert(&tokens[3..]),
            ["insert", ..] => Ok(skipped::notice(&keys)),
            ["select", ..] => self.select(&tokens[1..]),
            ["update", _, ..] => self.update(&name(1), &tokens[2..]),
            ["delete", "from", _, ..] => {
                let mut table = self.table(&name(2))?;
                let before = table.rows.len();
                let Some(is_match) = table.condition(&tokens[3..]) else {
                    return Ok(skipped::notice(&keys));
                };
                table.rows.retain(|row| !is_match(row));
                let deleted = before - table.rows.len();
                self.store(&table)?;
                done(&format!("DELETE {deleted}"))
            }
            ["describe" | "desc" | "\\d", _, ..] => {
                Ok(column("Field", self.table(&name(1))?.columns))
            }
            _ => skipped::result(&keys).ok_or_else(|| self.syntax_error(tokens[0].text()).into()),
        }
    }

    /// Returns the names of all databases.
    fn databases(&self) -> Vec<String> {
        let children = self.files.list(self.root).unwrap_or_default();
        let dirs = children.iter().filter(|(_, entry)| entry.is_dir());
        let mut all: Vec<String> = dirs.map(|(name, _)| name.to_string()).collect();
        all.extend(self.system_databases().iter().map(|name| (*name).to_owned()));
        all.shared_sort();
        all.dedup();
        all
    }

    /// Returns the databases that a server always has.
    fn system_databases(&self) -> &'static [&'static str] {
        match self.dialect {
            Dialect::MySql => &["information_schema", "mysql", "performance_schema", "sys"],
            Dialect::Postgres => &["postgres", "template0", "template1"],
        }
    }

    fn check_database(&self, name: &str) -> Result<(), Printout> {
        if self.databases().iter().any(|existing| existing == name) {
            return Ok(());
        }
        Err(match self.dialect {
            Dialect::MySql if name.is_empty() => {
                "ERROR 1046 (3D000) at line 1: No database selected".into()
            }
            Dialect::MySql => {
                format!("ERROR 1049 (42000) at line 1: Unknown database '{name}'").into()
            }
            Dialect::Postgres => format!("FATAL:  database \"{name}\" does not exist").into(),
        })
    }

    fn tables(&self, database: &str) -> Result<Vec<String>, Printout> {
        self.check_database(database)?;
        let children = self.files.list(&format!("{}/{database}", self.root)).unwrap_or_default();
        let names = children.iter().filter_map(|(name, _)| name.strip_suffix(".tbl"));
        Ok(names.map(str::to_owned).collect())
    }

    /// Resolves a table name to its database and table.
    fn resolve_table(&self, name: &str) -> (String, String) {
        let name = if self.dialect == Dialect::Postgres { &name.to_lowercase() } else { name };
        match name.split_once('.') {
            Some(("public", table)) => (self.database.clone(), table.to_owned()),
            Some((database, table)) => (database.to_owned(), table.to_owned()),
            None => (self.database.clone(), name.to_owned()),
        }
    }

    fn missing_table_error(&self, database: &str, table: &str) -> String {
        match self.dialect {
            Dialect::MySql => {
                format!("ERROR 1146 (42S02) at line 1: Table '{database}.{table}' doesn't exist")
            }
            Dialect::Postgres => format!("ERROR:  relation \"{table}\" does not exist"),
        }
    }

    fn syntax_error(&self, near: &str) -> String {
        match self.dialect {
            Dialect::MySql => format!(
                "ERROR 1064 (42000) at line 1: You have an error in your SQL syntax; check the \
                 manual that corresponds to your MySQL server version for the right syntax to use \
                 near '{near}' at line 1"
            ),
            Dialect::Postgres => format!("ERROR:  syntax error at or near \"{near}\""),
        }
    }

    fn table(&self, name: &str) -> Result<Table, Printout> {
        let (database, table) = self.resolve_table(name);
        self.check_database(&database)?;
        let path = format!("{}/{database}/{table}.tbl", self.root);
        let Ok(FileKind::Text(text)) = self.files.entry(&path).map(|entry| entry.kind) else {
            return Err(self.missing_table_error(&database, &table).into());
        };
        let row = |line: &str| line.split('\t').map(str::to_owned).collect::<Vec<_>>();
        let mut lines = text.lines();
        let columns = lines.next().map(row).unwrap_or_default();
        // Another program may have written to the file, so rows are fitted to the columns.
        let row = |line: &str| {
            let mut row = row(line);
            row.resize(columns.len(), "NULL".to_owned());
            row
        };
        let rows = lines.map(row).collect();
        Ok(Table { path, columns, rows })
    }

    fn store(&mut self, table: &Table) -> Result<(), Printout> {
        let lines = std::iter::once(&table.columns).chain(&table.rows);
        let text: String = lines.map(|row| row.join("\t") + "\n").collect();
        let written = self.files.write(&table.path, FileKind::Text(text.into()));
        written.map_err(|error| self.dialect.write_error(error))
    }

    fn create_table(
        &mut self,
        name: &str,
        tokens: &[Token],
        is_lenient: bool,
    ) -> Result<StatementResult, Printout> {
        const CONSTRAINT_KEYWORDS: [&str; 7] =
            ["primary", "key", "unique", "index", "constraint", "foreign", "check"];
        let (database, table) = self.resolve_table(name);
        self.check_database(&database)?;
        if self.table(name).is_ok() {
            return match (is_lenient, self.dialect) {
                (true, _) => Ok(StatementResult::Done("CREATE TABLE".to_owned())),
                (_, Dialect::MySql) => {
                    Err(format!("ERROR 1050 (42S01) at line 1: Table '{table}' already exists")
                        .into())
                }
                (_, Dialect::Postgres) => {
                    Err(format!("ERROR:  relation \"{table}\" already exists").into())
                }
            };
        }
        let open = tokens.iter().position(|token| *token == Token::Punct('('));
        let inner = open.and_then(|at| parenthesized(&tokens[at..])).map(|(inner, _)| inner);
        let Some(inner) = inner else { return Err(self.syntax_error(name).into()) };
        let columns = split_commas(inner)
            .into_iter()
            .filter(|it| !CONSTRAINT_KEYWORDS.iter().any(|rule| it[0].is(rule)));
        let columns = columns.map(|part| part[0].text().to_owned()).collect();
        // The directory of a system database is created on demand.
        _ = self.files.create_dir(&format!("{}/{database}", self.root));
        let path = format!("{}/{database}/{table}.tbl", self.root);
        self.store(&Table { path, columns, rows: Vec::new() })?;
        Ok(StatementResult::Done("CREATE TABLE".to_owned()))
    }

    fn insert(&mut self, tokens: &[Token]) -> Result<StatementResult, Printout> {
        let mut table = self.table(tokens.first().map_or("", Token::text))?;
        let values = tokens.iter().position(|token| token.is("values"));
        let Some(values) = values.filter(|at| *at > 0) else {
            return Ok(skipped::notice(&["insert"]));
        };
        let end = tokens.iter().rposition(|it| it.is("on") || it.is("returning"));
        let tokens = &tokens[..end.filter(|end| *end > values).unwrap_or(tokens.len())];
        let named =
            parenthesized(&tokens[1..values]).map_or(Vec::new(), |(inner, _)| split_commas(inner));
        let named: Vec<&str> = named.iter().map(|part| part[0].text()).collect();
        let mut added = 0;
        for row in split_commas(&tokens[values + 1..]) {
            let Some((inner, _)) = parenthesized(row) else {
                return Err(self.syntax_error("").into());
            };
            let given: Option<Vec<String>> = split_commas(inner).into_iter().map(literal).collect();
            let Some(given) = given else { return Ok(skipped::notice(&["insert"])) };
            // An omitted first column auto-increments, like a primary key.
            let next = (table.rows.len() + 1).to_string();
            let value = |(at, column): (usize, &String)| {
                let index = match named.is_empty() {
                    true => Some(at),
                    false => named.iter().position(|name| name.eq_ignore_ascii_case(column)),
                };
                let missing = if at == 0 { next.clone() } else { "NULL".to_owned() };
                index.and_then(|at| given.get(at).cloned()).unwrap_or(missing)
            };
            let row = table.columns.iter().enumerate().map(value).collect();
            table.rows.push(row);
            added += 1;
        }
        self.store(&table)?;
        Ok(StatementResult::Done(format!("INSERT 0 {added}")))
    }

    /// Executes `UPDATE table SET column = value [, …] [WHERE …]`.
    fn update(&mut self, name: &str, tokens: &[Token]) -> Result<StatementResult, Printout> {
        let mut table = self.table(name)?;
        let end = tokens.iter().position(|token| token.is("where")).unwrap_or(tokens.len());
        let mut changed = 0;
        let sets = split_commas(tokens.get(1..end).unwrap_or_default());
        let at = |set: &&[Token]| {
            let column = table.column(set[0].text())?;
            Some((column, literal(set.get(2..)?)?))
        };
        let sets: Option<Vec<(usize, String)>> = sets.iter().map(at).collect();
        let Some((sets, is_match)) = sets.zip(table.condition(&tokens[end..])) else {
            return Ok(skipped::notice(&["update"]));
        };
        for row in table.rows.iter_mut().filter(|row| is_match(row)) {
            for (column, value) in &sets {
                row[*column].clone_from(value);
            }
            changed += 1;
        }
        self.store(&table)?;
        Ok(StatementResult::Done(format!("UPDATE {changed}")))
    }

    fn select(&self, tokens: &[Token]) -> Result<StatementResult, Printout> {
        let from = tokens.iter().position(|token| token.is("from"));
        let select_list = split_commas(&tokens[..from.unwrap_or(tokens.len())]);
        let Some(from) = from else {
            let cells: Option<(Vec<_>, Vec<_>)> =
                select_list.into_iter().map(|part| self.evaluate(part)).collect();
            let rows = |(titles, row)| StatementResult::Rows(titles, vec![row]);
            return Ok(cells.map_or_else(|| skipped::notice(&["select"]), rows));
        };
        let mut table = self.table(tokens.get(from + 1).map_or("", Token::text))?;
        let rest = tokens.get(from + 2..).unwrap_or_default();
        let is_grouped = rest.iter().any(|it| it.is("group"));
        let Some(is_match) = table.condition(rest).filter(|_| !is_grouped) else {
            return Ok(skipped::notice(&["select"]));
        };
        table.rows.retain(|row| is_match(row));
        if let Some(at) = rest.iter().position(|token| token.is("order"))
            && let Some(column) = rest.get(at + 2).and_then(|it| table.column(it.text()))
        {
            let number = |row: &Vec<String>| row[column].parse::<i64>().ok();
            table.rows.shared_sort_by(|a, b| (number(a), &a[column]).cmp(&(number(b), &b[column])));
            if rest.get(at + 3).is_some_and(|token| token.is("desc")) {
                table.rows.reverse();
            }
        }
        let limit = rest.iter().position(|token| token.is("limit"));
        let limit = limit.and_then(|at| rest.get(at + 1)?.text().parse().ok());
        table.rows.truncate(limit.unwrap_or(usize::MAX));
        if select_list.first().is_some_and(|part| part[0].is("count")) {
            let title = if self.dialect == Dialect::MySql { "count(*)" } else { "count" };
            return Ok(column(title, vec![table.rows.len().to_string()]));
        }
        let mut columns = Vec::new();
        for part in select_list {
            match table.column(part[0].text()) {
                _ if part[0] == Token::Punct('*') => columns.extend(0..table.columns.len()),
                _ if part.len() > 1 => return Ok(skipped::notice(&["select"])),
                Some(column) => columns.push(column),
                None if part[0].text().contains(['.', '@']) || literal(part).is_some() => {
                    return Ok(skipped::notice(&["select"]));
                }
                None => {
                    let name = part[0].text();
                    return Err(match self.dialect {
                        Dialect::MySql => format!(
                            "ERROR 1054 (42S22) at line 1: Unknown column '{name}' in 'field list'"
                        )
                        .into(),
                        Dialect::Postgres => {
                            format!("ERROR:  column \"{name}\" does not exist").into()
                        }
                    });
                }
            }
        }
        let pick = |row: &Vec<String>| columns.iter().map(|at| row[*at].clone()).collect();
        Ok(StatementResult::Rows(pick(&table.columns), table.rows.iter().map(pick).collect()))
    }

    /// Returns the title and the value of an expression in a `SELECT` without `FROM`; `None` if
    /// it is not simulated.
    fn evaluate(&self, part: &[Token]) -> Option<(String, String)> {
        if let [expression @ .., keyword, alias] = part
            && keyword.is("as")
        {
            return Some((alias.text().to_owned(), self.value_of(expression)?));
        }
        Some((part.iter().map(token_text).collect(), self.value_of(part)?))
    }

    fn value_of(&self, expression: &[Token]) -> Option<String> {
        let function = match expression {
            [name] | [name, Token::Punct('('), Token::Punct(')')] => name,
            _ => return None,
        };
        if function.is("database") || function.is("current_database") {
            return Some(self.database.clone());
        }
        if function.is("user") || function.is("current_user") {
            let is_mysql = self.dialect == Dialect::MySql;
            return Some(if is_mysql { "root@localhost" } else { "postgres" }.to_owned());
        }
        literal(expression)
    }
}

impl Table {
    fn column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.eq_ignore_ascii_case(name))
    }

    /// Returns the row predicate of a `WHERE` clause, if that only joins comparisons of a column
    /// and a literal with `AND`.
    fn condition(&self, tokens: &[Token]) -> Option<impl Fn(&Vec<String>) -> bool + use<>> {
        let from =
            tokens.iter().position(|token| token.is("where")).map_or(tokens.len(), |at| at + 1);
        let ends =
            |token: &Token| ["order", "limit", "group"].iter().any(|keyword| token.is(keyword));
        let rest = &tokens[from..];
        let end = rest.iter().position(ends).unwrap_or(rest.len());
        let one = |part: &[Token]| {
            let [left, operator @ .., right] = part else { return None };
            let operator: String = operator.iter().map(token_text).collect();
            let is_known = ["=", "<>", "!=", "<", ">", "<=", ">="].contains(&operator.as_str());
            let value = literal(std::slice::from_ref(right)).filter(|_| is_known)?;
            Some((self.column(left.text())?, operator, value))
        };
        let parts = rest[..end].split(|token| token.is("and")).filter(|it| !it.is_empty());
        let all: Vec<_> = parts.map(one).collect::<Option<_>>()?;
        Some(move |row: &Vec<String>| {
            all.iter().all(|(column, mark, value)| {
                let order = match (row[*column].parse::<i64>(), value.parse::<i64>()) {
                    (Ok(a), Ok(b)) => a.cmp(&b),
                    _ => row[*column].cmp(value),
                };
                match mark.as_str() {
                    "<>" | "!=" => order.is_ne(),
                    "<" => order.is_lt(),
                    ">" => order.is_gt(),
                    "<=" => order.is_le(),
                    ">=" => order.is_ge(),
                    _ => order.is_eq(),
                }
            })
        })
    }
}

fn column(title: &str, values: Vec<String>) -> StatementResult {
    StatementResult::Rows(
        vec![title.to_owned()],
        values.into_iter().map(|value| vec![value]).collect(),
    )
}

/// Returns the value of a string, a number or a constant; `None` for any other expression.
fn literal(part: &[Token]) -> Option<String> {
    let [token] = part else { return None };
    let is_literal = matches!(token, Token::Text(_))
        || token.text().parse::<f64>().is_ok()
        || ["null", "true", "false"].iter().any(|it| token.is(it));
    is_literal.then(|| token.text().replace(['\t', '\n'], " "))
}

fn token_text(token: &Token) -> String {
    match token {
        Token::Punct(mark) => mark.to_string(),
        token => token.text().to_owned(),
    }
}
