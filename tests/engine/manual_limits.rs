//! Generates `docs/reference/generated/size-limits.md` from the constants in the source.
//!
//! It reads the source text, so that the constants can stay private.

use std::fmt::Write;
use std::fs;

use orrery_testkit::checkout;

const INTRODUCTION: &str = "# Size limits

<!-- Generated from the code: ORRERY_REWRITE=1 cargo test --test engine manual_limits:: -->

Times are simulated unless a row says otherwise. Limits that Kubernetes and etcd set themselves,
such as 1 MiB for a ConfigMap, apply too. [Limits](../limits.md) lists what is not simulated.

The shell, its tools and kubectl's output templates share one budget of depth, steps and bytes. A
command that exceeds it fails with `simulation limit exceeded`. A regular expression costs steps for
the bytes that it may read, also in Helm and CEL, so a long text can exceed the budget.
";

/// The sections and their rows. A row has two lines: `FILE CONSTANT UNIT`, and
/// `DESCRIPTION | WHAT HAPPENS BEYOND IT`. [`format_value`] lists the units.
const SECTIONS: [(&str, &str); 11] = [
    ("Clusters", CLUSTERS),
    ("Manifests and the API", MANIFESTS),
    ("History, scripts and links", SCRIPTS),
    ("Tutorials", TUTORIALS),
    ("Shell and tools", TOOLS),
    ("Terminal, files and logs", FILES),
    ("Pods and traffic", PODS),
    ("Stress tests", STRESS),
    ("`orrery serve`", SERVE),
    ("JavaScript API", JS_API),
    ("Views", VIEWS),
];

const CLUSTERS: &str = "\
crates/engine/cluster/src/portable/import.rs MASTERS_MAX count
    Masters in an import | The others become workers
crates/engine/cluster/src/portable/import.rs FULL_KUBELETS_MAX count
    Workers with full kubelets in an import without masters | All get stand-in kubelets
crates/ui/view/src/document.rs WORKERS_MAX count
    Workers in **New cluster…** | Not accepted
crates/engine/scenario/src/setup/mod.rs WORKERS_MAX count
    Workers in a script | Parse error
crates/engine/scenario/src/setup/mod.rs ZONES_MAX count
    Zones in a script | Parse error
crates/engine/scenario/src/setup/mod.rs IMAGES_MAX count
    Preloaded images in a script | Parse error
crates/engine/scenario/src/setup/mod.rs MEMBERS_MAX count
    etcd members in `cluster etcd` | Parse error
crates/ui/view/src/raft/mod.rs MEMBERS_MAX count
    etcd members in the Raft sandbox | Not accepted
crates/control-plane/apiserver/src/admission/pod_limit.rs PODS_MAX count
    Pods in a cluster, or replicas of one workload | The API server responds with Forbidden
page/src/inspector/replicas.rs REPLICAS_MAX count
    Replicas in **Details** | Use `kubectl scale`
crates/node/cloud/src/disk.rs QUOTA GiB
    Cloud disks, in total | Provisioning fails";

const MANIFESTS: &str = "\
crates/api/manifest/src/read/mod.rs BYTES_MAX bytes
    Manifest, also with its YAML aliases expanded | Error
crates/base/sim/src/budget/mod.rs DEPTH_MAX levels
    Nesting of a manifest | Error
crates/clients/kubectl/src/manifests.rs MAX_LIST_DEPTH levels
    Nesting of `List` objects | Deeper lists are not unpacked
crates/clients/kubectl/src/kustomize/resmap.rs MAX_RESOURCES count
    Resources in a kustomization | Error
crates/clients/kubectl/src/kustomize/target.rs MAX_DIRS count
    Directories in a kustomization | Error
crates/clients/kubectl/src/kustomize/target.rs MAX_DEPTH levels
    Nesting of kustomizations | Error
crates/clients/kubectl/src/kustomize/merge.rs MAX_LIST_ITEMS count
    Items of a list that Kustomize merges | Error
crates/api/api/src/patch/json.rs OPERATIONS_MAX count
    Operations in a JSON patch | The request fails
