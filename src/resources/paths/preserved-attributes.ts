import * as z from "zod";
import type { PathFact } from "../../model/node/node-facts.ts";
import type { ResourceProblem, ResourceSpec } from "../contract.ts";
import { declaredAttributes } from "./declared-path.ts";
import { resourceError } from "./path-problems.ts";

export const ATTRIBUTES = ["owner", "group", "mode"] as const;

export type FileAttribute = (typeof ATTRIBUTES)[number];

/** A declaration that may leave some attributes of an existing path as they are. */
export interface PreservingSpec extends Readonly<Partial<Record<FileAttribute, string | undefined>>> {
  readonly preserve?: readonly FileAttribute[] | undefined;
  readonly derived?: unknown;
}

/** The schema of `preserve`. The result is sorted, and an empty list is dropped, so that neither changes a digest. */
export const preserveSchema = z
  .array(z.enum(ATTRIBUTES, { error: "must be owner, group or mode" }))
  .transform((listed) =>
    listed.length === 0 ? undefined : ATTRIBUTES.filter((attribute) => listed.includes(attribute)),
  )
  .optional()
  .describe(
    "Which of `owner`, `group` and `mode` an existing path keeps, such as `[owner, group, mode]`. They are never drift. Their stated values, or the defaults, apply only when the path is created.",
  );

/** Returns the attributes that a resource of any type preserves. */
export function preservedAttributes(spec: ResourceSpec): readonly FileAttribute[] {
  return declaredAttributes(spec).preserve ?? [];
}

/** Adds to what a declaration preserves. {@link withWrittenPreserve} undoes that. */
export function withImpliedPreserve(
  spec: ResourceSpec,
  implied: readonly FileAttribute[],
): ResourceSpec & PreservingSpec {
  const written = preservedAttributes(spec);
  const preserve = ATTRIBUTES.filter((key) => written.includes(key) || implied.includes(key));
  return { ...spec, preserve, derived: { ...(spec.derived as object), writtenSpec: spec } };
}

/** Returns a declaration as its role has written it, which is what digests and conflicts are about. */
export function withWrittenPreserve(spec: ResourceSpec): ResourceSpec & PreservingSpec {
  const { writtenSpec } = (spec.derived ?? {}) as { readonly writtenSpec?: ResourceSpec & PreservingSpec };
  return writtenSpec === undefined ? spec : { ...spec, preserve: writtenSpec.preserve, derived: writtenSpec.derived };
}

/** Returns the declaration without the attributes that only apply to a new path. */
export function withoutPreserved<R extends PreservingSpec>(spec: R): R {
  return { ...spec, ...Object.fromEntries((spec.preserve ?? []).map((key) => [key, undefined])) };
}

/** Returns the declaration with its preserved attributes taken from the node, if the path exists as that kind. */
export function withPreserved<R extends PreservingSpec>(
  spec: R,
  found: PathFact["found"] | undefined,
  kind: "file" | "directory",
): R {
  if (spec.preserve === undefined || found?.type !== kind) return spec;
  const result = { ...spec, ...Object.fromEntries(spec.preserve.map((key) => [key, found[key]])) };
  const changesHands =
    ![found.owner, String(found.uid)].includes(result.owner ?? found.owner) ||
    ![found.group, String(found.gid)].includes(result.group ?? found.group);
  // As chown does, a new owner clears set-id bits. Otherwise the old owner could obtain a setuid file of the new one.
  return kind === "file" && changesHands && spec.preserve.includes("mode")
    ? { ...result, mode: withoutSetIdBits(found.mode) }
    : result;
}

function withoutSetIdBits(mode: string): string {
  return (Number.parseInt(mode, 8) & ~0o6000).toString(8).padStart(4, "0");
}

export function describePreserved({ preserve }: PreservingSpec): string {
  return preserve === undefined ? "" : `if it exists, it keeps its ${preserve.join(", ")}`;
}

/** Rejects a stated value for a preserved attribute, in a form of a resource that has no use for a value at creation. */
export function statedAndPreservedProblems(spec: PreservingSpec, form: string): readonly ResourceProblem[] {
  return (spec.preserve ?? [])
    .filter((key) => spec[key] !== undefined)
    .map((key) =>
      resourceError(
        "invalid-value",
        "preserve",
        `${form} cannot both set and preserve its ${key}`,
        `remove ${key} from preserve, or remove the key ${key}`,
      ),
    );
}
