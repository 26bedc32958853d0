import type { FileTrustCode } from "../../model/document/trust-change.ts";
import { resourceType } from "../../resources/index.ts";
import { trustCodeOf } from "../../resources/paths/trust-paths.ts";
import type { DriftEntry } from "../drift/drift.ts";

/** The files that name who may log in or act as root. */
const GRANTING_FILES: ReadonlySet<FileTrustCode | null> = new Set(["sudo", "ssh-keys", "polkit"] as const);

/**
 * Returns whether acting on a difference may take access away from someone. The old content of a file is unknown, so any
 * change of one that grants access counts.
 */
export function revokesAccess({ resource, finding, item, release }: DriftEntry): boolean {
  if (release?.isWithdrawal) return true;
  if (finding.verb === "noop" || item.observed === null) return false;
  const { access, provides, writes } = resourceType(resource.spec.type);
  if (provides?.kind !== "account" && provides?.kind !== "group")
    return writes(resource).some(({ path }) => GRANTING_FILES.has(trustCodeOf(path)));
  if (finding.verb === "remove" || finding.reasons.includes("shell")) return true;
  const declared = access?.grants(resource.spec) ?? [];
  const present = access?.grants({ ...resource.spec, ...item.observed }) ?? [];
  return present.some((grant) => !declared.includes(grant) && access?.revokes(resource.spec, grant));
}
