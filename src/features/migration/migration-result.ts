import { plural } from "../../kit/text.ts";
import { formatCommand, formatStep } from "../../model/next-step.ts";
import { type CommandResult, EXIT } from "../../output/result.ts";
import type { Paint } from "../../output/text/colour.ts";
import { nextSteps } from "../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { ConvertedState } from "./first-layout/convert-state.ts";
import { BACKUP_PREFIX } from "./first-layout/legacy-format.ts";

interface Migration {
  readonly dryRun: boolean;
  readonly files: readonly { readonly file: string; readonly change: string }[];
  readonly notes: readonly string[];
  /** Null unless observed state had the first layout. */
  readonly state: ConvertedState | null;
  /** False if the files have another step to take, once this one is merged. */
  readonly isComplete: boolean;
}

export function migrationResult({ dryRun, files, notes, state, isComplete }: Migration): CommandResult {
  const needed = files.length > 0 || state !== null;
  const next = [
    `${formatCommand("workflows", "--write")}   # if the fleet runs on GitHub Actions`,
    ...(files.length === 0 ? [] : ['git add -A && git commit -m "Migrate to the current rollcall"   # then merge it']),
    isComplete ? formatCommand("plan") : `${formatCommand("migrate")}   # after the merge, for version 3 of the files`,
  ];

  return {
    exitCode: EXIT.ok,
    document: {
      ok: true,
      dry_run: dryRun,
      needed,
      complete: isComplete,
      files,
      notes,
      observed: state && {
        nodes: state.nodes,
        rollouts: state.rollouts,
        paused: state.paused,
        missing_commits: state.missingCommits,
        backup: BACKUP_PREFIX,
      },
    },
    text: (paint) => {
      if (!needed) return "There is nothing to migrate.\n";
      return [
        dryRun
          ? "Dry run, nothing was written. The migration would make these changes:"
          : "Migrated. No node was contacted.",
        ...files.map(({ file, change }) => escapeUnprintable(`  ${file}: ${change}`)),
        ...(state === null ? [] : stateLines(state, paint)),
        ...notes.map((note) => `${paint.yellow("note")} ${escapeUnprintable(note)}`),
        ...nextSteps(dryRun ? [formatCommand("migrate")] : next, paint),
        "",
      ].join("\n");
    },
  };
}

function stateLines({ nodes, rollouts, paused, missingCommits }: ConvertedState, paint: Paint): readonly string[] {
  return [
    `  observed state: convert ${plural(nodes, "node")} and ${plural(rollouts, "rollout")}, and keep the old refs in ${BACKUP_PREFIX}/`,
    ...paused.map(
      (unit) =>
        `  observed state: pause ${unit}, which was stopped; to continue: ${formatStep({ do: "resume", unit })}`,
    ),
    ...missingCommits.map(
      (commit) =>
        `${paint.yellow("warning")} commit ${commit.slice(0, 12)} is gone, so its rollouts count as older versions; check with: ${formatCommand("plan")}`,
    ),
  ];
}
