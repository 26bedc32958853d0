import type { AnonymousVolumes } from "../../model/node/anonymous-volumes.ts";
import type { Code } from "../../model/node/release-record.ts";

/** For a resource that applying its earlier version may not undo. `plan/record/` asks it before a role goes back. */
export interface RollbackCapability<Spec> {
  /** Returns why a role must not go back unasked from this declaration to an earlier one, as a phrase such as "runs a job". */
  whyIrreversible(spec: Spec, earlier: Spec | undefined, isChanged: boolean): string | null;
  /** Returns the part of a declaration that can change data for good. */
  codeOf?(spec: Spec): Code | null;
  /** Gives an earlier declaration that does not say what may convert its data the answer that main has now. */
  withPresentPolicy?(earlier: Spec, present: Spec, found: readonly AnonymousVolumes[]): Spec;
}
