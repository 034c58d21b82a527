paths: [web.yaml]
only: [crash]
seeds: 1
fail-on: warning
accept:
- {finding: selects-no-pod, reason: It is a demo.}
- {finding: selects-other-pods, reason: It is a demo.}
- {finding: broken-route, reason: It is a demo.}
- {finding: policy-blocks, reason: It is a demo.}
- {finding: wrong-address, reason: It is a demo.}
- {finding: near-miss, reason: It is a demo.}
- {finding: never-up, reason: It is a demo.}
- {finding: never-serves, reason: It is a demo.}
- {finding: idle-autoscaler, reason: It is a demo.}
- {finding: budget-blocks, reason: It is a demo.}
- {finding: drain-stuck, reason: It is a demo.}
- {finding: rollout-stuck, reason: It is a demo.}
- {finding: job-stuck, reason: It is a demo.}
- {finding: recreated-by-tool, reason: It is a demo.}
- {finding: replicas-reset, reason: It is a demo.}
- {finding: replaced-at-once, reason: It is a demo.}
- {finding: single-replica, reason: It is a demo.}
- {finding: no-majority, reason: It is a demo.}
- {finding: no-spread, reason: It is a demo.}
- {finding: no-budget, reason: It is a demo.}
- {finding: no-readiness-probe, reason: It is a demo.}
- {finding: shallow-probe, reason: It is a demo.}
- {finding: ready-too-early, reason: It is a demo.}
- {finding: unready-published, reason: It is a demo.}
- {finding: job-behind-service, reason: It is a demo.}
- {finding: overload, reason: It is a demo.}
- {finding: restarts, reason: It is a demo.}
- {finding: prestop-fails, reason: It is a demo.}
- {finding: sidecar-stops-first, reason: It is a demo.}
- {finding: stops-early, reason: It is a demo.}
- {finding: other-workload, reason: It is a demo.}
- {finding: other, reason: It is a demo.}
- {finding: apply-refused, reason: It is a demo.}
- {finding: workload-replaced, reason: It is a demo.}
- {finding: selector-changed, reason: It is a demo.}
- {finding: port-moved, reason: It is a demo.}
- {finding: address-removed, reason: It is a demo.}
- {finding: data-lost, reason: It is a demo.}
- {finding: pods-lost, reason: It is a demo.}
- {finding: breaks-later, reason: It is a demo.}
- {finding: change-fails, reason: It is a demo.}
