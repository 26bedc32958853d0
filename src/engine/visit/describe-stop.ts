import { abbreviateList } from "../../kit/text.ts";
import { itemName } from "../../model/node/resource-name.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { revokesAccess } from "../../plan/isolation/revokes-access.ts";

/** The errors that a person usually clears on the node, while the role stays as it is. */
const CURED_ON_NODE: ReadonlySet<string> = new Set([
  "broken-markers",
  "directory-in-the-way",
  "engine-stopped",
  "engine-unreachable",
  "file-in-the-way",
  "file-missing",
  "lineage-damaged",
  "link-in-the-way",
  "local-files",
  "manager-unreachable",
  "not-empty",
  "package-held",
  "parent-missing",
  "readable-by-others",
  "special-in-the-way",
  "unit-masked",
  "unsafe-path",
]);

/** Returns the reason of an error if its cure is on the node. */
export function nodeErrorOf({ finding }: DriftEntry): string | undefined {
  const [reason = ""] = finding.reasons;
  return finding.severity === "error" && CURED_ON_NODE.has(reason) ? reason : undefined;
}

/** Names the changes that an error keeps from running, or returns an empty string if there are none. */
export function describeStoppedChanges(stopped: readonly DriftEntry[]): string {
  const others = stopped.filter((entry) => !revokesAccess(entry));
  const list = others.length === 0 ? "" : `not run because of it: ${abbreviateList(namesOf(others))}`;
  return [describeStoppedRevocations(stopped), list].filter((part) => part !== "").join("; ");
}

/** The list is never abbreviated, because each name may be someone who still has access. */
export function describeStoppedRevocations(stopped: readonly DriftEntry[]): string {
  const names = namesOf(stopped.filter(revokesAccess));
  return names.length === 0 ? "" : `not run, so no access was revoked by: ${names.join(", ")}`;
}

function namesOf(entries: readonly DriftEntry[]): readonly string[] {
  return entries.map(({ item }) => itemName(item));
}
