import type { ImportNote, SourcePlace } from "../playbooks/findings.ts";
import { tryTranslate, Untranslatable } from "../playbooks/findings.ts";

/** What resolves an obstacle: an entry of the `ansible_role` resource, or a flag of the import. */
export interface Resolution {
  readonly key: "skip" | "allow.on_node" | "allow.lookups" | "--not-secret" | "--extra-vars";
  readonly value: string;
}

/** Something that keeps a role off the bridge, at its place in the Ansible project. */
export interface BridgeObstacle extends ImportNote {
  readonly entry: Resolution | null;
}

export const BY_HAND = "Resolve its TODOs, or change that part and import again.";

/** Returns whether an entry of the manifest resolves an obstacle, so that no further import is needed. */
export function isResolvedInManifest({ entry }: BridgeObstacle): boolean {
  return entry !== null && !entry.key.startsWith("--");
}

export function obstacleAt({ file, line }: SourcePlace, reason: string, instead = BY_HAND): BridgeObstacle {
  return { file, line, reason, instead, entry: null };
}

/** Runs a step that may throw `Untranslatable`, which is then added to `obstacles`, so that later steps still run. */
export function attempt<Result>(
  obstacles: BridgeObstacle[],
  place: SourcePlace,
  step: () => Result,
): Result | undefined {
  const result = tryTranslate(step);
  if (!(result instanceof Untranslatable)) return result;
  obstacles.push(obstacleAt(place, result.reason, result.instead));
  return undefined;
}

/** Removes repetitions, and sorts by place. */
export function distinctByPlace<Note extends ImportNote>(notes: readonly Note[]): readonly Note[] {
  const distinct = new Map(notes.map((note) => [`${note.file} ${note.line} ${note.reason}`, note]));
  return [...distinct.values()].sort((one, other) => {
    if (one.file === other.file) return one.line - other.line;
    return one.file < other.file ? -1 : 1;
  });
}
