import type { Duplex } from "node:stream";
import ssh2, { type Algorithms, type AnyAuthMethod, type Client, type ServerHostKeyAlgorithm } from "ssh2";
import type { HostIdentity } from "../../../kit/ssh/known-hosts.ts";
import { verifyHostKey } from "../../../kit/ssh/known-hosts.ts";
import { parseWirePublicKey } from "../../../kit/ssh/public-key.ts";
import type { NodeTarget } from "../../../model/node/node.ts";
import {
  type ConnectFailure,
  type ConnectPhase,
  connectFailure,
  connectionClosedFailure,
  connectTimedOut,
  formatHostPort,
} from "../connect-failure.ts";
import { hostKeyFailure } from "../host-key-failure.ts";
import { keepaliveCount } from "../keepalive.ts";
import { keysRejectedFailure } from "../keys/keys-refused.ts";
import type { PrivateKeys } from "../keys/private-keys.ts";

export interface HandshakeOptions {
  readonly identity: HostIdentity;
  readonly keys: PrivateKeys;
  readonly timeoutMs: number;
  readonly keepaliveIntervalMs: number;
}

/** Performs the SSH handshake and login over a stream. The returned client owns the stream. */
export function handshake(
  stream: Duplex,
  target: NodeTarget,
  setting: HandshakeOptions,
): Promise<Client | ConnectFailure> {
  return new Promise((resolve) => {
    const client = new ssh2.Client();
    let phase: ConnectPhase = "SSH banner";
    let refused: ConnectFailure | undefined;
    let banner = "";
    let waiting = true;
    const settle = (result: Client | ConnectFailure): void => {
      if (!waiting) return;
      waiting = false;
      clearTimeout(timer);
      if (result !== client) stream.destroy();
      resolve(result);
    };
    const timer = setTimeout(() => settle(connectTimedOut(target, phase)), setting.timeoutMs);

    // These listeners stay attached to prevent unhandled errors. They have no effect after the handshake.
    client.on("error", (error: SshError) => {
      // An agent error is not fatal, because ssh2 goes on to try the remaining keys.
      if (error.level !== "agent") settle(refused ?? handshakeFailure(target, phase, error, setting.keys, banner));
    });
    client.on("close", () =>
      settle(refused ?? handshakeFailure(target, phase, new Error("closed"), setting.keys, banner)),
    );
    client.on("handshake", () => {
      phase = "authentication";
    });
    client.on("banner", (text) => {
      banner = text;
    });
    client.on("ready", () => settle(client));

    client.connect({
      sock: stream,
      username: target.user,
      readyTimeout: 0,
      keepaliveInterval: setting.keepaliveIntervalMs,
      keepaliveCountMax: keepaliveCount(target),
      algorithms: { ...ALGORITHMS, serverHostKey: hostKeyAlgorithms(setting.identity) },
      hostVerifier: (wire: Buffer) => {
        const presented = parseWirePublicKey(wire);
        const verdict = presented === undefined ? "unknown" : verifyHostKey(setting.identity, presented);
        if (verdict === "known") return true;
        refused = hostKeyFailure(target, verdict, setting.identity, presented);
        return false;
      },
      // A server such as Tailscale SSH accepts only `none`. It comes last, so that other logins need no further round trip.
      authHandler: [...setting.keys.offers.map(({ method }) => method), { type: "none" }].map(
        (method) => ({ ...method, username: target.user }) as AnyAuthMethod,
      ),
    });
    stream.once("data", () => {
      if (phase === "SSH banner") phase = "key exchange";
    });
  });
}

/** An ssh2 error. `code` is a number if the server sent a disconnect reason (RFC 4253, section 11.1). */
type SshError = Error & { level?: string; code?: string | number };

/**
 * Secure SSH algorithms, cheapest first, except for the post-quantum key exchange. ssh2 has that from Node.js 24.7 on. It
 * refuses an unsupported name, but skips a pattern that matches nothing.
 */
const ALGORITHMS: Algorithms = {
  kex: {
    remove: /./,
    append: [
      /^mlkem768x25519-sha256$/,
      "curve25519-sha256",
      "curve25519-sha256@libssh.org",
      "ecdh-sha2-nistp256",
      "ecdh-sha2-nistp384",
      "diffie-hellman-group16-sha512",
      "diffie-hellman-group14-sha256",
    ],
    // ssh2 documents patterns here, but its types lack them.
  } as unknown as NonNullable<Algorithms["kex"]>,
  cipher: [
    "aes128-gcm@openssh.com",
    "aes256-gcm@openssh.com",
    "chacha20-poly1305@openssh.com",
    "aes128-ctr",
    "aes256-ctr",
  ],
  hmac: ["hmac-sha2-256-etm@openssh.com", "hmac-sha2-512-etm@openssh.com", "hmac-sha2-256", "hmac-sha2-512"],
  compress: ["none"],
};

const HOST_KEY_ALGORITHMS: Readonly<Record<string, readonly ServerHostKeyAlgorithm[]>> = {
  "ssh-ed25519": ["ssh-ed25519"],
  "ecdsa-sha2-nistp256": ["ecdsa-sha2-nistp256"],
  "ecdsa-sha2-nistp384": ["ecdsa-sha2-nistp384"],
  "ecdsa-sha2-nistp521": ["ecdsa-sha2-nistp521"],
  "ssh-rsa": ["rsa-sha2-512", "rsa-sha2-256"],
};

/**
 * Orders host key algorithms so that the node presents a known key if it has one. The others follow, so that an error
 * can show an unknown key.
 */
function hostKeyAlgorithms(identity: HostIdentity): ServerHostKeyAlgorithm[] {
  const types = [...identity.keys.map((key) => key.type), ...Object.keys(HOST_KEY_ALGORITHMS)];
  return [...new Set(types.flatMap((type) => HOST_KEY_ALGORITHMS[type] ?? []))];
}

function handshakeFailure(
  target: NodeTarget,
  phase: ConnectPhase,
  error: SshError,
  keys: PrivateKeys,
  banner: string,
): ConnectFailure {
  if (error.level === "client-authentication") return keysRejectedFailure(target, keys.offers, null);
  if (error.level === "handshake") {
    return connectFailure(
      "unsupported-node",
      `no common SSH algorithm with ${formatHostPort(target)}: ${error.message}; transport: openssh supports more, such as post-quantum key exchange`,
    );
  }

  if (phase === "authentication" && typeof error.code === "number") {
    return connectFailure(
      "auth-failed",
      `${formatHostPort(target)} ended the login of ${target.user}: ${error.message}`,
    );
  }
  return connectionClosedFailure(target, phase, error.message, banner);
}
