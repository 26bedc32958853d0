import type { NodeTarget } from "../model/node/node.ts";
import type { NodeFailure } from "./transport.ts";

/** A person in front of one node (DESIGN §5: `agent attach`, `agent logs`). Lines are for the login's shell, and hold no text of others. */
export interface Terminal {
  /** This process's own terminal becomes that of the program, to its end. Gives its exit status. */
  attach(target: NodeTarget, line: string): Promise<number | NodeFailure>;
  /** What the program printed, at most {@link MAX_READ_BYTES} characters from its end. */
  read(target: NodeTarget, line: string): Promise<{ readonly exitCode: number; readonly text: string } | NodeFailure>;
}

export const MAX_READ_BYTES = 1_000_000;
