/** The connection settings of a node, with the fleet's defaults filled in. */
export interface NodeTarget {
  readonly name: string;
  readonly os: NodeOs;
  readonly address: string;
  readonly port: number;
  readonly user: string;
  readonly become: "sudo" | "none";
  /** The SSH client to use. `ssh2` runs in this process, but falls back to the `ssh` program for certificates. */
  readonly transport: NodeTransport;
  /** The jump host through which this node is reached, or null. */
  readonly jump: NodeTarget | null;
  readonly connectTimeoutMs: number;
  /** Disables retries of a refused connection, for callers that pace their own attempts. */
  readonly connectsOnce?: true;
  readonly stepTimeoutMs: number;
  /** The longest time that one visit may occupy a slot of the run. */
  readonly visitTimeoutMs: number;
}

export const NODE_OSES = ["linux", "windows", "macos"] as const;
export type NodeOs = (typeof NODE_OSES)[number];

export const NODE_TRANSPORTS = ["ssh2", "openssh"] as const;
export type NodeTransport = (typeof NODE_TRANSPORTS)[number];
