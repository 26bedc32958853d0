/** The machines of the reference team. Each keeps its first name here, also after its node is renamed. */
export const MACHINES = ["db-01", "lb-01", "stg-db", "stg-web", "web-01", "web-02", "web-03"];

/** What the quarter asks a machine itself, without rollcall. */
export interface Machine {
  /** The address to which rollcall connects. */
  readonly address: string;
  /** The address at which other machines reach it. */
  readonly ipv4: string;
  read(path: string): Promise<string>;
  /** Returns the shop's page, or null if the request fails. */
  request(): Promise<string | null>;
  /** Returns an id of the boot, and one of the last start of each running service. */
  starts(services: readonly string[]): Promise<{ boot: string; services: Record<string, string> }>;
  hasAccount(name: string): Promise<boolean>;
  /** Disconnects the machine from the controller and from the other machines. */
  cut(): Promise<void>;
  heal(): Promise<void>;
  requireReboot(): Promise<void>;
}

export interface WorkingTree {
  read(path: string): string;
  write(path: string, text: string): void;
  /** Runs a command that edits the tree, and expects it to succeed. */
  rollcall(words: readonly string[]): Promise<void>;
}

/** The machines and the GitHub on which a quarter is played. Each action also runs the jobs that it starts. */
export interface Site {
  /** The network of the machines' `ipv4` addresses. */
  readonly network: string;
  machine(name: string): Machine;
  /** Lists the servers to which the load balancer would send requests if they answered. */
  balancedServers(): Promise<readonly string[]>;
  /** Returns the requests through the load balancer that have failed since the last call. */
  takeLostRequests(): Promise<readonly string[]>;
  pushBranch(branch: string, title: string, edit: (tree: WorkingTree) => Promise<void>): Promise<void>;
  open(branch: string, title: string): Promise<number>;
  merge(pull: number): Promise<void>;
  close(pull: number): void;
  comment(pull: number, body: string): Promise<{ readonly isAccepted: boolean; readonly reply: string }>;
  /** Returns rollcall's comments on a pull request. */
  comments(pull: number): readonly string[];
}