crates/api/api/src/patch/json.rs COPIED_MAX bytes
    Data that a JSON patch copies | The request fails
crates/api/api/src/decode/mod.rs UNKNOWN_MAX count
    Unknown fields reported for one object | The rest are not reported
crates/base/diff/src/lib.rs COMPARISONS_MAX count
    Pairs of lines that `diff` and `kubectl diff` compare | The rest is shown as changed
crates/control-plane/apiserver/src/custom/schema.rs DEPTH_MAX levels
    Nesting of a custom resource's schema | Deeper levels are skipped
crates/control-plane/apiserver/src/aggregation/discovery.rs RESOURCES_MAX count
    Resources of an aggregated API | The rest are not served
crates/api/api/src/rbac.rs MAX_PERMISSIONS count
    Permissions in one RBAC escalation check | Further rules count as not held
crates/control-plane/apiserver/src/cache.rs HISTORY_MAX count
    Changes kept for watches that start in the past | The client must list again
crates/api/cel/src/lib.rs STEPS_MAX steps
    Evaluation of the CEL in one policy or schema | Error: cost limit exceeded
crates/api/cel/src/parse.rs DEPTH_MAX levels
    Nesting of a CEL expression | It does not compile
crates/api/cel/src/parse.rs HEIGHT_MAX count
    Chained operators and selections in CEL | It does not compile
crates/api/cel/src/strings.rs PATTERN_BYTES_MAX bytes
    Compiled regular expression in CEL | Error
crates/control-plane/apiserver/src/custom/validate.rs PATTERN_BYTES_MAX bytes
    Compiled `pattern` of a schema | The object is rejected";

const SCRIPTS: &str = "\
crates/engine/cluster/src/session/mod.rs RECORD_BYTES_MAX bytes
    Events in memory, across all branches (approximate) | Rewinding replays the rest
crates/engine/cluster/src/session/branch.rs CHECKPOINTS_MAX count
    Checkpoints in memory; fewer in large clusters | Rewinding replays further
crates/engine/cluster/src/session/loading.rs LOADED_COMMANDS_MAX count
    Commands in a script or link, counting shared ones once per branch | The next branch fails
crates/engine/scenario/src/link/mod.rs TEXT_MAX bytes
    Script opened in the page, or decoded from a link | It does not open
crates/host/presenter/src/document/open.rs STEPS_MAX count
    Directives of a script opened in the page | It does not open
page/src/workspace/address.rs HASH_MAX characters
    Session in the address bar | The address only names the stored session; **Share** has a link
page/src/storage/sessions.rs UNEDITED_MAX count
    Stored sessions without an edit, for Back and Reload | The oldest is deleted
crates/ui/ui-model/src/share.rs SAFE_LINK_CHARS characters
    Shared link | **Share** warns that chat apps may truncate it
page/src/workspace/files.rs FILES_MAX count
    Files opened at once | The rest are skipped
page/src/workspace/files.rs BYTES_MAX bytes
    File opened in the page | It is skipped
crates/engine/scenario/src/directive.rs WAIT_HOURS_MAX hours
    One `wait` | Parse error
crates/engine/scenario/src/run/mod.rs COMMAND_MAX seconds
    One command in a script | It is interrupted
crates/engine/scenario/src/run/mod.rs GOAL_MAX seconds
    One goal in a script | The goal fails
crates/host/presenter/src/work.rs STEP_MAX seconds
    One step forward in the page | The search for the next step ends
crates/engine/scenario/src/migration/mod.rs WAIT_MAX seconds
    Wait for the previous line, in a session of another version | The next action runs anyway
crates/engine/cluster/src/session/context.rs NAMES_MAX count
    Generated names recorded for one saved command | Another version does not bind the rest
crates/teach/player/src/hand_in.rs EVENTS_MAX count
    Events in the replay of one hand-in (approximate) | Its row has an error
crates/ui/view/src/grading/mod.rs HAND_INS_MAX count
    Hand-ins in the page's table | The rest are left out
