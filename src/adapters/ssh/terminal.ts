import type { NodeTarget } from "../../model/node/node.ts";
import { MAX_READ_BYTES, type Terminal } from "../../ports/terminal.ts";
import type { NodeFailure } from "../../ports/transport.ts";
import { isConnectFailure } from "./connect-failure.ts";
import { type ConnectionOptions, openConnections } from "./connections.ts";
import type { SshConnection } from "./link.ts";

/**
 * Implements the `Terminal` port with the same SSH settings as a run. Each call opens and closes its own connection.
 */
export function sshTerminal(options: ConnectionOptions): Terminal {
  return {
    attach: (target, line) => withLink(options, target, (link) => link.attach(line)),
    read: (target, line) =>
      withLink(options, target, async (link) => {
        let text = "";
        const take = (piece: Buffer): void => {
          text = (text + piece.toString("latin1")).slice(-MAX_READ_BYTES);
        };
        const session = await link.run(line, target.connectTimeoutMs, { out: take, err: take });
        if ("why" in session) return { kind: "failure", outcome: "unsupported-node", message: session.detail };
        session.endInput();
        await session.ended;
        return { exitCode: session.exit()?.code ?? 255, text: Buffer.from(text, "latin1").toString("utf8") };
      }),
  };
}

async function withLink<Answer>(
  options: ConnectionOptions,
  target: NodeTarget,
  work: (link: SshConnection) => Promise<Answer | NodeFailure>,
): Promise<Answer | NodeFailure> {
  const opened = await openConnections(options);
  if (opened.kind === "trouble") return { kind: "failure", outcome: "auth-failed", message: opened.message };
  try {
    const lease = await opened.pool.lease(target);
    if (isConnectFailure(lease)) return { kind: "failure", outcome: lease.outcome, message: lease.message };
    return await work(lease.link);
  } finally {
    await opened.pool.close();
  }
}
