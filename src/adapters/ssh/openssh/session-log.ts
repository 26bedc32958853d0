import { randomUUID } from "node:crypto";
import { readFileSync, unlinkSync } from "node:fs";

/**
 * The log of one `ssh -v` that uses a master connection. It cannot go to stderr: the master writes the node's stderr
 * to the same pipe, possibly before the line that reports the open session.
 */
export interface SessionLog {
  /** The `ssh` arguments that write this log. */
  readonly words: readonly string[];
  showsOpenSession(): boolean;
  remove(): void;
}

const OPENED = /^debug1: mux_client_request_session: master session id: \d+/m;

/** Returns a new log beside the control socket, whose directory is private and temporary. */
export function sessionLog(socket: string): SessionLog {
  const file = `${socket}-${randomUUID()}.log`;
  return {
    words: ["-v", "-E", file],
    showsOpenSession() {
      try {
        return OPENED.test(readFileSync(file, "latin1"));
      } catch {
        return false; // Usually, ssh has not created the file yet.
      }
    },
    remove() {
      try {
        unlinkSync(file);
      } catch {
        // The file is gone already, or is removed later with its directory.
      }
    },
  };
}
