import { directoryOf } from "../../kit/paths.ts";
import type { NodeFacts, PathFact } from "../../model/node/node-facts.ts";
import type { CompareContext, Finding } from "../contract.ts";
import { unsatisfiable } from "../unsatisfiable.ts";

/** What the types that own a path have in common (host-state §3): who owns it, its mode, and what stands in its way. */
export interface OwnedPath {
  readonly path: string;
  readonly mode: string;
  readonly owner: string;
  readonly group: string;
}

type Found = NonNullable<PathFact["found"]>;

export function standsAt(path: string, facts: NodeFacts): boolean {
  return (facts.paths.get(path)?.found ?? null) !== null;
}

/** What is removed must be a file, or a link to something: never what holds or is something else. */
export function fileToRemove(found: PathFact["found"]): Finding | null {
  if (found === null) return null;
  if (found.type === "directory") return unsatisfiable("directory-in-the-way");
  if (found.type === "other") return unsatisfiable("special-in-the-way");
  return { verb: "remove", severity: "drift", reasons: [found.type === "link" ? "link" : "exists"], params: {} };
}

/** Nothing is there: can something be put there? */
export function missingDirectory(path: string, facts: NodeFacts, context: CompareContext): Finding | null {
  const directory = facts.paths.get(directoryOf(path));
  if (directory === undefined || context.earlierDrift) return null;
  if (directory.found === null) return unsatisfiable("parent-missing");
  // A link may lead to a folder; that is seen when something is put there.
  return directory.found.type === "file" || directory.found.type === "other" ? unsatisfiable("parent-missing") : null;
}

/** Never written through, and never replaced unasked: /etc/resolv.conf, a masked unit (pitfalls 10, 31). */
export function notRegular(found: Found): Finding | null {
  if (found.type === "link") return unsatisfiable("link-in-the-way");
  if (found.type === "directory") return unsatisfiable("directory-in-the-way");
  return found.type === "other" ? unsatisfiable("special-in-the-way") : null;
}

/** `owner`, `group`, `mode`, `acl`: those that differ. */
export function differingAttributes(spec: OwnedPath, found: Found): readonly string[] {
  return [
    ...(sameAccount(spec.owner, found.owner, found.uid) ? [] : ["owner"]),
    ...(sameAccount(spec.group, found.group, found.gid) ? [] : ["group"]),
    ...(spec.mode === found.mode ? [] : ["mode"]),
    ...(isModeTrue(spec.mode, found.acl) ? [] : ["acl"]),
  ];
}

/** False where an ACL lets others do more than the declared mode does, or the owning group less; also where nobody can read it. */
function isModeTrue(mode: string, acl: readonly string[] | undefined): boolean {
  if (acl === undefined) return true;
  const [group = 0, others = 0] = mode.slice(-2).split("").map(Number);
  return (
    acl.length > 0 &&
    acl.every((entry) => {
      // The mode's group bits bound all of them.
      const given = [...entry.slice(-3)].reduce((bits, letter) => bits * 2 + (letter === "-" ? 0 : 1), 0) & group;
      return entry.startsWith("group::") ? given === group : (given & ~others) === 0;
    })
  );
}

/** One item for owner, group and mode: chown carries the mode, which it may clear (DESIGN §3.2). */
export function attributeFinding(spec: OwnedPath, found: Found): Finding | null {
  const reasons = differingAttributes(spec, found);
  if (reasons.length === 0) return null;
  const { owner, group, mode } = spec;
  if (reasons.some((reason) => reason === "owner" || reason === "group")) {
    return { verb: "chown", severity: "drift", reasons, params: { owner, group, mode } };
  }
  return { verb: "chmod", severity: "drift", reasons, params: { mode } };
}

/** Declared by name, or by number where a number is what is meant. */
function sameAccount(declared: string, name: string, number: number | undefined): boolean {
  return declared === name || (number !== undefined && declared === String(number));
}

/** Attributes of which only the stated ones are managed. */
export interface StatedAttributes {
  readonly mode?: string | undefined;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
}

export function differingStated(stated: StatedAttributes, found: Found): readonly string[] {
  const { mode = found.mode, owner = found.owner, group = found.group } = stated;
  return differingAttributes({ path: "", mode, owner, group }, found).filter((reason) => reason !== "acl");
}

/** Fills in root as owner and group, and the given mode. */
export function withAttributeDefaults<R extends StatedAttributes>(spec: R, mode: string): R & Omit<OwnedPath, "path"> {
  return { ...spec, mode: spec.mode ?? mode, owner: spec.owner ?? "root", group: spec.group ?? "root" };
}
