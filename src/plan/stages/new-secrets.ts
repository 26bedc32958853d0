import { managedSecret } from "../../model/secret/managed-secret.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { isSecretChange, rotatedSecrets, unitOfItem } from "../../observed/recorded-items.ts";
import type { Unit } from "../../units/contract.ts";

/** A secret from outside the repository, of which a stage would get a value that it does not have. */
export interface NewSecret {
  readonly reference: string;
  /** When rollcall learned of the value, in RFC 3339 format. An earlier approval cannot have meant it. */
  readonly at: string;
  /** When a check first found it missing, if only one run has brought a value to earlier stages since. */
  readonly seenAt?: string | undefined;
}

/** Returns the secrets of a unit that can change without a commit, and so without another digest. */
export function outsideSecretsOf({ secrets }: Pick<Unit, "secrets">): readonly string[] {
  return secrets.filter((reference) => managedSecret(reference) === null);
}

/**
 * Finds the new values that the waiting nodes of a stage would get. Observed state has no hashes of secrets, so a value is
 * known by the log entry of an earlier stage that got it, or by the check of a waiting node that lacks it.
 */
export function findNewSecrets(
  { unit, index, waiting }: { readonly unit: Unit; readonly index: number; readonly waiting: readonly string[] },
  { stageOf, observedState }: { readonly stageOf: ReadonlyMap<string, number>; readonly observedState: ObservedState },
): readonly NewSecret[] {
  const references = outsideSecretsOf(unit);
  if (references.length === 0) return [];

  const { states, reports, rollouts } = observedState;
  const appliedAt = (node: string): number =>
    Date.parse(states.get(node)?.markers.find((marker) => marker.unit === unit.id)?.proved?.at ?? "") || 0;
  const since = waiting.reduce((oldest, node) => Math.min(oldest, appliedAt(node)), Infinity);
  const rotations = [...rollouts]
    .flatMap(([id, log]) => (id.startsWith(`${unit.id}@`) ? log : []))
    .flatMap((event) => (event.event === "secrets-rotated" && Date.parse(event.at) > since ? event : []));

  const items = waiting
    .flatMap((node) => reports.get(node)?.items ?? [])
    .filter((item) => unitOfItem(item) === unit.id && isSecretChange(item));
  const inOrder = (times: readonly string[]): string[] => times.toSorted((a, b) => Date.parse(a) - Date.parse(b));

  return references.flatMap((reference) => {
    const deliveries = rotations.filter(({ secrets }) => secrets.includes(reference));
    const earlier = deliveries.filter(({ node }) => (stageOf.get(node) ?? index) < index);
    const sightings = items.flatMap((item) => (rotatedSecrets([item]).includes(reference) && item.discovered_at) || []);
    // A node that was unreachable is only late if the rest of its stage has the value already.
    const isLate = deliveries.some(({ node }) => stageOf.get(node) === index);
    const at = inOrder(earlier.map((event) => event.at)).at(-1) ?? (isLate ? undefined : inOrder(sightings)[0]);
    const isOneValue = new Set(earlier.map(({ run_id }) => run_id)).size === 1;
    return at === undefined ? [] : { reference, at, ...(isOneValue && { seenAt: inOrder(sightings)[0] }) };
  });
}
