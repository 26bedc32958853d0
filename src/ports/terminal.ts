import type { NodeTarget } from "../model/node/node.ts";
import type { NodeFailure } from "./transport.ts";

/**
 * Runs commands on a node for `agent attach` and `agent logs`. `line` goes to the login shell and must not contain
 * untrusted text.
 */
export interface Terminal {
  /** Runs a command attached to this process's terminal, and returns its exit status. */
  attach(target: NodeTarget, line: string): Promise<number | NodeFailure>;
  /** Runs a command and returns the last {@link MAX_READ_BYTES} bytes of its output. */
  read(target: NodeTarget, line: string): Promise<{ readonly exitCode: number; readonly text: string } | NodeFailure>;
}

export const MAX_READ_BYTES = 1_000_000;
