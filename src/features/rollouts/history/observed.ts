import { isActionUnit } from "../../../model/operator-action.ts";
import { parseUnit } from "../../../model/unit.ts";
import { readSegments } from "../../../observed/read-segments.ts";
import { pathsOfRemovedNodes } from "../../../observed/stored-files.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { ObservedCompaction } from "../../../ports/observed-compaction.ts";
import type { ObservedFiles, ObservedStore } from "../../../ports/observed-store.ts";
import { loadMergedState } from "../../../workspace/merged-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { type LockOptions, withFleetLock } from "../../../workspace/under-lock.ts";
import { expiredRollouts } from "./retention.ts";

export interface CompactOptions extends LockOptions {
  /** The minimum time to keep the logs of finished rollouts, in milliseconds. */
  readonly keepMs: number;
}

interface Dropped {
  readonly rollouts: readonly string[];
  readonly paths: readonly string[];
}

/**
 * Runs `observed compact`, which restarts the observed branch's history without old rollout logs and removed nodes
 * (decision 014). It exits with 1 if the write fails and 2 if refused.
 */
export async function runCompact(
  ports: Pick<Ports, "repository" | "clock"> & { store: (branch: string) => ObservedStore & ObservedCompaction },
  options: CompactOptions,
): Promise<CommandResult> {
  const merged = await loadMergedState(ports.repository);
  if ("exitCode" in merged) return merged;

  const { state } = merged;
  // A renamed node has its files under its former name until a run has moved them.
  const nodes = new Set(state.nodes.flatMap(({ name, aliases }) => [name, ...aliases]));
  const store = ports.store(state.fleet.observedBranch);
  return withFleetLock(store, options, async (lock, tookOver) => {
    const before = new Date(ports.clock.now().getTime() - options.keepMs);
    let dropped: Dropped = { rollouts: [], paths: [] };
    const edit = (files: ObservedFiles) => {
      dropped = outlived(files, nodes, before);
      return new Map(dropped.paths.map((path) => [path, null]));
    };

    const answer = await store.reroot(edit, { message: "chore(observed): start a new history", lock });
    if (answer.kind === "failed") return refused(answer, EXIT.failed);
    if (answer.kind === "lock-lost") {
      const message = `the fleet lock was lost; nothing was written; holder now: ${answer.by}`;
      return refused({ code: "lock-lost", message, hint: "wait for that run, then try again" }, EXIT.failed);
    }
    return compacted(answer.kind === "recorded", answer.files, dropped, tookOver);
  });
}

/** Selects the files to drop. A rollout log with an unreadable line is kept, because its state is unknown. */
function outlived(files: ObservedFiles, nodes: ReadonlySet<string>, before: Date): Dropped {
  const faults: { readonly path: string; readonly message: string }[] = [];
  const logs = readSegments(files, faults);
  const damaged = new Set(faults.map(({ path }) => directoryOf(path)));
  // Each new restart deletes the old logs of its kind.
  const rollouts = expiredRollouts(logs, before).filter((id) => !isActionUnit(id) && !damaged.has(logDirectory(id)));
  const directories = new Set(rollouts.map(logDirectory));
  const segments = files.paths.filter((path) => directories.has(directoryOf(path)));
  return { rollouts, paths: [...segments, ...pathsOfRemovedNodes(files, nodes)].sort() };
}

function logDirectory(id: string): string {
  const [unit = "", digest12 = ""] = id.split("@");
  const parsed = parseUnit(unit);
  return `rollouts/${parsed?.kind}/${parsed?.name}/${digest12}`;
}

function directoryOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}

function compacted(
  written: boolean,
  files: ObservedFiles,
  { rollouts, paths }: Dropped,
  tookOver: string | null,
): CommandResult {
  const done = written
    ? `the observed branch now starts at ${files.commit} with ${files.paths.length} files; ${paths.length} removed`
    : "there is nothing to compact";
  return {
    exitCode: EXIT.ok,
    document: { ok: true, compacted: written, commit: files.commit, rollouts, paths, took_over: tookOver },
    text: (paint) =>
      [
        ...(tookOver === null ? [] : [`${paint.yellow("lock taken over")} from ${escapeUnprintable(tookOver)}`]),
        done,
        ...rollouts.map((id) => `  ${paint.dim("removed")} rollout ${escapeUnprintable(id)}`),
        ...paths
          .filter((path) => path.startsWith("nodes/"))
          .map((path) => `  ${paint.dim("removed")} ${escapeUnprintable(path)}`),
        "",
      ].join("\n"),
  };
}
