/** One shell process on a simulated node, with the state that just-bash does not track. */
export interface NodeProcess {
  readonly pid: number;
  /**
   * The user who owns the files that it creates, with a group of the same name. `sudo` changes it while its program
   * runs.
   */
  user: string;
  umask: number;
  /** The action of the latest `trap … EXIT`. */
  exitTrap: string | null;
  /** Receives output that must be sent at once. All other output is buffered until the process ends. */
  readonly onProgress: (text: string) => void;
}

/** The mask is stored in a shell variable, so that a subshell's mask is discarded with its variables. */
const UMASK = "__embedded_umask";

export function setUmask(process: NodeProcess, env: Map<string, string>, mask: number): void {
  env.set(UMASK, String(mask));
  recallUmask(process, env);
}

/**
 * Is called before every simulated program, so that files created by a redirect get approximately their shell's umask.
 */
export function recallUmask(process: NodeProcess, env: ReadonlyMap<string, string>): void {
  process.umask = Number(env.get(UMASK) ?? 0o022);
}
