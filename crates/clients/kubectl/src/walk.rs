//! Resource visitors: iterates over the objects that a command targets.
//!
//! Models the visitors of cli-runtime/pkg/resource: errors are collected and the remaining objects
//! are still processed. Invariant: each target is visited once, in the order given.

use std::collections::VecDeque;

use super::error::Error;
use super::resources::{Keys, Target, Targets};
use super::step::{Ctx, Flow, Stop};
use orrery_api::{Key, Object, Resource};

/// A cursor over a command's targets.
#[derive(Clone, Debug)]
pub struct Walk {
    pub targets: Targets,
    /// The errors collected so far.
    pub errors: Vec<Error>,
    /// The number of objects yielded so far.
    pub count: usize,
    /// The index of the next target.
    next_index: usize,
    /// The remaining objects of the current target, in reverse order.
    found: Keys,
}

impl Walk {
    pub fn of(targets: Targets) -> Self {
        Self { targets, errors: Vec::new(), count: 0, next_index: 0, found: Keys::new() }
    }

    pub fn next_target(&mut self) -> Option<Result<Target, Error>> {
        let target = self.targets.list.get(self.next_index).cloned()?;
        self.next_index += 1;
        Some(target)
    }

    /// Returns the next object or the error from resolving the next target; `None` at the end.
    pub fn next_object(
        &mut self,
        ctx: &mut Ctx<'_>,
    ) -> Flow<Option<Result<(Resource, Key), Error>>> {
        loop {
            if let Some(object) = self.found.pop() {
                self.count += 1;
                return Ok(Some(Ok(object)));
            }
            let keys = match self.next_target() {
                Some(Ok(target)) => self.targets.keys(ctx, &target)?,
                Some(Err(error)) => Err(error),
                None => return Ok(None),
            };
            match keys {
                Ok(keys) => self.found = keys,
                Err(error) => return Ok(Some(Err(error))),
            }
        }
    }

    /// Returns all remaining objects in order, or the first error.
    pub fn remaining_keys(&mut self, ctx: &mut Ctx<'_>) -> Flow<Result<Keys, Error>> {
        let mut all = Keys::new();
        while let Some(object) = self.next_object(ctx)? {
            match object {
                Ok(object) => all.push(object),
                Err(error) => return Ok(Err(error)),
            }
        }
        Ok(Ok(all))
    }

    /// Fetches all remaining objects, collecting errors instead of stopping.
    pub fn found(&mut self, ctx: &mut Ctx<'_>) -> Flow<VecDeque<(Resource, Object)>> {
        let mut all = VecDeque::new();
        while let Some(object) = self.next_object(ctx)? {
            let object = match object {
                Ok((resource, key)) => ctx.get(resource, &key)?.map(|found| (resource, found)),
                Err(error) => Err(error),
            };
            self.collect_error(object.map(|object| all.push_back(object)));
        }
        Ok(all)
    }

    /// Collects a target's failure so that the command continues with the next target.
    pub fn continue_on_error(&mut self, flow: Flow<()>) -> Flow<()> {
        match flow {
            Err(Stop::Failed(error)) => {
                self.collect_error(Err(error));
                Ok(())
            }
            flow => flow,
        }
    }

    /// Collects the error of `outcome`, if any.
    pub fn collect_error(&mut self, outcome: Result<(), Error>) {
        self.errors.extend(outcome.err());
    }

    /// Returns the collected errors as the command's result.
    pub fn finish(&mut self) -> Result<(), Error> {
        Error::aggregate_manifests(std::mem::take(&mut self.errors)).map_or(Ok(()), Err)
    }
}
