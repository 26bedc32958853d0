import type { ChildProcess } from "node:child_process";
import { readCertificate } from "../../../kit/ssh/certificate.ts";
import type { HostIdentity } from "../../../kit/ssh/known-hosts.ts";
import { verifyHostKey } from "../../../kit/ssh/known-hosts.ts";
import { type PublicKey, readPublicKey } from "../../../kit/ssh/public-key.ts";
import type { NodeTarget } from "../../../model/node/node.ts";
import {
  type ConnectFailure,
  connectFailure,
  connectionClosedFailure,
  connectTimedOut,
  formatHostPort,
} from "../connect-failure.ts";
import { hostKeyFailure } from "../host-key-failure.ts";
import type { KeyCertificate } from "../keys/certificates.ts";
import { keysRejectedFailure } from "../keys/keys-refused.ts";
import type { OfferedKey } from "../keys/private-keys.ts";
import { classifyLoginFailure, connectPhaseOf, lastLineOf, refusalBannerOf } from "./login-log.ts";
import { killProcessGroup, spawnOpenssh } from "./program.ts";

export interface OpensshLoginOptions {
  /** The `ssh` options and the destination. */
  readonly words: readonly string[];
  readonly identity: HostIdentity;
  /** The offered keys, which the error message lists if the node rejects them. */
  readonly offers: readonly OfferedKey[];
  readonly certificate: KeyCertificate | null;
  readonly timeoutMs: number;
}

/** How long an idle master connection stays open, even if this process is killed. */
const KEPT_SECONDS = 60;
/** The maximum bytes of `ssh -v` output to keep, since a node can make it arbitrarily long. */
const LOG_KEPT = 64 * 1024;

/** The stderr pipe of an OpenSSH master process. It stays open for as long as the connection does. */
export type OpensshMaster = NonNullable<ChildProcess["stderr"]>;

/** Starts an OpenSSH master connection in the background. `ssh -f` exits with 0 only after a successful login. */
export async function startOpensshMaster(
  target: NodeTarget,
  setting: OpensshLoginOptions,
): Promise<OpensshMaster | ConnectFailure> {
  const master = ["-v", "-f", "-N", "-M", "-o", `ControlPersist=${KEPT_SECONDS}`];
  const { code, log, stderr } = await runLogin([...master, ...setting.words], setting.timeoutMs);
  if (code === 0) return stderr;
  if (code === null) return connectTimedOut(target, connectPhaseOf(log));
  return loginFailure(target, log, setting);
}

/** Runs `ssh` until the login succeeds or fails. `code` is null if it timed out. */
function runLogin(
  words: readonly string[],
  timeoutMs: number,
): Promise<{ readonly code: number | null; readonly log: string; readonly stderr: OpensshMaster }> {
  return new Promise((resolve) => {
    const child = spawnOpenssh("ssh", words);
    const timer = setTimeout(() => {
      killProcessGroup(child);
      settle(null);
    }, timeoutMs);

    let log = "";
    child.stderr.setEncoding("latin1").on("data", (text: string) => {
      if (log.length < LOG_KEPT) log += text;
    });
    child.stdout.resume();

    const settle = (code: number | null): void => {
      clearTimeout(timer);
      resolve({ code, log, stderr: child.stderr });
    };

    // After a successful login the background process keeps the streams open, so `exit` fires but `close` does not.
    child.on("exit", (code) => {
      if (code !== 0) return;
      child.stderr.removeAllListeners("data").resume();
      settle(0);
    });
    child.on("close", (code) => settle(code));
  });
}

async function loginFailure(target: NodeTarget, log: string, setting: OpensshLoginOptions): Promise<ConnectFailure> {
  const where = formatHostPort(target);
  const lastLine = lastLineOf(log);
  switch (classifyLoginFailure(log)) {
    case "host-key": {
      const shown = await presentedKey(setting);
      const certificate = shown && readCertificate(`${shown.type} ${shown.base64}`);
      const presented = certificate?.key ?? shown;
      const verdicts = [presented, certificate?.authority].map((key) => key && verifyHostKey(setting.identity, key));
      // The host key is valid, so the node itself printed this error before it rejected the login.
      if (verdicts[0] === "known" && !verdicts.includes("revoked"))
        return keysRejectedFailure(target, setting.offers, setting.certificate);
      const verdict = verdicts.includes("revoked") ? "revoked" : verdicts[0] === "changed" ? "changed" : "unknown";
      return hostKeyFailure(target, verdict, setting.identity, presented);
    }
    case "keys-refused":
      return keysRejectedFailure(target, setting.offers, setting.certificate);
    case "algorithms":
      return connectFailure("unsupported-node", `no common SSH algorithm with ${where}: ${lastLine}`);
    case "no-such-name":
      return connectFailure(
        "unreachable",
        `the name ${target.address} does not exist; fix the address in its node file`,
      );
    case "not-forwarded": {
      const message = `its jump host cannot reach ${where}: nothing answers there, or AllowTcpForwarding or PermitOpen forbids it`;
      return connectFailure("unreachable", message, true);
    }
    case "gone":
      return connectionClosedFailure(target, connectPhaseOf(log), lastLine, refusalBannerOf(log));
  }
}

/**
 * Connects again to learn the host's key. `ssh` reveals an unknown key only to a KnownHostsCommand, so one is used to
 * print it.
 */
async function presentedKey(setting: OpensshLoginOptions): Promise<PublicKey | undefined> {
  const listener = `KnownHostsCommand=/bin/sh -c "echo presented $0 >&2" %K`;
  const { log } = await runLogin(["-N", "-o", listener, ...setting.words], setting.timeoutMs);
  const [, base64] = /^presented ([A-Za-z0-9+/=]{20,})$/m.exec(log) ?? [];
  return base64 === undefined ? undefined : readPublicKey(base64);
}
