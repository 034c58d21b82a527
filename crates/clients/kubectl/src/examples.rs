//! The "Examples" section of each command's help.
//!
//! Models the layout of kubectl's help; the wording is Orrery's own. Invariant: every runnable
//! command has at least one example.

/// A description and a command line.
pub type Example = (&'static str, &'static str);

/// Returns the examples for a command path.
pub fn of(path: &str) -> &'static [Example] {
    EXAMPLES.iter().find(|(candidate, _)| *candidate == path).map_or(&[], |(_, examples)| examples)
}

#[rustfmt::skip]
const EXAMPLES: &[(&str, &[Example])] = &[
    ("annotate", &[
        ("Annotate the pod 'web'", "kubectl annotate pods web note='first try'"),
        ("Remove the annotation", "kubectl annotate pods web note-"),
    ]),
    ("api-resources", &[
        ("List all resources the server supports", "kubectl api-resources"),
        ("List only namespaced resources", "kubectl api-resources --namespaced=true"),
        ("List the resources of one API group", "kubectl api-resources --api-group=apps"),
    ]),
    ("api-versions", &[("List the API versions the server supports", "kubectl api-versions")]),
    ("apply", &[
        ("Apply the configuration in a file", "kubectl apply -f web.yaml"),
        ("Read the file from a pipe", "cat web.yaml | kubectl apply -f -"),
        ("Also delete objects labeled app=web that are no longer in the file", "kubectl apply --prune -f web.yaml -l app=web"),
    ]),
    ("apply edit-last-applied", &[("Edit a deployment's last-applied configuration", "kubectl apply edit-last-applied deployment/web")]),
    ("apply set-last-applied", &[("Set the last-applied configuration from a file", "kubectl apply set-last-applied -f web.yaml --create-annotation=true")]),
    ("apply view-last-applied", &[("Show a deployment's last-applied configuration", "kubectl apply view-last-applied deployment/web")]),
    ("attach", &[("Stream the output of the pod 'web'", "kubectl attach web")]),
    ("auth can-i", &[
        ("Check whether you can create pods in all namespaces", "kubectl auth can-i create pods --all-namespaces"),
        ("Check for another user", "kubectl auth can-i list deployments --as=jane"),
        ("List your permissions in this namespace", "kubectl auth can-i --list"),
    ]),
    ("auth reconcile", &[("Reconcile roles and bindings from a file", "kubectl auth reconcile -f rbac.yaml")]),
    ("auth whoami", &[("Show the user you are authenticated as", "kubectl auth whoami")]),
    ("autoscale", &[
        ("Keep a deployment between 2 and 10 pods", "kubectl autoscale deployment web --min=2 --max=10"),
        ("Scale up to 5 pods, targeting 80% of requested CPU", "kubectl autoscale deployment web --max=5 --cpu=80%"),
    ]),
    ("certificate approve", &[("Approve a signing request", "kubectl certificate approve csr-jane")]),
    ("certificate deny", &[("Deny a signing request", "kubectl certificate deny csr-jane")]),
    ("cluster-info", &[("Show where the control plane is", "kubectl cluster-info")]),
    ("cluster-info dump", &[("Print the state of the cluster", "kubectl cluster-info dump")]),
    ("completion", &[("Print the completion for bash", "kubectl completion bash")]),
    ("config current-context", &[("Show the current context", "kubectl config current-context")]),
    ("config delete-cluster", &[("Delete the cluster 'old'", "kubectl config delete-cluster old")]),
    ("config delete-context", &[("Delete the context 'old'", "kubectl config delete-context old")]),
    ("config delete-user", &[("Delete the user 'old'", "kubectl config delete-user old")]),
    ("config get-clusters", &[("List the clusters in the kubeconfig", "kubectl config get-clusters")]),
    ("config get-contexts", &[
        ("List the contexts in the kubeconfig", "kubectl config get-contexts"),
        ("Show one of them", "kubectl config get-contexts dev"),
    ]),
    ("config get-users", &[("List the users in the kubeconfig", "kubectl config get-users")]),
    ("config rename-context", &[("Rename the context 'dev' to 'test'", "kubectl config rename-context dev test")]),
    ("config set", &[("Set the server of a cluster", "kubectl config set clusters.dev.server https://1.2.3.4")]),
    ("config set-cluster", &[("Set only the server of the cluster 'dev'", "kubectl config set-cluster dev --server=https://1.2.3.4")]),
    ("config set-context", &[
        ("Work in the namespace 'finance' from now on", "kubectl config set-context --current --namespace=finance"),
        ("Make a context for jane", "kubectl config set-context dev --cluster=kubernetes --user=jane"),
    ]),
    ("config set-credentials", &[("Set a bearer token for jane", "kubectl config set-credentials jane --token=jane")]),
    ("config unset", &[("Unset the namespace of a context", "kubectl config unset contexts.dev.namespace")]),
    ("config use-context", &[("Use the context 'dev' from now on", "kubectl config use-context dev")]),
    ("config view", &[
        ("Show the configuration", "kubectl config view"),
        ("Show only what the current context needs", "kubectl config view --minify"),
    ]),
    ("cordon", &[("Mark a node as unschedulable", "kubectl cordon node-1")]),
    ("cp", &[("Copy a file out of a pod", "kubectl cp web:/tmp/out.txt out.txt")]),
    ("create", &[
        ("Create what a file describes", "kubectl create -f web.yaml"),
        ("Read it from a pipe", "cat web.yaml | kubectl create -f -"),
    ]),
    ("create clusterrole", &[
        ("A role that may read nodes", "kubectl create clusterrole node-reader --verb=get,list,watch --resource=nodes"),
        ("A role for a non-resource URL", "kubectl create clusterrole logs --verb=get --non-resource-url=/logs/*"),
    ]),
    ("create clusterrolebinding", &[("Let jane view everything", "kubectl create clusterrolebinding jane-views --clusterrole=view --user=jane")]),
    ("create configmap", &[
        ("Two keys with their values", "kubectl create configmap settings --from-literal=color=blue --from-literal=size=small"),
        ("A key for each file", "kubectl create configmap settings --from-file=app.properties"),
    ]),
    ("create cronjob", &[("Print the date every minute", "kubectl create cronjob clock --image=busybox --schedule='*/1 * * * *' -- date")]),
    ("create deployment", &[
        ("A deployment of one nginx", "kubectl create deployment web --image=nginx"),
        ("Three of them", "kubectl create deployment web --image=nginx --replicas=3"),
        ("With a command of its own", "kubectl create deployment sleeper --image=busybox -- sleep 1d"),
    ]),
    ("create ingress", &[("Route a host to a service", "kubectl create ingress web --rule='web.example/*=web:80'")]),
    ("create job", &[
        ("A job that prints the date", "kubectl create job now --image=busybox -- date"),
        ("A job from a cron job's template", "kubectl create job now --from=cronjob/clock"),
    ]),
    ("create namespace", &[("A namespace", "kubectl create namespace finance")]),
    ("create poddisruptionbudget", &[("Keep at least one pod of app=web", "kubectl create pdb web --selector=app=web --min-available=1")]),
    ("create priorityclass", &[("A high-priority class", "kubectl create priorityclass high --value=1000 --description='goes first'")]),
    ("create quota", &[("At most 10 pods and 2 CPUs", "kubectl create quota small --hard=pods=10,cpu=2")]),
    ("create role", &[("A role that may read pods", "kubectl create role pod-reader --verb=get,list,watch --resource=pods")]),
    ("create rolebinding", &[("Let jane read pods here", "kubectl create rolebinding jane-reads --role=pod-reader --user=jane")]),
    ("create secret docker-registry", &[("Credentials for a registry", "kubectl create secret docker-registry reg --docker-server=reg.example --docker-username=jane --docker-password=secret")]),
    ("create secret generic", &[("A password", "kubectl create secret generic db --from-literal=password=s3cret")]),
    ("create secret tls", &[("A certificate with its key", "kubectl create secret tls web --cert=tls.crt --key=tls.key")]),
    ("create service clusterip", &[("A service on port 80 for pods on port 8080", "kubectl create service clusterip web --tcp=80:8080")]),
    ("create service externalname", &[("A DNS alias for an external name", "kubectl create service externalname db --external-name=db.example")]),
    ("create service loadbalancer", &[("A service behind a load balancer", "kubectl create service loadbalancer web --tcp=80:8080")]),
    ("create service nodeport", &[("A service on a port of every node", "kubectl create service nodeport web --tcp=80:8080")]),
    ("create serviceaccount", &[("A service account", "kubectl create serviceaccount robot")]),
    ("create token", &[
        ("A token for the service account 'robot'", "kubectl create token robot"),
        ("One that lasts ten minutes", "kubectl create token robot --duration=10m"),
    ]),
    ("debug", &[("Add an interactive debug container to a pod", "kubectl debug web -it --image=busybox")]),
    ("delete", &[
        ("Delete a pod", "kubectl delete pod web"),
        ("Delete what a file describes", "kubectl delete -f web.yaml"),
        ("Delete everything labelled app=web", "kubectl delete pods,services -l app=web"),
    ]),
    ("describe", &[
        ("Describe a node", "kubectl describe nodes node-1"),
        ("Describe all pods whose names begin with 'web'", "kubectl describe pods web"),
        ("Describe what a file names", "kubectl describe -f web.yaml"),
    ]),
    ("diff", &[("Show what applying a file would change", "kubectl diff -f web.yaml")]),
    ("drain", &[
        ("Evict the pods of a node", "kubectl drain node-1 --ignore-daemonsets"),
        ("Also evict pods that have no controller", "kubectl drain node-1 --force"),
    ]),
    ("edit", &[
        ("Edit a service", "kubectl edit service web"),
        ("With an editor of your own", "KUBE_EDITOR='sed -i s/80/81/' kubectl edit service web"),
    ]),
    ("events", &[
        ("List recent events in this namespace", "kubectl events"),
        ("List and watch the events of one pod", "kubectl events --for pod/web --watch"),
    ]),
    ("exec", &[
        ("Run a command in a pod", "kubectl exec web -- date"),
        ("Query etcd from inside its pod", "kubectl exec -n kube-system etcd-master-1 -- etcdctl member list"),
    ]),
    ("explain", &[
        ("Show the fields of a pod", "kubectl explain pods"),
        ("Show the documentation of one field", "kubectl explain deployment.spec.strategy"),
    ]),
    ("expose", &[
        ("Make a service for a deployment", "kubectl expose deployment web --port=80 --target-port=8080"),
        ("One on a port of every node", "kubectl expose deployment web --port=80 --type=NodePort"),
    ]),
    ("get", &[
        ("List the pods in this namespace", "kubectl get pods"),
        ("With their nodes and addresses", "kubectl get pods -o wide"),
        ("As YAML", "kubectl get deployment web -o yaml"),
        ("Only one field", "kubectl get pod web -o jsonpath='{.status.phase}'"),
        ("List pods and watch for changes", "kubectl get pods --watch"),
    ]),
    ("kuberc set", &[("Show wide tables always", "kubectl kuberc set --section defaults --command get --option output=wide")]),
    ("kuberc view", &[("Show your preferences", "kubectl kuberc view")]),
    ("kustomize", &[("Build the kustomization in this directory", "kubectl kustomize .")]),
    ("label", &[
        ("Set a label", "kubectl label pods web tier=front"),
        ("Change it", "kubectl label --overwrite pods web tier=back"),
        ("Remove it", "kubectl label pods web tier-"),
    ]),
    ("logs", &[
        ("Show a pod's logs", "kubectl logs web"),
        ("Follow the logs", "kubectl logs -f web"),
        ("Show the logs from before the last restart", "kubectl logs -p web"),
    ]),
    ("patch", &[
        ("Cordon a node", "kubectl patch node node-1 -p '{\"spec\":{\"unschedulable\":true}}'"),
        ("Change the image of a container", "kubectl patch pod web -p '{\"spec\":{\"containers\":[{\"name\":\"web\",\"image\":\"nginx:1.27\"}]}}'"),
    ]),
    ("plugin list", &[("List the installed plugins", "kubectl plugin list")]),
    ("port-forward", &[
        ("Reach port 80 of a pod at port 8080 here", "kubectl port-forward pod/web 8080:80"),
        ("Reach a service, by any free port", "kubectl port-forward service/web :80"),
    ]),
    ("proxy", &[
        ("Serve the API on port 8001 without credentials", "kubectl proxy"),
        ("Query it while it runs", "curl http://127.0.0.1:8001/api/"),
    ]),
    ("replace", &[
        ("Replace an object from a file", "kubectl replace -f web.yaml"),
        ("Delete it first", "kubectl replace --force -f web.yaml"),
    ]),
    ("rollout history", &[
        ("Show the revisions of a deployment", "kubectl rollout history deployment/web"),
        ("Show one of them", "kubectl rollout history deployment/web --revision=2"),
    ]),
    ("rollout pause", &[("Pause a deployment's rollout", "kubectl rollout pause deployment/web")]),
    ("rollout restart", &[("Restart all pods of a deployment", "kubectl rollout restart deployment/web")]),
    ("rollout resume", &[("Resume a paused deployment", "kubectl rollout resume deployment/web")]),
    ("rollout status", &[("Watch a rollout to its end", "kubectl rollout status deployment/web")]),
    ("rollout undo", &[
        ("Roll back to the previous revision", "kubectl rollout undo deployment/web"),
        ("Roll back to a specific revision", "kubectl rollout undo deployment/web --to-revision=1"),
    ]),
    ("run", &[
        ("Start a pod of nginx", "kubectl run web --image=nginx"),
        ("Show what would be created", "kubectl run web --image=nginx --dry-run=client -o yaml"),
        ("With a command of its own", "kubectl run sleeper --image=busybox --command -- sleep 1d"),
    ]),
    ("scale", &[
        ("Scale a deployment to three replicas", "kubectl scale --replicas=3 deployment/web"),
        ("Only if there are two now", "kubectl scale --current-replicas=2 --replicas=3 deployment/web"),
    ]),
    ("set env", &[
        ("Set a variable", "kubectl set env deployment/web COLOR=blue"),
        ("Show the variables", "kubectl set env deployment/web --list"),
    ]),
    ("set image", &[("Change the image of a container", "kubectl set image deployment/web nginx=nginx:1.27")]),
    ("set resources", &[("Set a deployment's resource limits", "kubectl set resources deployment web --limits=cpu=200m,memory=512Mi")]),
    ("set selector", &[("Change a service's selector", "kubectl set selector service web app=web,version=2")]),
    ("set serviceaccount", &[("Run a deployment as 'robot'", "kubectl set serviceaccount deployment web robot")]),
    ("set subject", &[("Add jane to a role binding", "kubectl set subject rolebinding reads --user=jane")]),
    ("taint", &[
        ("Keep pods off a node", "kubectl taint nodes node-1 dedicated=db:NoSchedule"),
        ("Remove the taint", "kubectl taint nodes node-1 dedicated:NoSchedule-"),
    ]),
    ("top node", &[("Show the resource usage of all nodes", "kubectl top node")]),
    ("top pod", &[("Show the resource usage of pods in this namespace", "kubectl top pod")]),
    ("uncordon", &[("Mark a node as schedulable", "kubectl uncordon node-1")]),
    ("version", &[("Show the versions of client and server", "kubectl version")]),
    ("wait", &[
        ("Wait until a pod is ready", "kubectl wait --for=condition=Ready pod/web"),
        ("Wait until it is gone", "kubectl wait --for=delete pod/web --timeout=60s"),
    ]),
];
