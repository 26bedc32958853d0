import type { Client, ClientChannel, PseudoTtyOptions } from "ssh2";
import type { ScriptReply } from "../../../shell/reply.ts";
import {
  onStreamData,
  type SessionOutput,
  type SshConnection,
  type SshSession,
  type UnopenedSession,
} from "../link.ts";

export interface Ssh2Link extends SshConnection {
  /** The underlying ssh2 client, used to tunnel to nodes behind this one. */
  readonly client: Client;
}

export function ssh2Link(client: Client): Ssh2Link {
  return {
    client,
    run: (command, withinMs, output) => openSession(client, command, withinMs, output),
    attach: (command) => attach(client, command),
    end: () => client.end(),
    once: (event, listener) => client.once(event, listener),
    removeListener: (event, listener) => client.removeListener(event, listener),
  };
}

function openSession(
  client: Client,
  command: string,
  withinMs: number,
  output: SessionOutput,
): Promise<SshSession | UnopenedSession> {
  return new Promise((resolve) => {
    let waiting = true;
    const settle = (result: SshSession | UnopenedSession): void => {
      if (!waiting) return;
      waiting = false;
      clearTimeout(timer);
      client.removeListener("close", lost);
      resolve(result);
    };
    const unopened = (why: UnopenedSession["why"], detail: string) => settle({ kind: "unopened", why, detail });
    const lost = () => unopened("link-lost", "the connection was closed");

    // On a half-open connection, ssh2 never calls back.
    const timer = setTimeout(() => unopened("no-answer", "no answer"), withinMs);
    client.once("close", lost);
    try {
      client.exec(command, (error, channel) => {
        if (error !== undefined) return unopened("refused", error.message);
        if (!waiting) return channel.close();
        settle(sessionOf(channel, output));
      });
    } catch {
      lost(); // ssh2 throws if the connection is already closed.
    }
  });
}

/**
 * Wraps an ssh2 channel. Listeners are attached synchronously, because the exit status can arrive together with the
 * channel's opening.
 */
function sessionOf(channel: ClientChannel, output: SessionOutput): SshSession {
  let exit: ScriptReply["exit"] = null;
  channel.on("exit", (code: number | null, signal?: string) => {
    exit = { code, signal: signal ?? null };
  });
  onStreamData(channel, output.out);
  onStreamData(channel.stderr, output.err);

  return {
    write: (piece, taken) => void channel.write(piece, () => whenDrained(channel, taken)),
    endInput: () => void channel.end(),
    exit: () => exit,
    ended: allOutputRead(channel),
    close: () => void channel.close(),
  };
}

/** The channel closes once its stdout has been read, whether or not stderr has. */
async function allOutputRead(channel: ClientChannel): Promise<void> {
  await Promise.all([
    new Promise((resolve) => channel.on("close", resolve)),
    new Promise((resolve) => channel.stderr.on("close", resolve)),
  ]);
}

/** Calls `then` once the socket has drained, because ssh2 ignores backpressure. */
function whenDrained(channel: ClientChannel, then: () => void): void {
  const socket = socketOf(channel);
  if (socket?.writableNeedDrain === true) socket.once("drain", then);
  else then();
}

interface SocketLike {
  readonly writableNeedDrain: boolean;
  once(event: "drain", listener: () => void): unknown;
}

/** Finds the socket through ssh2's private fields, because it has no public accessor. */
function socketOf(owner: object): SocketLike | undefined {
  const { _client, _sock } = owner as { _client?: object; _sock?: SocketLike };
  return _client === undefined ? _sock : socketOf(_client);
}

/** Runs a command in a remote terminal. Returns 255 if the channel closes without an exit status. */
async function attach(client: Client, command: string): Promise<number> {
  const { columns, rows } = process.stdout;
  const pty: PseudoTtyOptions = { term: process.env.TERM ?? "xterm", cols: columns, rows };
  const channel = await new Promise<ClientChannel>((resolve, reject) => {
    client.exec(command, { pty }, (error, opened) => (error === undefined ? resolve(opened) : reject(error)));
  });

  let status: number | null = null;
  channel.on("exit", (code: number | null) => {
    status = code;
  });

  const disconnect = connectTerminal(channel);
  await new Promise((resolve) => channel.on("close", resolve));
  disconnect();
  return status ?? 255;
}

function connectTerminal(channel: ClientChannel): () => void {
  const { stdin, stdout } = process;
  const resize = (): void => channel.setWindow(stdout.rows, stdout.columns, 0, 0);
  stdin.setRawMode(true);
  stdin.pipe(channel);
  channel.pipe(stdout, { end: false });
  stdout.on("resize", resize);

  return () => {
    stdout.off("resize", resize);
    stdin.unpipe(channel);
    stdin.setRawMode(false);
    stdin.pause();
  };
}
