//! The workloads that users' requests do not reach.

use orrery_api::{Key, Str};

use super::{Graph, Workload};
use crate::Call;

impl Graph {
    /// Returns the workloads that have a Service, and to which no known call leads from these
    /// requests. A request is a Service and a path, which is `None` if it is not known. A call that
    /// `was_made` counts on any path, because a proxy may have rewritten that.
    pub fn unreached(
        &self,
        requests: Vec<(Key, Option<Str>)>,
        was_made: &dyn Fn(&Workload, &Call) -> bool,
    ) -> Vec<&Workload> {
        let mut is_reached = vec![false; self.workloads.len()];
        let mut all = requests;
        let mut done = 0;
        while let Some((service, path)) = all.get(done).cloned() {
            done += 1;
            for at in self.service(&service).into_iter().flat_map(|it| &it.workloads) {
                is_reached[*at] = true;
                for call in &self.workloads[*at].calls {
                    let is_caused = path.as_ref().is_none_or(|path| call.is_on_path(path))
                        || was_made(&self.workloads[*at], call);
                    let Some(callee) = call.service().filter(|_| is_caused) else { continue };
                    let own_path = (!call.is_made_by_program).then(|| call.path.clone());
                    let own_path = own_path.map(|it| if it.is_empty() { "/".into() } else { it });
                    let request = (callee.clone(), own_path);
                    if !all.contains(&request) {
                        all.push(request);
                    }
                }
            }
        }
        let left = self.workloads.iter().zip(is_reached);
        left.filter(|(it, is_reached)| !is_reached && !it.services.is_empty())
            .map(|it| it.0)
            .collect()
    }
}
