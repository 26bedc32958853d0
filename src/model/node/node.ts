/** Where and how a node is reached, with the fleet's defaults filled in: all a Transport needs to know. */
export interface NodeTarget {
  readonly name: string;
  readonly os: NodeOs;
  readonly address: string;
  readonly port: number;
  readonly user: string;
  readonly become: "sudo" | "none";
  /** `ssh2`: in this process, unless a certificate needs the program `ssh` as well (DESIGN §7). */
  readonly transport: NodeTransport;
  /** The node through which this one is reached. */
  readonly jump: NodeTarget | null;
  readonly connectTimeoutMs: number;
  /** A refused connection is not retried, because the caller paces its own attempts. */
  readonly connectsOnce?: true;
  readonly stepTimeoutMs: number;
  /** The longest that it may hold a place in a run (DESIGN §7). */
  readonly visitTimeoutMs: number;
}

export const NODE_OSES = ["linux", "windows", "macos"] as const;
export type NodeOs = (typeof NODE_OSES)[number];

export const NODE_TRANSPORTS = ["ssh2", "openssh"] as const;
export type NodeTransport = (typeof NODE_TRANSPORTS)[number];
