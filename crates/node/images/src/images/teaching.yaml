# The catalog's second part: what teaching images do, in the format of docs/reference/profiles.md.
#
# Every entry begins with `- image:`, so that the names can be found without parsing the file. A
# name matches on any registry, and under the `also` paths that catalog.txt gives it. A container
# whose command replaces the image's program gets only `tools`, `shell` and `exists`.
#
# Calls that differ only in their host are alternatives: the one whose Service exists is made.
apiVersion: orrery.sim/v1
kind: ImageProfile
images:
# From luksa/kubernetes-in-action.
- image: [luksa/kubia, luksa/kubia-unhealthy]
  log: Kubia server starting...
  request-log: "Received request from ::ffff:{client}"
- image: luksa/kubia-unhealthy
  fail-from-request: 6
  fail-response: I'm not well. Please restart me!
- image: [luksa/kubia:v1, luksa/kubia:v2, luksa/kubia:v3, luksa/kubia:v4]
  responses:
  - {path: /*, body: "This is {tag} running in pod {host}"}
- image: luksa/kubia:v3
  fail-from-request: 5
  fail-response: Some internal error has occurred! This is pod {host}

# From luksa/kubernetes-in-action-2nd-edition.
- image: luksa/kubia:1.0
  log: [Kubia server starting..., "Local hostname is {host}", Listening on port 8080]
  request-log: "Received request for {path} from ::ffff:{client}"
  responses:
  - {path: /*, body: "Hey there, this is {host}. Your IP is ::ffff:{client}."}
- image: luksa/kiada
  log:
  - "Kiada - Kubernetes in Action Demo Application"
  - "---------------------------------------------"
  - "Kiada {tag} starting..."
  - "Pod name is $(POD_NAME:-unknown-pod)"
  - "Local hostname is {host}"
  - "Local IP is $(POD_IP:-0.0.0.0)"
  - "Running on node $(NODE_NAME:-unknown-node)"
  - "Node IP is $(NODE_IP:-0.0.0.0)"
  - "Status message is $(INITIAL_STATUS_MESSAGE)"
  - "URL of the quote service is $(QUOTE_URL:-localhost:8080/quote)"
  - "URL of the quiz service is $(QUIZ_URL:-localhost:8080dummy/quiz)"
  - "Listening on port {--listen-port|=8080}"
  request-log: "Received request for {path} from ::ffff:{client}"
  responses:
  - path: /
    body: &kiada |
      Request processed by Kiada {tag} running in pod "$(POD_NAME:-unknown-pod)" on node "$(NODE_NAME:-unknown-node)".
      Pod hostname: {host}; Pod IP: $(POD_IP:-0.0.0.0); Node IP: $(NODE_IP:-0.0.0.0); Client IP: ::ffff:{client}
      $(INITIAL_STATUS_MESSAGE)
  - {path: /text, body: *kiada}
  - {path: /html, body: *kiada}
  - {path: /healthz/ready, body: Ready}
  - {path: /stylesheet.css, body: &file The files of this image are not simulated.}
  - {path: /favicon.ico, body: *file}
  - {path: /cover.png, body: *file}
  - {path: /javascript.js, body: *file}
  - {path: /proxy/*, status: 501, body: this path of the server is not simulated}
  - {path: /*, status: 404, body: "{path} not found"}
  # A failed call becomes a notice in the page.
  calls:
  - {to: $(QUOTE_URL) optional, except: &static [/stylesheet.css, /javascript.js, /favicon.ico, /cover.png, /healthz]}
  - {to: $(QUIZ_URL)/questions/random optional, except: *static}
  - {to: $(NODE_AGENT_URL) optional, except: *static}
- image: luksa/kiada:0.4
  log:
  - Kiada - Kubernetes in Action Demo Application
  - "---------------------------------------------"
  - "Kiada {tag} starting..."
  - Pod name is $(POD_NAME:-unknown-pod)
  - "Local hostname is {host}"
  - Local IP is $(POD_IP:-0.0.0.0)
  - Running on node $(NODE_NAME:-unknown-node)
  - Node IP is $(NODE_IP:-0.0.0.0)
  - Status message is $(INITIAL_STATUS_MESSAGE)
  - "Listening on port {--listen-port|=8080}"
- image: [luksa/kiada:0.1*, luksa/kiada:0.2, luksa/kiada:0.3]
  log:
  - Kiada - Kubernetes in Action Demo Application
  - "---------------------------------------------"
  - "Kiada {tag} starting..."
  - "Local hostname is {host}"
  - "Listening on port {--listen-port|=8080}"
  responses:
  - path: /
    body: &early 'Kiada version {tag}. Request processed by "{host}". Client IP: ::ffff:{client}'
  - {path: /text, body: *early}
  - {path: /html, body: *early}
  - {path: /stylesheet.css, body: *file}
  - {path: /favicon.ico, body: *file}
  - {path: /cover.png, body: *file}
  - {path: /*, status: 404, body: "{path} not found"}
- image: [luksa/kiada:0.1*, luksa/kiada:0.2]
  on-sigterm: ignore
- image: luksa/kiada:0.8
  fail-after: 30s
  fail-response: This version of the app is configured to fail after 30s.
- image: luksa/kiada-ssl-proxy
  ports: [8443/https, 9901/http]
  calls:
  - {to: "127.0.0.1:8080", ports: [8443]}
- image: luksa/quiz-api
  log: Quiz API Server {tag} starting...
- image: luksa/quiz-api:0.1
  calls:
  - {to: "127.0.0.1:27017", paths: [/questions]}
- image: luksa/quote-writer
  ports: []
  log: "{time} Writing fortune..."
  files: {/var/local/output/quote: "The quotes of this image are not simulated.\n"}

# From the image's server.js.
- image: [google-samples/kubernetes-bootcamp, jocatalin/kubernetes-bootcamp]
  log: "Kubernetes Bootcamp App Started At: {time} | Running On:  {host}"
  request-log: "Running On: {host} | Total Requests: {count} | App Uptime: {uptime} seconds | Log Time: {time}"

# From jpetazzo/container.training.
- image: dockercoins/rng
  ports: [80/http]
  log: " * Running on http://0.0.0.0:80/"
  responses:
  - {path: /, body: "RNG running on {host}"}
  request-time: 100ms
  on-sigterm: ignore
- image: dockercoins/hasher
  ports: [80/http]
  responses:
  - {path: /, body: "HASHER running on {host}"}
  - {path: /*, status: 404}
- image: dockercoins/webui
  ports: [80/http]
  log: WEBUI running on port 80
  on-sigterm: ignore
  calls:
  - {to: "redis:6379", paths: [/json]}
- image: dockercoins/worker
  ports: []
  log:
  - INFO:__main__:0 units of work done, updating hash counter
  - "orrery: the loop of this worker is not simulated"
  on-sigterm: ignore
  calls: [rng:80/32, hasher:80, redis:6379]
- image: dockercoins/worker:v0.3
  exists: false

# From the guestbooks of kubernetes/examples and Google's GKE samples, which name Redis differently.
# Without Redis the page loads, and its script gets no messages.
- image: google-samples/gb-frontend
  calls:
  - redis-follower:6379 optional
  - redis-replica:6379 optional
  - redis-slave:6379 optional
  - {to: "redis-leader:6379 optional", paths: [/guestbook.php]}
  - {to: "redis-master:6379 optional", paths: [/guestbook.php]}
- image: google-samples/gb-redis-follower
  calls: [redis-leader:6379 optional, redis-master:6379 optional]

# From dockersamples/example-voting-app. Both pages load without their stores, and count no votes.
- image: dockersamples/examplevotingapp_vote
  ports: [80/http]
  log: "[INFO] Listening at: http://0.0.0.0:80 (1)"
  responses:
  - path: /
    body: |
      <title>$(OPTION_A:-Cats) vs $(OPTION_B:-Dogs)!</title>
      Processed by container ID {host}
  - {path: /static/*, body: The files of this image are not simulated.}
  - {path: /*, status: 404}
  on-sigterm: drain
  calls:
  - redis:6379 optional
  - {to: "redis:6379", methods: [POST]}
- image: dockersamples/examplevotingapp_result
  log: App running on port $(PORT:-80)
  calls: [db:5432 optional]
- image: dockersamples/examplevotingapp_worker
  ports: []
  log: "orrery: the loop of this worker is not simulated"
  calls: [redis:6379, db:5432]

# From istio/istio. A failed call becomes a notice in the product page.
- image: istio/examples-bookinfo-productpage-v1
  ports: [9080/http]
  responses:
  - {path: /, body: <title>Simple Bookstore App</title>}
  - {path: /productpage, body: <title>Simple Bookstore App</title>}
  - {path: /health, body: Product page is healthy}
  calls:
  - {to: "$(DETAILS_HOSTNAME:-details):9080/details/0 optional", paths: [/productpage]}
  - {to: "$(REVIEWS_HOSTNAME:-reviews):9080/reviews/0 optional", paths: [/productpage]}
  - {to: "$(RATINGS_HOSTNAME:-ratings):9080/ratings/0", paths: [/api/v1/products/0/ratings]}
- image: [istio/examples-bookinfo-details-v1, istio/examples-bookinfo-reviews-v1]
  ports: [9080/http]
- image: [istio/examples-bookinfo-reviews-v2, istio/examples-bookinfo-reviews-v3]
  ports: [9080/http]
  calls:
  - {to: "$(RATINGS_HOSTNAME:-ratings):9080/ratings/0 optional", paths: [/reviews]}
- image: istio/examples-bookinfo-ratings-v1
  ports: [9080/http]
  log: "Server listening on: http://0.0.0.0:9080"
  request-log: "{method} {path}"
  responses:
  - {path: /ratings/0, body: '{"id":0,"ratings":{"Reviewer1":5,"Reviewer2":4}}'}
  - {path: /health, body: '{"status":"Ratings is healthy"}'}

# From docker-library/wordpress. Every PHP page needs the database once one is configured.
- image: wordpress
  calls:
  - to: $(WORDPRESS_DB_HOST):3306
    except: [/wp-content/, /wp-includes/, /wp-admin/css/, /wp-admin/images/, /wp-admin/js/, /license.txt, /readme.html]
  probes-need-calls: true
