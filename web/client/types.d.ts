/** A simulated Kubernetes cluster. Its requests are answered in order, and all times are simulated. */
export interface Cluster {
  /**
   * Runs a command line in the workstation's shell, and lets time pass until it ends.
   * A command that fails resolves too, with its exit code. One that waits for input rejects.
   */
  run(line: string, options?: RunOptions): Promise<RunResult>;

  /** Lets up to a day pass. Resolves with the seconds since the machines were powered on. */
  advance(seconds: number): Promise<number>;

  /** Applies manifests with kubectl. Rejects with kubectl's error if one is refused. */
  apply(yaml: string): Promise<void>;

  /** Resolves with the objects of a resource, such as `pods` or `deploy`. No time passes. */
  list(resource: string, options?: Selection): Promise<KubernetesObject[]>;

  /**
   * Calls `listener` for each object that exists, and then for each change.
   * Resolves with a function that ends the watch.
   */
  watch(resource: string, listener: (event: WatchEvent) => void, options?: Selection): Promise<() => Promise<void>>;

  /**
   * Goes to a time, in seconds since power-on, before any command that was issued then.
   * From there, `advance` replays what followed, and a command starts a new branch of history.
   */
  seek(seconds: number): Promise<number>;

  /** Resolves with an address that opens this moment in the playground at `page`. */
  link(page?: string | URL): Promise<string>;
}

export interface ClusterOptions {
  /** The number of worker nodes; 3 by default. */
  workers?: number;
  /** The number of control plane nodes: 1, 3 or 5; 3 by default. */
  masters?: number;
  /** The same seed and requests give the same results; 1 by default. */
  seed?: number;
  /** The address of a copy of the package's `page` folder, if your bundler does not copy the engine. */
  baseUrl?: string | URL;
}

export interface RunOptions {
  /** The seconds after which the command is interrupted, with exit code 124; 900 by default. */
  timeout?: number;
}

export interface RunResult {
  stdout: string;
  stderr: string;
  exitCode: number;
}

export interface Selection {
  /** `default` by default. */
  namespace?: string;
  allNamespaces?: boolean;
}

export interface WatchEvent {
  type: "ADDED" | "MODIFIED" | "DELETED";
  object: KubernetesObject;
}

export interface KubernetesObject {
  apiVersion: string;
  kind: string;
  metadata: {
    name: string;
    namespace?: string;
    uid: string;
    resourceVersion: string;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
    [field: string]: any;
  };
  /** `spec`, `status` and the other fields of its kind. */
  [field: string]: any;
}

/** Resolves with a cluster whose nodes are ready. Rejects if an option is invalid or the engine cannot be loaded. */
export function createCluster(options?: ClusterOptions): Promise<Cluster>;
