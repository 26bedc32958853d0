import type { DataStatus } from "./data-status.ts";

/** How much free space a restore finds: enough to fetch while the services run, for both copies, for one, or too little. */
export const ROOMS = ["ample", "for-both", "for-one", "lacking"] as const;
export type Room = (typeof ROOMS)[number];

/** An account that owns restored files, and whose name has another number on this machine, or none. */
export interface RenumberedAccount {
  readonly kind: string;
  readonly name: string;
  readonly formerNumber: number;
}

/** What a node has recorded about the last replacement of some data. */
export interface SwapResult {
  /** The directories on the node that have the replaced files. */
  readonly aside: readonly string[];
  /** Whether saved files were deleted, because the disk could not hold both copies. */
  readonly madeRoom: boolean;
  readonly renumbered: readonly RenumberedAccount[];
  /** The services whose dump has failed after their load, so that it could not show what has lasted. */
  readonly unconfirmed: readonly string[];
}

export const NO_SWAP: SwapResult = { aside: [], madeRoom: false, renumbered: [], unconfirmed: [] };

export function parseSwapResult({ swapped = [] }: DataStatus): SwapResult {
  const matching = (pattern: RegExp): readonly RegExpExecArray[] =>
    swapped.map((line) => pattern.exec(line)).filter((match) => match !== null);

  return {
    aside: matching(/^aside (\/\P{Cc}{1,300})$/u).map(([, path = ""]) => path),
    unconfirmed: matching(/^unconfirmed ([\w.-]{1,100})$/).map(([, service = ""]) => service),
    madeRoom: swapped.includes("made-room"),
    renumbered: matching(/^renumbered (user|group) ([\w.-]{1,64}) (\d{1,10})$/).map(
      ([, kind = "", name = "", number]) => ({ kind, name, formerNumber: Number(number) }),
    ),
  };
}

/** Returns a sentence for each thing that an operator should know. */
export function describeSwap({ aside, madeRoom, renumbered, unconfirmed }: SwapResult): readonly string[] {
  const sentences: string[] = [];
  if (aside.length > 0)
    sentences.push(`the replaced files are in ${aside.join(" and ")} until a scheduled backup has saved them`);
  if (madeRoom)
    sentences.push(
      "the disk had no room for both copies, so files were deleted once their snapshot had been read back",
    );

  for (const { kind, name, formerNumber } of renumbered)
    sentences.push(
      `the files of ${kind} ${name} keep the number ${formerNumber}, which is not ${name} on this machine`,
    );

  for (const service of unconfirmed)
    sentences.push(`the dump of ${service} fails on the loaded data, as with an earlier password; check that data`);
  return sentences;
}
