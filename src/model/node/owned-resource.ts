import * as z from "zod";
import { name, unitIdSchema } from "../scalar.ts";
import { type ResourceTypeName, storedTypeName } from "./drift-item.ts";

export const ON_RELEASE = ["keep", "remove"] as const;
export type OnRelease = (typeof ON_RELEASE)[number];

/**
 * An entry in a node's list of resources that rollcall created. It has no content or secrets, only what is needed to
 * remove the resource once it is no longer declared.
 */
export interface OwnedResource {
  readonly role: string;
  readonly type: ResourceTypeName;
  readonly id: string;
  /** The manifest fields that declare the resource absent, or null if it cannot be removed. */
  readonly removal: Readonly<Record<string, string>> | null;
  /**
   * Whether to keep or remove the resource once it is undeclared. It is stored because the role may be deleted by then.
   */
  readonly on_release: OnRelease;
  /** Set if the stored entry has no `on_release`. It counts as `keep`, unless a converter knows better. */
  readonly unresolved?: true;
}

/**
 * A node's list of managed resources. It is untrusted, so validate `removal` with the type's schema before acting on
 * it.
 */
export interface OwnedFact {
  readonly resources: readonly OwnedResource[];
  /** The number of invalid lines that were ignored. */
  readonly rejected: number;
}

/** An update to a node's list of managed resources, with one version for before the steps and one for after. */
export interface OwnedChange {
  /** Set if the file has lines that this build cannot parse, so that it is backed up before it is rewritten. */
  readonly hasUnreadable?: true;
  /** The list written before the first step, so that an interrupted run leaves no unrecorded resource behind. */
  readonly before: readonly OwnedResource[];
  readonly after: readonly {
    readonly resource: OwnedResource;
    /** Keeps the entry only if the given step was done, or was not done. Null keeps it unconditionally. */
    readonly only: { readonly step: number; readonly done: boolean } | null;
  }[];
}

/** The maximum number of entries read from a node's list of managed resources, far above any real need. */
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

export interface ResourceOnNode {
  readonly node: string;
  readonly resource: string;
}
