import { formatTimestamp } from "../../../kit/format-timestamp.ts";
import { type Snapshot, shortSnapshotId } from "../../../model/data/snapshot.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { formatSize } from "../../../output/text/format-size.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { countingBackups } from "./choose-snapshot.ts";

export interface ListedData {
  readonly node: string;
  readonly name: string;
  readonly snapshots: readonly Snapshot[];
  /** Why the repository could not be read. */
  readonly error: string | null;
}

const STATE_WORDS: Readonly<Record<Snapshot["state"], string>> = {
  complete: "no backup: taken by a machine that had been replaced",
  emptied: "no backup: some of its storage had become empty",
  replaced: "no backup: what a restore replaced",
  unfinished: "no backup",
};

export function renderSnapshots(unit: string, listed: readonly ListedData[], paint: Paint): string {
  const lines = listed.flatMap(({ node, name, snapshots, error }) => {
    const backups = countingBackups(snapshots);
    const remark = (snapshot: Snapshot): string => {
      if (snapshot === backups[0]) return "newest";
      return backups.includes(snapshot) ? "" : STATE_WORDS[snapshot.state];
    };

    const rows = snapshots.map((snapshot) =>
      `  ${shortSnapshotId(snapshot.id)}  ${formatTimestamp(snapshot.at)}  ${formatSize(snapshot.bytes).padStart(9)}  ${remark(snapshot)}`.trimEnd(),
    );
    if (error !== null) rows.push(paint.red(`  ${escapeUnprintable(error)}`));
    return [paint.bold(`${name} on ${node}`), ...(rows.length === 0 ? ["  no snapshot"] : rows)];
  });
  return `${lines.length === 0 ? `${unit} has no stack or data directory` : lines.join("\n")}\n`;
}
