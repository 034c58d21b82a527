//! The OpenAPI operations of the paths that serve no resource: discovery, the version and OIDC.
//!
//! Models the routes of apiserver/pkg/endpoints/discovery, apiserver/pkg/server/routes and
//! pkg/routes/openidmetadata.go.

use super::path;
use super::paths::{JSON, OBJECT_MEDIA, Operation, group_name, pascal_case, tag};
use super::schemas::META;
use orrery_api::discovery::{Entry, entries};
use orrery_sim::VecSet;

/// Returns the operations that belong to no group version.
pub(super) fn of_server() -> Vec<Operation> {
    let versions = "get available API versions";
    let mut all = vec![
        Operation {
            response: Some(format!("{META}.APIVersions")),
            ..get("/api/", versions, "core", "getCoreAPIVersions")
        },
        Operation {
            response: Some(format!("{META}.APIGroupList")),
            ..get("/apis/", versions, "apis", "getAPIVersions")
        },
        Operation {
            consumes: &[JSON],
            produces: &[JSON],
            response: Some("io.k8s.apimachinery.pkg.version.Info".to_owned()),
            ..get(
                "/version/",
                "get the version information for this server",
                "version",
                "getCodeVersion",
            )
        },
        Operation {
            consumes: &[],
            produces: &[JSON],
            ..get(
                "/.well-known/openid-configuration/",
                "get service account issuer OpenID configuration, also known as the 'OIDC \
                 discovery doc'",
                "WellKnown",
                "getServiceAccountIssuerOpenIDConfiguration",
            )
        },
        Operation {
            consumes: &[],
            produces: &["application/jwk-set+json"],
            ..get(
                "/openid/v1/jwks/",
                "get service account issuer OpenID JSON Web Key Set (contains public token \
                 verification keys)",
                "openid",
                "getServiceAccountIssuerOpenIDKeyset",
            )
        },
    ];
    let groups: VecSet<&str> = entries().map(|entry| entry.group).collect();
    all.extend(groups.into_iter().filter(|group| !group.is_empty()).map(of_group));
    all
}

fn of_group(group: &str) -> Operation {
    let name = group_name(group);
    let id = format!("get{}APIGroup", pascal_case(&name));
    Operation {
        response: Some(format!("{META}.APIGroup")),
        ..get(&format!("/apis/{group}/"), "get information of a group", &name, &id)
    }
}

/// Returns the operation that lists the resources in the group version of `entry`.
pub(super) fn of_version(entry: &Entry) -> Operation {
    let root = format!("/{}/", path(&entry.group_version()));
    let tag = tag(entry.group, entry.version);
    let id = format!("get{}APIResources", pascal_case(&tag));
    Operation {
        response: Some(format!("{META}.APIResourceList")),
        ..get(&root, "get available resources", &tag, &id)
    }
}

fn get(path: &str, description: &str, tag: &str, id: &str) -> Operation {
    Operation {
        path: path.to_owned(),
        method: "get",
        description: description.to_owned(),
        consumes: OBJECT_MEDIA,
        produces: OBJECT_MEDIA,
        tag: tag.to_owned(),
        id: id.to_owned(),
        ..Operation::default()
    }
}
