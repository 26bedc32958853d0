import type { PathFact } from "../../model/node/node-facts.ts";
import type { CompareContext, DeclaredResource, ResourceFinding } from "../contract.ts";
import { declaredPath, isDeclaredPresent } from "../paths/declared-path.ts";
import { declaredModeOf } from "../paths/filled-directory.ts";
import type { ReasonDoc } from "../resource-docs.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

type Found = NonNullable<PathFact["found"]>;

export const READABLE = "readable-by-others";
const GROUP_READS = 0o040;
const OTHERS_READ = 0o004;
/** The placeholder mode of a file whose existence a plan only assumes. */
const UNKNOWN_MODE = "7777";

export const SECRET_MODE_REASONS: readonly ReasonDoc[] = [
  {
    codes: [READABLE],
    severity: "error",
    means:
      "other accounts could read the secret; state the file's mode in a `file` resource without content, such as 0600, or the current mode to accept that. A role that is already applied only gets a warning until it changes",
  },
];

/**
 * Refuses to put a secret into a file that other accounts can read, unless a role declares the file's mode. `isInPlace`
 * returns whether the file already has the line or block, with any value.
 */
export function withSecretMode(
  finding: ResourceFinding | null,
  resource: DeclaredResource,
  { found, isInPlace }: { readonly found: Found | null; readonly isInPlace: () => boolean },
  context: CompareContext,
): ResourceFinding | null {
  if (resource.marked === undefined || !isDeclaredPresent(resource) || finding?.verb === "noop") return finding;

  const path = declaredPath(resource) ?? "";
  const stated = (context.everyResource ?? context.siblings)
    .flatMap((resource) => declaredModeOf(resource, path) ?? [])
    .at(-1);
  // The stated mode may be set by a later step, and an earlier edit of this apply may create the file as 0644.
  const mode = stated ?? (found === null ? "0600" : undefined);
  if (mode !== undefined) return finding && { ...finding, params: { ...finding.params, mode } };
  if (found === null || !isReadableByOthers(found)) return finding;

  const reasons = [READABLE, `mode ${found.mode}`];
  if (!(context.isApplied ?? isInPlace())) return unsatisfiableFinding(READABLE, `mode ${found.mode}`);
  return finding ?? { verb: "noop", severity: "warn", reasons, params: {} };
}

/** Returns the file's mode without the group and world read bits that the finding's mode lacks. */
export function narrowedMode(mode: string, { params }: ResourceFinding): string {
  if (typeof params.mode !== "string") return mode;
  const denied = (GROUP_READS | OTHERS_READ) & ~Number.parseInt(params.mode, 8);
  return (Number.parseInt(mode, 8) & ~denied).toString(8).padStart(4, "0");
}

/**
 * Returns whether other accounts can read a file. Root's group and the owner's own group count as private, unless there
 * is an ACL.
 */
export function isReadableByOthers({ mode, owner, group, acl }: Found): boolean {
  const bits = mode === UNKNOWN_MODE ? 0 : Number.parseInt(mode, 8);
  const isShared = acl !== undefined || (group !== "root" && group !== owner);
  return (bits & OTHERS_READ) !== 0 || ((bits & GROUP_READS) !== 0 && isShared);
}