crates/ui/view/src/grading/records.rs RECORDS_MAX count
    Rows of a form's export | The file gets one row with an error
crates/ui/view/src/grading/records.rs COLUMNS_MAX count
    Columns of a form's export | The rest join the last column
crates/ui/view/src/grading/mod.rs NAME_MAX characters
    Learner's name | It is cut
page/src/embed/api.rs TEXT_MAX bytes
    Text passed to an embedded cluster | Error
page/src/embed/api.rs STEPS_MAX count
    Steps in one call to an embedded cluster | Error";

const TUTORIALS: &str = "\
crates/ui/view/src/tutorial.rs TEXT_BYTES_MAX bytes
    A page, a block, or one of the author's files | Not opened or not read
crates/ui/view/src/tutorial.rs BLOCKS_MAX count
    Code blocks of a page | Error
crates/ui/view/src/tutorial.rs LISTED_MAX count
    Files in the listing of a repository | The rest cannot be read
crates/teach/tutorial/src/author_files.rs FILES_MAX count
    The author's files that are read for one page | The rest are missing, with a note
crates/teach/tutorial/src/author_files.rs BYTES_MAX bytes
    Their total size | The rest are missing, with a note
crates/teach/tutorial/src/author_files.rs COMMAND_FILES_MAX count
    The author's files that one command reads | The rest are missing, with a note
crates/teach/tutorial/src/author_files.rs SEARCHED_MAX count
    Files in which the creation of a namespace is sought | The namespace is not added unasked";

const TOOLS: &str = "\
crates/node/userland/src/net/url.rs URLS_MAX count
    URLs of one `curl` | Error
crates/node/userland/src/net/cookies.rs COOKIES_MAX count
    Cookies of one `curl` | The oldest are dropped
crates/node/userland/src/tools/jq/run/strings.rs GROUPS_MAX count
    Groups in a regular expression of `jq` | Error
crates/base/sim/src/budget/mod.rs DEPTH_MAX levels
    Nesting in the shell, `jq`, `awk`, `test`, JSONPath and Go templates | The command fails
crates/base/sim/src/budget/mod.rs STEPS_MAX steps
    Work of one `jq`, `awk`, `sed` or output template | The command fails
crates/base/sim/src/budget/mod.rs BYTES_MAX bytes
    Data that one command builds | The command fails
crates/node/userland/src/tools/mod.rs LINES_MAX lines
    Input of a tool that keeps every line, such as `sort` | The command fails
crates/node/userland/src/shell/state.rs VARIABLES_MAX count
    Shell variables | The assignment fails
crates/node/userland/src/shell/work/mod.rs WORK_MAX count
    Pending commands of a shell, as in recursive functions | The shell aborts
crates/node/userland/src/shell/jobs.rs JOBS_MAX count
    Jobs of a shell | The oldest finished job is forgotten
crates/node/userland/src/machine/mod.rs PROCESSES_MAX count
    Processes in the terminal or in one pod | `fork` fails
crates/node/userland/src/regex/mod.rs CAPTURES_MAX count
    Capturing groups in a regular expression | Later groups do not capture
crates/clients/cli-runtime/src/printers/go_template/format.rs WIDTH_MAX characters
    Width in a Go template's `printf` | The command fails
crates/node/images/src/apache_bench.rs REQUESTS_MAX count
    Requests of `ab` | The command fails
crates/node/images/src/apache_bench.rs CONCURRENCY_MAX count
    Concurrency of `ab` | The command fails
crates/node/images/src/one_liners.rs PI_DIGITS_MAX count
    Digits of pi from Perl's `bpi` | The container fails";

const FILES: &str = "\
crates/node/machines/src/tools/journal.rs ENTRIES_MAX count
    Entries in a machine's journal | The oldest are dropped
crates/node/machines/src/nfs/exports.rs EXPORTS_MAX count
    NFS exports of a machine | `exportfs` fails
crates/ui/ui-model/src/console.rs LINES_MAX lines
    Terminal scrollback in the page | The oldest are dropped
