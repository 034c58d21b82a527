//! Service and EndpointSlice API types. Models staging/src/k8s.io/api/core/v1/types.go and
//! discovery/v1/types.go.

use std::sync::Arc;

use super::ObjectReference;
use crate::codec::{List, StrMap, object};
use crate::{IntOrString, Str, Value};

/// A stable address for a set of pods.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Service {
    pub spec: Arc<ServiceSpec>,
    pub status: Arc<ServiceStatus>,
}

/// A subset of a Service's endpoints.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct EndpointSlice {
    /// The top-level fields other than the metadata.
    pub body: Arc<EndpointSliceBody>,
}

object! {
    /// The addresses, ports and selector of a Service.
    ServiceSpec {
        "clusterIP" cluster_ip: Str,
        "clusterIPs" cluster_ips: List<Str>,
        "externalIPs" external_ips: List<Str>,
        "externalName" external_name: Str,
        "ipFamilies" ip_families: List<Str>,
        "ports" ports: List<ServicePort>,
        "publishNotReadyAddresses" publish_not_ready_addresses: bool,
        "selector" selector: StrMap,
        "type" kind: Str,
    }

    /// A port that a Service exposes.
    ServicePort {
        "appProtocol" app_protocol: Option<Str>,
        "name" name: Str,
        "nodePort" node_port: i32,
        "port"! port: i32,
        "protocol" protocol: Str,
        "targetPort"! target_port: IntOrString,
    }

    /// The observed state of a Service.
    ServiceStatus {
        "conditions" conditions: List<Value>,
        "loadBalancer"! load_balancer: LoadBalancerStatus,
    }

    /// The ingress points of a load balancer.
    LoadBalancerStatus {
        "ingress" ingress: List<Value>,
    }

    /// The endpoints of an EndpointSlice, and the ports they share.
    EndpointSliceBody {
        "addressType"! address_type: Str,
        "endpoints"! endpoints: List<Endpoint>,
        "ports"! ports: List<EndpointPort>,
    }

    /// One backend of a Service.
    Endpoint {
        "addresses"! addresses: List<Str>,
        "conditions"! conditions: EndpointConditions,
        "hostname" hostname: Option<Str>,
        "nodeName" node_name: Option<Str>,
        "targetRef" target_ref: Option<ObjectReference>,
        "zone" zone: Option<Str>,
    }

    /// The readiness and termination state of an endpoint.
    EndpointConditions {
        "ready" ready: Option<bool>,
        "serving" serving: Option<bool>,
        "terminating" terminating: Option<bool>,
    }

    /// A port of an EndpointSlice.
    EndpointPort {
        "appProtocol" app_protocol: Option<Str>,
        "name" name: Option<Str>,
        "port" port: Option<i32>,
        "protocol" protocol: Option<Str>,
    }
}
