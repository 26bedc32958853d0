import type { NodeTarget } from "../../../model/node/node.ts";
import { quote } from "../../../shell/text.ts";

/** An account that exists, such as `deploy`, may serve an application, and must not gain root by the way. */
const ACCOUNT = "rollcall";

/**
 * Renders the command that gives rollcall an account of its own, for a machine on which sudo asks for a password. `keys`
 * are lines of authorized_keys without a comment.
 */
export function createAccountHint(target: NodeTarget, keys: readonly string[]): string {
  const ssh = `~${ACCOUNT}/.ssh`;
  const script = [
    `useradd -m -s /bin/sh -p \\* ${ACCOUNT}`,
    `mkdir -m 700 ${ssh}`,
    // Without a key file, rollcall uses the agent's keys, and this account accepts the one that it has logged in with.
    ...(keys.length === 0 ? [`cp ~${target.user}/.ssh/authorized_keys ${ssh}`] : []),
    ...keys.map((key) => `echo ${key} >>${ssh}/authorized_keys`),
    `chmod 600 ${ssh}/authorized_keys`,
    `chown -R ${ACCOUNT}: ${ssh}`,
    `echo ${ACCOUNT} ALL=\\(ALL\\) NOPASSWD:ALL >/etc/sudoers.d/${ACCOUNT}`,
    `chmod 440 /etc/sudoers.d/${ACCOUNT}`,
  ].join(" && ");

  const jumps = jumpsOf(target).map(({ user, address, port }) => `${user}@${address}:${port}`);
  const options = [
    ...(target.port === 22 ? [] : ["-p", String(target.port)]),
    ...(jumps.length === 0 ? [] : ["-J", quote(jumps.join(","))]),
  ];
  const login = ["ssh -t", ...options, quote(`${target.user}@${target.address}`)].join(" ");

  return [
    `Nothing was written. This creates the account ${ACCOUNT}, and asks for the password once:`,
    `  ${login} "sudo sh -c '${script}'"`,
    `  Then import again with --user ${ACCOUNT}.`,
  ].join("\n");
}

function jumpsOf({ jump }: NodeTarget): readonly NodeTarget[] {
  return jump === null ? [] : [...jumpsOf(jump), jump];
}
