import { FLEET_FILE } from "../../../desired/layout.ts";
import { plural } from "../../../kit/text.ts";
import { formatCommand, formatStep } from "../../../model/next-step.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { nextSteps } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { MigratedFile } from "./convert-files.ts";
import type { ConvertedState } from "./convert-state.ts";
import { BACKUP_PREFIX } from "./legacy-format.ts";

/** The outcome of a migration. `changes` or `state` is null if that part needed no conversion. */
interface Migration {
  readonly dryRun: boolean;
  readonly changes: readonly MigratedFile[] | null;
  readonly state: ConvertedState | null;
}

const MARKED = { file: FLEET_FILE, change: "record the migration and increment the generation" };

export function migrationResult({ dryRun, changes, state }: Migration): CommandResult {
  const files = changes === null ? [] : [MARKED, ...changes.map(({ file, change }) => ({ file, change }))];
  const needed = changes !== null || state !== null;
  const directories = files.some(({ file }) => file.startsWith("host-roles/")) ? "roster host-roles" : "roster";
  const next = [
    ...(changes === null
      ? []
      : [`git add ${directories} && git commit -m "Migrate to the current rollcall"   # then merge it`]),
    `${formatCommand("workflows", "--write")}   # if the fleet runs on GitHub Actions`,
    formatCommand("board"),
  ];

  return {
    exitCode: EXIT.ok,
    document: {
      ok: true,
      dry_run: dryRun,
      needed,
      files,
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
