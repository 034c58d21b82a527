//! The IndexedDB database: one table of entries and one of documents, both by session ID.
//!
//! Invariant: each change is one transaction, so a failed one leaves the database as it was.

use std::cell::RefCell;
use std::time::Duration;

use idb::{
    Database, DatabaseEvent, Factory, ObjectStore, ObjectStoreParams, Transaction, TransactionMode,
};
use js_sys::Promise;
use leptos::prelude::set_timeout;
use leptos::task::spawn_local;
use wasm_bindgen::JsValue;

use crate::dom::{await_promise, now_ms};
use orrery_sessions::{Entry, Session, Verdict};

const NAME: &str = "orrery";
const ENTRIES: &str = "entries";
const DOCUMENTS: &str = "documents";
/// The longest wait for a connection. Some browsers neither open the database nor fail.
const OPEN_TIMEOUT: Duration = Duration::from_secs(15);
/// The time after which a database that did not open is tried again.
const RETRY_MS: f64 = 60_000.0;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StorageError {
    /// The database does not open.
    Blocked,
    /// A transaction has failed, usually for lack of space.
    Failed,
}

type Result<T> = std::result::Result<T, StorageError>;

impl From<idb::Error> for StorageError {
    fn from(_: idb::Error) -> Self {
        Self::Failed
    }
}

thread_local! {
    /// A promise of the connection, or of `undefined`, and the time at which it was made.
    static CONNECTION: RefCell<Option<(Promise, f64)>> = const { RefCell::new(None) };
}

async fn open() -> Result<JsValue> {
    let mut request = Factory::new()?.open(NAME, Some(1))?;
    request.on_upgrade_needed(|event| {
        let Ok(database) = event.database() else { return };
        for table in [ENTRIES, DOCUMENTS] {
            // If this fails, so does every transaction.
            _ = database.create_object_store(table, ObjectStoreParams::new());
        }
    });
    let mut database = request.await?;
    // An open connection would block a later version's upgrade.
    database.on_version_change(|event| event.database().iter().for_each(Database::close));
    database.forget_callbacks();
    Ok(database.into())
}

fn connect() -> Promise {
    Promise::new(&mut |resolve, _| {
        let give_up = resolve.clone();
        set_timeout(move || _ = give_up.call0(&JsValue::NULL), OPEN_TIMEOUT);
        spawn_local(async move {
            _ = resolve.call1(&JsValue::NULL, &open().await.unwrap_or_default());
        });
    })
}

/// Both tables, within one transaction.
struct Tables {
    transaction: Transaction,
    entries: ObjectStore,
    documents: ObjectStore,
}

impl Tables {
    async fn begin(mode: TransactionMode) -> Result<Self> {
        if let Some((connection, made_at)) = CONNECTION.with_borrow(Clone::clone) {
            match Self::on(connection, mode).await {
                // The browser may close a connection at any time.
                Err(StorageError::Failed) => {}
                Err(StorageError::Blocked) if now_ms() > made_at + RETRY_MS => {}
                result => return result,
            }
        }
        let connection = connect();
        CONNECTION.set(Some((connection.clone(), now_ms())));
        Self::on(connection, mode).await
    }

    async fn on(connection: Promise, mode: TransactionMode) -> Result<Self> {
        let connection = await_promise(connection.into()).await.filter(JsValue::is_object);
        let database = Database::try_from(connection.ok_or(StorageError::Blocked)?)?;
        let transaction = database.transaction(&[ENTRIES, DOCUMENTS], mode)?;
        let entries = transaction.object_store(ENTRIES)?;
        let documents = transaction.object_store(DOCUMENTS)?;
        Ok(Self { transaction, entries, documents })
    }

    async fn entry(&self, id: &str) -> Result<Option<Entry>> {
        Ok(self.entries.get(JsValue::from(id))?.await?.as_ref().and_then(parse))
    }

    async fn put_entry(&self, entry: &Entry) -> Result<()> {
        self.entries.put(&entry.to_text().into(), Some(&entry.id.as_str().into()))?.await?;
        Ok(())
    }

    async fn commit(self) -> Result<()> {
        self.transaction.await?.is_committed().then_some(()).ok_or(StorageError::Failed)
    }
}

fn parse(value: &JsValue) -> Option<Entry> {
    Entry::parse(&value.as_string()?)
}

pub async fn entries() -> Result<Vec<Entry>> {
    let tables = Tables::begin(TransactionMode::ReadOnly).await?;
    Ok(tables.entries.get_all(None, None)?.await?.iter().filter_map(parse).collect())
}

pub async fn read(id: &str) -> Result<Option<Session>> {
    let tables = Tables::begin(TransactionMode::ReadOnly).await?;
    let entry = tables.entry(id).await?;
    let document = tables.documents.get(JsValue::from(id))?.await?.and_then(|it| it.as_string());
    Ok(entry.zip(document).map(|(entry, document)| Session { entry, document }))
}

/// Stores a session if its verdict allows that. A stored session keeps its name.
pub async fn write(session: &Session) -> Result<Verdict> {
    let tables = Tables::begin(TransactionMode::ReadWrite).await?;
    let mut entry = session.entry.clone();
    let stored = tables.entry(&entry.id).await?;
    let verdict = entry.verdict(stored.as_ref());
    if verdict == Verdict::Store {
        entry.name = stored.map_or(entry.name, |stored| stored.name);
        // A session without edits may be evicted, and must then be storable again.
        entry.was_stored = entry.version.has_edits();
        let document = JsValue::from(&session.document);
        tables.documents.put(&document, Some(&entry.id.as_str().into()))?.await?;
        tables.put_entry(&entry).await?;
    }
    tables.commit().await?;
    Ok(verdict)
}

pub async fn rename(id: &str, name: String) -> Result<()> {
    let tables = Tables::begin(TransactionMode::ReadWrite).await?;
    let entry = tables.entry(id).await?.ok_or(StorageError::Failed)?;
    tables.put_entry(&Entry { name, ..entry }).await?;
    tables.commit().await
}

/// Deletes a session, unless another tab has edited it since `entry` was read.
pub async fn delete(entry: &Entry) -> Result<()> {
    let tables = Tables::begin(TransactionMode::ReadWrite).await?;
    let stored = tables.entry(&entry.id).await?;
    if stored.is_some_and(|stored| entry.version.includes(&stored.version)) {
        tables.documents.delete(JsValue::from(&entry.id))?.await?;
        tables.entries.delete(JsValue::from(&entry.id))?.await?;
    }
    tables.commit().await
}

pub async fn clear() -> Result<()> {
    let tables = Tables::begin(TransactionMode::ReadWrite).await?;
    tables.documents.clear()?.await?;
    tables.entries.clear()?.await?;
    tables.commit().await
}
