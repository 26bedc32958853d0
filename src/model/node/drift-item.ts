import * as z from "zod";
import { RESOURCE_TYPES } from "./resource-types.ts";

/** The actions that a drift item can call for. `noop` marks a difference that cannot be acted on. */
export const DRIFT_ACTIONS = [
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
export type DriftAction = (typeof DRIFT_ACTIONS)[number];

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
 * The schema of one difference between a declared resource and the node's state, published as
 * `schemas/drift-item.v1.json`. `schemas/drift-item.v2.json` adds the resource types of parcels and agents.
 */
export const driftItemSchema = z.looseObject({
  host: z.string(),
  role: z.string(),
  resource: z.looseObject({ type: storedTypeName, id: z.string() }),
  declared: z.unknown().refine((value) => value !== undefined),
  observed: z.unknown().refine((value) => value !== undefined),
  action_to_apply: z.looseObject({ verb: z.enum(DRIFT_ACTIONS), params: z.record(z.string(), z.unknown()).optional() }),
  severity: z.enum(SEVERITIES),
  idempotent: z.boolean().optional(),
  code: z.string().optional(),
  discovered_at: z.iso.datetime({ offset: true }).optional(),
});

export interface DriftItem {
  readonly host: string;
  readonly role: string;
  readonly resource: { readonly type: ResourceTypeName; readonly id: string };
  /** The resource's declaration, with defaults filled in. */
  readonly declared: Readonly<Record<string, unknown>>;
  /** The resource's state on the node, or null if it is absent. */
  readonly observed: Readonly<Record<string, unknown>> | null;
  readonly action_to_apply: { readonly verb: DriftAction; readonly params: Readonly<Record<string, unknown>> };
  readonly severity: Severity;
  readonly idempotent: boolean;
  /** A code specific to the kind of unit, such as `missing-session` for an agent. */
  readonly code?: string;
  /** When the difference was found, in RFC 3339 format and UTC. */
  readonly discovered_at: string;
}
