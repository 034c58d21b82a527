fail-on: broken
units:
- path: chart
  namespace: shop
  release: eu
  values: [small.yaml]
  set: {image.tag: v1}
- path: chart
  name: real
  command: [helm, template, chart, --set, image.tag=v1]
  timeout: 90s