crates/clients/cli-runtime/src/screen.rs LINES_MAX lines
    Terminal scrollback in a script | The oldest are dropped
crates/clients/terminal/src/lib.rs QUEUED_MAX lines
    Input pasted or typed ahead | The input is refused
crates/clients/terminal/src/shells.rs SHELLS_MAX count
    Shells in the terminal | A button's command waits for a free one
crates/clients/terminal/src/completion.rs OPTIONS_MAX count
    Completions offered | The rest are not shown
crates/node/userland/src/files.rs FILES_MAX count
    Files and directories in the terminal, or in one machine, container or volume | The write fails
crates/base/sim/src/budget/mod.rs BYTES_MAX bytes
    One file | The write fails
crates/clients/cli-runtime/src/files.rs BYTES_MAX bytes
    Text in all files of the terminal, or of one machine | No space left on device
crates/node/images/src/disk.rs BYTES_MAX bytes
    Text in all files of one container or volume | No space left on device
crates/node/userland/src/files.rs PATH_MAX bytes
    Path of a file | The write fails
crates/node/userland/src/files.rs LINKS_MAX count
    Symbolic links followed in one path | The path does not resolve
crates/node/machines/src/tools/containers.rs UNMANAGED_MAX count
    Containers started with `docker`, `nerdctl` or `ctr` on one machine | The command fails
crates/node/machines/src/systemd.rs ARGS_MAX count
    Arguments of a systemd unit's command | The rest are ignored
crates/node/images/src/container.rs LOG_MAX bytes
    Log of one container | The oldest lines are dropped
crates/engine/cluster/src/process_log/mod.rs ENTRIES_MAX count
    Entries in the log of etcd or an API server | The oldest are dropped
crates/engine/cluster/src/process_log/lines.rs REPETITIONS_MAX count
    Repetitions of one line in that log | The oldest are left out
crates/node/kubelet/src/mirrors.rs FAILURES_MAX count
    Failed deletions of mirror pods in a kubelet's journal | The oldest are dropped
crates/clients/etcdctl/src/snapshot/registry.rs ARCHIVED_MAX count
    etcd snapshots that only an archive or a pod holds | The oldest can no longer be restored
crates/engine/cluster/src/logs.rs LINES_MAX lines
    Log collector | The oldest are dropped
crates/engine/cluster/src/logs.rs BYTES_MAX bytes
    Text in the log collector | The oldest lines are dropped
crates/control-plane/apiserver/src/audit/mod.rs LINES_MAX requests
    Audit log of the running API server | The oldest are dropped";

