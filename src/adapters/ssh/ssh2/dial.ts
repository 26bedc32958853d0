import { connect, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { Client } from "ssh2";
import type { NodeTarget } from "../../../model/node/node.ts";
import { type ConnectFailure, connectFailure, connectTimedOut, formatHostPort } from "../connect-failure.ts";

/** How long a closed socket waits for the peer before it is destroyed. */
const FAREWELL_MS = 1000;

/** Opens a direct TCP connection to the node's sshd. */
export function dialDirectly(target: NodeTarget, timeoutMs: number): Promise<Socket | ConnectFailure> {
  return new Promise((resolve) => {
    const socket = connect({ host: target.address, port: target.port });
    const settle = (result: Socket | ConnectFailure): void => {
      clearTimeout(timer);
      if (result !== socket) socket.destroy();
      resolve(result);
    };
    const timer = setTimeout(() => settle(connectTimedOut(target, "TCP connection")), timeoutMs);

    // This listener is never removed, because an unhandled socket error would crash the process.
    socket.on("error", (error: NodeJS.ErrnoException) => settle(dialFailure(target, error.code ?? error.message)));
    // A dead peer never acknowledges the close, and the socket would keep this process alive for 15 minutes.
    socket.once("finish", () => setTimeout(() => socket.destroy(), FAREWELL_MS).unref());
    socket.once("connect", () => {
      socket.setNoDelay(true);
      settle(socket);
    });
  });
}

/** Opens a forwarded TCP channel to the node's sshd through a bastion. */
export function dialThrough(bastion: Client, target: NodeTarget, timeoutMs: number): Promise<Duplex | ConnectFailure> {
  return new Promise((resolve) => {
    let waiting = true;
    const settle = (result: Duplex | ConnectFailure): void => {
      if (!waiting) return;
      waiting = false;
      clearTimeout(timer);
      resolve(result);
    };
    const timer = setTimeout(() => settle(connectTimedOut(target, "TCP connection")), timeoutMs);

    const lost = () => settle(connectFailure("unreachable", "the connection to its jump host was lost", true));
    try {
      bastion.forwardOut("127.0.0.1", 0, target.address, target.port, (error, channel) => {
        if (error !== undefined) return settle(forwardFailure(target, error));
        if (!waiting) return channel.close();
        channel.on("error", () => {});
        settle(channel);
      });
    } catch {
      lost(); // ssh2 throws if the connection is already closed.
    }
  });
}

function dialFailure(target: NodeTarget, code: string): ConnectFailure {
  if (code === "ENOTFOUND") {
    return connectFailure("unreachable", `the name ${target.address} does not exist; fix the address in its node file`);
  }
  const mayRetry = code !== "EINVAL";
  return connectFailure("unreachable", `${formatHostPort(target)} cannot be reached: ${code}`, mayRetry);
}

function forwardFailure(target: NodeTarget, error: Error & { reason?: unknown }): ConnectFailure {
  if (error.reason === 1) {
    const message = "its jump host does not forward connections; set AllowTcpForwarding and PermitOpen there";
    return connectFailure("unreachable", message);
  }
  return connectFailure("unreachable", `its jump host cannot reach ${formatHostPort(target)}: ${error.message}`, true);
}
