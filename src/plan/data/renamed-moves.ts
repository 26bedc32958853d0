// A stack that gets another name and another node in one commit has no entry in the ledger, and its new node has no
// trace of it. The ledger therefore notes the former stacks that it resembles, for as long as it waits.

import type { DataLedgerEntry as Entry } from "../../model/observed/data-ledger.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isDatabase } from "../../resources/compose/data/data-services.ts";
import { isSameSoftware, type Software } from "../../resources/compose/data/same-software.ts";
import type { DataSet, FormerData } from "../../resources/data/data-set.ts";

const STACK = "compose:";

export function renameNote(data: string, former: Entry): Entry {
  return { ...former, data, note: "renamed", former: former.data, state: "held" };
}

/** Returns the former stacks that these entries note for a new one. */
export function listFormerData(data: string, entries: readonly Entry[]): readonly FormerData[] {
  const notes = entries.filter((entry) => entry.note === "renamed" && entry.data === data);
  return notes.flatMap(({ former, node }) => (former === undefined ? [] : { data: former, node }));
}

/** Returns whether an entry notes a rename that may still be completed: only the former name has data, and nothing declares it. */
export function isOpenRename(entry: Entry, holders: readonly (Entry & { readonly isDeclared: boolean })[]): boolean {
  if (entry.note !== "renamed") return false;

  const { data, former } = entry;
  const held = holders.filter(({ state }) => state === "held");
  return (
    held.every((holder) => holder.data !== data) && held.some((holder) => holder.data === former && !holder.isDeclared)
  );
}

/** Returns whether a new stack runs what a former one last ran. If nothing says what that was, it may. */
export function mayContinue(set: DataSet, former: Entry, known: Pick<ObservedState, "stackReadings">): boolean {
  if (!set.name.startsWith(STACK) || !former.data.startsWith(STACK)) return false;

  const readings = known.stackReadings?.();
  const ran = [former.node, ...former.aliases]
    .flatMap((node) => readings?.get(node)?.services ?? [])
    .filter(({ stack }) => STACK + stack === former.data)
    .map(({ service, image }) => ({ name: service, image }));
  if (ran.length === 0) return true;

  // Unrelated stacks have the same databases, so those count only if one of the two has nothing else.
  const own = [...set.images].map(([name, image]) => ({ name, image }));
  const isApplication = ({ image }: Software): boolean => !isDatabase(image, []);
  const compared = own.some(isApplication) && ran.some(isApplication) ? own.filter(isApplication) : own;
  return compared.some((service) => ran.some((other) => isSameSoftware(service, other)));
}
