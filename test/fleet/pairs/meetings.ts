import { createHash } from "node:crypto";
import { resourceType } from "../../../src/resources/index.ts";
import { type Shape, uses } from "./shapes.ts";

/** Two shapes that share something. The first is declared first. */
export interface Meeting {
  readonly title: string;
  readonly first: Shape;
  readonly second: Shape;
  /** The second's path relative to the first's, or null if they have separate paths. */
  readonly inside: string | null;
  /** Whether both restart one service. */
  readonly sharesService: boolean;
  /** Set if both must be in one role. Otherwise the seed decides. */
  readonly isOneRole?: true;
}

/** Returns every way in which two shapes can meet. Two types that can share nothing else share a service. */
export function allMeetings(shapes: readonly Shape[]): readonly Meeting[] {
  const pairs = shapes.flatMap((first) => shapes.map((second) => [first, second] as const));
  const meetings = pairs.flatMap(([first, second]) => directMeetings(first, second));
  const met = new Set(meetings.map(({ first, second }) => typePair(first, second)));
  for (const [first, second] of pairs) {
    if (met.has(typePair(first, second)) || uses(first, "OTHER") || uses(second, "OTHER")) continue;
    if (second.provides === "service" && first.provides !== "service") continue;
    met.add(typePair(first, second));
    meetings.push(meeting(first, "restarts the same service as", second, null, true));
  }
  return meetings;
}

/** Draws `count` meetings, and then one for each type that is still missing. */
export function sample(meetings: readonly Meeting[], seed: string, count: number): readonly Meeting[] {
  const shuffled = meetings.toSorted((one, other) => draw(seed, one.title) - draw(seed, other.title));
  const seen = new Set<string>();
  return shuffled.filter(({ first, second }, index) => {
    const isNew = !seen.has(first.type) || !seen.has(second.type);
    seen.add(first.type).add(second.type);
    return isNew || index < count;
  });
}

export function typePair(one: Shape, other: Shape): string {
  return [one.type, other.type].sort().join(" ");
}

function directMeetings(first: Shape, second: Shape): Meeting[] {
  const isMovable = second.occupies !== undefined && second.path === undefined;
  const ways = [
    [isMovable && first.occupies === second.occupies, "at the path of", ""],
    [isMovable && first.occupies === "directory", "inside", "/own"],
    [isMovable && first.contains !== undefined && second.occupies === "file", "on a file of", `/${first.contains}`],
    [uses(second, "OTHER") && first.occupies !== undefined && first.type !== "command", "after", null],
    [first.provides === "account" && uses(second, "ACCOUNT") && !isMovable, "runs as", null],
    [first.provides === "group" && uses(second, "GROUP"), "belongs to", null],
  ] as const;
  const meetings = ways.flatMap(([fits, words, inside]) => (fits ? meeting(first, words, second, inside, false) : []));
  // An edit of another role's file stops the next version, so these two also meet in one role, where it is applied.
  const edits = resourceType(second.type).edits ? meetings.filter(({ inside }) => inside === `/${first.contains}`) : [];
  return [
    ...meetings,
    ...edits.map((one): Meeting => ({ ...one, title: `${one.title}, in one role`, isOneRole: true })),
  ];
}

function meeting(first: Shape, words: string, second: Shape, inside: string | null, sharesService: boolean): Meeting {
  return { title: `${second.name} ${words} ${first.name}`, first, second, inside, sharesService };
}

/** Returns a number that depends only on the seed and the key, so that a meeting plays the same alone as among others. */
export function draw(seed: string, key: string): number {
  return createHash("sha256").update(`${seed} ${key}`).digest().readUInt32BE();
}
