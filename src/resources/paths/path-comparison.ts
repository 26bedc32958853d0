import { directoryOf } from "../../kit/paths.ts";
import type { NodeFacts, PathFact } from "../../model/node/node-facts.ts";
import type { CompareContext, ResourceFinding } from "../contract.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { omittedAttributes } from "./omitted-attributes.ts";
import type { PreservingSpec } from "./preserved-attributes.ts";

/** A path with its declared mode, owner and group. */
export interface OwnedPath {
  readonly path: string;
  readonly mode: string;
  readonly owner: string;
  readonly group: string;
}

type Found = NonNullable<PathFact["found"]>;

export function pathExistsOnNode(path: string, facts: NodeFacts): boolean {
  return (facts.paths.get(path)?.found ?? null) !== null;
}

/** Compares a file that should be absent. Only a regular file or a link is removed, and anything else is an error. */
export function compareAbsentFile(found: PathFact["found"]): ResourceFinding | null {
  if (found === null) return null;
  if (found.type === "directory") return unsatisfiableFinding("directory-in-the-way");
  if (found.type === "other") return unsatisfiableFinding("special-in-the-way");
  return { verb: "remove", severity: "drift", reasons: [found.type === "link" ? "link" : "exists"], params: {} };
}

/**
 * Returns an error finding if a path's parent directory is missing and no earlier resource may create it, and otherwise
 * null.
 */
export function missingParentFinding(path: string, facts: NodeFacts, context: CompareContext): ResourceFinding | null {
  const directory = facts.paths.get(directoryOf(path));
  if (directory === undefined || context.earlierDrift) return null;
  if (directory.found === null) return unsatisfiableFinding("parent-missing");
  // A link may point to a directory, which is checked when the file is written.
  return directory.found.type === "file" || directory.found.type === "other"
    ? unsatisfiableFinding("parent-missing")
    : null;
}

/**
 * Returns an error finding if a path is not a regular file. Links such as /etc/resolv.conf or a masked unit are never
 * followed or replaced.
 */
export function nonRegularFileFinding(found: Found): ResourceFinding | null {
  if (found.type === "link") return unsatisfiableFinding("link-in-the-way");
  if (found.type === "directory") return unsatisfiableFinding("directory-in-the-way");
  return found.type === "other" ? unsatisfiableFinding("special-in-the-way") : null;
}

/** Returns which of `owner`, `group`, `mode` and `acl` differ from the declaration. */
export function differingAttributes(spec: OwnedPath & PreservingSpec, found: Found): readonly string[] {
  // An ACL refines the mode, so it is preserved with it.
  const keepsAcl = spec.preserve?.includes("mode") === true || omittedAttributes(spec).includes("mode");
  return [
    ...(sameAccount(spec.owner, found.owner, found.uid) ? [] : ["owner"]),
    ...(sameAccount(spec.group, found.group, found.gid) ? [] : ["group"]),
    ...(spec.mode === found.mode ? [] : ["mode"]),
    ...(keepsAcl || aclAgreesWithMode(spec.mode, found.acl) ? [] : ["acl"]),
  ];
}

/**
 * Returns whether a file's ACL agrees with the declared mode. It does not if it is unreadable, grants others more, or
 * grants the owning group less.
 */
function aclAgreesWithMode(mode: string, acl: readonly string[] | undefined): boolean {
  if (acl === undefined) return true;

  const [group = 0, others = 0] = mode.slice(-2).split("").map(Number);
  return (
    acl.length > 0 &&
    acl.every((entry) => {
      // The group bits of the mode are the ACL mask, which limits every entry.
      const given = [...entry.slice(-3)].reduce((bits, letter) => bits * 2 + (letter === "-" ? 0 : 1), 0) & group;
      return entry.startsWith("group::") ? given === group : (given & ~others) === 0;
    })
  );
}

/**
 * Returns one finding for all differences in owner, group and mode. `chown` includes the mode, because it may clear
 * set-id bits.
 */
export function attributeFinding(spec: OwnedPath, found: Found): ResourceFinding | null {
  const reasons = differingAttributes(spec, found);
  if (reasons.length === 0) return null;
  const { owner, group, mode } = spec;
  if (reasons.some((reason) => reason === "owner" || reason === "group")) {
    return { verb: "chown", severity: "drift", reasons, params: { owner, group, mode } };
  }
  return { verb: "chmod", severity: "drift", reasons, params: { mode } };
}

/** Returns whether a declared user or group, given by name or number, is the account that was found. */
function sameAccount(declared: string, name: string, number: number | undefined): boolean {
  return declared === name || (number !== undefined && declared === String(number));
}

/** Optional file attributes. Only those that are set are managed. */
export interface OptionalFileAttributes {
  readonly mode?: string | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
}

export function differingDeclaredAttributes(stated: OptionalFileAttributes, found: Found): readonly string[] {
  const { mode = found.mode, owner = found.owner, group = found.group } = stated;
  return differingAttributes({ path: "", mode, owner, group }, found).filter((reason) => reason !== "acl");
}

/** Fills in the default attributes: root as owner and group, and the given mode. */
export function withAttributeDefaults<R extends OptionalFileAttributes>(
  stated: R,
  mode: string,
): R & Omit<OwnedPath, "path"> {
  // Every comparison of a file comes here, and nearly all have their defaults already.
  if (stated.mode && stated.owner && stated.group) return stated as R & Omit<OwnedPath, "path">;
  return { ...stated, mode: stated.mode ?? mode, owner: stated.owner ?? "root", group: stated.group ?? "root" };
}
