//! Declarative table printers: each kind's columns and the field paths that fill them.
//!
//! Models the printers of pkg/printers/internalversion/printers.go for the kinds that have no typed
//! struct here. They are only column names and paths, so they share one table instead of a file
//! each.

use super::cells::{age, column, name, wide};
use super::computed_cells as make;
use orrery_api::rpc::Column;
use orrery_api::volumes::short_modes;
use orrery_api::{Object, Resource, Str, Value};
use orrery_sim::Time;

/// The table layout of a resource.
pub(super) struct TableLayout {
    pub resource: Resource,
    pub columns: &'static [Column],
    /// The source of each column's cells.
    of: &'static [CellSource],
}

/// The source of a cell's value.
enum CellSource {
    Name,
    Age,
    /// The value at a path; empty if missing.
    Text(&'static str),
    /// The value at a path, or `<none>`.
    OrNone(&'static str),
    /// The value at a path, or the given fallback.
    Or(&'static str, &'static str),
    /// The length of the list or map at a path.
    Count(&'static str),
    /// The list at a path, joined with commas.
    Texts(&'static str),
    /// A function of the whole object.
    Computed(fn(&Value, Time) -> String),
}

use CellSource::{Age, Computed, Count, Name, Or, OrNone, Text, Texts};

/// Returns the layout of a resource, if it has one.
pub(super) fn of(resource: Resource) -> Option<&'static TableLayout> {
    LAYOUTS.iter().find(|layout| layout.resource == resource)
}

/// Returns the cells of an object whose resource has a layout.
pub(super) fn cells(object: &Object, now: Time) -> Vec<Str> {
    let value = object.to_value();
    let layout = of(object.resource()).map_or(&[][..], |layout| layout.of);
    layout.iter().map(|of| of.cell(object, &value, now)).collect()
}

impl CellSource {
    fn cell(&self, object: &Object, value: &Value, now: Time) -> Str {
        let or = |path: &str, fallback: &'static str| match make::text(make::at(value, path)) {
            text if text.is_empty() => Str::new_static(fallback),
            text => text.into(),
        };
        match self {
            Self::Name => name(object),
            Self::Age => age(object, now),
            Self::Text(path) => or(path, ""),
            Self::OrNone(path) => or(path, "<none>"),
            Self::Or(path, fallback) => or(path, fallback),
            Self::Count(path) => {
                let found = make::at(value, path);
                let count = found.as_map().map_or(found.items().len(), |map| map.len());
                count.to_string().into()
            }
            Self::Texts(path) => {
                let texts: Vec<String> =
                    make::at(value, path).items().iter().map(make::text).collect();
                texts.join(",").into()
            }
            Self::Computed(make) => make(value, now).into(),
        }
    }
}

/// Defines the layouts. Columns after a semicolon are shown only with `-o wide`.
macro_rules! layouts {
    ($($resource:ident { $($title:literal $of:expr),* $(; $wide:literal $wide_of:expr)* })*) => {
        pub(super) static LAYOUTS: &[TableLayout] = &[$(TableLayout {
            resource: Resource::$resource,
            columns: &[$(column($title),)* $(wide($wide),)*],
            of: &[$($of,)* $($wide_of,)*],
        },)*];
    };
}

layouts! {
    APISERVICES {
        "Name" Name, "Service" Computed(make::api_service), "Available" Computed(make::available), "Age" Age
    }
    CERTIFICATESIGNINGREQUESTS {
        "Name" Name, "Age" Age, "SignerName" Text("spec.signerName"),
        "Requestor" Text("spec.username"), "RequestedDuration" Computed(make::duration),
        "Condition" Computed(make::csr_condition)
    }
    CLUSTERROLEBINDINGS {
        "Name" Name, "Role" Computed(make::role), "Age" Age;
        "Users" Computed(make::users); "Groups" Computed(make::groups);
        "ServiceAccounts" Computed(make::service_accounts)
    }
    COMPONENTSTATUSES {
        "Name" Name, "Status" Computed(make::health), "Message" Computed(|v, _| make::health_field(v, "message")),
        "Error" Computed(|v, _| make::health_field(v, "error"))
    }
    CONTROLLERREVISIONS {
        "Name" Name, "Controller" Computed(make::controller), "Revision" Or("revision", "0"), "Age" Age
    }
    CRONJOBS {
        "Name" Name, "Schedule" Text("spec.schedule"), "Timezone" OrNone("spec.timeZone"),
        "Suspend" Computed(make::suspended), "Active" Count("status.active"),
        "Last Schedule" Computed(make::last_schedule), "Age" Age;
        "Containers" Computed(|v, _| make::containers(v, "spec.jobTemplate.spec.template", "name"));
        "Images" Computed(|v, _| make::containers(v, "spec.jobTemplate.spec.template", "image"));
        "Selector" Computed(|v, _| make::selector(make::at(v, "spec.jobTemplate.spec.selector")))
    }
    CSIDRIVERS {
        "Name" Name, "AttachRequired" Or("spec.attachRequired", "true"),
        "PodInfoOnMount" Or("spec.podInfoOnMount", "false"),
        "StorageCapacity" Or("spec.storageCapacity", "false"),
        "TokenRequests" Computed(make::audiences),
        "RequiresRepublish" Or("spec.requiresRepublish", "false"),
        "Modes" Texts("spec.volumeLifecycleModes"), "Age" Age
    }
    CSINODES { "Name" Name, "Drivers" Count("spec.drivers"), "Age" Age }
    CSISTORAGECAPACITIES {
        "Name" Name, "StorageClassName" Text("storageClassName"), "Capacity" Text("capacity")
    }
    DAEMONSETS {
        "Name" Name, "Desired" Or("status.desiredNumberScheduled", "0"),
        "Current" Or("status.currentNumberScheduled", "0"),
        "Ready" Or("status.numberReady", "0"),
        "Up-to-date" Or("status.updatedNumberScheduled", "0"),
        "Available" Or("status.numberAvailable", "0"),
        "Node Selector" Computed(|v, _| make::labels(make::at(v, "spec.template.spec.nodeSelector"))),
        "Age" Age;
        "Containers" Computed(|v, _| make::containers(v, "spec.template", "name"));
        "Images" Computed(|v, _| make::containers(v, "spec.template", "image"));
        "Selector" Computed(|v, _| make::selector(make::at(v, "spec.selector")))
    }
    DEVICECLASSES { "Name" Name, "Age" Age }
    ENDPOINTS { "Name" Name, "Endpoints" Computed(make::endpoints), "Age" Age }
    FLOWSCHEMAS {
        "Name" Name, "PriorityLevel" OrNone("spec.priorityLevelConfiguration.name"),
        "MatchingPrecedence" Or("spec.matchingPrecedence", "0"),
        "DistinguisherMethod" OrNone("spec.distinguisherMethod.type"), "Age" Age,
        "MissingPL" Computed(|v, _| make::condition(v, "Dangling", "?"))
    }
    HORIZONTALPODAUTOSCALERS {
        "Name" Name, "Reference" Computed(make::reference), "Targets" Computed(make::targets),
        "MinPods" Or("spec.minReplicas", "<unset>"), "MaxPods" Or("spec.maxReplicas", "0"),
        "Replicas" Or("status.currentReplicas", "0"), "Age" Age
    }
    INGRESSCLASSES {
        "Name" Name, "Controller" Text("spec.controller"), "Parameters" Computed(make::parameters),
        "Age" Age
    }
    INGRESSES {
        "Name" Name, "Class" OrNone("spec.ingressClassName"), "Hosts" Computed(make::hosts),
        "Address" Computed(make::ingress_address), "Ports" Computed(make::ingress_ports), "Age" Age
    }
    IPADDRESSES { "Name" Name, "ParentRef" Computed(make::parent) }
    JOBS {
        "Name" Name, "Status" Computed(make::job_status), "Completions" Computed(make::completions),
        "Duration" Computed(make::job_duration), "Age" Age;
        "Containers" Computed(|v, _| make::containers(v, "spec.template", "name"));
        "Images" Computed(|v, _| make::containers(v, "spec.template", "image"));
        "Selector" Computed(|v, _| make::selector(make::at(v, "spec.selector")))
    }
    MUTATINGADMISSIONPOLICIES {
        "Name" Name, "Mutations" Count("spec.mutations"), "ParamKind" Computed(make::param_kind),
        "Age" Age
    }
    MUTATINGADMISSIONPOLICYBINDINGS {
        "Name" Name, "PolicyName" Text("spec.policyName"), "ParamRef" Computed(make::param_ref),
        "Age" Age
    }
    MUTATINGWEBHOOKCONFIGURATIONS { "Name" Name, "Webhooks" Count("webhooks"), "Age" Age }
    NETWORKPOLICIES {
        "Name" Name, "Pod-Selector" Computed(|v, _| make::selector(make::at(v, "spec.podSelector"))),
        "Age" Age
    }
    PERSISTENTVOLUMECLAIMS {
        "Name" Name, "Status" Computed(make::claim_phase), "Volume" Text("spec.volumeName"),
        "Capacity" Computed(make::claim_capacity), "Access Modes" Computed(make::claim_modes),
        "StorageClass" Text("spec.storageClassName"),
        "VolumeAttributesClass" Or("spec.volumeAttributesClassName", "<unset>"), "Age" Age;
        "VolumeMode" Or("spec.volumeMode", "<unset>")
    }
    PERSISTENTVOLUMES {
        "Name" Name, "Capacity" Text("spec.capacity.storage"),
        "Access Modes" Computed(|v, _| short_modes(make::at(v, "spec.accessModes"))),
        "Reclaim Policy" Text("spec.persistentVolumeReclaimPolicy"),
        "Status" Computed(make::volume_phase), "Claim" Computed(make::claim),
        "StorageClass" Text("spec.storageClassName"),
        "VolumeAttributesClass" Or("spec.volumeAttributesClassName", "<unset>"),
        "Reason" Text("status.reason"), "Age" Age;
        "VolumeMode" Or("spec.volumeMode", "<unset>")
    }
    PODDISRUPTIONBUDGETS {
        "Name" Name, "Min Available" Or("spec.minAvailable", "N/A"),
        "Max Unavailable" Or("spec.maxUnavailable", "N/A"),
        "Allowed Disruptions" Or("status.disruptionsAllowed", "0"), "Age" Age
    }
    PODTEMPLATES {
        "Name" Name, "Containers" Computed(|v, _| make::containers(v, "template", "name")),
        "Images" Computed(|v, _| make::containers(v, "template", "image")),
        "Pod Labels" Computed(|v, _| make::labels(make::at(v, "template.metadata.labels")))
    }
    PRIORITYCLASSES {
        "Name" Name, "Value" Or("value", "0"), "Global-Default" Or("globalDefault", "false"),
        "Age" Age, "PreemptionPolicy" Text("preemptionPolicy")
    }
    PRIORITYLEVELCONFIGURATIONS {
        "Name" Name, "Type" Text("spec.type"),
        "NominalConcurrencyShares" OrNone("spec.limited.nominalConcurrencyShares"),
        "Queues" OrNone("spec.limited.limitResponse.queuing.queues"),
        "HandSize" OrNone("spec.limited.limitResponse.queuing.handSize"),
        "QueueLengthLimit" OrNone("spec.limited.limitResponse.queuing.queueLengthLimit"),
        "Age" Age
    }
    RESOURCECLAIMS { "Name" Name, "State" Computed(make::claim_state), "Age" Age }
    RESOURCECLAIMTEMPLATES { "Name" Name, "Age" Age }
    RESOURCESLICES {
        "Name" Name, "Node" Or("spec.nodeName", "<unset>"), "Driver" Text("spec.driver"),
        "Pool" Text("spec.pool.name"), "Age" Age
    }
    ROLEBINDINGS {
        "Name" Name, "Role" Computed(make::role), "Age" Age;
        "Users" Computed(make::users); "Groups" Computed(make::groups);
        "ServiceAccounts" Computed(make::service_accounts)
    }
    RUNTIMECLASSES { "Name" Name, "Handler" Text("handler"), "Age" Age }
    SECRETS { "Name" Name, "Type" Text("type"), "Data" Count("data"), "Age" Age }
    SERVICECIDRS { "Name" Name, "CIDRs" Texts("spec.cidrs"), "Age" Age }
    STATEFULSETS {
        "Name" Name, "Ready" Computed(make::ready), "Age" Age;
        "Containers" Computed(|v, _| make::containers(v, "spec.template", "name"));
        "Images" Computed(|v, _| make::containers(v, "spec.template", "image"))
    }
    STORAGECLASSES {
        "Name" Computed(make::storage_class), "Provisioner" Text("provisioner"),
        "ReclaimPolicy" Or("reclaimPolicy", "Delete"),
        "VolumeBindingMode" Or("volumeBindingMode", "<unset>"),
        "AllowVolumeExpansion" Or("allowVolumeExpansion", "false"), "Age" Age
    }
    VALIDATINGADMISSIONPOLICIES {
        "Name" Name, "Validations" Count("spec.validations"), "ParamKind" Computed(make::param_kind),
        "Age" Age
    }
    VALIDATINGADMISSIONPOLICYBINDINGS {
        "Name" Name, "PolicyName" Text("spec.policyName"), "ParamRef" Computed(make::param_ref),
        "Age" Age
    }
    VALIDATINGWEBHOOKCONFIGURATIONS { "Name" Name, "Webhooks" Count("webhooks"), "Age" Age }
    VOLUMEATTACHMENTS {
        "Name" Name, "Attacher" Text("spec.attacher"),
        "PV" Text("spec.source.persistentVolumeName"), "Node" Text("spec.nodeName"),
        "Attached" Or("status.attached", "false"), "Age" Age
    }
    VOLUMEATTRIBUTESCLASSES { "Name" Name, "DriverName" Text("driverName"), "Age" Age }
}
