//! ConfigMap and ResourceQuota API types. Models staging/src/k8s.io/api/core/v1 ConfigMap and
//! ResourceQuota.

use std::sync::Arc;

use super::ResourceList;
use crate::codec::{List, StrMap, object};
use crate::{Str, Value};

/// Key-value configuration data.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ConfigMap {
    /// The top-level fields other than the metadata.
    pub body: Arc<ConfigMapBody>,
}

/// Aggregate resource limits for a namespace.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ResourceQuota {
    pub spec: Arc<ResourceQuotaSpec>,
    pub status: Arc<ResourceQuotaStatus>,
}

object! {
    /// The top-level fields of a ConfigMap.
    ConfigMapBody {
        "binaryData" binary_data: StrMap,
        "data" data: StrMap,
        "immutable" immutable: Option<bool>,
    }

    /// The hard limits of a quota, and the scopes that select what it counts.
    ResourceQuotaSpec {
        "hard" hard: ResourceList,
        "scopeSelector" scope_selector: Value,
        "scopes" scopes: List<Str>,
    }

    /// The enforced limits and current usage of a quota.
    ResourceQuotaStatus {
        "hard" hard: ResourceList,
        "used" used: ResourceList,
    }
}
