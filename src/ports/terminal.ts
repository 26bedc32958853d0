import type { NodeTarget } from "../model/node/node.ts";
import type { NodeFailure } from "./transport.ts";

/** Receives output. While a promise that it returns is pending, no more is read. */
export type OutputSink<Piece = Uint8Array> = (piece: Piece) => void | Promise<void>;

export interface SessionStreams {
  readonly out: OutputSink;
  readonly err: OutputSink;
  /** The command's standard input. Without it, the command reads an empty one. */
  readonly input?: AsyncIterable<Uint8Array>;
  /** Closes the connection. */
  readonly signal?: AbortSignal;
  /** Called when the command has been sent. */
  readonly onStart?: () => void;
}

/**
 * Runs operators' commands on nodes, each on a connection of its own and never twice. `line` goes to the login shell.
 * The outcome `unknown` means that the connection ended after the command was sent.
 */
export interface Terminal {
  /** Runs a command attached to this process's terminal, and returns its exit status. */
  attach(target: NodeTarget, line: string, signal?: AbortSignal): Promise<number | NodeFailure>;
  /** Runs a command without a terminal, and returns its exit status. */
  run(target: NodeTarget, line: string, streams: SessionStreams): Promise<number | NodeFailure>;
  close(): Promise<void>;
}

/** The standard streams of this process, for commands that print while they work. */
export interface OperatorConsole {
  /** Bytes are written as they are. From text, terminal escapes other than colors are removed. */
  readonly out: OutputSink<Uint8Array | string>;
  readonly err: OutputSink<Uint8Array | string>;
  input(): AsyncIterable<Uint8Array>;
  /** False if standard input is a terminal or /dev/null. */
  readonly hasPipedInput: boolean;
  /** True if both standard input and standard output are terminals. */
  readonly isInteractive: boolean;
  /** Aborted by Ctrl-C and similar signals, and when nobody reads standard output any more. */
  readonly signal: AbortSignal;
}
