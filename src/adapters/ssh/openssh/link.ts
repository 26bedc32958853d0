import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import type { ScriptReply } from "../../../shell/reply.ts";
import { childEnvironment } from "../../system/environment.ts";
import {
  onStreamData,
  type SessionOutput,
  type SshConnection,
  type SshSession,
  type UnopenedSession,
} from "../link.ts";
import type { OpensshMaster } from "./login.ts";
import { spawnOpenssh, sshOption } from "./program.ts";
import { sessionLog } from "./session-log.ts";

export interface OpensshLink extends SshConnection {
  /** The `ssh` arguments that reuse this connection and never fall back to opening a new one. */
  readonly through: readonly string[];
}

/** The exit code of `ssh` when it has no exit status from the remote command. */
const NO_STATUS = 255;
const LOG_POLL_MS = 20;

/** Returns a connection that opens sessions through the OpenSSH control socket at `socket`. */
export function opensshLink(stderr: OpensshMaster, socket: string): OpensshLink {
  const through = ["-F", "none", ...sshOption("ControlPath", socket), "-o", "ProxyCommand=false", "--", "node"];
  return {
    through,
    run: (command, withinMs, output) => openSession({ through, command, socket }, withinMs, output),
    attach: async (command) => {
      // ssh must stay in the foreground process group, or the terminal would suspend it.
      const child = spawn("ssh", ["-tt", "-q", ...through, command], {
        stdio: "inherit",
        env: childEnvironment(process.env),
      });
      const [code] = await once(child, "close");
      return code ?? NO_STATUS;
    },
    end: () => void sendToMaster(socket, TERMINATE),
    // The master can end before its session is seen to be open, which is when callers start to listen.
    once: (event, listener) => (stderr.closed ? queueMicrotask(listener) : stderr.once(event, listener)),
    removeListener: (event, listener) => stderr.removeListener(event, listener),
  };
}

interface Request {
  readonly through: readonly string[];
  readonly command: string;
  readonly socket: string;
}

function openSession(
  { through, command, socket }: Request,
  withinMs: number,
  output: SessionOutput,
): Promise<SshSession | UnopenedSession> {
  return new Promise((resolve) => {
    const log = sessionLog(socket);
    const child = spawnOpenssh("ssh", [...log.words, "-T", ...through, command]);
    let exit: ScriptReply["exit"] = null;

    // Only the first call decides the result.
    const settle = (result: SshSession | UnopenedSession): void => {
      clearTimeout(timer);
      clearInterval(poll);
      log.remove();
      resolve(result);
    };

    const settleIfOpen = (): void => {
      if (log.showsOpenSession()) settle(session);
    };
    const poll = setInterval(settleIfOpen, LOG_POLL_MS);
    const timer = setTimeout(() => {
      child.kill();
      settle({ kind: "unopened", why: "no-answer", detail: "no answer" });
    }, withinMs);

    const ended = new Promise<void>((end) => {
      child.on("close", async (code) => {
        settleIfOpen();
        // No exit code reveals a lost connection: 255 can be the command's own, and 0 can precede its last output.
        const lost = !(await sendToMaster(socket));
        // This counts only if the session never opened. Any other exit code is then a local failure, not a refusal.
        settle({ kind: "unopened", why: code === NO_STATUS && !lost ? "refused" : "link-lost", detail: "no session" });
        if (lost) return;
        if (code !== null) exit = { code, signal: null };
        end();
      });
    });

    const session: SshSession = {
      write: (piece, taken) => void child.stdin.write(piece, taken),
      endInput: () => void child.stdin.end(),
      exit: () => exit,
      ended,
      close: () => void child.kill(),
    };

    // Only the node writes to stdout, so this proves an open session before the next poll, and even on a full disk.
    child.stdout.once("data", () => settle(session));
    onStreamData(child.stdout, output.out);
    onStreamData(child.stderr, output.err);
  });
}

/** The OpenSSH PROTOCOL.mux messages for the greeting and for closing the master connection. */
const HELLO = [8, 0x00000001, 4];
const TERMINATE = [8, 0x10000005, 0];

/** Sends a request directly to the control socket. Returns false if the master connection is gone. */
function sendToMaster(socket: string, request: readonly number[] = []): Promise<boolean> {
  return new Promise((resolve) => {
    const master = connect(socket);
    master.on("error", () => resolve(false));
    master.on("close", () => resolve(false));

    // A master that is shutting down still accepts connections, but no longer greets.
    master.on("data", () => resolve(true));
    master.on("connect", () => {
      const message = Buffer.alloc(4 * (HELLO.length + request.length));
      for (const [index, number] of [...HELLO, ...request].entries()) message.writeUInt32BE(number, 4 * index);
      master.end(message);
    });
  });
}
