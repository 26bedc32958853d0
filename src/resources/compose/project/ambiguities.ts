import { ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import type { ResourceProblem } from "../../contract.ts";
import type { ComposeDocument } from "./compose-file.ts";
import { type ComposeMap, composeMap } from "./compose-value.ts";
import { ambiguousEntries, countEntries, SPELLING } from "./named-entries.ts";

/** A variable, label or mount of a service whose value depends on the version of Compose. */
export interface Ambiguity {
  readonly service: string;
  readonly key: string;
  readonly name: string;
  /** False for a target such as `/data` that is also written `/data/`, where Compose 2 may ignore a later mount. */
  readonly isReplaceable: boolean;
  readonly problem: ResourceProblem;
}

/** Returns the ambiguities of a project into which `document` has just been merged. */
export function findAmbiguities({ services }: ComposeMap, document: ComposeDocument): readonly Ambiguity[] {
  return Object.entries(composeMap(services)).flatMap(([service, definition]) =>
    ambiguousEntries(composeMap(definition)).map(({ key, name, entries }) => {
      const problem = document.place(["services", service, key], {
        code: "compose-ambiguous",
        ...ERROR_IF_NEW,
        about: name,
        message: `${name} in the ${key} of ${service} is overridden and then set back, which some versions of Compose ignore`,
        hint: `Write "${key}: !override" in ${service}, and list each entry that it needs once, including the inherited ones.`,
      });
      const isReplaceable = new Set(entries.map((entry) => composeMap(entry)[SPELLING])).size === 1;
      return { service, key, name, isReplaceable, problem };
    }),
  );
}

/**
 * Returns whether a later document drops the entry, or sets it exactly once. Either gives the same result whatever the
 * value was. `kept` is what the document's tags leave of the project, and `merged` has the document's entries too.
 */
export function isSettled(
  { service, key, name, isReplaceable }: Ambiguity,
  kept: ComposeMap,
  merged: ComposeMap,
): boolean {
  const countIn = ({ services }: ComposeMap): number =>
    countEntries(composeMap(composeMap(services)[service]), key, name);
  return countIn(kept) === 0 || (isReplaceable && countIn(merged) === countIn(kept) + 1);
}
