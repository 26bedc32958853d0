import { plural } from "../../../kit/text.ts";
import type { TrustChange, TrustCode } from "../../../model/document/trust-change.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { DOWN_DAYS } from "../../../plan/status/down-verdict.ts";

const LABELS: Readonly<Record<TrustCode, string>> = {
  "host-key": "Host key",
  signer: "Signer",
  signatures: "Signatures",
  login: "Login",
  become: "Become",
  transport: "Transport",
  address: "Address",
  jump: "Jump host",
  "machine-id": "Machine id",
  adopt: "Taken over from another fleet",
  "fleet-id": "Fleet id",
  "fleet-home": "Fleet home",
  "observed-branch": "Observed branch",
  account: "Account",
  sudo: "Sudo rules",
  "ssh-keys": "SSH keys",
  sshd: "SSH settings",
  pam: "PAM",
  polkit: "Polkit rules",
  setuid: "Setuid or setgid",
  "package-source": "Package source or setting",
  "system-trust": "System trust",
  container: "Container",
  variable: "Access",
  drain: "Runs as root before approval",
  secret: "Secret",
  claim: "Claimed as applied",
  decline: "Declined",
  down: "Marked down",
  ignore: "Drift ignored",
  withdrawn: "Parcel withdrawn",
  setting: "Setting",
  backup: "Backups",
};

function labelOf({ code, from, to }: TrustChange): string {
  if (code === "down" && to === null) return "Marked up";
  return code === "address" && from === null ? "New node" : LABELS[code];
}

/** Formats a trust change in full, such as `Login web-01: deploy → root`. Several lines of a file get a line each. */
export function formatTrustChange(change: TrustChange): string {
  const { subject } = change;
  const about = [formatNodeNames(change.nodes, ALL), subject].filter((part) => part !== "").join(" ");
  const lines = changedLines(change);
  if (lines !== null) return [`${labelOf(change)} ${about}:`, ...lines].map(escapeUnprintable).join("\n");
  return escapeUnprintable(
    `${labelOf(change)}${about === "" ? "" : ` ${about}`}: ${describeValues(change, (text) => text)}`,
  );
}

function trustLine(change: TrustChange): string {
  const { nodes, subject } = change;
  const about = [formatNodeNames(nodes, ALL), subject].filter((part) => part !== "").map(markdownCode);
  const head = `- **${labelOf(change)}**${about.map((part) => ` ${part}`).join("")}:`;
  const lines = changedLines(change);
  if (lines === null) return `${head} ${describeValues(change, markdownCode)}`;
  // A code block would scroll sideways, and so hide the end of a long rule.
  const items = lines.map((line) => `  - ${line.startsWith("+") ? "adds" : "drops"} ${markdownCode(line.slice(2))}`);
  return [head, ...items].join("\n");
}

function describeValues({ code, from, to }: TrustChange, quote: (text: string) => string): string {
  if (code !== "down") return movement(from, to, quote);
  return to === null
    ? `its mark was ${quote(from ?? "")}`
    : `${movement(from, to, quote)}, for ${DOWN_DAYS} days at most`;
}

/** Returns the lines of a file or the uses of a secret that go and come, or null if the change fits on one line. */
function changedLines({ code, from, to, versions }: TrustChange): readonly string[] | null {
  if (code === "secret" && from !== null && to !== null && from !== to) {
    const [before = [], after = []] = [from, to].map((uses) => uses.split(/(?<=\)), /));
    const dropped = before.filter((use) => !after.includes(use)).map((use) => `- ${use}`);
    const added = after.filter((use) => !before.includes(use)).map((use) => `+ ${use}`);
    if (dropped.length + added.length > 0) return [...dropped, ...added];
  }

  if (versions === undefined || !`${from}${to}`.includes("\n")) return null;
  const marked = (sign: string, text: string | null): string[] =>
    text?.split("\n").map((line) => `${sign} ${line}`) ?? [];
  return [...marked("-", from), ...marked("+", to)];
}

/** Trust changes list every node, because an abbreviated name would not be reviewed. */
const ALL = Number.POSITIVE_INFINITY;

function movement(from: string | null, to: string | null, code: (text: string) => string): string {
  if (from === null) return to === null ? "" : code(to);
  // Both sides read the same if they describe something that is not shown, such as a script.
  if (from === to) return `${code(from)}, in a new version`;
  return to === null ? `${code(from)} no longer` : `${code(from)} → ${code(to)}`;
}

/**
 * The maximum number of characters for trust changes in the plan comment. A change that needs more is blocked as
 * unreviewable.
 */
const ROOM = 32_000;

/** Renders trust changes in full. `left` is the number that do not fit, which blocks the pull request. */
export function trustSection(trust: readonly TrustChange[]): {
  readonly lines: readonly string[];
  readonly left: number;
} {
  if (trust.length === 0) return { lines: [], left: 0 };

  const lines: string[] = [];
  let room = ROOM;
  for (const change of trust) {
    const line = trustLine(change);
    room -= line.length + 1;
    if (room < 0) break;
    lines.push(line);
  }

  const left = trust.length - lines.length;
  const rest = left === 0 ? [] : [`- … and **${plural(left, "more change")} that nobody can review here**`];
  return { lines: ["", "**Trust**", ...lines.flatMap((line) => line.split("\n")), ...rest], left };
}
