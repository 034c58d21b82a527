//! Every item that a release has offered, each named once. This must compile with every later one.
//!
//! A module or a type is followed by its members: `use` has items and variants, `fn` has methods
//! and constants, and `field` has fields. Add a release's new items, and never remove one.

macro_rules! released {
    ($($owner:path {
        $(use $($item:ident)+;)? $(fn $($method:ident)+;)? $(field [$($field:tt)+];)?
    })*) => {
        $(const _: () = {
            use $owner as Owner;
            $($(use Owner::$item as _;)+)?
            fn members() {
                $($(let _ = Owner::$method;)+)?
                $(let _ = |it: &Owner| { $(let _ = &it.$field;)+ };)?
            }
        };)*
    };
}

released! {
    orrery::api {
        use Codec Kind List ListMeta Path Served Step Str StrMap Typed Uid Version parse_bool
            parse_duration parse_rfc3339 quote;
    }
    orrery::api::Body {
        use ConfigMap Deployment EndpointSlice Event Lease Namespace Node Other Pod ReplicaSet
            ReplicationController ResourceQuota Service;
        fn load resource with_status;
    }
    orrery::api::Cause { field [field message reason]; }
    orrery::api::Change { fn forget_followed key new object; field [after before revision]; }
    orrery::api::Clock {
        fn at convert_to_simulated document hear is_same lasting new object of parts;
    }
    orrery::api::Collection {
        fn apply follow get in_namespace insert is_empty iter len remove starting_at version;
    }
    orrery::api::Connect { use Attach Exec Log PortForward Proxy; fn container part verb; }
    orrery::api::ExecOptions { field [command container input stderr stdin stdout tty]; }
    orrery::api::Fields {
        fn at contains_key entry get get_mut is_empty iter iter_mut len new remove text_at;
    }
    orrery::api::Format { use BinarySi DecimalExponent DecimalSi; }
    orrery::api::HttpRequest {
        fn get header headers_named parameters segments;
        field [body clock headers method path query];
    }
    orrery::api::HttpResponse {
        field [body code headers location media_type retry_after_secs server streams warnings];
    }
    orrery::api::IntOrString { use Int Str; fn scaled; }
    orrery::api::Key { fn as_str name namespace namespace_range new parse; }
    orrery::api::LogOptions {
        field [container follow limit_bytes previous since_seconds since_time tail_lines
            timestamps];
    }
    orrery::api::MicroTime { fn at time; }
    orrery::api::Object {
        fn at_revision body body_value encoded_len field hash key load meta name namespace part
            reference resource same share_with shares_meta_with to_value uid;
        field [revision];
    }
    orrery::api::ProxyOptions { field [from port request]; }
    orrery::api::Quantity {
        fn is_negative is_whole is_zero milli milli_value minus new parse plus round_up_to_milli
            value;
    }
    orrery::api::Reason {
        use AlreadyExists BadRequest Conflict Expired Forbidden Gone InternalError Invalid
            MethodNotAllowed NotAcceptable NotFound RequestEntityTooLarge ServerTimeout
            ServiceUnavailable Timeout TooManyRequests Unauthorized Unknown UnsupportedMediaType;
        fn as_str named;
    }
    orrery::api::Resource {
        fn APISERVICES CERTIFICATESIGNINGREQUESTS CLUSTERROLEBINDINGS CLUSTERROLES COMPONENTSTATUSES
            CONFIGMAPS CONTROLLERREVISIONS CRONJOBS CSIDRIVERS CSINODES CSISTORAGECAPACITIES
            CUSTOMRESOURCEDEFINITIONS DAEMONSETS DEPLOYMENTS DEVICECLASSES ENDPOINTS ENDPOINTSLICES
            EVENTS EVENTS_EVENTS FLOWSCHEMAS HORIZONTALPODAUTOSCALERS HORIZONTALPODAUTOSCALERS_V1
            INGRESSCLASSES INGRESSES IPADDRESSES JOBS LEASES LIMITRANGES MUTATINGADMISSIONPOLICIES
            MUTATINGADMISSIONPOLICYBINDINGS MUTATINGWEBHOOKCONFIGURATIONS NAMESPACES NETWORKPOLICIES
            NODES PERSISTENTVOLUMECLAIMS PERSISTENTVOLUMES PODDISRUPTIONBUDGETS PODS PODTEMPLATES
            PRIORITYCLASSES PRIORITYLEVELCONFIGURATIONS REPLICASETS REPLICATIONCONTROLLERS
            RESOURCECLAIMS RESOURCECLAIMTEMPLATES RESOURCEQUOTAS RESOURCESLICES ROLEBINDINGS ROLES
            RUNTIMECLASSES SECRETS SERVICEACCOUNTS SERVICECIDRS SERVICES STATEFULSETS STORAGECLASSES
            VALIDATINGADMISSIONPOLICIES VALIDATINGADMISSIONPOLICYBINDINGS
            VALIDATINGWEBHOOKCONFIGURATIONS VOLUMEATTACHMENTS VOLUMEATTRIBUTESCLASSES aggregated all
            api_version custom defined info is_custom is_stored named of_kind path qualified served
            stored ty;
    }
    orrery::api::SigningRequest {
        fn COMMON_NAME ORGANIZATION attribute common_name of_field ordered_subject parse;
        field [alternatives key names subject];
    }
    orrery::api::Status {
        fn about already_exists conflict forbidden internal_error invalid invalid_options
            is_already_exists is_conflict is_not_found modified not_found read to_value;
        field [causes code continuation kind message name reason retry_after_secs];
    }
    orrery::api::Stored { use Encrypted Object Text; fn object; }
    orrery::api::Timestamp { fn at common_log rfc1123 time; }
    orrery::api::Value {
        use Bool Float Int List Map Null Str;
        fn as_bool as_int as_map as_str at at_path entry entry_path go_kind is_empty is_null items
            make_list make_map null text to_json to_json_pretty to_json_pretty_from write_json;
    }
    orrery::api::age { use human since since_micro; }
    orrery::api::base64 { use Base64Error decode decode_url encode encode_url; }
    orrery::api::bootstrap { use TYPE name_of; }
    orrery::api::bootstrap::Terms {
        fn allow from_secret kept;
        field [description expires groups usages];
    }
    orrery::api::bootstrap::Token { fn from_secret kept manifest parse random; field [id secret]; }
    orrery::api::budget {
        use note note_allowed selector set_condition update_disruption_allowed_condition;
    }
    orrery::api::bytes { use from_text to_text; }
    orrery::api::certificate { use instant names_other_key signature; }
    orrery::api::certificate::Certificate {
        fn distrust read;
        field [addresses is_sound issuer name names not_after not_before organizations];
    }
    orrery::api::channel {
        use CLOSE END ERROR INTERRUPT PROMPT PROMPT_FOR_MORE STDERR STDIN STDOUT;
    }
    orrery::api::codec { use Codec Common List share_fields; }
    orrery::api::codec::Measure { fn number text; field [bytes hash]; }
    orrery::api::codec::Rest { fn fields get measure remove share_with; }
    orrery::api::codec::StrMap { fn contains_key get is_empty iter len same without; }
    orrery::api::convert { use from_stored to_stored; }
    orrery::api::cron { use Fields; }
    orrery::api::cron::Schedule { use Every Fields; fn next parse; }
    orrery::api::cron::Zone { fn named rfc3339; }
    orrery::api::decode { use cannot_be_handled decode examine; }
    orrery::api::decode::DecodeError { field [conversion fatal path text]; }
    orrery::api::decode::Decoded {
        fn error mistake strict warnings;
        field [mistakes unknown value];
    }
    orrery::api::decode::Mistake { field [conversion fatal path text]; }
    orrery::api::decode::Path { fn parse; }
    orrery::api::decode::Step { use Index Key; }
    orrery::api::defaults {
        use apply image_tag prepare_create prepare_ephemeral_update prepare_resize_update
            prepare_status_update prepare_update;
    }
    orrery::api::der { use all bits elements from_pem integer sequence split to_pem value; }
    orrery::api::der::Element { field [body encoded tag]; }
    orrery::api::der::tag {
        use BITS BOOL GENERALIZED_TIME INTEGER NULL OCTETS OID PRINTABLE SEQUENCE SET UTC_TIME UTF8;
    }
    orrery::api::diff { use blocks unified unified_with_context; }
    orrery::api::diff::Block { field [new old same]; }
    orrery::api::discovery { use all rank version; }
    orrery::api::discovery::Entry {
        fn group_version of qualified;
        field [categories group kind namespaced plural short_names singular subresources verbs
            version];
    }
    orrery::api::formats {
        use Messages NameCheck RESERVED_IN_CEL config_map_key dns1035_label dns1123_label
            dns1123_subdomain dns1123_subdomain_with_underscore http_header in_range label_value
            name_is_label name_is_path_segment name_is_subdomain percent port_name port_number
            qualified_name user_or_group variable_name wildcard_subdomain;
    }
    orrery::api::gates { use default_of; }
    orrery::api::gates::Gates { fn get read; }
    orrery::api::json { use check; }
    orrery::api::klog { use line; }
    orrery::api::labels::FieldSelector { fn is_everything matches parse paths required with_paths; }
    orrery::api::labels::Matcher { fn matches new; }
    orrery::api::labels::Operator {
        use DoesNotExist DoubleEquals Equals Exists GreaterThan In LessThan NotEquals NotIn;
    }
    orrery::api::labels::Requirement { fn matches; field [key operator values]; }
    orrery::api::labels::Selector {
        fn everything from_map is_everything matches nothing parse requirements;
    }
    orrery::api::managed { use LAST_APPLIED Malformed mistakes overlaid upgraded validation_error; }
    orrery::api::managed::Applied { field [managers object]; }
    orrery::api::managed::Apply { field [config force last_applied]; }
    orrery::api::managed::Element { use Field Index Item Keys; fn parse text; }
    orrery::api::managed::FieldSet {
        fn dismiss dump forget has insert intersection is_empty is_parent keep_only load paths put
            reconciled step union with_parents without;
    }
    orrery::api::managed::Manager { field [applies name subresource]; }
    orrery::api::managed::Managers { fn apply is_empty load scaled to_value update; }
    orrery::api::managed::Versions { fn asked convert kind new requested reset scale shape shown; }
    orrery::api::names { use generate pod_template_hash revision_hash; }
    orrery::api::patch {
        use apply_json apply_merge apply_strategic create_merge printed three_way three_way_merge
            two_way;
    }
    orrery::api::patch::PatchError { use Conflict Inapplicable Malformed; }
    orrery::api::prometheus { use Family Histogram; }
    orrery::api::prometheus::Page { fn counter gauge histogram; }
    orrery::api::qos::QosClass { use BestEffort Burstable Guaranteed; fn as_str of of_value; }
    orrery::api::quota { use amount counts is_charged is_counted is_terminating resource_of usage; }
    orrery::api::rbac { use is_protected plan uncovered; }
    orrery::api::rbac::Operation { use Create Nothing Recreate Update; }
    orrery::api::rbac::Plan { field [extra missing object operation]; }
    orrery::api::registry::Resource {
        fn APISERVICES CERTIFICATESIGNINGREQUESTS CLUSTERROLEBINDINGS CLUSTERROLES COMPONENTSTATUSES
            CONFIGMAPS CONTROLLERREVISIONS CRONJOBS CSIDRIVERS CSINODES CSISTORAGECAPACITIES
            CUSTOMRESOURCEDEFINITIONS DAEMONSETS DEPLOYMENTS DEVICECLASSES ENDPOINTS ENDPOINTSLICES
            EVENTS EVENTS_EVENTS FLOWSCHEMAS HORIZONTALPODAUTOSCALERS HORIZONTALPODAUTOSCALERS_V1
            INGRESSCLASSES INGRESSES IPADDRESSES JOBS LEASES LIMITRANGES MUTATINGADMISSIONPOLICIES
            MUTATINGADMISSIONPOLICYBINDINGS MUTATINGWEBHOOKCONFIGURATIONS NAMESPACES NETWORKPOLICIES
            NODES PERSISTENTVOLUMECLAIMS PERSISTENTVOLUMES PODDISRUPTIONBUDGETS PODS PODTEMPLATES
            PRIORITYCLASSES PRIORITYLEVELCONFIGURATIONS REPLICASETS REPLICATIONCONTROLLERS
            RESOURCECLAIMS RESOURCECLAIMTEMPLATES RESOURCEQUOTAS RESOURCESLICES ROLEBINDINGS ROLES
            RUNTIMECLASSES SECRETS SERVICEACCOUNTS SERVICECIDRS SERVICES STATEFULSETS STORAGECLASSES
            VALIDATINGADMISSIONPOLICIES VALIDATINGADMISSIONPOLICYBINDINGS
            VALIDATINGWEBHOOKCONFIGURATIONS VOLUMEATTACHMENTS VOLUMEATTRIBUTESCLASSES aggregated all
            api_version custom defined info is_custom is_stored named of_kind path qualified served
            stored ty;
    }
    orrery::api::registry::ResourceInfo {
        fn with_group;
        field [categories group kind namespaced plural short_names singular storage subresources ty
            verbs version];
    }
    orrery::api::registry::Served {
        fn is_called;
        field [categories list_kind resource short_names singular subresources];
    }
    orrery::api::resources {
        use aggregate_container_requests is_pod_level_resource pod_limits pod_requests;
    }
    orrery::api::restarts { use RESTART_ALL could_restart_all restarts_after rule_after; }
    orrery::api::rights { use is_protected plan uncovered; }
    orrery::api::rights::Operation { use Create Nothing Recreate Update; }
    orrery::api::rights::Plan { field [extra missing object operation]; }
    orrery::api::rpc { use BEARER; }
    orrery::api::rpc::Access { field [group name namespace path resource subresource verb]; }
    orrery::api::rpc::Answer { use Done Http List Object Served Table Value Watching; }
    orrery::api::rpc::Call {
        use Bind Connect Create Delete DeleteCollection Discover Get Http List Patch Review Token
            Update Watch;
        fn is_write name namespace on_stored resource verb;
    }
    orrery::api::rpc::Column { field [name priority]; }
    orrery::api::rpc::DeleteOptions {
        field [evicts grace_period_seconds propagation revision uid];
    }
    orrery::api::rpc::FieldValidation { use Ignore Strict Warn; }
    orrery::api::rpc::FromNode { use Answer End More Refused; }
    orrery::api::rpc::ListMeta { fn complete; field [continuation remaining revision]; }
    orrery::api::rpc::Message { use Answer Server; }
    orrery::api::rpc::NodeRequest { field [container how pod]; }
    orrery::api::rpc::Part {
        use Approval Attach EphemeralContainers Exec Finalize Log Main PortForward Proxy Resize
            Scale Status;
        fn name;
    }
    orrery::api::rpc::Patch { use Apply Json Merge Metadata Status Strategic; }
    orrery::api::rpc::Payload { use Object Text; }
    orrery::api::rpc::Propagation { use Background Foreground Orphan; }
    orrery::api::rpc::Request {
        fn new;
        field [acts_as agent as_table call dry_run field_validation groups manager user];
    }
    orrery::api::rpc::Response { fn refused; field [result warnings]; }
    orrery::api::rpc::ResponseBody { use Done Http List Object Served Table Value Watching; }
    orrery::api::rpc::Review { use Access Rules Token Who; }
    orrery::api::rpc::Row { field [cells object]; }
    orrery::api::rpc::Selection {
        fn all is_everything matches;
        field [continuation fields labels limit namespace resource version];
    }
    orrery::api::rpc::Subject { field [groups user]; }
    orrery::api::rpc::Table { field [columns meta resource rows]; }
    orrery::api::rpc::ToClient { use Events Frames Response WatchClosed; }
    orrery::api::rpc::ToNode { use Ask Cancel Input; }
    orrery::api::rpc::ToServer { use Cancel Input Request; }
    orrery::api::rpc::Version { use Any Exact Newest NotOlderThan; fn parse; }
    orrery::api::rpc::WatchEvent {
        use Added Bookmark Deleted Modified;
        fn change name object of revision;
    }
    orrery::api::schema { use named; }
    orrery::api::schema::Field {
        field [always embedded go_type merge name pointer required ty values];
    }
    orrery::api::schema::ListType { use Atomic Map Set; }
    orrery::api::schema::Merge { field [atomic_map list patch_key retain_keys]; }
    orrery::api::schema::Ty {
        use Any Bool Bytes Double Int32 Int64 IntOrString List Map MicroTime Object Quantity Text
            Time;
    }
    orrery::api::schema::Type { fn field is_open is_root; field [fields key name package]; }
    orrery::api::schema::TypeId { fn CUSTOM get; }
    orrery::api::schema::descriptions { use of_definition of_field of_plain of_type provide; }
    orrery::api::token { use ISSUER for_audience of_pod read signed; }
    orrery::api::types::Affinity {
        fn other;
        field [node_affinity pod_affinity pod_anti_affinity rest];
    }
    orrery::api::types::Condition {
        fn other;
        field [kind last_transition_time last_update_time message observed_generation reason rest
            status];
    }
    orrery::api::types::ConfigMap { field [body]; }
    orrery::api::types::ConfigMapBody { fn other; field [binary_data data immutable rest]; }
    orrery::api::types::Container { field [name rest volume_mounts]; }
    orrery::api::types::ContainerImage { fn other; field [names rest size_bytes]; }
    orrery::api::types::ContainerPort {
        fn other;
        field [container_port host_ip host_port name protocol rest];
    }
    orrery::api::types::ContainerResizePolicy {
        fn other;
        field [resource_name rest restart_policy];
    }
    orrery::api::types::ContainerRestartRule { fn other; field [action exit_codes rest]; }
    orrery::api::types::ContainerRestartRuleOnExitCodes { fn other; field [operator rest values]; }
    orrery::api::types::ContainerSettings {
        fn other;
        field [args command image image_pull_policy ports resize_policy resources rest
            restart_policy restart_policy_rules];
    }
    orrery::api::types::ContainerState { fn other; field [rest running terminated waiting]; }
    orrery::api::types::ContainerStateRunning { fn other; field [rest started_at]; }
    orrery::api::types::ContainerStateTerminated {
        fn other;
        field [container_id exit_code finished_at message reason rest signal started_at];
    }
    orrery::api::types::ContainerStateWaiting { fn other; field [message reason rest]; }
    orrery::api::types::ContainerStatus {
        fn other;
        field [container_id image image_id last_state name ready rest restart_count started state];
    }
    orrery::api::types::Deployment { field [spec status]; }
    orrery::api::types::DeploymentSpec {
        fn other;
        field [min_ready_seconds paused progress_deadline_seconds replicas rest
            revision_history_limit selector strategy template];
    }
    orrery::api::types::DeploymentStatus {
        fn other;
        field [available_replicas collision_count conditions observed_generation ready_replicas
            replicas rest terminating_replicas unavailable_replicas updated_replicas];
    }
    orrery::api::types::DeploymentStrategy { fn other; field [kind rest rolling_update]; }
    orrery::api::types::Endpoint {
        fn other;
        field [addresses conditions hostname node_name rest target_ref zone];
    }
    orrery::api::types::EndpointConditions { fn other; field [ready rest serving terminating]; }
    orrery::api::types::EndpointPort { fn other; field [app_protocol name port protocol rest]; }
    orrery::api::types::EndpointSlice { field [body]; }
    orrery::api::types::EndpointSliceBody { fn other; field [address_type endpoints ports rest]; }
    orrery::api::types::Event { field [body]; }
    orrery::api::types::EventBody {
        fn field;
        field [count event_time first_timestamp involved_object last_timestamp message rest];
    }
    orrery::api::types::EventClass {
        fn other;
        field [action count first_timestamp kind reason reporting_component reporting_instance rest
            series source];
    }
    orrery::api::types::EventSeries { fn other; field [count last_observed_time rest]; }
    orrery::api::types::EventSource { fn other; field [component host rest]; }
    orrery::api::types::HostIp { fn other; field [ip rest]; }
    orrery::api::types::LabelSelector { fn other; field [match_expressions match_labels rest]; }
    orrery::api::types::LabelSelectorRequirement { fn other; field [key operator rest values]; }
    orrery::api::types::Lease { field [spec]; }
    orrery::api::types::LeaseSpec {
        fn other;
        field [acquire_time holder_identity lease_duration_seconds lease_transitions renew_time
            rest];
    }
    orrery::api::types::LoadBalancerStatus { fn other; field [ingress rest]; }
    orrery::api::types::Namespace { field [spec status]; }
    orrery::api::types::NamespaceSpec { fn other; field [finalizers rest]; }
    orrery::api::types::NamespaceStatus { fn other; field [conditions phase rest]; }
    orrery::api::types::Node { fn condition is_ready; field [spec status]; }
    orrery::api::types::NodeAddress { fn other; field [address kind rest]; }
    orrery::api::types::NodeAffinity { fn other; field [preferred required rest]; }
    orrery::api::types::NodeCondition {
        fn other;
        field [kind last_heartbeat_time last_transition_time message reason rest status];
    }
    orrery::api::types::NodeSelector { fn other; field [node_selector_terms rest]; }
    orrery::api::types::NodeSelectorRequirement { fn other; field [key operator rest values]; }
    orrery::api::types::NodeSelectorTerm {
        fn is_met other;
        field [match_expressions match_fields rest];
    }
    orrery::api::types::NodeSpec {
        fn other;
        field [pod_cidr pod_cidrs provider_id rest taints unschedulable];
    }
    orrery::api::types::NodeStatus {
        fn other;
        field [addresses allocatable capacity conditions images node_info rest];
    }
    orrery::api::types::NodeSystemInfo {
        fn other;
        field [architecture boot_id container_runtime_version kernel_version kube_proxy_version
            kubelet_version machine_id operating_system os_image rest system_uuid];
    }
    orrery::api::types::ObjectMeta {
        fn annotation controller is_deleting label other;
        field [annotations creation_timestamp deletion_grace_period_seconds deletion_timestamp
            finalizers generate_name generation labels name namespace owner_references rest uid];
    }
    orrery::api::types::ObjectReference {
        fn other;
        field [api_version field_path kind name namespace resource_version rest uid];
    }
    orrery::api::types::OwnerReference {
        fn other;
        field [api_version block_owner_deletion controller kind name rest uid];
    }
    orrery::api::types::Pod {
        fn condition is_assigned is_available is_ready is_terminal;
        field [spec status];
    }
    orrery::api::types::PodAffinity { fn other; field [preferred required rest]; }
    orrery::api::types::PodAffinityTerm {
        fn other;
        field [label_selector match_label_keys mismatch_label_keys namespace_selector namespaces
            rest topology_key];
    }
    orrery::api::types::PodCondition {
        fn other;
        field [kind last_probe_time last_transition_time message observed_generation reason rest
            status];
    }
    orrery::api::types::PodReadinessGate { fn other; field [condition_type rest]; }
    orrery::api::types::PodSettings {
        fn other;
        field [active_deadline_seconds affinity host_network hostname image_pull_secrets
            node_selector overhead preemption_policy priority priority_class_name readiness_gates
            resource_claims resources rest restart_policy scheduler_name scheduling_gates
            service_account_name subdomain termination_grace_period_seconds tolerations
            topology_spread_constraints];
    }
    orrery::api::types::PodSpec {
        fn selects_node;
        field [containers ephemeral_containers init_containers node_name rest volumes];
    }
    orrery::api::types::PodStatus {
        fn other set_condition;
        field [conditions container_statuses ephemeral_container_statuses host_ip host_ips
            init_container_statuses message nominated_node_name observed_generation phase pod_ip
            pod_ips qos_class reason rest start_time];
    }
    orrery::api::types::PodTemplateSpec { fn other; field [metadata rest spec]; }
    orrery::api::types::PreferredSchedulingTerm { fn other; field [preference rest weight]; }
    orrery::api::types::ReplicaSet { field [spec status]; }
    orrery::api::types::ReplicaSetSpec {
        fn other;
        field [min_ready_seconds replicas rest selector template];
    }
    orrery::api::types::ReplicaSetStatus {
        fn other;
        field [available_replicas conditions fully_labeled_replicas observed_generation
            ready_replicas replicas rest terminating_replicas];
    }
    orrery::api::types::ReplicationController { field [spec status]; }
    orrery::api::types::ReplicationControllerSpec {
        fn other;
        field [min_ready_seconds replicas rest selector template];
    }
    orrery::api::types::ResourceList { fn get is_empty iter; }
    orrery::api::types::ResourceQuota { field [spec status]; }
    orrery::api::types::ResourceQuotaSpec { fn other; field [hard rest scope_selector scopes]; }
    orrery::api::types::ResourceQuotaStatus { fn other; field [hard rest used]; }
    orrery::api::types::ResourceRequirements { fn other; field [limits requests rest]; }
    orrery::api::types::RollingUpdateDeployment {
        fn other;
        field [max_surge max_unavailable rest];
    }
    orrery::api::types::Service { field [spec status]; }
    orrery::api::types::ServicePort {
        fn other;
        field [app_protocol name node_port port protocol rest target_port];
    }
    orrery::api::types::ServiceSpec {
        fn other;
        field [cluster_ip cluster_ips external_ips external_name ip_families kind ports
            publish_not_ready_addresses rest selector];
    }
    orrery::api::types::ServiceStatus { fn other; field [conditions load_balancer rest]; }
    orrery::api::types::Taint { fn other; field [effect key rest time_added value]; }
    orrery::api::types::Toleration {
        fn other tolerates;
        field [effect key operator rest toleration_seconds value];
    }
    orrery::api::types::TopologySpreadConstraint {
        fn other;
        field [label_selector match_label_keys max_skew min_domains node_affinity_policy
            node_taints_policy rest topology_key when_unsatisfiable];
    }
    orrery::api::types::Uid { fn is_none of parse random; }
    orrery::api::types::WeightedPodAffinityTerm { fn other; field [rest term weight]; }
    orrery::api::validation {
        use Json RESERVED_IN_CEL SYSTEM_PRIORITY_CLASSES Shown config_map_key dns1123_label
            dns1123_subdomain embedded label_value qualified_name schemas semantically_equal
            shown_rule unified_diff validate_create validate_ephemeral_update validate_resize_update
            validate_status_update validate_update;
    }
    orrery::api::validation::Errors {
        fn append append_sorted each each_of forbidden into_causes is_empty is_full len omitted
            required too_long too_many;
        field [any_finalizer];
    }
    orrery::api::validation::Field {
        fn at called entries index int is_empty is_set is_true items key key_called len root text;
        field [value];
    }
    orrery::api::validation::defaults {
        use apply image_tag prepare_create prepare_ephemeral_update prepare_resize_update
            prepare_status_update prepare_update;
    }
    orrery::api::validation::warnings { use of; }
    orrery::api::volumes {
        use BIND_COMPLETED BOUND_BY_CONTROLLER DEFAULT_CLASS SELECTED_NODE attachment_name best_for
            bind_volume_to_claim claim_of class_of default_class has_class is_for is_made_for
            is_usable_on matches_allowed_topologies mismatch mode not_made_for request set_aside
            short_modes unique_name waits_for_consumer;
    }
    orrery::api::volumes::Driver { field [limit name node topology]; }
    orrery::api::warnings { use of; }
    orrery::apiserver {
        use ADMISSION_PLUGINS Creations Out PODS_MAX PREFIX Stored key_of range_of;
    }
    orrery::apiserver::Answered { field [code refusal stages user what]; }
    orrery::apiserver::Apiserver {
        fn audit_log collection handle is_ready load new resources revision subject_of
            swap_creations;
    }
    orrery::apiserver::CompletedRequest { field [code refusal stages user what]; }
    orrery::apiserver::Costs { field [notify read write]; }
    orrery::apiserver::Input {
        use Client Disconnected Events Node Probe Response Start Timer Well;
    }
    orrery::apiserver::Message { use Client Node Probe Probed Store; }
    orrery::apiserver::Options {
        fn admits_by authorizes_by;
        field [audit authorizers disabled enabled encryption gates node_ports services tolerations];
    }
    orrery::apiserver::Range { fn at has parse size; }
    orrery::apiserver::Record {
        use Answered CacheReady StoreLost;
        fn hash_into is_remarkable subject;
    }
    orrery::apiserver::RequestInfo { fn of; field [key part path resource verb]; }
    orrery::apiserver::Settings {
        fn new;
        field [addons advertised compaction_interval costs etcd event_ttl host inflight_max
            is_restored neighbours nodes options version];
    }
    orrery::apiserver::Stage {
        use Audit Authentication Authorization Fairness MutatingAdmission Storage
            ValidatingAdmission Validation;
        fn ALL;
    }
    orrery::apiserver::Stages { fn trace; field [changed_by reached]; }
    orrery::apiserver::Timer {
        use Bookmarks Bootstrap Compact EndWatch GiveUpTurn LastBookmark Reconnect Retry TooLarge
            Webhook;
    }
    orrery::apiserver::What { fn of; field [key part path resource verb]; }
    orrery::apiserver::printers { use columns row scale table; }
    orrery::bench { use NAMES TYPED keystrokes percentile; }
    orrery::bench::Figure { field [name unit value]; }
    orrery::bench::Meter { field [clock memory]; }
    orrery::bench::Suite { fn measure new; }
    orrery::client { use Client DELAYS Inbound WorkQueue; }
    orrery::client::Delta { fn object; field [after before]; }
    orrery::client::Election { field [lease_duration renew_deadline retry_period]; }
    orrery::client::Elector { fn is_leading leader new; }
    orrery::client::ElectorStep { use Lost Unchanged Won; }
    orrery::client::Expectations {
        fn creation_observed deletion_observed expect_creations forget satisfied;
    }
    orrery::client::Identity { fn component; field [agent user]; }
    orrery::client::IndexBy { use Controller Node Orphan Owner; }
    orrery::client::Informer {
        fn controlled_by get is_synced new objects on_events on_failure on_node on_watch_closed
            orphans_in owned_by resource revision;
    }
    orrery::client::Limiter { fn every new reserve take; }
    orrery::client::Progress { use Changed Nothing Retry; }
    orrery::client::Recorder { fn new on_response; }
    orrery::client::Source { field [component host series]; }
    orrery::cluster {
        use BranchId HttpRequest LINES_MAX Resource Sink ZONE_LABEL is_release led_to request_for
            split_names;
    }
    orrery::cluster::Branch {
        fn ancestry commands given_by head is_busy_at_head issued_by own_commands parent way;
    }
    orrery::cluster::CallError {
        use Closed ClosedAt Elsewhere Inside Lagging Nameless NoDns NoDnsFor NoEcho NoMachineAt
            NoPodAt NoPods NoPort NoRoute NoSelector NoService NoServiceAt NoneReady NotReady Policy
            Silent Unannounced;
    }
    orrery::cluster::Cluster {
        fn address_counterpart apiserver balancer cloud collected_lines collection config
            controller_manager counterpart etcd etcd_disk exercise findings furthest_apiserver
            has_kubelet has_proxy_container healthy_behind held hosts_named in_flight is_booting
            is_failing is_managed is_paused is_powered is_running is_shown is_there is_well kubelet
            last_kubelet master_of member_fault_fixes moment network next_event next_record now
            outside places proxy raft_views record_hash rules_in_force runtime_unit scheduler
            search_logs serves_cri state_hash stopped store terminal topology troubled tuning;
    }
    orrery::cluster::Command {
        use Cut CutOneWay Download Drill Finish HangUp Http Input Interrupt Isolate Member Mend
            MendAll Message Partition PowerOff PowerOn Profile Restore Start Stop Timers Tune Type
            Worsen Write;
    }
    orrery::cluster::Component {
        use Addons Apiserver ControllerManager Etcd Kubelet LoadBalancer Outside Proxy Scheduler
            StandIns Terminal;
        fn static_pod;
    }
    orrery::cluster::Config {
        fn bare drill empty etcd founders hard_way has_zone keep_spare master_names new real
            teaching;
        field [assumes_calls costs ground has_dns has_network has_outside_users images installer
            is_prepared masters named seed spares start style version workers];
    }
    orrery::cluster::Context { field [is_busy objects]; }
    orrery::cluster::Costs { field [apiserver controllers etcd kubelet network scheduler]; }
    orrery::cluster::DrillAction { use Any Drawn Named Reveal Undo; }
    orrery::cluster::DrillDeed { use Any Named Reveal Undo; }
    orrery::cluster::Engine { use Containerd CriO Docker; fn ALL chain name socket version; }
    orrery::cluster::Exercise { field [host is_revealed]; }
    orrery::cluster::ExternalEvent { field [line what]; }
    orrery::cluster::ExternalPayload { use Answer Cut End Frames; }
    orrery::cluster::Given { field [at command]; }
    orrery::cluster::Grain { use Action Commit Marker Message Phase Term Tick Write; fn COUNT; }
    orrery::cluster::Ground { use Cloud Managed Own; }
    orrery::cluster::Heard { field [line what]; }
    orrery::cluster::Hop { use Answered Failed Found Reached Rule; fn hash_into; }
    orrery::cluster::Installer { use Kubeadm Manual NotInstalled; }
    orrery::cluster::IssuedCommand { field [at command context]; }
    orrery::cluster::Limit { field [events time]; }
    orrery::cluster::LogLine { field [pod text time]; }
    orrery::cluster::LogStore { fn push search; }
    orrery::cluster::Machine {
        fn zone;
        field [cpu disk has_joined ip is_spare labels memory name pods runtime taints];
    }
    orrery::cluster::MemberAction {
        use CorruptData CorruptSnapshot Crash CrashStop FullDisk Pause Resume SlowDisk TimeOut Wipe;
    }
    orrery::cluster::MemberDeed {
        use CorruptData CorruptSnapshot Crash FullDisk Pause Resume SlowDisk TimeOut Wipe;
    }
    orrery::cluster::MessageAction { use Delay Deliver Drop Duplicate Hold; }
    orrery::cluster::MessageDeed { use Delay Deliver Drop Duplicate Hold; }
    orrery::cluster::Moment { field [position time]; }
    orrery::cluster::NamedObject { field [name namespace node rank resource]; }
    orrery::cluster::Origin { field [after writer]; }
    orrery::cluster::Outside { fn kept since; }
    orrery::cluster::Payload {
        use FromNode Peer Probe Probed StoreCancel StoreEvents StoreRequest StoreResponse ToClient
            ToNode ToServer;
    }
    orrery::cluster::PayloadSummary {
        use Bookmark Cancel Changes Events More Probe Probed Raft Request Response Store Stored
            WatchClosed;
        fn hash_into of subject;
    }
    orrery::cluster::Places {
        fn address balancer between component host hosts ip is_master master master_pairs masters
            name new person workers;
    }
    orrery::cluster::Record {
        use Addon Apiserver Broken Command Controllers Etcd Hop Kubelet LoadBalancer Lost Message
            Power Proxy Scheduler Started Stopped Terminal Timer;
        fn is_action is_marker is_of_story subject;
    }
    orrery::cluster::Said {
        use Bookmark Cancel Changes Events More Probe Probed Raft Request Response Store Stored
            WatchClosed;
        fn hash_into of subject;
    }
    orrery::cluster::Search { fn finds is_empty new; }
    orrery::cluster::Session {
        fn active branches cluster commands done execute fork head is_at_head is_seeking new note
            note_branch note_with_context past play scratch_copy seek seek_event seek_exact
            seek_head seek_left seek_on seek_position seek_remaining settle stand step step_back
            switch timeline truncate;
    }
    orrery::cluster::StepSize { use Action Commit Marker Message Phase Term Tick Write; fn COUNT; }
    orrery::cluster::Stepped { use Arrived Nothing Underway; }
    orrery::cluster::StoreVerb { use Compact Delete Lease Maintain Members Put Range Status Watch; }
    orrery::cluster::Style { use Bare BareControlPlane Etcd Kubeadm; }
    orrery::cluster::Summary { fn hash_into; field [from said to]; }
    orrery::cluster::Time { fn as_micros as_secs from_micros from_secs round_up since; }
    orrery::cluster::Timer {
        use Addons Apiserver Controllers Etcd Kubelet LoadBalancer Proxy Scheduler StandIns
            Terminal;
    }
    orrery::cluster::Topology {
        fn address balancer between component host hosts ip is_master master master_pairs masters
            name new user_host workers;
    }
    orrery::cluster::Trouble {
        use Closed ClosedAt Elsewhere Inside Lagging Nameless NoDns NoDnsFor NoEcho NoMachineAt
            NoPodAt NoPods NoPort NoRoute NoSelector NoService NoServiceAt NoneReady NotReady Policy
            Silent Unannounced;
    }
    orrery::cluster::Tuning {
        fn check election_ticks;
        field [check_quorum corrupt_check_ms election_ms heartbeat_ms pre_vote single_entries
            snapshot_count spread_ms];
    }
    orrery::cluster::Word { use Answer Cut End Frames; }
    orrery::cluster::Writer { use At Controller; }
    orrery::cluster::port {
        use ADDONS APISERVER CHECKS CONTROLLER_MANAGER ETCD_CLIENT ETCD_PEER KUBELET KUBELET_API
            OUTSIDE POD_CLIENTS PROXY SCHEDULER STAND_INS TERMINAL;
    }
    orrery::cluster::portable::Export { fn of script; field [kind manifests nodes typed]; }
    orrery::cluster::portable::Import {
        fn config nodes_total read;
        field [common manifests masters nodes objects owned unknown];
    }
    orrery::cni::End { field [ip pod]; }
    orrery::cni::Policies { fn are_of evaluate parse; }
    orrery::cni::Refusal { field [is_closed pod policies way]; }
    orrery::cni::View { fn closing evaluate isolating_policies judge; field [namespaces policies]; }
    orrery::cni::Way { use Into OutOf; }
    orrery::controllers { use Controller Ctx Keys Next Out Subject slices unsimulated_hpa_options; }
    orrery::controllers::Caches {
        fn all are_synced controlled_by find of owned_by owner resource_of;
    }
    orrery::controllers::Config {
        field [costs disabled election eviction_interval finished_pods_max large_zone node_cidrs
            node_monitor_grace_period node_monitor_period node_startup_grace_period root_ca
            secondary_eviction_interval unhealthy_zone_percent];
    }
    orrery::controllers::Costs { field [rate_factor reconcile restart]; }
    orrery::controllers::EventSpec { field [is_warning message object reason]; }
    orrery::controllers::Failure { field [about controller dropped error]; }
    orrery::controllers::Input { use Disconnected Message Start Timer; }
    orrery::controllers::Line { field [about message numbers]; }
    orrery::controllers::Manager { fn caches handle is_leading leader life new queues; }
    orrery::controllers::Name { fn all as_str; }
    orrery::controllers::Profile {
        fn named;
        field [awaits delays name rate retries_max source workers];
    }
    orrery::controllers::Record {
        use Event Failed LeadershipLost Leading Line Started Synced;
        fn hash_into is_action subject;
    }
    orrery::controllers::Replies { fn iter new object objects; }
    orrery::controllers::Timer { field [wake]; }
    orrery::controllers::Told { field [is_warning message object reason]; }
    orrery::controllers::Wake { use Elect Informer Queue Restart; }
    orrery::dns { use Ask ForwardFn KUBEADM QueryFn ReadFn SUPPORT is_outside_resolver outside; }
    orrery::dns::Answer { fn addresses empty; field [additional answer authority code]; }
    orrery::dns::Code { use NoError NxDomain Refused ServFail; }
    orrery::dns::Corefile { fn load parse; }
    orrery::dns::Data { use A Aaaa Cname Ns Ptr Soa Srv Txt; fn kind; }
    orrery::dns::DnsResponse { fn addresses empty; field [additional answer authority code]; }
    orrery::dns::Exchange { field [client forward is_tcp log pods port view]; }
    orrery::dns::ForwardError { use Refused TimedOut; }
    orrery::dns::Found { use Addresses NoAnswer Nothing; }
    orrery::dns::Kind { use A Aaaa Any Cname Mx Ns Ptr Soa Srv Txt; fn parse; }
    orrery::dns::LookupResult { use Addresses NoAnswer Nothing; }
    orrery::dns::Question { fn new; field [kind name]; }
    orrery::dns::Record { field [data name ttl]; }
    orrery::dns::Resolver { fn candidates find parse; field [ndots search servers]; }
    orrery::dns::Server {
        fn answer http_ports lameduck loop_error new reload_interval reloads resolve serve warnings
            zones;
    }
    orrery::dns::View { field [namespaces own serial services slices]; }
    orrery::dns::tools {
        use Printed dig format_dig_response getent host nslookup_of_bind nslookup_of_busybox
            nslookup_of_old_busybox shown;
    }
    orrery::dns::tools::Call { field [args resolver]; }
    orrery::dns::tools::Options { fn parse; field [is_tcp port server]; }
    orrery::etcd { use Backup Command Disk Input Member Message Peer Proposal State Tuning; }
    orrery::etcd::Alarm { field [kind member]; }
    orrery::etcd::AlarmKind { use Corrupt NoSpace; fn name; }
    orrery::etcd::BackupError { use HashMismatch; }
    orrery::etcd::BackupStatus { field [bytes hash keys revision]; }
    orrery::etcd::Costs { field [apply fsync fsync_jitter request]; }
    orrery::etcd::Exit { use Halted Inconsistent Removed Unreadable; }
    orrery::etcd::Fault { use CorruptData FullDisk Pause Resume SlowDisk TimeOut Timers Tune; }
    orrery::etcd::Identity { field [client_urls name]; }
    orrery::etcd::KeyChange { use Created Deleted Updated; }
    orrery::etcd::Lessor { fn exists expiries grant ids is_empty keys len revoke ttl_secs; }
    orrery::etcd::MemberChange { use Add Promote Remove Update; fn id raft; }
    orrery::etcd::MemberInfo {
        fn is_started;
        field [address client_urls id is_learner name peer_urls];
    }
    orrery::etcd::Membership {
        fn apply check fingerprint get is_empty is_ready_to_add_voter is_ready_to_promote
            is_ready_to_remove is_removed iter len next_id of publish removed_from voters;
    }
    orrery::etcd::Record { use Committed Exited Role Said Written; fn hash_into key; }
    orrery::etcd::RecordWatermark { field [index revision]; }
    orrery::etcd::Settings {
        fn election_timeout request_timeout tuned;
        field [catch_up_entries check_quorum corrupt_check costs election_ticks heartbeat
            initial_corrupt_check pre_vote progress_interval quota_bytes request_bytes_max
            size_per_msg_max snapshot_count spread_ticks strict_reconfig];
    }
    orrery::etcd::Timer { use Applied Persisted Removed Tick; }
    orrery::etcd::Told { field [index revision]; }
    orrery::etcd::TuningError { use NoElection NoHeartbeat TooLong TooShort; }
    orrery::etcd::mvcc {
        use Compare CompareTarget Event EventList Key KeyValue Op OpResult Ranged Store StoredValue
            Txn TxnResult;
    }
    orrery::etcd::mvcc::CompareOp { use Equal Greater Less NotEqual; }
    orrery::etcd::mvcc::KeyHash { field [compacted hash revision]; }
    orrery::etcd::mvcc::KeyRange { fn contains prefix; field [end start]; }
    orrery::etcd::mvcc::RangeEnd { use Before Last One; }
    orrery::etcd::mvcc::RangeError { use Compacted Future; }
    orrery::etcd::mvcc::TxnError { use DuplicateKey KeyNotFound Range TooManyOps; }
    orrery::etcd::raft {
        use APPEND_THREAD APPLY_THREAD Bytes ConfChange ConfChangeV2 Entries Entry EntryData Level
            Line Message NONE Payload RawNode Ready Snapshot SnapshotSource Storage UNLIMITED
            is_storage;
    }
    orrery::etcd::raft::ChangeError {
        use AlreadyJoint NoVotersToJoin NotJoint RemovedAllVoters SeveralVoters SimpleInJoint;
    }
    orrery::etcd::raft::ConfChangeSingle { field [kind node_id]; }
    orrery::etcd::raft::ConfChangeTransition { use Auto JointExplicit JointImplicit; }
    orrery::etcd::raft::ConfChangeType { use AddLearnerNode AddNode RemoveNode UpdateNode; }
    orrery::etcd::raft::ConfState {
        fn contains;
        field [auto_leave learners learners_next voters voters_outgoing];
    }
    orrery::etcd::raft::Config {
        fn check new;
        field [applied async_storage_writes check_quorum committed_size_per_ready_max
            disable_conf_change_validation disable_proposal_forwarding election_spread election_tick
            heartbeat_tick id limits log_level pre_vote read_only size_per_msg_max
            step_down_on_removal uncommitted_size_max];
    }
    orrery::etcd::raft::ConfigError {
        use CommitOutOfRange ConfState ElectionTick HeartbeatTick IdIsNone IdIsStorage InflightBytes
            InflightMsgs LeaseWithoutCheckQuorum;
    }
    orrery::etcd::raft::Context { use None Read Transfer; }
    orrery::etcd::raft::EntryId { field [index term]; }
    orrery::etcd::raft::HardState { fn is_empty; field [commit term vote]; }
    orrery::etcd::raft::JointConfig { fn contains ids is_joint; field [incoming outgoing]; }
    orrery::etcd::raft::Limits { field [inflight_bytes_max inflight_msgs_max]; }
    orrery::etcd::raft::MajorityConfig { fn contains is_empty to_vec; }
    orrery::etcd::raft::Members {
        fn conf_state is_singleton_of;
        field [auto_leave learners learners_next voters];
    }
    orrery::etcd::raft::MessageType {
        use MsgApp MsgAppResp MsgBeat MsgCheckQuorum MsgForgetLeader MsgHeartbeat MsgHeartbeatResp
            MsgHup MsgPreVote MsgPreVoteResp MsgProp MsgReadIndex MsgReadIndexResp MsgSnap
            MsgSnapStatus MsgStorageAppend MsgStorageAppendResp MsgStorageApply MsgStorageApplyResp
            MsgTimeoutNow MsgTransferLeader MsgUnreachable MsgVote MsgVoteResp;
        fn is_local is_response promises;
    }
    orrery::etcd::raft::PendingRead { field [from index request]; }
    orrery::etcd::raft::ProgressState { use Probe Replicate Snapshot; }
    orrery::etcd::raft::ProgressView {
        field [inflight inflight_full is_learner matched next paused pending_snapshot recent_active
            state];
    }
    orrery::etcd::raft::ReadOnlyOption { use LeaseBased Safe; }
    orrery::etcd::raft::ReadState { field [index request]; }
    orrery::etcd::raft::Role { use Candidate Follower Leader PreCandidate; }
    orrery::etcd::raft::SoftState { field [lead role]; }
    orrery::etcd::raft::StepError { use Halted LocalMessage PeerNotFound ProposalDropped; }
    orrery::etcd::raft::StorageError {
        use Compacted SnapshotOutOfDate SnapshotTemporarilyUnavailable Unavailable;
    }
    orrery::etcd::raft::VoteResult { use Lost Pending Won; }
    orrery::etcd::raft::conform { use run; }
    orrery::etcd::raft::conform::Difference { field [actual command expected line]; }
    orrery::etcd::raft::conform::FileResult { fn is_ok; field [name outcome]; }
    orrery::etcd::raft::conform::Suite {
        use ConfChange Interaction Quorum;
        fn ALL dir_name folder;
    }
    orrery::etcd::raft::invariants { use View check check_promise; }
    orrery::etcd::raft::invariants::History { fn leaders new restarted; }
    orrery::etcd::raft::invariants::Rule {
        use CommitRises CommitsOwnTerm CommittedIsDurable ElectionSafety LeaderAppendOnly
            LeaderCompleteness LeaderHasOwnTerm LogInv LogLimits LogMatching MatchBelowNext
            MoreUpToDateCorrect PromiseIsStored QuorumLog StateMachineSafety TermRises VoteIsKept;
        fn statement;
    }
    orrery::etcd::raft::invariants::Scope { field [depth leaders_store_first]; }
    orrery::etcd::raft::invariants::Violation { field [at node other rule]; }
    orrery::etcd::raft::log_line { use ChangeText; }
    orrery::etcd::raft::log_line::ChangeRefusal { field [change config reason]; }
    orrery::etcd::raft::log_line::ChangeRefusalReason { use IsJoint NotJoint Pending; }
    orrery::etcd::raft::log_line::Election {
        use AlreadyLeader BecameCandidate BecameFollower BecameLeader BecamePreCandidate Cast
            HigherTerm InLease LowerTerm PendingConfChanges QuorumInactive Received Rejected
            SentRequest Starting Tallied Unpromotable;
    }
    orrery::etcd::raft::log_line::Level { use Debug Error Fatal Info None Warn; }
    orrery::etcd::raft::log_line::Line { fn level; field [node sentence]; }
    orrery::etcd::raft::log_line::LogView {
        field [applied applying committed unstable_count unstable_in_progress unstable_offset];
    }
    orrery::etcd::raft::log_line::Replication {
        use AppendRefused Decreased InactiveForSnapshot NoProgress Paused Recovered SentSnapshot
            SnapshotReported SnapshotUnavailable Unreachable;
    }
    orrery::etcd::raft::log_line::Request {
        use ConfChangeIgnored ForgettingLeader InvalidReadResponse LeavingJoint NoLeaderForProposal
            NoLeaderForRead NoLeaderForTransfer NotForgettingLeader NotForwarding TimeoutNow
            TimeoutNowAtOnce TimeoutNowCaughtUp TimeoutNowIgnored TooMuchUncommitted TransferAborted
            TransferInProgress TransferRepeated TransferStarted TransferToLearner TransferToSelf;
    }
    orrery::etcd::raft::log_line::Sentence { use Election Replication Request Store; }
    orrery::etcd::raft::log_line::Store {
        use CommitOutOfRange ConflictWithCommitted FastForwarded FoundConflict NewRaft
            NotInConfState RejectedAppend ReplacedUnstable Restored Restoring Snapshot
            SnapshotAsLeader StoredInLowerTerm StoredReplaced StoredUnderSnapshot StoredUnknown
            SwitchedConfig TruncatedUnstable;
    }
    orrery::etcd::raft::log_line::VoteRequest { field [candidate from kind last term vote]; }
    orrery::etcd::rpc { use Events Reply Request Response Text; }
    orrery::etcd::rpc::Cancelled { field [compacted error]; }
    orrery::etcd::rpc::Error {
        use BadTransferee Corrupt EmptyKey LeaderChanged LearnerNotReady LearnerUnsupported
            LeaseNotFound LeaseTtlTooLarge MemberExists MemberNotFound MemberRemoved NoLeader
            NoSpace NotEnoughStarted NotLeader NotLearner PeerUrlExists Range RequestTooLarge
            Stopped Timeout TimeoutConnectionLost TimeoutLeaderLost TimeoutTransfer TooManyLearners
            TooManyRequests Txn Unhealthy;
        fn is_passing is_transient;
    }
    orrery::etcd::rpc::LeaseStatus { field [granted_secs keys left_secs]; }
    orrery::etcd::rpc::Status {
        field [applied db_bytes db_bytes_in_use errors index is_learner leader quota_bytes term];
    }
    orrery::etcd::rpc::WatchOptions { field [no_delete no_put progress_notify requires_leader]; }
    orrery::kubelet { use ContainerEvent Disk StandIns Turn Untouched; }
    orrery::kubelet::About { field [containers node pod uid]; }
    orrery::kubelet::Call { field [call image number pod]; }
    orrery::kubelet::Calls { fn add repeat; }
    orrery::kubelet::Config {
        field [address annotations capacity costs is_external labels name options pod_network
            processes restarts root_ca static_pods taints version];
    }
    orrery::kubelet::ContainerRecord {
        use Created Exited Killing NotStarted Probed PullFailed Pulled Pulling Started;
    }
    orrery::kubelet::Costs {
        field [create network_setup registry_bytes_per_second registry_jitter registry_latency
            sandbox start stop_sandbox volumes];
    }
    orrery::kubelet::Input {
        use Asked Containerd Disconnected Driver Failure Files Finish HungUp Killed Manifests
            Message Network Process Sicken Start Timer;
    }
    orrery::kubelet::Kubelet {
        fn add_image catch_up config containers_called cut_off disks empty expect_processes
            fail_readyz glance handle has_asked has_process_requests hear is_loopback_only is_open
            lines_of log_file log_for log_in_name_server log_leadership loop_period name_server new
            pod pod_at pod_at_port pod_at_socket power_off print remove_all_pods remove_image
            repeat_request resolver run_in runtime runtime_call seen set_call_repeats
            set_call_result set_containerd set_proxy_mode settings speaks_plain_http started stop
            take_asked take_calls take_container_events take_files take_process_requests take_turns
            used;
    }
    orrery::kubelet::Message { use Answer Server; }
    orrery::kubelet::NodeRecord {
        use AlreadyRegistered LeaseFailed NotReady Ready Registered Registering Starting Stopped;
    }
    orrery::kubelet::Options {
        fn MEMORY_AVAILABLE;
        field [cluster_dns cluster_domain imagefs_available memory_available nodefs_available
            pressure_transition reserved unsafe_sysctls];
    }
    orrery::kubelet::PodRecord {
        use Added DeadlineExceeded Deleted Deleting Evicted Finished Mounted NetworkNotReady
            Rejected Removed SandboxChanged SandboxCreated SandboxFailed SandboxStopped Started
            StatusChanged Updated;
    }
    orrery::kubelet::ProbeKind { use Liveness Readiness Startup; fn name; }
    orrery::kubelet::Record { use Container Node Pod; fn hash_into is_action node subject; }
    orrery::kubelet::Seen { fn containers key pod sandbox since uid uid_text waiting; }
    orrery::kubelet::Threshold { use Amount Percent; fn OFF of; }
    orrery::kubelet::Timer { use Heard Heartbeat Network Node Pod Pods Register Stream; }
    orrery::kubelet::Used { field [container cpu memory pod started]; }
    orrery::kubelet::Waits { fn REDUCED USUAL; field [first longest]; }
    orrery::kubelet::cri {
        use ContainerId Engine NOT_STARTED PullError catalog_images digest_text pid resolve;
    }
    orrery::kubelet::cri::Container {
        fn exited is_running program times;
        field [attempt id image is_removed name note run spec_hash url];
    }
    orrery::kubelet::cri::Ending { fn reason; field [at code]; }
    orrery::kubelet::cri::Failure { field [after code lines]; }
    orrery::kubelet::cri::Image { fn bytes; field [digest layers]; }
    orrery::kubelet::cri::ImageStore { fn get list plan preload remove store version; }
    orrery::kubelet::cri::Note { field [message reason]; }
    orrery::kubelet::cri::Plugins { use Fail Missing Work; }
    orrery::kubelet::cri::PodRuntime {
        fn any_running containers has_sandbox inside is_of_sandbox is_running last latest ports
            previous;
        field [sandbox];
    }
    orrery::kubelet::cri::Processes {
        fn begin clear end expect fail failure has_asked has_process_requests note notes runs set
            take_asked take_process_requests wait waits;
        field [leaders proxy_mode];
    }
    orrery::kubelet::cri::Pull { field [result takes]; }
    orrery::kubelet::cri::Reference {
        fn full official parse repository;
        field [digest domain path tag];
    }
    orrery::kubelet::cri::Run { use Created Exited Running; }
    orrery::kubelet::cri::Runtime {
        fn address advance boots create doom end entered exec host_ports is_process_running leave
            network_ready_at new next_change next_end not_ready_reason note_end pod pods power_off
            prefix remove reset run_sandbox set_network set_note set_process set_up_network sharing
            start start_inside stop stop_sandbox trouble;
        field [calls disks drivers engine has_csi_node images in_use lacks_pod_cidr plugins
            processes short_until stopped_at turns];
    }
    orrery::kubelet::cri::Sandbox { field [attempt id octet ready]; }
    orrery::kubelet::cri::StoredImage { field [bytes id name]; }
    orrery::kubelet::standin::Input {
        use Disconnected Finish Link Message Start StartNode StopNode Timer;
    }
    orrery::kubelet::standin::Profile {
        fn host_ip;
        field [allocatable host_ips labels name number taints];
    }
    orrery::kubelet::standin::StandIns { fn handle is_linked is_running new profiles; }
    orrery::kubelet::standin::Timer { use Node Nodes Pod Pods Renew; }
    orrery::kubelet::workload {
        use DATAGRAM LOOPBACK MACHINE Untouched argv directory disk_of_volume expanded flavour
            is_shell is_sidecar listed log_in_name_server name_server serve serve_repeats
            server_images sysctl_path user visit words;
    }
    orrery::kubelet::workload::Call { field [from ip number period process repeats seat want]; }
    orrery::kubelet::workload::ContainerConfig {
        fn has_program is_capable;
        field [cpu directory dropped_capabilities env expected files host_ports image is_read_only
            lacks_pod_cidr memory message mounts name overrides place pods ports probes started];
    }
    orrery::kubelet::workload::Disk {
        fn bytes entry entry_itself has_texts list new of_image of_texts put remove set_mode
            set_owner share_with_group;
        field [is_fixed is_memory limit version];
    }
    orrery::kubelet::workload::Disks {
        fn bring can_fill_memory forget get get_mut has_changed_machine has_moved is_shared
            machine_file open_machine put shared_version take_machine take_moved want;
        field [untouched];
    }
    orrery::kubelet::workload::Ended { field [at end message name]; }
    orrery::kubelet::workload::Foreseen { use Asks Ends Late; }
    orrery::kubelet::workload::HttpProbe { field [is_startup next period port request]; }
    orrery::kubelet::workload::Image {
        fn all base find is_configurable is_own_program like list number of ports program protocol
            server text;
        field [name];
    }
    orrery::kubelet::workload::Inside {
        fn advance awaits begin close cut end_input end_of ended exec files_version foresee forget
            has_calls has_news hear interrupt is_running leave log look next_event outcome signal
            take_calls take_ended take_told used write written;
    }
    orrery::kubelet::workload::LogEntry { field [at stream text]; }
    orrery::kubelet::workload::Mount { fn within; field [at disk is_read_only part]; }
    orrery::kubelet::workload::Named { fn files folders has new; field [request tag]; }
    orrery::kubelet::workload::Outcome { field [code takes text]; }
    orrery::kubelet::workload::PodProcesses {
        fn advance any_view assumed_health awaits begin close complete_call end_input end_of ended
            exec files_version foresee forget has_calls has_news interrupt is_running is_waiting_for
            kill_container leave log next_event outcome ports resize set_overrides signal take_calls
            take_ended take_output take_reply used write written;
    }
    orrery::kubelet::workload::Program {
        fn inside known listens predict process status_of;
        field [end is_inside on_term ready_after serves];
    }
    orrery::kubelet::workload::Protocol { use Any Grpc Http Https Tcp Udp; }
    orrery::kubelet::workload::Reference {
        fn full official parse repository;
        field [digest domain path tag];
    }
    orrery::kubelet::workload::Reply { use Pending Ready; }
    orrery::kubelet::workload::ResolvedImage {
        fn base dirs files has is_assumed known new os_release;
        field [request tag];
    }
    orrery::kubelet::workload::Said { field [at stream text]; }
    orrery::kubelet::workload::Scene {
        field [cpu directory env files image is_read_only memory message mounts name place pods
            ports started];
    }
    orrery::kubelet::workload::Serves { use Anything Nothing Pages Ports; }
    orrery::kubelet::workload::View {
        fn answers_without_http ask_more call container container_mut is_own is_slower_than
            listen_for_service listener listener_for listeners print_in room room_mut
            send_load_requests speaks_plain_http start_load udp_socket;
    }
    orrery::kubelet::workload::assumed {
        use NON_ROOT_USER RUN_TIME TIMING is_plain_probe probes runs_to_completion start;
    }
    orrery::kubelet::workload::assumed::Expectations {
        fn names of ports;
        field [runs_to_completion];
    }
    orrery::kubelet::workload::capabilities {
        use CHOWN DAC_OVERRIDE FOWNER NET_BIND_SERVICE NET_RAW SETGID_SETUID;
    }
    orrery::kubelet::workload::overrides { use KEYS PREFIX errors has_any; }
    orrery::kubelet::workload::overrides::Overrides {
        fn exit memory_after of sets_memory time_to_exceed;
        field [leak log memory ports response startup status];
    }
    orrery::kubelet::workload::proxies { use is_unusual mode_in start; }
    orrery::kubelet::workload::usage { use memory memory_of of_request; }
    orrery::kubelet::workload::usage::Meter { fn note serve spent; }
    orrery::kubelet::workload::usage::Stress { fn of read; field [busy bytes]; }
    orrery::manifest {
        use BYTES_MAX complete diagnose nearest parse_json read read_with_strict_booleans
            read_with_words to_yaml;
    }
    orrery::manifest::Completion { field [kind label]; }
    orrery::manifest::CompletionKind { use ApiVersion Field Kind Value; }
    orrery::manifest::Completions { field [items span]; }
    orrery::manifest::Diagnoser { fn diagnose; }
    orrery::manifest::Diagnostic { field [hint issue severity span]; }
    orrery::manifest::Document { fn key_span value_span; field [duplicates rest spot value]; }
    orrery::manifest::Duplicate { field [key span]; }
    orrery::manifest::Entry { field [key key_span value]; }
    orrery::manifest::Hint { use BelongsAt DidYouMean Quote SpacesNotTabs Template; }
    orrery::manifest::Issue {
        use DuplicateKey NoApiVersion NoKind NotAnObject NotRead NotServed NotSimulated Syntax
            UnknownField UnknownKind UnknownValue WrongType;
    }
    orrery::manifest::JsonError { field [at is_end message offset]; }
    orrery::manifest::Pos { field [column line]; }
    orrery::manifest::Severity { use Error Hint Warning; }
    orrery::manifest::Span { fn at; field [from to]; }
    orrery::manifest::SpanTree { fn key_span leaf list value_span; field [span]; }
    orrery::manifest::Spot { fn key_span leaf list value_span; field [span]; }
    orrery::manifest::SyntaxError { field [at message problem]; }
    orrery::manifest::artifacts { use find replace; }
    orrery::manifest::artifacts::Artifact {
        use Lookalike Prompt Template Undecoded Variable;
        fn is_like;
    }
    orrery::manifest::artifacts::Found { field [artifact replacement span]; }
    orrery::manifest::artifacts::Lookalike {
        use DoubleQuote EmDash EnDash NoBreakSpace OtherDash OtherSpace SingleQuote ZeroWidthSpace;
        fn ascii is_dash is_quote is_space of;
    }
    orrery::manifest::descriptions { use of_definition of_field of_plain of_type provide; }
    orrery::network { use Network Packet RuleId; }
    orrery::network::Action { use Cut Delay Lose; }
    orrery::network::Arrival { use Accepted Lost Refused Stuck; }
    orrery::network::Broken { field [end peer]; }
    orrery::network::Closed { use Silent Told; }
    orrery::network::Costs { field [link link_jitter loopback retransmission stream_timeout]; }
    orrery::network::Ends { use Around Between OneWay; fn covers; }
    orrery::network::Rule { field [action ends]; }
    orrery::network::Transport { use Messages Stream; }
    orrery::network::Verdict { use Deliver Lost Refused Stuck; }
    orrery::proxy { use Out endpoints; }
    orrery::proxy::Agent {
        fn handle health is_behind_since is_ready new node pass rules rules_of service_at
            stale_revision without_local_endpoints;
    }
    orrery::proxy::Endpoint { field [ip is_local is_ready is_serving is_terminating port]; }
    orrery::proxy::Fate { use Dropped Passed Refused; }
    orrery::proxy::Hit { field [chain rule table]; }
    orrery::proxy::Input { use Disconnected Message Start Timer; }
    orrery::proxy::Kernel { fn at new; }
    orrery::proxy::Mode { use Iptables Nftables; }
    orrery::proxy::Node { fn is_pod owns; field [ip name pods services zone]; }
    orrery::proxy::Passage { field [fate hits is_masqueraded]; }
    orrery::proxy::Portal { fn all_of; field [endpoints port]; }
    orrery::proxy::Reachable { fn of; field [all cluster exists local]; }
    orrery::proxy::Record { use Wrote; }
    orrery::proxy::Rules { use Iptables Nftables; fn new pass; }
    orrery::proxy::ServicePort {
        fn all_of is_guarded is_open_to_outside uses_cluster uses_local;
        field [affinity balancer_ips cluster_ip external_ips external_local health_check_port
            internal_local name node_port port protocol service source_ranges];
    }
    orrery::proxy::Timer { use Informer Write; }
    orrery::proxy::iptables { use Listed; }
    orrery::proxy::iptables::Match {
        use Chance Comment Counted Header Known Learn Local Marked State;
    }
    orrery::proxy::iptables::Rule {
        fn at from line with;
        field [from matches printed protocol target to];
    }
    orrery::proxy::iptables::Side { use From To; }
    orrery::proxy::iptables::Table { fn chains list list_rules rules written; field [name]; }
    orrery::proxy::iptables::Tables { fn bare new on_node pass; field [filter nat]; }
    orrery::proxy::iptables::Target {
        use Accept Chain Drop Mark Masquerade None Reject Return Send Unmark;
    }
    orrery::proxy::nftables::Rule {
        use Choose DropUnallocated DropUnlessFrom Goto GotoFromLocal GotoFromPods IfKnown Jump Learn
            Look LookAtNode Mark MarkLocal MarkStrangers Masquerade MasqueradeHairpins
            RefuseClusterIps Reject Send Spread;
    }
    orrery::proxy::nftables::Table { fn new pass; }
    orrery::proxy::nftables::Verdict { use Drop Goto; }
    orrery::scenario {
        use ANSWER VERSION addon_names applied check_lesson cluster common_lines decode escape_token
            first_difference from_markdown lesson_draft normalise plain run step_failure task_draft
            told unescape with_translations with_words word write write_header write_lesson
            write_log write_page_state write_pending write_position;
    }
    orrery::scenario::Action {
        use At Await AwaitCheck Beat Branch Conclude Do Expect Go Return Run Stand Tell Wait;
    }
    orrery::scenario::Attempt { field [actions line solves source]; }
    orrery::scenario::Beat { fn look_at name_after new say; field [at goals show words]; }
    orrery::scenario::Check { field [condition is_kept line source]; }
    orrery::scenario::CheckResult { field [holds is_brief reading]; }
    orrery::scenario::Condition { use Command State; }
    orrery::scenario::Desk { field [aside beats drafts selected titles typing]; }
    orrery::scenario::Evaluation { fn go_on results start; }
    orrery::scenario::ExerciseText { field [choices goals hints question recap why]; }
    orrery::scenario::Goal { fn is_met is_of_members read reading; }
    orrery::scenario::LessonReport { field [answers errors]; }
    orrery::scenario::LessonStep {
        fn add_shown is_exercise name_after new push_line;
        field [at goals line question show task words];
    }
    orrery::scenario::LessonText { field [exercise heading text]; }
    orrery::scenario::ManifestVerdict { field [defaulted exit output]; }
    orrery::scenario::Manifests { fn compare; }
    orrery::scenario::OpenPosition { use Here Start; }
    orrery::scenario::Place { use Here Start; }
    orrery::scenario::Played { field [lines output verdict]; }
    orrery::scenario::Problem { field [column file line message]; }
    orrery::scenario::Question { use Count Member Output Seconds Value; fn accepts; }
    orrery::scenario::Reader { fn count end new read; }
    orrery::scenario::Reading { use Count Missing Output Unavailable Value; }
    orrery::scenario::Runner {
        fn begin catch_up ends go_on into_session new play played session switched_on;
    }
    orrery::scenario::Script {
        fn is_timed length other_version parse;
        field [beats config contexts desk steps title titles];
    }
    orrery::scenario::ScriptError { field [column file line message]; }
    orrery::scenario::ScriptRunner {
        fn answer begin catch_up ends enter go_on into_session new play played rebind redraws_drill
            resume session swap_session switched_on task;
    }
    orrery::scenario::Step { field [action line source]; }
    orrery::scenario::Task { fn baseline has_state with_baseline; field [attempts checks hold]; }
    orrery::scenario::Transcript { fn commands differences lines score; field [played script]; }
    orrery::scenario::Verdict { use Differs Matches Unchecked; fn of; }
    orrery::scenario::Words { field [heading text]; }
    orrery::scenario::Workspace {
        field [aside beats drafts lesson progress selected titles typing];
    }
    orrery::scenario::link { use TEXT_MAX read write; }
    orrery::scenario::link::DecodedLink { field [is_whole text]; }
    orrery::scenario::link::Read { field [is_whole text]; }
    orrery::scenario::link::Unreadable { use Damaged Newer TooLong; }
    orrery::scenario::network { use Files lookups rules; }
    orrery::scenario::network::Difference { field [expected found what]; }
    orrery::scenario::network::Lookups { field [commands lookups wrong_commands wrong_lookups]; }
    orrery::scheduler { use LEASE NAME; }
    orrery::scheduler::Binding { field [error node pod]; }
    orrery::scheduler::Config { field [costs election host percentage_of_nodes_to_score]; }
    orrery::scheduler::Costs { field [cycle per_node rate restart]; }
    orrery::scheduler::Input { use Disconnected Message Start Terminate Timer; }
    orrery::scheduler::Move { field [event pod queue]; }
    orrery::scheduler::Record {
        use BindingFailed Bound Decided Leading Lost Moved Restarted;
        fn hash_into is_action subject;
    }
    orrery::scheduler::Scheduler { fn handle identity incarnation is_leading life new work; }
    orrery::scheduler::Timer { field [wake]; }
    orrery::scheduler::Wake { use CycleDone Elect Flush Relist Restart Sweep; }
    orrery::scheduler::Watched {
        use Budgets Claims Classes Drivers Namespaces Nodes Pods ReplicaSets ReplicationControllers
            Services Volumes;
        fn ALL;
    }
    orrery::scheduler::Work { fn binding current waiting; field [cache counts nominations queue]; }
    orrery::scheduler::cache::Cache {
        fn add_pod arrange assume assumed at forget has_affinity image is_empty iter label_sets
            label_sets_in len node order put remove_node remove_pod set_node slot take update_pod;
    }
    orrery::scheduler::cache::ImageState { field [nodes size]; }
    orrery::scheduler::cache::LabelSet { field [labels]; }
    orrery::scheduler::conform { use run; }
    orrery::scheduler::conform::Report { field [decisions differences gaps preemptions scores]; }
    orrery::scheduler::conform::Tally { fn is_full; field [matched of]; }
    orrery::scheduler::cycle::Algorithm { fn new schedule; field [framework percentage]; }
    orrery::scheduler::cycle::Outcome { field [chosen diagnosis feasible scores verdict]; }
    orrery::scheduler::cycle::Search { fn passes would_pass; field [framework nominations]; }
    orrery::scheduler::cycle::Verdict { use Chosen NoNodes Unfit; }
    orrery::scheduler::explain { use Recent Scorers; }
    orrery::scheduler::explain::Decided { use Chosen Unschedulable; }
    orrery::scheduler::explain::Decision {
        fn brief hash_into of weighted;
        field [attempt evaluated feasible nodes plugins pod refusals result uid verdicts];
    }
    orrery::scheduler::explain::NodeVerdict { field [node verdict]; }
    orrery::scheduler::explain::OnNode { use Only Refused Scored; }
    orrery::scheduler::explain::PluginScore { field [normalized raw]; }
    orrery::scheduler::explain::Refusal { field [is_final nodes plugin reason]; }
    orrery::scheduler::explain::Refused { field [short_of status]; }
    orrery::scheduler::framework {
        use Bind Filter Permit Plugin PostFilter PreBind PreEnqueue PreFilter PreScore QueueSort
            Reserve SCORE_MAX Score;
    }
    orrery::scheduler::framework::Budget { fn of; field [allowed disrupted namespace selector]; }
    orrery::scheduler::framework::Code { use Error Unschedulable UnschedulableAndUnresolvable; }
    orrery::scheduler::framework::Ctx { field [cache listers pod]; }
    orrery::scheduler::framework::Diagnosis {
        fn histogram message of refuse status;
        field [absent keeps_nomination nodes plugins post_filter pre_filter refused];
    }
    orrery::scheduler::framework::Event {
        use AssignedPodAdded AssignedPodDeleted AssignedPodUpdated NodeAdded NodeDeleted NodeUpdated
            PodUpdated StorageChanged;
        fn changes_taints kind;
    }
    orrery::scheduler::framework::EventKind {
        use AssignedPodAdded AssignedPodDeleted AssignedPodUpdated NodeAdded NodeDeleted NodeUpdated
            PodUpdated StorageChanged;
        fn name;
    }
    orrery::scheduler::framework::Filters { fn filter; field [only]; }
    orrery::scheduler::framework::Framework {
        fn binding is_worth_queueing listeners new plugins post_filter pre_enqueue pre_filter rank
            reserve_and_permit score set_of waits;
    }
    orrery::scheduler::framework::Help { field [ctx diagnosis rng search]; }
    orrery::scheduler::framework::Hint { use Queue Skip; fn queue_if; }
    orrery::scheduler::framework::Listers {
        fn of;
        field [budgets claims classes drivers namespaces pods replica_sets replication_controllers
            services volumes];
    }
    orrery::scheduler::framework::PluginSet { fn is_empty iter; }
    orrery::scheduler::framework::PostFilterContext { field [ctx diagnosis rng search]; }
    orrery::scheduler::framework::PostFiltered { use Failed Hopeless Nominated Refused; }
    orrery::scheduler::framework::PreFiltered { use Filter Only Refused Skip; }
    orrery::scheduler::framework::Preemption { field [node victims]; }
    orrery::scheduler::framework::Scores { field [normalized plugins raw totals]; }
    orrery::scheduler::framework::Status {
        fn by is_rejection message reasons;
        field [code plugin];
    }
    orrery::scheduler::metrics::Counts { fn write; }
    orrery::scheduler::node_info { use HOSTNAME ZONE; }
    orrery::scheduler::node_info::LabelCount { field [labels pods staying]; }
    orrery::scheduler::node_info::NodeInfo {
        fn affinity_counts by_labels count_staying images is_taken is_unschedulable label labels new
            node pod pods pods_with_affinity put set_node taints take warm zone_key;
        field [allocatable name pods_max requested used];
    }
    orrery::scheduler::node_info::TopologyKey { use Hostname Other Zone; fn new value; }
    orrery::scheduler::nominations::Nominations { fn add is_empty node_of others_on remove; }
    orrery::scheduler::plugins { use DEFAULT; }
    orrery::scheduler::plugins::node_resources_fit { use NodeResourcesFit shortages; }
    orrery::scheduler::plugins::node_resources_fit::Shortage { field [free has resource wanted]; }
    orrery::scheduler::pod { use asks_the_same has_same_needs; }
    orrery::scheduler::pod::Affinities { field [preferred preferred_anti required required_anti]; }
    orrery::scheduler::pod::AffinityTerm { fn matches may_match; field [topology_key]; }
    orrery::scheduler::pod::HostPort { field [ip port protocol]; }
    orrery::scheduler::pod::LabelSetId { fn of; }
    orrery::scheduler::pod::Needs {
        fn of;
        field [affinity host_ports label_values labels requests used];
    }
    orrery::scheduler::pod::Placed { field [key needs priority terminating uid]; }
    orrery::scheduler::pod::PodInfo {
        fn meta new object placed pod priority spec uid updated;
        field [key needs];
    }
    orrery::scheduler::queue::Place {
        use Active Backoff ErrorBackoff Gated Unschedulable;
        fn name;
    }
    orrery::scheduler::queue::Queue {
        fn add done flush foresee get is_empty iter len new next_flush next_sweep on_event pop
            remove retry set_in_flight_rejectors sweep update;
    }
    orrery::scheduler::queue::Queued {
        fn place rejectors since sub_queue;
        field [attempts pod reason];
    }
    orrery::scheduler::queue::SubQueue {
        use Active Backoff ErrorBackoff Gated Unschedulable;
        fn name;
    }
    orrery::scheduler::resources::CpuMemory { fn add subtract used_by; field [memory milli_cpu]; }
    orrery::scheduler::resources::Resources {
        fn add cpu_memory is_zero of raise requested_by scalar scalars subtract;
        field [ephemeral_storage memory milli_cpu];
    }
    orrery::sim {
        use Effect HostId Log Map Memo Outbox Queue Set SharedSort StoredValue VecMap VecSet;
    }
    orrery::sim::Address { fn new; field [host port]; }
    orrery::sim::Causes { fn iter one with; field [also trigger]; }
    orrery::sim::Fingerprint { fn bytes finish new of_str resume str u64; }
    orrery::sim::RecordId { fn NONE; }
    orrery::sim::Rng { fn at below chance keyed new next_u64 nth shared split up_to; }
    orrery::sim::Time { fn as_micros as_secs from_micros from_secs round_up since; }
    orrery::sim::budget { use BYTES_MAX DEPTH_MAX STEPS_MAX check_depth check_size; }
    orrery::sim::budget::Budget { fn allocate enter leave step; }
    orrery::sim::budget::Exceeded { use Bytes Depth Steps; }
    orrery::sim::support::Arity { use Attached Switch Value; }
    orrery::sim::support::Entry { fn name; field [arity names support]; }
    orrery::sim::support::Support { use Harmless Honored NotSimulated; }
    orrery::sim::support::Table { fn all entries find get line of support; field [name]; }
    orrery::stress {
        use Executor Watch json markdown render_chart render_kustomization sarif text
            with_acceptance;
    }
    orrery::stress::Acceptance { field [finding place reason]; }
    orrery::stress::ChangeSummary { field [fixed old summary unchanged_units untouched_workloads]; }
    orrery::stress::Combined { field [applied files left]; }
    orrery::stress::DiffLine { field [sign text]; }
    orrery::stress::Disruption {
        use BrokenRelease Change Crash Drain NodeLoss Restart Rollback RollingUpdate Spike ZoneLoss;
        fn ALL OF_CHANGE is_of_change name;
    }
    orrery::stress::Error { fn message; }
    orrery::stress::Excerpt { field [columns first_line lines]; }
    orrery::stress::Finding {
        fn is_fragile;
        field [advice cause changed disruptions drawn environments evidence excerpt explanation file
            is_accepted is_broken is_rendered is_worse line missing name proposal reason runs
            severity title worst];
    }
    orrery::stress::Lang {
        use En Ko;
        fn about absent action_cordon action_cut action_delete action_delete_pod action_drain
            action_heal action_heal_all action_heal_all_hint action_isolate action_log_in
            action_restart action_rollout_restart action_rollout_undo action_scale action_set_image
            action_start action_stop action_stop_leader action_uncordon actions_of actor
            advice_attached advice_full_disk advice_no_balancer advice_no_class advice_no_disk
            advice_no_machines advice_no_provisioner advice_other_zone advice_sold_out advice_title
            advice_unbound all_allowed all_denied all_others all_zones and_more answered app_name
            applied_paused applied_paused_hint apply apply_failed apply_without_pods at_line
            back_to_mine back_to_now balancer branch branch_main branch_number branch_started
            break_something building_cluster cancel cannot_save cell_height_hint cell_keys
            cell_sentence challenge_count change_assumption checks_met choose client_blocked close
            close_named cloud_add cloud_balancers cloud_calls cloud_clear_faults cloud_delete_route
            cloud_disks cloud_inject_fault cloud_instances cloud_new_cluster cloud_no_balancers
            cloud_no_disks cloud_none cloud_none_hint cloud_price cloud_programs cloud_spent
            cloud_start cloud_stop cluster_map cluster_scope cluster_summary color_by column_ip
            column_name column_node column_nodes column_owner column_ready column_requests
            column_restarts column_status column_zone commands_queued commit compare_branches
            compare_differences compare_end compare_pending compare_title compare_with compared
            compared_same completions component_state container_runtime control_plane copied copy
            copy_denied copy_yaml cordoned created_so_far cut dashboard_actions
            dashboard_all_namespaces dashboard_cloud dashboard_edit dashboard_filter dashboard_kind
            dashboard_namespace dashboard_no_api dashboard_no_matches dashboard_tables
            dashboard_tree dashboard_truncated dashboard_usage dashboard_view dismiss diverged_at
            download download_confirm download_from download_note download_title downloading
            drill_fixed drill_hint drill_menu drill_next drill_recovers drill_recovers_hint
            drill_reveal drill_start drill_title drill_undo duty_active duty_standby editor_empty
            editor_label editor_placeholder electing empty_cluster empty_cluster_action
            empty_cluster_hint engine_missing etcd_leader_is event event_from exam exam_back
            exam_finish exam_review exam_rules exam_start_cka exam_start_ckad examples explanation
            failed failing_for failure_fix failure_of failure_pending file_menu file_opened files
            files_rejected find_node_or_pod from_tag fullness fullness_hint gets_no_requests
            group_by_state help how_it_came_in imported in_endpoints in_namespace
            in_scheduling_queue ingress_at inspector invariant invariant_reason is_gone keep_alive
            key_apply key_details key_ends key_help key_leave key_map key_marker key_menu key_play
            key_seek key_slower key_step key_tenths key_terminal key_zoom keys_scope keys_switch
            keys_title kind_action kind_command kind_message kind_name kind_raft kind_write
            kubernetes_version lane_elections lane_events lane_failures lane_ready lane_requests
            lane_scheduler lane_steps lane_term lane_upheavals lane_writes large_text learn_about
            learn_continue learn_daily learn_done learn_first learn_further learn_last learn_masters
            learn_paths learn_start learn_title learn_workers leave_lesson led_to_this lesson_count
            lesson_opened lines_printed link_opened logs_all logs_any_time logs_collected
            logs_components logs_empty logs_install logs_last logs_latest logs_not_simulated
            logs_of_component logs_of_pods_only logs_period logs_source logs_uncollected
            logs_unreachable machine machine_calls machine_containers machine_docker machine_go_to
            machine_healthy machine_log_out machine_logged_in machine_runtime machine_runtime_idle
            machine_services machine_toggle_details machines machines_by_hand_hint machines_cloud
            machines_cloud_hint machines_empty machines_empty_hint machines_manual machines_ready
            machines_ready_hint make_lesson map_or_table map_title map_view marker_command
            marker_fault marker_leader marker_unschedulable master_name masters_up matched_rules
            maximize_dock member_action memory_is_low menu_components menu_links menu_masters
            menu_nodes menu_search menu_zones message_action messages_count minutes_left more
            more_matches more_menu more_pods more_workloads network_clients network_column
            network_empty network_empty_hint network_filter network_no_requests network_requests
            network_rules network_rules_hint new_cluster_create new_cluster_created new_cluster_menu
            new_cluster_note new_cluster_stand_ins new_cluster_title new_connections new_file
            next_failure next_rows no_causes no_destination no_endpoints no_endpoints_for
            no_etcd_leader no_events no_events_hint no_logs no_match no_problems no_yaml node_group
            nodes_and_pods nodes_evicted nodes_in_state nodes_not_ready nodes_off nodes_powered_off
            not_checked_yet not_created nothing_ahead nothing_selected nothing_selected_hint notices
            objects_empty objects_tree offset old_future open_error open_files open_full other
            other_language out_of_endpoints outcome outcome_shown outcome_solved overview_sentence
            panel_editor panel_files panel_inspector panel_record panel_stage panel_terminal panels
            part_down part_failed part_hidden part_no_api part_no_cri part_no_pod party party_state
            passed_unchanged past_term_of pasted_characters path_cluster path_cluster_about
            path_first path_first_about path_practice path_practice_about path_production
            path_production_about path_subjects path_subjects_about pause percent_full
            percent_updated picture_is_sampled plane_expand plane_fold play player player_answer
            player_checking player_clock player_continued player_end player_failed player_guess
            player_hint player_holds player_keep player_more player_moving player_next_challenge
            player_next_lesson player_no_idea player_open player_output player_predict player_recap
            player_reset player_run player_show player_skip player_wait player_wait_label plugin
            pod_answered pod_deleted_at_zero pod_name pod_network pod_network_installed
            pod_network_missing pod_state pods_count pods_failing pods_grouped pods_live pods_more
            pods_pending pods_without_node portable portable_import portable_in portable_in_note
            portable_out portable_out_note portable_title position_of power power_off
            power_off_short power_on power_starting previous_failure previous_rows problem problems
            process_status progress_damaged progress_note progress_opened progress_unreadable
            queue_load queues queues_empty raft_actions raft_align raft_align_hint raft_alone
            raft_always raft_apart raft_applying raft_cables raft_cluster raft_cluster_hint
            raft_corrupt raft_crash raft_crash_leader raft_delay raft_delay_message raft_deliver
            raft_disk raft_drop raft_duplicate raft_election raft_fold raft_fold_hint raft_free_disk
            raft_full_disk raft_groups raft_guide raft_heal raft_heartbeat raft_hold raft_isolate
            raft_jitter raft_label raft_last_command raft_leader_knows raft_leader_knows_hint
            raft_learner raft_lessons raft_log_ends raft_log_lines raft_logs raft_logs_hint
            raft_loss raft_members raft_message raft_never raft_next raft_no_response raft_nothing
            raft_one_way raft_only_heartbeats raft_pause raft_paused raft_pick raft_progress
            raft_quiet raft_removed raft_resume raft_ring raft_role raft_sandbox_members
            raft_settings raft_slow_disk raft_split_hint raft_split_label raft_spread
            raft_spread_hint raft_stability_warning raft_stages raft_start raft_startup raft_stopped
            raft_storing raft_summary raft_time_out raft_timer_jitter raft_timers raft_usual_disk
            raft_voted raft_votes raft_wipe raft_with raft_write ready_endpoints ready_of ready_pods
            recent_activity record record_all_hosts record_clear record_empty record_empty_hint
            record_first_hosts record_rows record_search replace_pasted replay_note replayed
            request_endpoints request_number requested requests_per_second requests_received
            resize_console resize_dock resize_left resize_right rev revision_new revision_number
            revision_old rewound_by rewound_hint role_candidate role_follower role_leader
            role_pre_candidate rollout_progress rows_shown rule_match rule_matched rules_differ
            rules_in_sync rules_none rules_of_node rules_on rules_pick rules_sync rules_up_to_date
            runs_in_terminal save_file save_lesson_draft save_on_machine saved_in_other_tab
            scale_apply scale_autoscaled scale_by_step scale_by_time scale_replicas scale_title
            scheduling score_chosen score_node score_total scores seconds_ago seeking send_requests
            send_test_requests set_image set_image_hint severity_error severity_note
            severity_warning share share_animation share_auto share_code share_contents share_copy
            share_copy_denied share_dark share_embed share_embed_lesson share_embed_title share_from
            share_image share_language share_large share_lesson_start share_lesson_title share_light
            share_link share_long share_moment share_no_code share_opens_at share_panels
            share_rendering share_secrets share_slides share_start share_theme share_time
            share_title share_to show_last_failure show_workloads sign skip_to_map skip_to_start
            solved_of speed speed_reached spell_out_raft_label stage stage_audit
            stage_authentication stage_authorization stage_fairness stage_mutating stage_storage
            stage_validating stage_validation stand_in_kubelet stand_ins stand_ins_hint start_lesson
            start_lesson_hint start_raft start_raft_hint start_yaml start_yaml_hint state
            state_booting state_paused state_playing state_running step step_action step_action_hint
            step_back step_before step_by step_commit step_commit_hint step_forward step_message
            step_message_hint step_next step_note step_phase step_phase_hint step_short step_term
            step_term_hint step_tick step_tick_hint step_walkthrough step_walkthrough_hint
            step_write step_write_hint stored_as stress_again stress_applied stress_apply
            stress_back stress_canceled stress_cannot_apply stress_copy stress_disruption
            stress_finding stress_finished stress_hint stress_incomplete stress_longest stress_marks
            stress_no_proposal stress_no_proposal_yet stress_not_run stress_open_worst
            stress_progress stress_proposing stress_result stress_run stress_run_opened
            stress_running stress_same_seeds stress_seconds stress_shortest stress_stale stress_test
            stress_test_again stress_to stress_verdict stress_waiting stress_workload
            switch_language system_pods system_pods_hint tab_events tab_logs tab_summary tab_why
            tab_yaml table_view tag term term_of terminal terminal_busy terminal_hint
            terminal_hint_etcd terminal_in_container terminal_input terminal_logged_in
            terminal_output terminal_paused terminal_reads theme_to_dark theme_to_light this_request
            time_bar time_bar_fold time_bar_unfold timeline timeline_value to_now to_start
            toggle_dock toggle_left toggle_right too_many_workers trace trace_command
            traffic_picture try_lesson undo unscheduled unscheduled_none usage_hint usage_left
            usage_limit usage_memory usage_no_fit usage_peak usage_requested usage_used users
            users_connections users_hint users_need_service users_rate users_target vi_command
            vi_discard vi_hint vi_not_simulated vi_save vi_unsaved view_learn view_network
            view_objects view_placement view_raft views waiting_live welcome whole_number
            worker_name worker_size workers write_stage you zone_flag zone_load zone_name zones
            zoom_fit zoom_in zoom_out;
    }
    orrery::stress::Mark {
        use Down Dropped NeverUp NoFailure Stuck Unavoidable;
        fn ALL is_failing name symbol;
    }
    orrery::stress::Options {
        fn WORKERS;
        field [acceptances accepted cpu delay disruptions excluded has_fixed_size keep_alive memory
            namespace proposes prunes rate request request_cpu seeds sigterm startup workers
            workloads zones];
    }
    orrery::stress::Progress { field [done has_rows is_finished total]; }
    orrery::stress::Proposal {
        field [after also before cost diff edited effect file is_automatic line patch remains
            replacements rows runs steps summary];
    }
    orrery::stress::ProposalStep { field [command files summary]; }
    orrery::stress::Range { fn new; field [max min]; }
    orrery::stress::Replacement { field [line removed text]; }
    orrery::stress::Report {
        fn fails_on is_broken open_findings row_of;
        field [added assumptions change combined findings guesses not_covered not_tested options
            progress rows setup summary unused_acceptances workloads];
    }
    orrery::stress::Row { field [disruption findings remark runs state verdict workload]; }
    orrery::stress::RowState { use NotTested Pending Tested; }
    orrery::stress::Run { field [failed mark outage unavoidable]; }
    orrery::stress::RunId { fn new; field [disruption seed workload]; }
    orrery::stress::Severity { use Error Info Warning; fn ALL name; }
    orrery::stress::Sigterm { use Close Exit Serve; fn ALL name; }
    orrery::stress::Source { field [is_rendered name origins text]; }
    orrery::stress::StepFile { field [diff is_rendered name text]; }
    orrery::stress::StressTest {
        fn advance finish milestones new of_change progress report script;
    }
    orrery::terminal { use Known LINES_MAX PROMPT Timer; }
    orrery::terminal::Command { field [ended started typed]; }
    orrery::terminal::Completion { field [line options]; }
    orrery::terminal::Hosts { fn endpoints find resolve; field [all members own]; }
    orrery::terminal::Input {
        use Answer Changes Disconnected File Interrupt Line Message Start StoreGone Timer;
    }
    orrery::terminal::Line { field [command stream text]; }
    orrery::terminal::Link { field [end namespace resource start]; }
    orrery::terminal::Message { use CancelStore Server Store; }
    orrery::terminal::Record { use Ended Started; fn hash_into is_action subject; }
    orrery::terminal::Screen { fn clear command commands_end lines lines_end lines_since output; }
    orrery::terminal::Stream { use Err Out Typed; }
    orrery::terminal::Terminal {
        fn backup busy complete editing handle is_in_container new processes runs_beside screen;
    }
    orrery::terminal::Text {
        fn as_str is_empty lines link_since linked links new pad push push_str slice;
    }
    orrery::timeline { use Grain Payload Record StepSize Timeline Write; }
    orrery::timeline::Moment { field [position time]; }
    orrery::view::announce { use PAUSE pods_sentence; }
    orrery::view::announce::Announcer { fn offer; }
    orrery::view::clock { use BranchId; }
    orrery::view::clock::BranchView { field [from id name]; }
    orrery::view::clock::ClockView {
        fn is_rewound;
        field [booting branch grain playing position position_end seeking_percent speed time
            time_end];
    }
    orrery::view::clock::Grain {
        use Action Commit Message Phase Term Tick Write;
        fn ALL CLUSTER RAFT;
    }
    orrery::view::clock::Speed { fn REAL STOPS measured shifted simulated stop; }
    orrery::view::console { use LINES_MAX; }
    orrery::view::console::Completion { field [line options typed]; }
    orrery::view::console::ConsoleChange { use Busy Clear Completion InContainer Lines; }
    orrery::view::console::History { fn newer older push; }
    orrery::view::console::Line { fn linked plain text; field [kind pieces]; }
    orrery::view::console::LineKind { use Error Output Prompt; }
    orrery::view::console::Piece { field [link text]; }
    orrery::view::engine::EngineHost { fn new; }
    orrery::view::flight { use SEEN; }
    orrery::view::flight::Flight { field [fraction from id kind label lost to]; }
    orrery::view::flight::FlightKind { use Raft Request Response Vote; }
    orrery::view::flight::StepView { field [changed deed parts]; }
    orrery::view::float { use place; }
    orrery::view::float::Side { use Above Below BelowEnd; }
    orrery::view::format { use axis count instant span; }
    orrery::view::hands { use break_menu hands_for is_broken scale_command; }
    orrery::view::hands::Act { use AskReplicas Send; }
    orrery::view::hands::Hand { field [act command harmful label]; }
    orrery::view::hands::HandGroup { field [hands title]; }
    orrery::view::highlight { use yaml_line; }
    orrery::view::highlight::Token { use Comment Key Literal Plain Text; fn slug; }
    orrery::view::host { use Host; }
    orrery::view::host::Change {
        use Branches Clock Console Diagnostics Examples Flights Inspector Lanes Notice Open Picture
            Raft Seed Step Stream;
    }
    orrery::view::host::Imported { field [nodes objects other owned]; }
    orrery::view::host::Notice { use Branched Imported NothingAhead Text; }
    orrery::view::host::Slice { field [busy simulated]; }
    orrery::view::inspector::Decision { fn ranked; field [message nodes plugins]; }
    orrery::view::inspector::EventView { field [at count from message reason warning]; }
    orrery::view::inspector::Field { field [key value]; }
    orrery::view::inspector::InspectorView {
        field [answer causes decision events gone kind message namespace state subject summary title
            write yaml];
    }
    orrery::view::inspector::NodeScore { fn total; field [chosen node verdict]; }
    orrery::view::inspector::NodeVerdict { use Refused Scored; }
    orrery::view::inspector::Section { field [fields title]; }
    orrery::view::inspector::StageView {
        use Audit Authentication Authorization Fairness MutatingAdmission Storage
            ValidatingAdmission Validation;
        fn ALL;
    }
    orrery::view::inspector::Value { use Chips Link State Text; }
    orrery::view::inspector::WriteView { fn note; field [changed_by revision user]; }
    orrery::view::intent::Intent {
        use Apply Beat Bench Branch Check Complete Fault Fold Import Interrupt Masters Pause Play
            Raft Run Save Seek Select SetGrain SetSpeed Step Stream Troupe;
        fn concerns_cluster;
    }
    orrery::view::intent::SeekTo { use Now Position Start Time; }
    orrery::view::keys { use action; }
    orrery::view::keys::Area { use Bench Map Timeline; }
    orrery::view::keys::KeyAction { use Deselect Help Menu Move Pan Send Zoom; }
    orrery::view::keys::Press { field [key modified shift]; }
    orrery::view::lanes::AxisTick { field [label x]; }
    orrery::view::lanes::BandShape { field [leader term width x]; }
    orrery::view::lanes::LanesView {
        fn extent neighbour preview;
        field [decisions elections end ghost markers ready terms upheavals writes];
    }
    orrery::view::lanes::Marker { field [at deed kind position]; }
    orrery::view::lanes::MarkerKind { use Command Fault Leader Trouble; fn slug; }
    orrery::view::lanes::MarkerShape { field [count index x]; }
    orrery::view::lanes::Preview { field [at marker ready term]; }
    orrery::view::lanes::ReadyPoint { field [at ready wanted]; }
    orrery::view::lanes::Scale {
        fn axis bands markers new ready_paths span ticks ticks_path time x;
        field [width];
    }
    orrery::view::lanes::TermBand { field [from leader term]; }
    orrery::view::lanes::Window { use All Span; fn bounds following panned zoomed; }
    orrery::view::library { use examples first; }
    orrery::view::manuscript { use free_name offset worst; }
    orrery::view::manuscript::Caret { field [col line]; }
    orrery::view::manuscript::Diagnostic { field [from message severity to]; }
    orrery::view::manuscript::ExampleGroup { field [examples title]; }
    orrery::view::manuscript::ExampleView { field [file id text title]; }
    orrery::view::manuscript::FileView { field [name text]; }
    orrery::view::manuscript::Severity { use Error Note Warning; fn slug; }
    orrery::view::manuscript::Suggestion { field [detail label text]; }
    orrery::view::manuscript::Suggestions { field [column items]; }
    orrery::view::node { use bytes bytes_of cores cores_of; }
    orrery::view::node::BalancerView { field [backends]; }
    orrery::view::node::Bar { fn percent segments used; field [capacity shares]; }
    orrery::view::node::Duty { use Active Standby; }
    orrery::view::node::EtcdView { field [commit role term]; }
    orrery::view::node::MasterView {
        fn leads;
        field [apiserver condition controllers etcd name power scheduler];
    }
    orrery::view::node::NodeCondition { use NotReady Ready Unreachable; fn look word; }
    orrery::view::node::Power { use Off On Starting; }
    orrery::view::node::RaftRole { use Candidate Follower Leader PreCandidate; }
    orrery::view::node::Segment { field [from_percent slot width_percent]; }
    orrery::view::node::Share { field [amount slot]; }
    orrery::view::node::WorkerView {
        fn status;
        field [condition cordoned cpu memory name pods_max power taints];
    }
    orrery::view::object { use tree_rows; }
    orrery::view::object::Leaf { field [id key owner]; }
    orrery::view::object::LegendEntry { fn look of; field [id ready slot]; }
    orrery::view::object::NodeKey { use Namespace Object Pod; fn text; }
    orrery::view::object::ObjectView { fn can_scale; field [id note owner ready slot]; }
    orrery::view::order { use natural sort_by_key; }
    orrery::view::owners { use OWNER_COLOURS; }
    orrery::view::owners::Owners { fn release slot; }
    orrery::view::pace::Pace { fn begin end owed pay share shortfall; }
    orrery::view::picture { use diff; }
    orrery::view::picture::Cut { fn between; field [a b]; }
    orrery::view::picture::Picture { fn apply; field [balancer cuts masters objects pods workers]; }
    orrery::view::picture::PictureChange {
        use Balancer Cuts Master MasterGone Object ObjectGone Pod PodGone Worker WorkerGone;
    }
    orrery::view::pod { use OwnerSlot PodId count_looks reasons telling_looks; }
    orrery::view::pod::Owner { field [id slot]; }
    orrery::view::pod::PodLook {
        use Failed NotReady Ready Succeeded Terminating Unknown Waiting;
        fn ALL from_status slug;
    }
    orrery::view::pod::PodView {
        fn object subject word;
        field [controller cpu_milli id look memory_bytes message name namespace node owner ready
            restarts status];
    }
    orrery::view::raft { use RING member_radius on_way seat; }
    orrery::view::raft::Cables {
        fn LOSS_STOPS STOPS unrest;
        field [delay_ms jitter_ms loss_percent];
    }
    orrery::view::raft::Known { field [matched next]; }
    orrery::view::raft::Lamp {
        use CommittedStays LeaderComplete LogsMatch OnQuorumDisks OneLeader OneVote;
        fn ALL;
    }
    orrery::view::raft::LogCell { field [index label tells term]; }
    orrery::view::raft::LogEdges { fn standing; field [applied committed durable last]; }
    orrery::view::raft::Meaning {
        use Asked AsksFirst ChangeIgnored Conflict Counted DoesNotFit EarlierTerm EntriesRefused
            Follows GaveVote GoesBack GotVote HandOverFailed HandsOver InStep KeepsToLeader
            LaterTerm Leads MayNotStand MembersChanged NoQuorum NobodyToAsk Overwrites RefusedVote
            Restored Restores SentSnapshot SnapshotReported Stands Started TellsHeir TimerRanOut
            Unreachable WasRefused;
    }
    orrery::view::raft::MemberDeed {
        use CorruptSnapshot Crash FullDisk Pause Resume SlowDisk TimeOut Wipe;
        fn DISK PROCESS;
    }
    orrery::view::raft::MessageDeed { use Delay Deliver Drop Duplicate Hold; fn ALL; }
    orrery::view::raft::MessageField {
        use Arrives Commit Context Entries From Index LogTerm Reject RejectHint Sent Snapshot Term
            To Type;
        fn name;
    }
    orrery::view::raft::MessageView { field [fields kind]; }
    orrery::view::raft::Pose { use Flies Stands; }
    orrery::view::raft::RaftDeed {
        use Cables CutOneWay Groups Isolate Member Mend Message Timers Timing;
    }
    orrery::view::raft::RaftMember {
        field [belongs busy cells is_learner known log name paused role runs term timer_percent vote
            votes];
    }
    orrery::view::raft::RaftMessage { field [from held id kind label lost pose to]; }
    orrery::view::raft::RaftView {
        fn groups is_cut quorum regrouped;
        field [cables cuts folds lamps members messages said timing troupe voters window];
    }
    orrery::view::raft::Saying { field [line meaning who]; }
    orrery::view::raft::Standing { use Applied Committed Durable Volatile; fn slug; }
    orrery::view::raft::Timing {
        fn ELECTION_STOPS HEARTBEAT_STOPS SPREAD_STOPS refusal;
        field [election_ms heartbeat_ms spread_ms];
    }
    orrery::view::raft::Troupe { use Alone Cluster; fn ALL MEMBERS_MAX; }
    orrery::view::raft::Unrest { use Alike Lossy SlowerThanBeats TooSlow; }
    orrery::view::relay::Relay { fn connect new; }
    orrery::view::stage::Point { fn new; field [x y]; }
    orrery::view::stage::Rect {
        fn bottom centre middle new overlaps relative_to right style;
        field [h w x y];
    }
    orrery::view::stage::label {
        use HEAD_LETTER_PX LETTER_PX host_name keep_end keep_ends letters short_name;
    }
    orrery::view::stage::layout { use CARD_PAD WORKERS_AS_CARDS_MAX WORKER_HEAD; }
    orrery::view::stage::layout::LaneBox { field [rect stacked tiles_max]; }
    orrery::view::stage::layout::MasterBox { field [card parts]; }
    orrery::view::stage::layout::MasterForm { use Narrow Wide; }
    orrery::view::stage::layout::StageInput {
        field [height masters owners_most pods_most unscheduled width workers];
    }
    orrery::view::stage::layout::StageLayout {
        fn new part_letters tile_letters track_y;
        field [balancer columns content height lane lower_bus_y master_form masters masters_title
            rail_y terminal tile tracks upper_bus_y width worker_form workers workers_title];
    }
    orrery::view::stage::layout::WorkerForm { use Card Cell Square; }
    orrery::view::stage::path::Path { fn at leg length reversed svg then through; }
    orrery::view::stage::pills { use PILL_H declutter pill_width; }
    orrery::view::stage::pills::Heading { use Down Left Right Up; fn along degrees; }
    orrery::view::stage::pills::Pill { field [at id width]; }
    orrery::view::stage::route { use local master_stem master_wire raft route worker_wire; }
    orrery::view::stage::route::Spot { use Balancer Master Terminal Worker; }
    orrery::view::stage::roving::Direction { use Down Left Right Up; }
    orrery::view::stage::roving::MapKey { use Balancer Count Host Part Pod; fn dom_id; }
    orrery::view::stage::roving::Roving { fn moved settle; field [rows]; }
    orrery::view::stage::tiles::Cell { field [gap h w]; }
    orrery::view::stage::tiles::TileSize {
        use Count Dot Full Line;
        fn cell columns fitting height slug;
    }
    orrery::view::story { use Sentence plain; }
    orrery::view::story::Actor {
        use Apiserver Balancer Client Controller Etcd Kubelet Person Scheduler;
    }
    orrery::view::story::Answer {
        use Because Follows HoldsLease Leads Named Placed Progress Serving StoppedByYou Unplaced
            WaitsForLease;
    }
    orrery::view::story::Bit { use Link Mono Strong Text; fn text; }
    orrery::view::story::Deciding { use Balance Drawn Emptiest Image OnlyOne Spread; }
    orrery::view::story::Deed {
        use Applied Arrived AskedFirst BecameLeader BecameReady Began Broke Campaigned Committed
            Created Deleted Ended Fault Follows Lost NotScheduled Powered Pulling Ran Said Scaled
            Scheduled Sent Started Updated Woke Wrote;
    }
    orrery::view::story::Errand {
        use Apply Bookmark Check CheckBasics Compact Decide Elect EndWatch GiveUpRevision GoOn
            OpenNetwork Persist ReachStore Register RenewLease Restart Retry SeeToNodes SeeToPod
            Stream TakeDue TakeLeave Tick TryPodsAgain WatchAgain;
    }
    orrery::view::story::Fault {
        use CutLink HealAll HealLink Isolate RestartHost StartHost StartPart StopHost StopPart;
    }
    orrery::view::stream::RecordKind { use Action Command Message Raft Write; fn ALL slug; }
    orrery::view::stream::StreamFilter { fn admits; field [host kinds text]; }
    orrery::view::stream::StreamQuery { field [count filter first]; }
    orrery::view::stream::StreamRow { field [at deed kind place position subject]; }
    orrery::view::stream::StreamWindow { field [current first hosts rows total]; }
    orrery::view::stream::Viewport { fn at_end reveal rows; field [height_px row_px scroll_px]; }
    orrery::view::subject::MessageId { use Arrived UnderWay; }
    orrery::view::subject::ObjectId {
        fn namespace_flag new node pod slash;
        field [kind name namespace];
    }
    orrery::view::subject::Part {
        use Apiserver Controllers Etcd Kubelet Scheduler;
        fn MASTER program short;
    }
    orrery::view::subject::Place { use Balancer Part Terminal; fn label part; }
    orrery::view::subject::Subject { use Message Object Place; fn node object; }
    orrery::view::treegrid { use Row on_key; }
    orrery::view::treegrid::Motion { use Select To Toggle; }
    orrery::view::words { use EDITOR_PHRASES; }
    orrery::view::words::Lang {
        use En Ko;
        fn about actions_of actor and_more answer app_name applied_paused applied_paused_hint apply
            at_line back_to_now balancer branch branch_main branch_number branch_started
            break_something cancel choose close close_named cluster_map cluster_scope
            cluster_summary column_name column_owner column_ready column_requests column_restarts
            column_status commit completions control_plane copied copy copy_yaml cordoned cut deed
            dismiss download duty_active duty_standby editor_empty editor_label electing
            empty_cluster empty_cluster_action empty_cluster_hint engine_missing event_from examples
            files from_tag grain_action grain_action_hint grain_commit grain_commit_hint
            grain_message grain_message_hint grain_phase grain_phase_hint grain_term grain_term_hint
            grain_tick grain_tick_hint grain_write grain_write_hint hand_cut hand_delete
            hand_delete_pod hand_heal hand_heal_all hand_heal_all_hint hand_isolate hand_restart
            hand_scale hand_start hand_stop hand_stop_leader help how_it_came_in imported
            in_namespace inspector is_gone key_details key_ends key_help key_map key_marker key_menu
            key_play key_seek key_slower key_step key_tenths key_zoom keys_scope keys_switch
            keys_title kind_action kind_command kind_message kind_raft kind_write lamp lamp_reason
            lane_elections lane_events lane_ready lane_scheduler lane_term lane_upheavals
            lane_writes led_to_this lines_printed map_or_table map_title map_view marker_command
            marker_fault marker_leader marker_trouble master_name member_deed menu_links
            menu_masters menu_nodes message_deed more new_file no_causes no_events no_events_hint
            no_problems no_yaml nothing_ahead nothing_selected nothing_selected_hint notices
            objects_empty objects_tree old_future open_full other other_language panel_editor
            panel_inspector panel_record panel_stage panel_terminal panels part_down
            passed_unchanged pause play pod_name pods_count pods_live pods_more portable
            portable_import portable_in portable_in_note portable_out portable_out_note
            portable_title position_of power_off power_off_short power_starting problems raft_align
            raft_align_hint raft_alone raft_always raft_apart raft_applying raft_cables raft_cluster
            raft_cluster_hint raft_corrupt raft_crash raft_delay raft_delay_message raft_deliver
            raft_disk raft_drop raft_duplicate raft_election raft_fold raft_fold_hint raft_free_disk
            raft_full_disk raft_groups raft_hands raft_heal raft_heartbeat raft_hold raft_isolate
            raft_jitter raft_known raft_leader_knows raft_leader_knows_hint raft_learner raft_logs
            raft_logs_hint raft_loss raft_luck raft_message raft_never raft_nothing raft_one_way
            raft_pause raft_paused raft_pick raft_quiet raft_removed raft_resume raft_ring raft_said
            raft_slow_disk raft_spread raft_spread_hint raft_stopped raft_storing raft_summary
            raft_time_out raft_timers raft_troupe raft_unrest raft_usual_disk raft_voted raft_votes
            raft_wipe raft_with ready_of record record_all_hosts record_clear record_empty
            record_empty_hint record_rows record_search requested resize_console resize_left
            resize_right rev rewound_by rewound_hint role_candidate role_follower role_leader
            role_pre_candidate runs_in_terminal scale_apply scale_replicas scale_title score_chosen
            score_node score_total scores seeking severity_error severity_note severity_warning
            skip_to_map speed speed_reached stage stage_audit stage_authentication
            stage_authorization stage_fairness stage_mutating stage_storage stage_validating
            stage_validation state_booting state_paused state_playing step_back step_by step_forward
            stored_as switch_language tab_events tab_summary tab_why tab_yaml table_view tag term
            term_of terminal terminal_busy terminal_hint terminal_in_container terminal_input
            terminal_output theme_to_dark theme_to_light time_bar timeline timeline_value to_now
            to_start toggle_left toggle_right unscheduled unscheduled_none view_objects
            view_placement view_raft views waiting_live worker_name workers you zoom_fit zoom_in
            zoom_out;
    }
    orrery::view::words::josa::Josa { use Object Subject Topic Toward With; fn after join; }
}