const STRESS: &str = "\
crates/check/load/src/input/mod.rs OBJECTS_MAX count
    Applied objects of a [unit](../../check/repositories.md#units) | The unit is not tested
crates/check/load/src/unit.rs WORKLOADS_MAX count
    Tested workloads of a unit | The unit is not tested; choose some with `--workload`
crates/ui/protocol/src/stress/pool.rs WORKERS_MAX count
    Web Workers of a test in the page | Further cores stay idle
crates/check/stress/src/limits.rs PODS_MAX count
    Pods of a workload and of those that run with it | The workload is not tested
crates/check/stress/src/limits.rs WORKERS_MAX count
    Workers | Error; replace those of a dump with `--workers`
crates/check/stress/src/limits.rs SEEDS_MAX count
    Seeds | Error
crates/check/stress/src/limits.rs RATE_MAX count
    Requests a second | Error
crates/check/stress/src/tested/traffic.rs PORTS_MAX count
    Ports of a workload that are tested at rest | The rest get no requests
crates/check/stress/src/tested/entry/mod.rs ROUTES_MAX count
    Ingresses and routes that lead to one port | The rest get no requests
crates/check/stress/src/tested/entry/callers.rs CALLERS_MAX count
    Callers that a request passes before the tested workload | Requests enter at the farthest of those
crates/check/stress/src/change/request_paths.rs REQUEST_PATHS_MAX count
    Routes, callers and ports of a workload that get requests during a change | The report lists the rest
crates/check/stress/src/release.rs JOBS_MAX count
    Jobs that run during an update | The rest do not run
crates/check/output/src/markdown/mod.rs BYTES_MAX bytes
    Report as Markdown | It is cut, and says so
crates/check/output/src/markdown/mod.rs LINK_MAX bytes
    Link in that report | The `--link` flag takes its place
crates/check/stress/src/fix/mod.rs ROUNDS_MAX count
    Rounds of `--fix` | The remaining findings are listed
crates/check/repository/src/files.rs BYTES_MAX bytes
    File, chart or kustomization that `orrery check` reads | It is not tested
crates/node/userland/src/files.rs FILES_MAX count
    Files of a chart or a kustomization | It is not tested
crates/check/repository/src/reader/mod.rs TOTAL_BYTES_MAX bytes
    All units together | The rest are not tested
crates/check/repository/src/walk.rs ENTRIES_MAX count
    Files and folders that `orrery check` looks at | The rest are not tested";

const PODS: &str = "\
crates/engine/cluster/src/traffic/steady/command.rs RATE_MAX count
    Requests a second of all steady traffic | `traffic start` fails
crates/engine/cluster/src/traffic/steady/command.rs STREAMS_MAX count
    Streams of steady traffic | `traffic start` fails
crates/engine/cluster/src/traffic/steady/command.rs CONNECTIONS_MAX count
    Keep-alive connections of one stream | `traffic start` fails
crates/engine/cluster/src/traffic/steady/plan.rs ROUTES_MAX count
    Hosts and paths of one stream | `traffic start` fails
crates/node/images/src/calls.rs CALLS_MAX count
    Calls of a pod | A longer list is an error. Beyond that many from all sources, the rest are left out
crates/engine/app/src/calls/mentions.rs BYTES_MAX bytes
    Variables, arguments and files of a container that are searched for addresses | No calls are assumed from the rest
crates/engine/app/src/calls/inputs.rs ITEMS_MAX count
    Variables, arguments or files of a container that are searched, of each kind | No calls are assumed from the rest
crates/engine/app/src/calls/inputs.rs TEXT_BYTES_MAX bytes
    One value or file that is searched for addresses | Calls in it can be missed
crates/engine/app/src/calls/mentions.rs MENTIONS_MAX count
    Addresses that are read from one container | No calls are assumed from the rest
crates/engine/app/src/calls/resolve.rs COMPARED_MAX count
    Services of the namespace, and of the cluster, that are searched for a near miss or a cluster IP | The rest are not found
crates/engine/cluster/src/traffic/state.rs DELETED_SERVICES_MAX count
    Deleted Services that are remembered | An assumed call to a later one is taken to work
crates/advice/diagnosis/src/entry.rs SERVICES_MAX count
    Backends of an Ingress or an HTTPRoute whose pods *Why* diagnoses | The rest only show their endpoints
crates/engine/cluster/src/traffic/server_calls.rs DEPTH_MAX count
    Depth of the calls for one request | Deeper calls are not made, and the request counts as `truncated`
crates/engine/cluster/src/traffic/spans.rs SPANS_MAX count
    Hops of one request; optional calls stop at half of it | The request counts as `truncated`
crates/engine/cluster/src/traffic/server_calls.rs IN_FLIGHT_MAX count
    Requests and calls in flight | No calls are made, and the requests count as `truncated`
crates/node/images/src/profile/mod.rs FILES_MAX count
    Image profiles in a cluster | Error
crates/node/images/src/profile/parse.rs FILE_BYTES_MAX bytes
    Image profile | Error
crates/node/images/src/profile/parse.rs ENTRIES_MAX count
    Entries of an image profile | Error
crates/engine/cluster/src/traffic/connections.rs IDLE_MAX count
    Idle connections of programs in pods | The oldest are closed
crates/node/images/src/requests.rs BACKLOG_MAX count
    Requests that wait for one container's CPU | New connections get no answer
crates/node/dns/src/corefile.rs TOKENS_MAX count
    Tokens in a Corefile, with its imports | Error
crates/engine/cluster/src/traffic/dns.rs SERVERS_MAX count
    DNS servers that one query reaches | The query fails
crates/node/addons/src/nginx/access.rs BUCKETS_MAX count
    Rate limit counters of ingress-nginx | All are reset
crates/node/images/src/assumed/mod.rs ITEMS_MAX count
    Assumed ports or files of a container | The rest are not assumed
crates/node/images/src/nginx/syntax.rs DIRECTIVES_MAX count
    Directives of an nginx configuration | nginx does not start
crates/node/images/src/nginx/proxy.rs HOSTS_MAX count
    `proxy_pass` directives of an nginx configuration | Status 502
crates/engine/cluster/src/traffic/kubectl.rs PER_POD_MAX count
    kubectl processes in a pod | Error
crates/node/userland/src/net/fetch.rs REDIRECTS_MAX count
    Redirects that `curl` follows | Error
crates/node/kubelet/src/container_env/variables.rs ARG_MAX bytes
    Expansion of a container's `$(VAR)` references | The container fails: argument list too long
crates/node/kubelet/src/configmap_secret.rs OBJECTS_MAX count
    Objects, such as ConfigMaps and Secrets, that one pod refers to | The rest are not watched
crates/node/kubelet/src/server/mod.rs STREAMS_MAX count
    Open requests to one kubelet, such as `logs` and `exec` | Status 429
crates/node/kubelet/src/server/exec.rs INPUT_MAX bytes
    Buffered input of `kubectl exec` | The command fails
crates/node/kubelet/src/server/forward.rs BUFFER_MAX bytes
    Request through `kubectl port-forward` | It is rejected
crates/node/addons/src/http.rs PROXY_HOPS_MAX count
    Ingress and Gateway proxies that one request passes | Status 502
crates/node/addons/src/http.rs PROXY_PATH_BYTES_MAX bytes
    Path of a proxied request | Status 502";

const SERVE: &str = "\
crates/engine/cluster/src/external_clients.rs LINES_MAX count
    Connections | No more are served
src/serve/connection.rs HEADER_BYTES_MAX bytes
    Request line and headers | Status 431
crates/api/manifest/src/read/mod.rs BYTES_MAX bytes
    Request body | Status 413
src/serve/connection.rs BODY_TIMEOUT seconds
    Real time to send a body | The request fails
src/serve/connection.rs REQUEST_TIMEOUT seconds
    Real time until a response starts | The request fails
src/serve/protobuf/mod.rs DEPTH_MAX levels
    Nesting of a protobuf body | The request fails
src/serve/bridge.rs CHUNKS_MAX chunks
    Unread output of one response | The client is disconnected
crates/engine/cluster/src/external_clients.rs BYTES_MAX bytes
    Buffered responses of all clients | The oldest are dropped
src/serve/websocket.rs MESSAGE_MAX bytes
    WebSocket message from a client | The connection closes
src/serve/spdy/frame.rs FRAME_MAX bytes
    SPDY frame of a `port-forward` | The tunnel closes
src/serve/spdy/headers.rs BLOCK_MAX bytes
    SPDY header block | The tunnel closes
src/serve/spdy/mod.rs CONNECTIONS_MAX count
    Connections of one `port-forward` | The new one is closed
src/serve/spdy/mod.rs HALF_OPEN_MAX count
    Half-open connections of one `port-forward` | The oldest is closed
src/serve/line_discipline.rs LINE_MAX bytes
    Line typed in `exec -it` | Further keys are ignored";

const JS_API: &str = "\
crates/host/presenter/src/js_api/arguments.rs BYTES_MAX bytes
    Arguments of a request, as JSON | It is rejected
crates/host/presenter/src/js_api/arguments.rs SECONDS_MAX count
    Seconds that one request simulates | It is rejected
crates/clients/cli-runtime/src/capture.rs BYTES_MAX bytes
    Output of `run` | It is rejected once the command has ended
crates/host/presenter/src/js_api/mod.rs QUEUE_MAX count
    Requests that wait | The next is rejected
crates/host/presenter/src/js_api/mod.rs WATCHES_MAX count
    Open watches | The next is rejected
";

const VIEWS: &str = "\
crates/host/presenter/src/traffic/targets.rs OBJECTS_MAX count
    Objects of one kind that **Send users** offers | Type `traffic start`
crates/host/presenter/src/traffic/targets.rs PODS_MAX pods
    Cluster in which **Send users** offers a pod without a workload or a Service | Type `kubectl expose`
crates/advice/diagnosis/src/placeholders.rs OBJECTS_MAX count
    Placeholders that one click creates | Click again
crates/advice/diagnosis/src/application.rs OBJECTS_MAX count
    Workloads, and other objects, that Details examines | It says so; select the others
crates/advice/diagnosis/src/application.rs PODS_MAX count
    Pods whose workloads Details examines | It says so
crates/advice/diagnosis/src/lacks.rs TYPOS_MAX count
    Missing objects that Details names as possible typos | The editor marks all of them
crates/advice/diagnosis/src/rules.rs OBJECTS_MAX count
    Objects of one kind that Details compares with a missing name | It suggests none of the others
crates/advice/diagnosis/src/trial.rs EVENTS_MAX count
    Events of the trial of a remedy | Its button is offered without a verdict
crates/ui/view/src/stored/mod.rs OBJECTS_MAX count
    Objects from which the picture of etcd draws those that fit | It counts the others; **Objects** lists them
crates/ui/view/src/stored/mod.rs CHILDREN_MAX count
    Pods of one owner in the picture of etcd | It counts the others
crates/host/presenter/src/stored/command.rs REQUESTS_MAX count
    Requests of one command line that the map follows | It says *at least*
crates/host/presenter/src/stored/command.rs ANSWERED_MAX count
    Objects in the answers to those requests | It says *at least*
crates/host/presenter/src/editor/dry_run.rs OBJECTS_MAX count
    Objects of a file that get the server's verdict in the editor | It says so
crates/advice/repair/src/indentation/document.rs LINES_MAX lines
    Document whose indentation the editor restores | It offers no fix
crates/advice/diagnosis/src/workload.rs PODS_MAX count
    Pods that a workload's diagnosis examines | The rest are not examined
crates/host/presenter/src/panel/tables.rs ROWS_MAX rows
    Tables tab, at a time | The rest are not shown
crates/host/presenter/src/panel/usage.rs NODES_MAX nodes
    Usage tab, at a time | The rest are not shown
crates/host/presenter/src/panel/logs.rs LINES_MAX lines
    Logs tab | Only the latest matches are shown
crates/engine/cluster/src/logs.rs CONTAINERS_MAX containers
    Search in the Logs tab without a collector | The rest are not searched
crates/host/presenter/src/panel/cloud.rs ROWS_MAX rows
    Cloud tab | The rest are not shown
crates/host/presenter/src/panel/machine.rs CONTAINERS_MAX containers
    Machine panel | The rest are not shown
crates/ui/view/src/network/grid.rs COLUMNS_MAX columns
    Nodes in a Service's close-up | The last column holds the rest
crates/host/presenter/src/network/grid.rs REQUESTS_MAX rows
    Requests in a Service's close-up | The rest are not shown
crates/host/presenter/src/network/grid.rs RULE_SERVICES_MAX count
    Services whose rules are listed for a node | The rest are not shown
crates/host/presenter/src/inspector/causes.rs CAUSES_MAX count
    Causes shown for an event | The middle of the chain is left out
page/src/compare.rs ROWS_MAX rows
    Differences in a branch comparison | The rest are not shown
crates/host/presenter/src/pod_card/mod.rs DETAILS_MAX count
    Pods whose cards show their containers | The rest show a name and a status
crates/host/presenter/src/pod_card/milestones.rs MILESTONES_MAX count
    Milestones of a pod's close-up | Only the latest are shown
crates/host/presenter/src/editor/server.rs PODS_MAX count
    Pods among which the editor checks a selector | It gives no warning
crates/host/presenter/src/editor/mod.rs DIAGNOSTICS_MAX count
    Errors and warnings in the editor | The rest are not shown";

/// Evaluates integers with `*` and `<<`, round floats such as `5e6`, and `Duration::from_secs`.
fn evaluate(expression: &str) -> Option<u64> {
    let text = expression.trim();
    if let Some(seconds) = text.strip_prefix("Duration::from_secs(") {
        return evaluate(seconds.strip_suffix(')')?);
    }
    if let Some((value, bits)) = text.rsplit_once("<<") {
        return evaluate(value)?.checked_mul(2u64.checked_pow(evaluate(bits)?.try_into().ok()?)?);
    }
    if let Some((left, right)) = text.split_once('*') {
        return evaluate(left)?.checked_mul(evaluate(right)?);
    }
    let number = text.strip_suffix(".0").unwrap_or(text).replace('_', "");
    let (digits, exponent) = number.split_once('e').unwrap_or((&number, "0"));
    digits.parse::<u64>().ok()?.checked_mul(10u64.checked_pow(exponent.parse().ok()?)?)
}

/// Returns the value of the constant `name`, which `file` must define exactly once.
fn constant(file: &str, name: &str) -> u64 {
    let source = fs::read_to_string(checkout().join(file))
        .unwrap_or_else(|error| panic!("cannot read {name} from {file}: {error}"));
    let definitions: Vec<&str> = source.split(&format!("const {name}:")).skip(1).collect();
    let [definition] = definitions[..] else {
        panic!("{file} defines {name} {} times; update manual_limits.rs", definitions.len());
    };
    let definition = definition.split(';').next().unwrap();
    let value = definition.split_once('=').and_then(|(_, expression)| evaluate(expression));
    value.unwrap_or_else(|| panic!("cannot evaluate `const {name}:{definition}` in {file}"))
}

/// Formats a number with thousands separators.
fn grouped(number: u64) -> String {
    match number {
        0..1000 => number.to_string(),
        _ => format!("{},{:03}", grouped(number / 1000), number % 1000),
    }
}

/// Formats a value. `count` has no unit, `bytes` and `seconds` are scaled, and any other unit is
/// printed as it is.
fn format_value(value: u64, unit: &str) -> String {
    let scales: &[(u64, &str)] = match unit {
        "count" => return grouped(value),
        "bytes" => &[(1 << 20, "MiB"), (1_000_000, "MB"), (1 << 10, "KiB")],
        "seconds" if value > 60 => &[(60, "minutes")],
        _ => &[],
    };
    let scaled = scales.iter().copied().find(|(scale, _)| value.is_multiple_of(*scale));
    let (scale, unit) = scaled.unwrap_or((1, unit));
    format!("{} {unit}", grouped(value / scale))
}

fn page() -> String {
    let mut out = INTRODUCTION.to_owned();
    for (title, rows) in SECTIONS {
        write!(out, "\n## {title}\n\n| Item | Limit | Beyond it |\n|---|---|---|\n").unwrap();
        for row in rows.lines().collect::<Vec<_>>().chunks(2) {
            let source: Vec<&str> = row[0].split(' ').collect();
            let texts = row.get(1).and_then(|line| line.trim().split_once(" | "));
            let (&[file, name, unit], Some((item, beyond))) = (&source[..], texts) else {
                panic!("malformed row: {row:?}");
            };
            let limit = format_value(constant(file, name), unit);
            writeln!(out, "| {item} | {limit} | {beyond} |").unwrap();
        }
    }
    out
}

#[test]
fn the_size_limits_are_current() {
    crate::manual::assert_generated("size-limits.md", &page());
}

#[test]
fn constant_expressions_are_evaluated() {
    let values = ["1_000", "3 * 2 << 10", "Duration::from_secs(2 * 60)", "5e6", "1000.0"];
    assert_eq!(values.map(evaluate), [1000, 6144, 120, 5_000_000, 1000].map(Some));
    assert_eq!(["OTHER_MAX", "1 + 1", "1.5", "1 << 64"].map(evaluate), [None; 4]);
}
