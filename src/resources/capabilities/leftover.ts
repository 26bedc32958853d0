import type { Caution } from "../../model/node/owned-resource.ts";

/** For a resource that is not simply undone when it leaves a declaration. `plan/leftovers/` asks it. */
export interface LeftoverCapability<Spec> {
  /** Set if the resource does nothing by itself, so that it can stay. */
  readonly isInert?: true;
  /** Returns why its removal needs an answer, even if rollcall has added it. */
  caution?(spec: Spec): Caution | undefined;
  /** Returns the assets without which the declared resource does not work, although it names none of them. */
  runsOn?(spec: Spec): readonly string[];
}
