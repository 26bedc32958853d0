import type { EditOutcome, EditRequest } from "../../desired/edit/guarded-edit.ts";
import { incrementVersions } from "../../desired/edit/increment-versions.ts";
import { generationOf } from "../../desired/generation-fence.ts";
import { fileDiagnostic } from "../../desired/problem-at.ts";
import { formatAdvice, formatCommand } from "../../model/next-step.ts";
import { diagnosticJson } from "../../output/json/diagnostics.ts";
import { pickJsonFields } from "../../output/json/fields.ts";
import { type CommandResult, EXIT } from "../../output/result.ts";
import { phraseText } from "../../output/text/phrase.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import { type DesiredFiles, realPathOf } from "../../ports/desired-files.ts";
import type { RepositoryStatus } from "../../ports/repository.ts";
import { runEdit } from "../../workspace/edit-result.ts";
import { deployCommands, stageCommands } from "../../workspace/next-step-to-main.ts";
import type { Ports } from "../../workspace/ports.ts";
import { validationResult } from "../../workspace/validate.ts";
import { describeAdditions } from "./leftovers.ts";
import { type PlannedRevert, planRevert, type RevertPorts } from "./plan-revert.ts";
import type { PreparedRevert } from "./prepare/prepare-commit.ts";
import { renderRevert } from "./render-revert.ts";

export interface RevertOptions {
  /** The commit or unit ID to revert. */
  readonly what: string;
  readonly generation: number | null;
}

type WritingPorts = RevertPorts & Pick<Ports, "editor">;

/**
 * Runs `revert`, which undoes a commit or unit in the working tree and increments the generation, without committing.
 * It exits with 1 if refused and 2 for a stale generation.
 */
export async function runRevert(ports: WritingPorts, { what, generation }: RevertOptions): Promise<CommandResult> {
  return writeRevert(ports, await planRevert(ports, what), generation);
}

/** Writes a planned revert, or passes its refusal on. */
export async function writeRevert(
  ports: WritingPorts,
  prepared: PlannedRevert | CommandResult,
  generation: number | null,
): Promise<CommandResult> {
  if ("exitCode" in prepared) return prepared;

  const { now } = prepared;
  const hasRemote = (await ports.repository.remote()) !== null;
  const deploy = hasRemote ? stepsAfterCommit(await ports.repository.status(now)) : [formatCommand("reconcile")];
  const writes = incrementVersions(now, prepared.writes);
  // With nothing to write, the edit would only increment the generation, so it is skipped.
  if (writes.length === 0) return answerOf(unchanged(now), prepared, deploy);

  const guard = { generation };
  return runEdit(
    ports.editor,
    guard,
    (tree) => editIfUnchanged(tree, now, writes),
    (outcome) => answerOf(outcome, prepared, deploy),
  );
}

/** The commands that apply the revert's commit, or null if a pull request does. */
type DeploySteps = readonly string[] | null;

function stepsAfterCommit(status: RepositoryStatus): DeploySteps {
  if (status.byHand === undefined) return null;
  const commands = deployCommands(status);
  // A plan says how any other checkout reaches main.
  return commands.length > 0 ? commands : [formatCommand("plan")];
}

function unchanged(now: DesiredFiles): EditOutcome {
  return { ok: true, generation: generationOf(now)?.generation ?? null, writes: [], diagnostics: [] };
}

/** Returns the writes unless one of their files has changed since the revert was prepared. */
function editIfUnchanged(tree: DesiredFiles, seen: DesiredFiles, writes: readonly FileWrite[]): EditRequest {
  const moved = writes.filter(({ path }) => tree.read(path)?.sha256 !== seen.read(path)?.sha256);
  if (moved.length === 0) return { writes };
  const message = "it changed while the revert was prepared";
  return {
    diagnostics: moved.map(({ path }) =>
      fileDiagnostic(realPathOf(seen, path), { code: "changed-meanwhile", message, hint: "Run it again." }),
    ),
  };
}

function answerOf(outcome: EditOutcome, revert: PlannedRevert, deploy: DeploySteps): CommandResult {
  const { from, alsoDue = [], removed, staying, remarks } = revert;
  const { ok, generation, writes, diagnostics } = outcome;
  if (!ok) return validationResult(generation, diagnostics);

  const changed = writes.map(({ path }) => path);
  const notes = [
    ...describeLostChanges(revert),
    ...remarks.map(({ text, advice }) => `${phraseText(text)} ${formatAdvice(advice)}`.trim()),
  ];

  const next = changed.length === 0 ? [] : [...alsoDue, ...nextCommands(revert, changed, deploy)];
  return {
    exitCode: EXIT.ok,
    document: {
      ok,
      generation,
      changed,
      diagnostics: diagnostics.map(diagnosticJson),
      from: from.commit,
      removed: removed.map((placed) => pickJsonFields(placed, "node", "resource")),
      staying: staying.map((placed) => pickJsonFields(placed, "node", "resource")),
      notes,
      next,
    },
    text: (paint) => {
      const told = [...describeAdditions(removed, staying).map(phraseText), ...notes];
      return renderRevert({ generation, writes, why: from.why, notes: told, next }, paint);
    },
  };
}

/** A revert of a role says anyway to which commit that returns, unless it undoes a rollback's releases. */
function describeLostChanges({ overwritten = [], returning, rollbacks, now }: PlannedRevert): readonly string[] {
  const roles = rollbacks === undefined ? [] : (returning?.units ?? []).map((unit) => `all files of ${unit}`);
  const parts = overwritten.map(({ path, key }) =>
    key === null ? realPathOf(now, path) : `${key} in ${realPathOf(now, path)}`,
  );
  return [...roles, ...parts].map((place) => `It also undoes other changes of ${place}. Read the diff.`);
}

function nextCommands(
  { from, heirs = [] }: PreparedRevert,
  changed: readonly string[],
  deploy: DeploySteps,
): readonly string[] {
  const subject = heirs.length === 0 ? from.subject : `${from.subject} in ${heirs.join(", ")}`;
  const commit = [...stageCommands(["roster", "host-roles", ...changed]), `git commit -m "revert: ${subject}"`];
  if (deploy !== null) return [formatCommand("validate"), ...commit, ...deploy];
  return [
    formatCommand("validate"),
    `git switch -c revert-${from.commit.slice(0, 12)}`,
    ...commit,
    "git push -u origin HEAD   # then open a pull request: it is reviewed and rolled out like every other change",
  ];
}
