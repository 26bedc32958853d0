import type { Readable } from "node:stream";
import type { OutputSink } from "../../ports/terminal.ts";
import type { ScriptReply } from "../../shell/reply.ts";

/** An authenticated SSH connection, through ssh2 or OpenSSH. It emits `close` once, whichever side ends it. */
export interface SshConnection {
  /** Runs a command in the user's login shell. If the session does not open within `withinMs`, no input was sent. */
  run(command: string, withinMs: number, output: SessionOutput): Promise<SshSession | UnopenedSession>;
  /**
   * Runs a command attached to this process's terminal. Returns its exit status, or 255 if the connection drops, as ssh
   * does.
   */
  attach(command: string): Promise<number>;
  end(): void;
  once(event: "close", listener: () => void): unknown;
  removeListener(event: "close", listener: () => void): unknown;
}

/** Callbacks that receive a remote command's stdout and stderr. */
export interface SessionOutput {
  readonly out: OutputSink<Buffer>;
  readonly err: OutputSink<Buffer>;
}

export interface SshSession {
  /** Writes to the command's stdin, and calls `taken` when the connection can accept more. */
  write(piece: Buffer, taken: () => void): void;
  endInput(): void;
  /** Returns the exit status of the remote process, if it is known. */
  exit(): ScriptReply["exit"];
  /** Resolves when the session has ended normally and all its output has been received. */
  readonly ended: Promise<void>;
  close(): void;
}

/** An SSH session that failed to open, so no input was sent. */
export interface UnopenedSession {
  readonly kind: "unopened";
  readonly why: "no-answer" | "link-lost" | "refused";
  readonly detail: string;
}

export function onStreamData(stream: Readable, hear: OutputSink<Buffer>): void {
  stream.on("error", () => {});
  stream.on("data", (piece: Buffer) => {
    const taking = hear(piece);
    if (!(taking instanceof Promise)) return;
    stream.pause();
    void taking.then(() => stream.resume());
  });
}
