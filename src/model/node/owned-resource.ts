import * as z from "zod";
import { name, unitIdSchema } from "../scalar.ts";
import { type ResourceTypeName, storedTypeName } from "./drift-item.ts";

export const ON_RELEASE = ["keep", "remove"] as const;
export type OnRelease = (typeof ON_RELEASE)[number];

/**
 * One resource that rollcall created on a node, as the node's own record has it (DESIGN §3.2: what leaves desired
 * state is released). It holds no content and no secret, only what taking the resource away would need.
 */
export interface OwnedResource {
  readonly role: string;
  readonly type: ResourceTypeName;
  readonly id: string;
  /** The rest of the record that says it is gone, as a manifest would write it; null: it cannot be taken away. */
  readonly removal: Readonly<Record<string, string>> | null;
  /** What becomes of it when it leaves desired state, as its role said at the last visit: by then the role may be gone. */
  readonly on_release: OnRelease;
  /** The first release wrote this entry, without `on_release`. It reads as `keep` until {@link withOnRelease} has resolved it. */
  readonly unresolved?: true;
}

/** Gives each entry of the first release the `on_release` of its role. The next change on the node stores the result. */
export function withOnRelease(owned: OwnedFact, onReleaseOf: (role: string) => OnRelease): OwnedFact {
  if (!owned.resources.some(({ unresolved }) => unresolved)) return owned;
  const resources = owned.resources.map(({ unresolved, ...entry }) =>
    unresolved ? { ...entry, on_release: onReleaseOf(entry.role) } : entry,
  );
  return { ...owned, resources };
}

/** What a node's record says. It comes from a node: whoever acts on it reads `removal` with the type's own schema first. */
export interface OwnedFact {
  readonly resources: readonly OwnedResource[];
  /** Lines that are no entry of ours and are not believed. */
  readonly rejected: number;
}

/** What a run makes of the record: a list before its first step and one after its last. */
export interface OwnedChange {
  /** The file has lines that this build cannot use, so it is saved before it is rewritten. */
  readonly hasUnreadable?: true;
  /** On the disk before anything is done, so that a run that is cut off leaves nothing behind that is not recorded. */
  readonly before: readonly OwnedResource[];
  readonly after: readonly {
    readonly resource: OwnedResource;
    /** Kept in the record only if that step of the run was done, or only if it was not; null: always. */
    readonly only: { readonly step: number; readonly done: boolean } | null;
  }[];
}

/** More than any node has; what a node sends beyond it is not read. */
export const OWNED_LIMIT = 10_000;

export const ownedResourceSchema = z
  .strictObject({
    role: z.union([name, unitIdSchema]),
    type: storedTypeName,
    id: z
      .string()
      .max(4200)
      .regex(/^[^\p{Cc}]+$/u),
    removal: z.record(z.string().max(64), z.string().max(4200)).nullable(),
    on_release: z.enum(ON_RELEASE).optional(),
  })
  .transform(
    ({ on_release, ...entry }): OwnedResource =>
      on_release === undefined ? { ...entry, on_release: "keep", unresolved: true } : { ...entry, on_release },
  );
