//! A cache of a worker's responses to requests that only read, such as a pod's logs.
//!
//! A reader gets the cached response at once. A stale one is requested again, and the page reads
//! again when `updates` changes.

use std::mem::take;

/// Maximum number of cached responses.
const ENTRIES_MAX: usize = 32;

struct Entry {
    request: Vec<u8>,
    response: Option<Vec<u8>>,
    is_stale: bool,
}

/// The cached responses, least recently read first.
#[derive(Default)]
pub(super) struct Queries {
    entries: Vec<Entry>,
    /// The requests to send with the next batch.
    pub outbox: Vec<Vec<u8>>,
    /// The number of responses that differed from the cached ones.
    pub updates: u64,
}

impl Queries {
    /// Returns the cached response to `request`, and queues the request if that is stale.
    pub(super) fn read(&mut self, request: Vec<u8>) -> Option<&[u8]> {
        let mut entry = match self.entries.iter().position(|entry| entry.request == request) {
            Some(at) => self.entries.remove(at),
            None => Entry { request, response: None, is_stale: true },
        };
        if take(&mut entry.is_stale) && !self.outbox.contains(&entry.request) {
            self.outbox.push(entry.request.clone());
        }
        if self.entries.len() == ENTRIES_MAX {
            let evicted = self.entries.remove(0);
            self.outbox.retain(|request| *request != evicted.request);
        }
        self.entries.push(entry);
        self.entries.last()?.response.as_deref()
    }

    /// Stores the response to `request`.
    pub(super) fn store(&mut self, request: &[u8], response: Vec<u8>) {
        if let Some(entry) = self.entries.iter_mut().find(|entry| entry.request == request)
            && entry.response.as_ref() != Some(&response)
        {
            entry.response = Some(response);
            self.updates += 1;
        }
    }

    /// Marks every response as stale.
    pub(super) fn invalidate(&mut self) {
        self.entries.iter_mut().for_each(|entry| entry.is_stale = true);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_repeated_only_once_its_response_is_stale() {
        let mut queries = Queries::default();
        assert_eq!(queries.read(vec![1]), None);
        assert_eq!(take(&mut queries.outbox), [[1]]);
        queries.store(&[1], vec![7]);
        assert_eq!(queries.read(vec![1]), Some(&[7][..]));
        assert!(queries.outbox.is_empty());

        queries.invalidate();
        assert_eq!(queries.read(vec![1]), Some(&[7][..]));
        assert_eq!(queries.outbox, [[1]]);
        queries.store(&[1], vec![7]);
        assert_eq!(queries.updates, 1, "an equal response is no update");
    }

    #[test]
    fn the_cache_and_its_outbox_are_bounded() {
        let mut queries = Queries::default();
        (0..=u8::MAX).for_each(|request| _ = queries.read(vec![request]));
        assert_eq!((queries.entries.len(), queries.outbox.len()), (ENTRIES_MAX, ENTRIES_MAX));
    }
}
