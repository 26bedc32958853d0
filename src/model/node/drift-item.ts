import * as z from "zod";
import { RESOURCE_TYPES } from "./resource-types.ts";

/** host-state §4: the closed verb set. `noop` carries what cannot be acted on, with the reason. */
export const VERBS = [
  "install",
  "upgrade",
  "remove",
  "write",
  "chmod",
  "chown",
  "start",
  "stop",
  "enable",
  "disable",
  "run",
  "noop",
] as const;
export type Verb = (typeof VERBS)[number];

export { RESOURCE_TYPES };
export type ResourceTypeName = (typeof RESOURCE_TYPES)[number];

/**
 * The published schemas accept any type name, so a new resource type changes none of them. A build that reads a name which it does not
 * know treats the document as one from a newer build.
 */
export const storedTypeName = z
  .string()
  .regex(/^[a-z][a-z0-9_]*$/)
  .pipe(z.enum(RESOURCE_TYPES));

export const SEVERITIES = ["drift", "warn", "error"] as const;
export type Severity = (typeof SEVERITIES)[number];

/**
 * One difference between a declared resource and what the node answered: the unit of currency between check and apply
 * (host-state §4, `schemas/drift-item.v1.json`). Parcels and agents have types of their own, which `schemas/drift-item.v2.json` adds.
 */
export const driftItemSchema = z.looseObject({
  host: z.string(),
  role: z.string(),
  resource: z.looseObject({ type: storedTypeName, id: z.string() }),
  declared: z.unknown().refine((value) => value !== undefined),
  observed: z.unknown().refine((value) => value !== undefined),
  action_to_apply: z.looseObject({ verb: z.enum(VERBS), params: z.record(z.string(), z.unknown()).optional() }),
  severity: z.enum(SEVERITIES),
  idempotent: z.boolean().optional(),
  code: z.string().optional(),
  discovered_at: z.iso.datetime({ offset: true }).optional(),
});

export interface DriftItem {
  readonly host: string;
  readonly role: string;
  readonly resource: { readonly type: ResourceTypeName; readonly id: string };
  /** The declared record with its defaults filled in, shaped as in host-state §2. */
  readonly declared: Readonly<Record<string, unknown>>;
  /** The observed-state record of host-state §3, or null when the resource is absent on the node. */
  readonly observed: Readonly<Record<string, unknown>> | null;
  readonly action_to_apply: { readonly verb: Verb; readonly params: Readonly<Record<string, unknown>> };
  readonly severity: Severity;
  readonly idempotent: boolean;
  /** What the unit's kind calls it: `missing-session` of an agent. */
  readonly code?: string;
  /** RFC 3339, UTC. */
  readonly discovered_at: string;
}
