//! Internal Go types of API Priority and Fairness and of CustomResourceDefinitions, from
//! pkg/apis/flowcontrol/types.go and apiextensions-apiserver/pkg/apis/apiextensions/types.go and
//! types_jsonschema.go.

use super::FieldType::{
    Bool as B, Each, IfMap, Many, Maybe, NotFalse, Number as N, Of, Plain as P, Text as T,
};
use super::{Part, Struct, structs};

structs! {
    /// `flowcontrol.FlowSchemaSpec`.
    pub(crate) FLOW_SCHEMA {
        PriorityLevelConfiguration priorityLevelConfiguration Of(&NAMED),
        MatchingPrecedence matchingPrecedence N,
        DistinguisherMethod distinguisherMethod Maybe(&DISTINGUISHER), Rules rules Many(&FLOW_RULE),
    }
    NAMED { Name name T }
    /// `flowcontrol.FlowDistinguisherMethod`.
    pub(crate) DISTINGUISHER { Type "type" T }
    FLOW_RULE {
        Subjects subjects Many(&FLOW_SUBJECT), ResourceRules resourceRules Many(&RESOURCE_RULE),
        NonResourceRules nonResourceRules Many(&PATH_RULE),
    }
    FLOW_SUBJECT {
        Kind kind T, User user Maybe(&NAMED), Group group Maybe(&NAMED),
        ServiceAccount serviceAccount Maybe(&SERVICE_ACCOUNT),
    }
    SERVICE_ACCOUNT { Namespace namespace T, Name name T }
    RESOURCE_RULE {
        Verbs verbs P, APIGroups apiGroups P, Resources resources P, ClusterScope clusterScope B,
        Namespaces namespaces P,
    }
    PATH_RULE { Verbs verbs P, NonResourceURLs nonResourceURLs P }
    /// `flowcontrol.PriorityLevelConfigurationSpec`.
    pub(crate) PRIORITY_LEVEL {
        Type "type" T, Limited limited Maybe(&LIMITED_LEVEL), Exempt exempt Maybe(&EXEMPT_LEVEL),
    }
    LIMITED_LEVEL {
        NominalConcurrencyShares nominalConcurrencyShares N,
        LimitResponse limitResponse Of(&LIMIT_RESPONSE), LendablePercent lendablePercent P,
        BorrowingLimitPercent borrowingLimitPercent P,
    }
    LIMIT_RESPONSE { Type "type" T, Queuing queuing Maybe(&QUEUING) }
    QUEUING { Queues queues N, HandSize handSize N, QueueLengthLimit queueLengthLimit N }
    EXEMPT_LEVEL {
        NominalConcurrencyShares nominalConcurrencyShares P, LendablePercent lendablePercent P,
    }
    /// `apiextensions.CustomResourceDefinitionVersion`.
    pub(crate) RESOURCE_VERSION {
        Name name T, Served served B, Storage storage B, Deprecated deprecated B,
        DeprecationWarning deprecationWarning P, Schema schema Maybe(&RESOURCE_SCHEMA),
        Subresources subresources Maybe(&SUBRESOURCES),
        AdditionalPrinterColumns additionalPrinterColumns Many(&COLUMN),
        SelectableFields selectableFields Many(&SELECTABLE),
    }
    RESOURCE_SCHEMA { OpenAPIV3Schema openAPIV3Schema Maybe(&JSON_SCHEMA) }
    SUBRESOURCES { Status status P, Scale scale Maybe(&SCALE) }
    SCALE {
        SpecReplicasPath specReplicasPath T, StatusReplicasPath statusReplicasPath T,
        LabelSelectorPath labelSelectorPath P,
    }
    COLUMN {
        Name name T, Type "type" T, Format format T, Description description T, Priority priority N,
        JSONPath jsonPath T,
    }
    SELECTABLE { JSONPath jsonPath T }
    /// `apiextensions.JSONSchemaProps`.
    pub(crate) JSON_SCHEMA {
        ID id T, Schema "$schema" T, Ref "$ref" P, Description description T, Type "type" T,
        Nullable nullable B, Format format T, Title title T, Default default P, Maximum maximum P,
        ExclusiveMaximum exclusiveMaximum B, Minimum minimum P, ExclusiveMinimum exclusiveMinimum B,
        MaxLength maxLength P, MinLength minLength P, Pattern pattern T, MaxItems maxItems P,
        MinItems minItems P, UniqueItems uniqueItems B, MultipleOf multipleOf P, Enum "enum" P,
        MaxProperties maxProperties P, MinProperties minProperties P, Required required P,
        Items items Maybe(&ONE_OR_MANY), AllOf allOf Many(&JSON_SCHEMA),
        OneOf oneOf Many(&JSON_SCHEMA), AnyOf anyOf Many(&JSON_SCHEMA), Not not Maybe(&JSON_SCHEMA),
        Properties properties Each(&JSON_SCHEMA),
        AdditionalProperties additionalProperties Maybe(&SCHEMA_OR_NOT),
        PatternProperties patternProperties Each(&JSON_SCHEMA), Dependencies dependencies P,
        AdditionalItems additionalItems P, Definitions definitions Each(&JSON_SCHEMA),
        ExternalDocs externalDocs Maybe(&EXTERNAL_DOCS), Example example P,
        XPreserveUnknownFields "x-kubernetes-preserve-unknown-fields" P,
        XEmbeddedResource "x-kubernetes-embedded-resource" B,
        XIntOrString "x-kubernetes-int-or-string" B, XListMapKeys "x-kubernetes-list-map-keys" P,
        XListType "x-kubernetes-list-type" P, XMapType "x-kubernetes-map-type" P,
        XValidations "x-kubernetes-validations" Many(&VALIDATION_RULE),
    }
    ONE_OR_MANY { Schema _ Maybe(&JSON_SCHEMA), JSONSchemas jsonSchemas P }
    SCHEMA_OR_NOT { Allows _ NotFalse, Schema _ IfMap(&JSON_SCHEMA) }
    EXTERNAL_DOCS { Description description T, URL url T }
    /// `apiextensions.ValidationRule`.
    pub(crate) VALIDATION_RULE {
        Rule rule T, Message message T, MessageExpression messageExpression T, Reason reason P,
        FieldPath fieldPath T, OptionalOldSelf optionalOldSelf P,
    }
}
