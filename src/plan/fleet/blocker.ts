import type { Advice } from "../../model/next-step.ts";

/** Something that a unit waits for on a node. */
export interface Blocker {
  /** A `unit` has to reach the same node first, and a `rotation` is a unit that needs the same new secret. */
  readonly kind: "unit" | "unit-elsewhere" | "secret" | "node" | "stage" | "rotation" | "ignored-drift";
  /** The id of the unit, the reference of the secret, or the name of the stage or the node. */
  readonly name: string;
  /** Completes "waits for". No decision reads it. */
  readonly text: string;
  /** The promotion of another unit that ends the wait, if one is needed. */
  readonly advice?: Advice;
}

export function blocker(kind: Blocker["kind"], name: string, text: string = name): Blocker {
  return { kind, name, text };
}

export function unitBlocker(id: string): Blocker {
  return blocker("unit", id);
}

export function distinctBlockers(blockers: readonly Blocker[]): readonly Blocker[] {
  return [...new Map(blockers.map((entry) => [entry.text, entry])).values()];
}

export function blockerNames(blockers: readonly Blocker[], ...wanted: readonly Blocker["kind"][]): readonly string[] {
  return blockers.filter(({ kind }) => wanted.includes(kind)).map(({ name }) => name);
}

/** Returns whether it is a role of a later stage that waits only for its own promotion. */
export function awaitsPromotion({ kind, advice }: Blocker): boolean {
  return kind === "unit-elsewhere" && advice !== undefined;
}

export function blockerTexts(blockers: readonly Blocker[]): string[] {
  // The nodes of two stages may wait for the same unit, and only one text names its promotion.
  const texts = blockers.map(({ text }) => text);
  return texts.filter((text) => !texts.some((other) => other.startsWith(`${text} (`)));
}

export function namesUnit({ kind }: Blocker): boolean {
  return kind === "unit" || kind === "unit-elsewhere";
}
