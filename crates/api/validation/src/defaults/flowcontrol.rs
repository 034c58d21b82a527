//! Defaults for FlowSchemas and PriorityLevelConfigurations. Models
//! pkg/apis/flowcontrol/v1/defaults.go.

use super::{Value, set_if_empty, set_if_unset, within};

/// Models SetDefaults_FlowSchemaSpec.
pub(super) fn schema(schema: &mut Value) {
    set_if_empty(schema.entry("spec"), "matchingPrecedence", 1000);
}

/// Models SetDefaults_LimitedPriorityLevelConfiguration and the queuing and exempt defaults.
pub(super) fn level(level: &mut Value) {
    let spec = level.entry("spec");
    within(spec, "limited", |limited| {
        set_if_unset(limited, "nominalConcurrencyShares", 30);
        set_if_unset(limited, "lendablePercent", 0);
        within(limited, "limitResponse", |response| {
            within(response, "queuing", |queuing| {
                set_if_empty(queuing, "handSize", 8);
                set_if_empty(queuing, "queues", 64);
                set_if_empty(queuing, "queueLengthLimit", 50);
            });
        });
    });
    within(spec, "exempt", |exempt| {
        set_if_unset(exempt, "nominalConcurrencyShares", 0);
        set_if_unset(exempt, "lendablePercent", 0);
    });
}
