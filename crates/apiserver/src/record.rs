//! What an apiserver has to tell: one line a request, as its audit log has it.

use std::fmt;
use std::sync::Arc;

use super::stages::Stages;
use orrery_api::rpc::{Call, Part};
use orrery_api::{Key, Resource, Str};
use orrery_sim::Fingerprint;

/// One entry of what happened in an apiserver.
#[derive(Clone, PartialEq, Debug)]
pub enum Record {
    /// A request was answered.
    Answered(Arc<Answered>),
    /// The watch cache holds everything, up to this revision.
    CacheReady {
        /// The revision.
        revision: u64,
    },
    /// The store cannot be reached.
    StoreLost,
}

/// A request that was answered.
#[derive(Clone, PartialEq, Debug)]
pub struct Answered {
    /// Who asked.
    pub user: Str,
    /// What was asked.
    pub what: What,
    /// The HTTP status code of the answer.
    pub code: u16,
    /// Why it was refused, if it was.
    pub refusal: Option<Str>,
    /// What the stages did to a write, if any did something.
    pub stages: Option<Arc<Stages>>,
}

/// What a request asked for, in short.
#[derive(Clone, PartialEq, Debug)]
pub struct What {
    /// The verb.
    pub verb: &'static str,
    /// Of which resource.
    pub resource: Resource,
    /// Which part.
    pub part: Part,
    /// Which object; the name is empty for all of a namespace.
    pub key: Key,
    /// The path, where no resource is asked for. That is rare, and takes little room where it is
    /// not so.
    pub path: Option<Arc<str>>,
}

impl What {
    /// What `call` asks for.
    pub fn of(call: &Call) -> Self {
        let part = match call {
            Call::Get { part, .. } | Call::Update { part, .. } | Call::Patch { part, .. } => *part,
            Call::Connect { how, .. } => how.part(),
            _ => Part::Main,
        };
        let key = Key::new(call.namespace(), call.name());
        let path = match call {
            Call::Http(request) if !request.path.is_empty() => Some(request.path.as_str().into()),
            _ => None,
        };
        Self { verb: call.verb(), resource: call.resource(), part, key, path }
    }
}

impl Record {
    /// Adds the record to a hash.
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        match self {
            Self::Answered(answered) => {
                let Answered { user, what, code, .. } = &**answered;
                hash.str(user);
                hash.str(what.verb);
                hash.str(what.key.as_str());
                what.path.iter().for_each(|path| hash.str(path));
                hash.u64(u64::from(*code) << 8 | what.part as u64);
            }
            Self::CacheReady { revision } => hash.u64(*revision),
            Self::StoreLost => hash.u64(1),
        }
    }

    /// Whether it belongs in a log: all but requests that went as requests go.
    pub fn is_remarkable(&self) -> bool {
        !matches!(self, Self::Answered(it) if matches!(it.code, ..400 | 404 | 409))
    }

    /// What it is about.
    pub fn subject(&self) -> Option<(Resource, Key)> {
        match self {
            Self::Answered(answered) if !answered.what.key.name().is_empty() => {
                Some((answered.what.resource, answered.what.key.clone()))
            }
            _ => None,
        }
    }
}

impl fmt::Display for What {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let slash = if self.part == Part::Main { "" } else { "/" };
        let part = self.part.name();
        if let Some(path) = &self.path {
            return write!(f, "{} {path}", self.verb);
        }
        write!(f, "{} {}{slash}{part} {}", self.verb, self.resource.qualified(), self.key)
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Answered(answered) => {
                let Answered { user, what, code, refusal, .. } = &**answered;
                write!(f, "{what} by {user}: {code}")?;
                refusal.iter().try_for_each(|refusal| write!(f, " {refusal}"))
            }
            Self::CacheReady { revision } => write!(f, "watch cache ready at {revision}"),
            Self::StoreLost => f.write_str("etcd connection lost"),
        }
    }
}
