import type { DriftAction, Severity } from "../model/node/drift-item.ts";

/** The documentation of a resource type. The pages in docs/reference/resources/ are generated from this and the type's schema. */
export interface ResourceDocs {
  /** The keys that the schema makes optional and that only `state: absent` may omit. */
  readonly requiredUnlessAbsent?: readonly string[];
  /** An example entry for a manifest's `resources` list, as YAML. */
  readonly example: string;
  readonly verbs: readonly ResourceVerbDoc[];
  /** The reasons why a resource can differ, most important first. */
  readonly reasons: readonly ReasonDoc[];
}

export interface ResourceVerbDoc {
  readonly verb: DriftAction;
  readonly does: string;
  /** The meaning of each field of `action_to_apply.params`, except `reasons`. */
  readonly params: Readonly<Record<string, string>>;
}

export interface ReasonDoc {
  /** The reason codes as they appear in `params.reasons`. */
  readonly codes: readonly [string, ...string[]];
  readonly severity: Severity;
  readonly means: string;
}
