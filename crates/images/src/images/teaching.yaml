# The catalog's second part: what teaching images do, in the format of docs/profiles.md.
#
# Every entry begins with `- image:`, so that the names can be found without parsing the file. A
# name matches on any registry, and under the `also` paths that catalog.txt gives it. A container
# whose command replaces the image's program gets only `tools`, `shell` and `exists`.
apiVersion: orrery.sim/v1
kind: ImageProfile
images:
- image: luksa/kubia-unhealthy
  ports: [8080/http]
  response: You've hit {host}
  fail-from-request: 6
  on-sigterm: ignore
