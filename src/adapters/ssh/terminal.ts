import { constants } from "node:os";
import type { NodeTarget } from "../../model/node/node.ts";
import type { SessionStreams, Terminal } from "../../ports/terminal.ts";
import type { NodeFailure } from "../../ports/transport.ts";
import { isConnectFailure } from "./connect-failure.ts";
import { type ConnectionOptions, openConnections } from "./connections.ts";
import type { SshConnection, SshSession } from "./link.ts";

type Ended = number | NodeFailure;

const LOST: NodeFailure = {
  kind: "failure",
  outcome: "unknown",
  message: "the connection ended before the command did; it was not repeated",
};
const NOT_STARTED: NodeFailure = { kind: "failure", outcome: "skipped", message: "the command was not started" };

/** Implements the `Terminal` port with the same SSH settings as a run. Only the connections to jump hosts are shared. */
export function sshTerminal(options: ConnectionOptions): Terminal {
  let opening: ReturnType<typeof openConnections> | undefined;

  async function withLink(
    target: NodeTarget,
    signal: AbortSignal | undefined,
    work: (link: SshConnection) => Promise<Ended>,
  ): Promise<Ended> {
    opening ??= openConnections(options);
    const opened = await opening;
    if (opened.kind === "trouble") return { kind: "failure", outcome: "auth-failed", message: opened.message };
    if (signal?.aborted) return NOT_STARTED;

    const leasing = opened.pool.leaseAgain(target);
    const end = (): void => void leasing.then((lease) => isConnectFailure(lease) || lease.giveBack("broken"), ignore);
    const { aborted, forget } = watchSignal(signal);
    try {
      const lease = await Promise.race([leasing, aborted]);
      if (lease === null) return NOT_STARTED;
      if (isConnectFailure(lease)) return { kind: "failure", outcome: lease.outcome, message: lease.message };
      void aborted.then(end);
      return await work(lease.link);
    } finally {
      forget();
      end();
    }
  }

  return {
    attach: (target, line, signal) => withLink(target, signal, (link) => link.attach(line)),
    run: (target, line, streams) => withLink(target, streams.signal, (link) => runOn(link, target, line, streams)),
    async close() {
      const opened = await opening?.catch(ignore);
      if (opened?.kind === "connections") await opened.pool.close();
    },
  };
}

function ignore(): undefined {
  return undefined;
}

function watchSignal(signal: AbortSignal | undefined): { readonly aborted: Promise<null>; forget(): void } {
  let onAbort = (): void => {};
  const aborted = new Promise<null>((resolve) => {
    onAbort = () => resolve(null);
  });
  signal?.addEventListener("abort", onAbort);
  return { aborted, forget: () => signal?.removeEventListener("abort", onAbort) };
}

async function runOn(link: SshConnection, target: NodeTarget, line: string, streams: SessionStreams): Promise<Ended> {
  const { out, err, input, signal, onStart } = streams;
  const closed = new Promise<null>((resolve) => link.once("close", () => resolve(null)));
  const session = await link.run(line, target.connectTimeoutMs, { out, err });
  if ("why" in session)
    return session.why === "refused" ? { kind: "failure", outcome: "unsupported-node", message: session.detail } : LOST;

  onStart?.();
  void sendInput(session, input);

  const { aborted, forget } = watchSignal(signal);
  // The exit status can arrive before the last output, so it counts only once the session has ended.
  const exit = await Promise.race([session.ended.then(() => session.exit()), closed, aborted]);
  forget();
  session.close();
  if (exit === null) return LOST;
  return exit.code ?? 128 + (constants.signals[exit.signal as NodeJS.Signals] ?? 0);
}

async function sendInput(session: SshSession, input: SessionStreams["input"]): Promise<void> {
  try {
    for await (const piece of input ?? []) await new Promise<void>((taken) => session.write(Buffer.from(piece), taken));
    session.endInput();
  } catch {
    // The input cannot be read, so the session ends without a result.
    session.close();
  }
}
