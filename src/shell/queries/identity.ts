import { sha256Hex } from "../../kit/digest.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { parseAuthority, parseFence, READ_FENCE } from "../fence.ts";
import { newerNodeFormat, PRINT_FORMAT } from "../node-format.ts";
import { parseOutcome, runRecord } from "../outcome-file.ts";
import { describeNewerOwnedEntry, parseOwned } from "../owned-record.ts";
import { describeNewerPendingEntry, parsePending } from "../pending-record.ts";
import { latin1Bytes } from "../text.ts";
import { PRINT_UNDO_RECORDS, parseUndoRecords } from "../undo/undo-directory.ts";
import script from "./identity.sh";
import rpmReboot from "./rpm-reboot.sh";

/** The facts that are read from every node, regardless of its resources. */
export type IdentityFacts = Pick<
  NodeFacts,
  "identity" | "pending" | "fence" | "authority" | "busy" | "lastRun" | "undone" | "owned" | "newerState" | "unfinished"
>;

/** The names of the output sections of the identity query. */
const IDENTITY = "identity";
const PENDING = "pending";
/** The section with the owned resources and the last run's outcome, whose lines have distinct prefixes. */
const LEFT_BEHIND = "left-behind";

/**
 * Renders the query for a machine's identity and the state that earlier runs left on it. It uses shell builtins
 * wherever possible, to start few processes.
 */
export function renderIdentity(): string {
  return `${READ_FENCE}
rc_section ${IDENTITY}
${script}${rpmReboot}
rc_print_identity
${PRINT_FORMAT}
${PRINT_UNDO_RECORDS}
rc_section ${PENDING}
rc_print_pending
rc_section ${LEFT_BEHIND}
rc_print_stored`;
}

export function parseIdentity(sections: ReadonlyMap<string, string>): IdentityFacts {
  const lines = (sections.get(IDENTITY) ?? "").split("\n").slice(0, -1);
  const values = (key: string) =>
    lines.filter((line) => line.startsWith(`${key} `)).map((line) => line.slice(key.length + 1));
  const authority = parseAuthority(values("authority")[0] ?? "");
  const pending = (sections.get(PENDING) ?? "").split("\n");

  const leftBehind = (sections.get(LEFT_BEHIND) ?? "").split("\n").slice(0, -1);
  const owned = parseOwned(leftBehind, authority?.fleet);
  const unfinished = new Set(values("unfinished"));
  const newerState =
    newerNodeFormat(values("format")[0]) ??
    describeNewerPendingEntry(pending) ??
    (owned.rejected > 0 ? describeNewerOwnedEntry(leftBehind) : undefined);

  return {
    identity: {
      machineId: machineId(values("machine-id"), values("machine-id-rest")),
      bootId: values("boot")[0] ?? null,
      rebootRequired: lines.includes("reboot-required"),
      kernel: values("kernel")[0] ?? "",
      fetchesNothing: values("fetches-nothing")[0] ?? null,
      has: new Set((["dpkg", "rpm", "dnf5", "systemd"] as const).filter((program) => values("has").includes(program))),
    },
    fence: parseFence(values("fence")[0] ?? ""),
    authority,
    busy: lines.includes("busy"),
    undone: parseUndoRecords(values("undo")),
    pending: parsePending(pending),
    lastRun: runRecord(parseOutcome(sections.get(LEFT_BEHIND) ?? "")),
    owned,
    ...(newerState !== undefined && { newerState }),
    ...(unfinished.size > 0 && { unfinished }),
  };
}

/** Returns the SHA-256 of /etc/machine-id, reassembled from its complete lines and the text after the last newline. */
function machineId(lines: readonly string[], rest: readonly string[]): string | null {
  if (rest[0] === undefined) return null;
  return sha256Hex(latin1Bytes(lines.map((line) => `${line}\n`).join("") + rest[0]));
}
