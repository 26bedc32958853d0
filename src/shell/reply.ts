import type { NodeTarget } from "../model/node/node.ts";
import type { OutcomeCode } from "../model/node/node-outcome.ts";
import { type Frame, GREETING } from "./framing.ts";
import { textOf } from "./text.ts";

/** All that came of sending one script to a node. */
export interface Reply {
  /**
   * `complete`: the end mark was read · `exited`: the channel was closed in order without one · `lost`: the link went
   * away · `silent`: nothing came for too long, and the link was given up · `late`: it was still answering when its time was
   * over · `overflow`: more came than was asked for.
   */
  readonly end: "complete" | "exited" | "lost" | "silent" | "late" | "overflow";
  readonly frame: Frame;
  /** How the remote process ended; null when nobody said so. A null code is never 0. */
  readonly exit: { readonly code: number | null; readonly signal: string | null } | null;
  /** Latin-1, the beginning and the end of it when it was long. */
  readonly stderr: string;
}

export interface ReplyFailure {
  readonly outcome: OutcomeCode;
  /** One line: what happened and what to do next. */
  readonly message: string;
  readonly isLate?: boolean;
}

/** What is sent as the command: as little as possible, because it is the account's login shell that reads it. */
export function loginCommand(become: NodeTarget["become"]): string {
  return `echo ${GREETING}; exec ${become === "sudo" ? "sudo -n -- " : ""}/bin/sh -s`;
}

/**
 * Why a reply is no answer; undefined when it is one. Told from its shape (DESIGN §7): which marks came, how the process
 * ended, never from what a program said in English. `changing`: the script was to change the node.
 */
export function replyFailure(reply: Reply, become: NodeTarget["become"], changing: boolean): ReplyFailure | undefined {
  if (reply.frame.status !== null) return undefined;
  const consequence = changing
    ? "; the result is unknown: run apply again, which reads it from the node"
    : "; run rollcall check again";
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
        message: `its script ended early, ${ending(reply)}${lastWords(reply)}${consequence}`,
      };
  }
}

/** Nothing of the script ran, so that nothing was done. */
function notBegun(reply: Reply, become: NodeTarget["become"]): ReplyFailure {
  const code = reply.exit?.code ?? null;
  if (!reply.frame.greeted) {
    const message = `the account's login shell does not run commands (${ending(reply)}${lastWords(reply)}); ${knownAdvice(reply) ?? "give it one such as /bin/sh, and no forced command"}`;
    return { outcome: "unsupported-node", message };
  }
  if (become === "sudo" && code === 1) {
    const message = `sudo -n was refused${lastWords(reply)}; ${knownAdvice(reply) ?? "the account needs NOPASSWD for /bin/sh in sudoers, or become: none with a user that is root"}`;
    return { outcome: "sudo-refused", message };
  }
  const program = become === "sudo" ? "sudo or /bin/sh" : "/bin/sh";
  const trouble = code === 126 || code === 127 ? "cannot be run" : "did not run the script";
  return { outcome: "unsupported-node", message: `${program} ${trouble} (${ending(reply)}${lastWords(reply)})` };
}

/** These messages only choose the advice. The outcome never depends on them. */
function knownAdvice({ stderr }: Reply): string | undefined {
  if (/must have a tty/.test(stderr)) return "add Defaults:USER !requiretty to sudoers";
  if (/password (has|is) expired|password change required/i.test(stderr))
    return 'its password has expired; renew it, or run on the node: chage -d "$(date +%F)" -M -1 USER';
  return undefined;
}

function ending(reply: Reply): string {
  if (reply.exit === null) return "without an exit status";
  const { code, signal } = reply.exit;
  return code === null ? `ended by ${signal ?? "an unnamed signal"}` : `exit status ${code}`;
}

/** The last thing it said on stderr, fit for one line: `: words`, or nothing. */
export function lastWords(reply: Reply): string {
  const lines = textOf(reply.stderr).split(/[\r\n]+/);
  const last = lines.map((line) => line.replace(/\p{Cc}/gu, "").trim()).findLast((line) => line !== "");
  return last === undefined ? "" : `: ${last.slice(0, 200)}`;
}
