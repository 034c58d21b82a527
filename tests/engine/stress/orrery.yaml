# Users keep files like this one, so it must work in every release. Add to it, but change nothing.
paths: [deploy, charts/web]
exclude: [deploy/legacy, "**/examples", redis]
values:
  charts/web: [env/common.yaml, env/small.yaml]
profiles: [images.yaml]
namespace: shop
fail-on: warning
skip: [spike]
only: [crash, spike]
seeds: 1
workers: 4
zones: 2
cpu: 2
memory: 4Gi
assumptions:
  startup: 3s..4s
  request: 50ms
  request-cpu: 2ms
  sigterm: [close, serve]
  delay: 0s..1s
  rate: 5
  keep-alive: true
accept:
- finding: single-replica:shop/w*
  reason: Only the staff use it.
---
apiVersion: orrery.sim/v1
kind: ImageProfile
images:
- image: acme/web
  startup: 5s
