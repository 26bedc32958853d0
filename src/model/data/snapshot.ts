/** Only a `complete` snapshot is a backup. An `emptied` or `replaced` one is restored only if it is named, and an `unfinished` one never. */
export const SNAPSHOT_STATES = ["complete", "emptied", "replaced", "unfinished"] as const;

export interface Snapshot {
  /** restic's id. */
  readonly id: string;
  /** The ID of the data, which a restore replaces. */
  readonly dataId: string;
  readonly state: (typeof SNAPSHOT_STATES)[number];
  readonly at: string;
  readonly bytes: number;
}

/** The snapshots of one stack or directory in one node's repository. */
export interface SnapshotList {
  /** The node's name in the repository's address. */
  readonly repository: string;
  /** The latest ID first, and within an ID the newest first. No clock decides that order. */
  readonly snapshots: readonly Snapshot[];
  /** Set if restic has skipped a snapshot that it cannot read. It may belong to any data of the repository. */
  readonly hasUnreadable?: true;
}

/** The names of the data that has a backup in a node's repository, or why there is no list. */
export type RepositoryAnswer = {
  /** Identifies the settings with which it was asked. */
  readonly settings: string;
} & (
  | { readonly backedUp: ReadonlySet<string> }
  | {
      readonly problem: string;
      /** The data that declares no storage, and for which no image on the node declares any. */
      readonly withoutStorage?: ReadonlySet<string>;
    }
);

const LINE = /^snapshot ([0-9a-f]{64}) (\d{1,9}-[0-9a-f]{8}) \d+ (\w+) (\d{1,10}) (\d{1,18})$/;

/** Returns null if the lines are no complete answer, which must not pass for an empty repository. */
export function parseSnapshotList(lines: readonly string[]): SnapshotList | null {
  const repository = /^repository ([a-z0-9][\w.-]{0,99})$/i.exec(lines[0] ?? "")?.[1];
  const snapshots = lines.flatMap((line) => {
    const [, id, dataId = "", word, seconds, bytes] = LINE.exec(line) ?? [];
    const state = SNAPSHOT_STATES.find((candidate) => candidate === word);
    if (id === undefined || state === undefined) return [];
    return { id, dataId, state, at: new Date(Number(seconds) * 1000).toISOString(), bytes: Number(bytes) };
  });
  if (repository === undefined) return null;
  return { repository, snapshots, ...(lines.includes("unreadable") && { hasUnreadable: true as const }) };
}

export function describeUnreadableSnapshot({ repository }: SnapshotList): string {
  return `a snapshot in the repository of ${repository} cannot be read`;
}

export function shortSnapshotId(id: string): string {
  return id.slice(0, 8);
}
