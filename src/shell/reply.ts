import { formatCommand } from "../model/next-step.ts";
import type { NodeTarget } from "../model/node/node.ts";
import type { OutcomeCode } from "../model/node/node-outcome.ts";
import { type Frame, LOGIN_SHELL_MARKER } from "./framing.ts";
import { latin1ToText } from "./text.ts";

/** The result of sending one script to a node. */
export interface ScriptReply {
  /**
   * How the reply ended: with its end mark (`complete`), with the channel closing before it (`exited`), with a dropped
   * connection (`lost`), with no output for too long (`silent`), at the deadline (`late`), or with too much output
   * (`overflow`).
   */
  readonly end: "complete" | "exited" | "lost" | "silent" | "late" | "overflow";
  readonly frame: Frame;
  /** How the remote process ended, or null if that is unknown. A null `code` never means success. */
  readonly exit: { readonly code: number | null; readonly signal: string | null } | null;
  /** The script's stderr as Latin-1. Long output is cut to its beginning and end. */
  readonly stderr: string;
}

export interface ReplyFailure {
  readonly outcome: OutcomeCode;
  /** A one-line message that says what happened and what to do next. */
  readonly message: string;
  readonly isLate?: boolean;
}

/**
 * Returns the SSH command that starts the script's shell. It is minimal, because the account's login shell interprets
 * it.
 */
export function loginCommand(become: NodeTarget["become"]): string {
  return `echo ${LOGIN_SHELL_MARKER}; exec ${become === "sudo" ? "sudo -n -- " : ""}/bin/sh -s`;
}

/**
 * Returns why a reply is incomplete, or undefined if it is complete. This relies on the marks and the exit status,
 * never on error text. `changing` is true if the script changes the node.
 */
export function replyFailure(
  reply: ScriptReply,
  become: NodeTarget["become"],
  changing: boolean,
): ReplyFailure | undefined {
  if (reply.frame.status !== null) return undefined;

  const consequence = changing
    ? "; the next reconcile or apply reads the result from the node"
    : `; run ${formatCommand("check")} again`;
  switch (reply.end) {
    case "overflow":
      return { outcome: "unknown", message: `the node sent more output than the limit allows${consequence}` };
    case "silent":
      return { outcome: changing ? "unknown" : "timed-out", message: `the node stopped answering${consequence}` };
    case "late":
      return changing
        ? {
            outcome: "in-work",
            isLate: true,
            message: "still running after visit_timeout; the next run reads the result",
          }
        : { outcome: "timed-out", isLate: true, message: "its answer took too long; the next run asks again" };
    case "lost":
      return { outcome: "unknown", message: `the connection was lost before the answer was complete${consequence}` };
    default:
      if (!reply.frame.begun) return notBegun(reply, become);
      return {
        outcome: "unknown",
        message: `its script ended early, ${ending(reply)}${lastStderrLine(reply)}${consequence}`,
      };
  }
}

/** Explains a reply whose script never started, and so changed nothing. */
function notBegun(reply: ScriptReply, become: NodeTarget["become"]): ReplyFailure {
  const code = reply.exit?.code ?? null;
  if (!reply.frame.greeted) {
    const message = `the account's login shell does not run commands (${ending(reply)}${lastStderrLine(reply)}); ${knownAdvice(reply) ?? "give it one such as /bin/sh, and no forced command"}`;
    return { outcome: "unsupported-node", message };
  }

  if (become === "sudo" && code === 1) {
    const message = `sudo -n was refused${lastStderrLine(reply)}; ${knownAdvice(reply) ?? "the account needs NOPASSWD for /bin/sh in sudoers, or become: none with a user that is root"}`;
    return { outcome: "sudo-refused", message };
  }

  const program = become === "sudo" ? "sudo or /bin/sh" : "/bin/sh";
  const problem = code === 126 || code === 127 ? "cannot be run" : "did not run the script";
  return { outcome: "unsupported-node", message: `${program} ${problem} (${ending(reply)}${lastStderrLine(reply)})` };
}

/** Returns advice for well-known error messages. They affect only the advice, never the outcome code. */
function knownAdvice({ stderr }: ScriptReply): string | undefined {
  if (/must have a tty/.test(stderr)) return "add Defaults:USER !requiretty to sudoers";
  if (/password (has|is) expired|password change required/i.test(stderr))
    return 'its password has expired; renew it, or run on the node: chage -d "$(date +%F)" -M -1 USER';
  return undefined;
}

function ending(reply: ScriptReply): string {
  if (reply.exit === null) return "without an exit status";
  const { code, signal } = reply.exit;
  return code === null ? `ended by ${signal ?? "an unnamed signal"}` : `exit status ${code}`;
}

/** Returns the last line of stderr as a message suffix, `: text`, or an empty string. */
export function lastStderrLine(reply: ScriptReply): string {
  const lines = latin1ToText(reply.stderr).split(/[\r\n]+/);
  const last = lines.map((line) => line.replace(/\p{Cc}/gu, "").trim()).findLast((line) => line !== "");
  return last === undefined ? "" : `: ${last.slice(0, 200)}`;
}
