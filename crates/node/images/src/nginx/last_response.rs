//! A server's last response, which answers the same request again without the work of finding it.
//!
//! Invariant: it is used only for the same configuration, port, request and files, and only if no
//! variable went into it. It is therefore the response that nginx would find.

use std::sync::Arc;

use super::{AccessLog, Site};
use crate::view::{View, version_of};
use orrery_api::{HttpRequest, HttpResponse};

#[derive(Debug)]
pub(crate) struct LastResponse {
    site: Arc<Site>,
    port: u16,
    request: HttpRequest,
    files_version: u64,
    pub(super) response: HttpResponse,
    pub(super) log: AccessLog,
}

fn files_version(view: &View<'_>) -> u64 {
    version_of(view.containers, view.disks, *view.version)
}

/// Returns the container's last response, if it holds for this request.
pub(super) fn find(
    view: &View<'_>,
    (site, port): (&Arc<Site>, u16),
    request: &HttpRequest,
) -> Option<Arc<LastResponse>> {
    let last = view.container().requests.last_of_nginx.as_ref()?;
    let is_same = Arc::ptr_eq(&last.site, site) && (last.port, &last.request) == (port, request);
    (is_same && last.files_version == files_version(view)).then(|| last.clone())
}

pub(super) fn keep(
    view: &mut View<'_>,
    (site, port): (&Arc<Site>, u16),
    request: &HttpRequest,
    (response, log): (HttpResponse, AccessLog),
) {
    let site = site.clone();
    let request = request.clone();
    let files_version = files_version(view);
    let last = LastResponse { site, port, request, files_version, response, log };
    view.container_mut().requests.last_of_nginx = Some(last.into());
}
