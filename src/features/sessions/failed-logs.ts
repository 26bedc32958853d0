import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { fleetSecretReferences, secretValues } from "../../engine/node/secret-values.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import { abbreviateList } from "../../kit/text.ts";
import { formatCommand } from "../../model/next-step.ts";
import { managedSecret, withoutRevision } from "../../model/secret/managed-secret.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { type CommandResult, didYouMeanHint, EXIT, refused } from "../../output/result.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { SecretValues } from "../../resources/contract.ts";
import type { SavedFailure } from "../../shell/failures/read-failure.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import { loadState } from "../../workspace/load-state.ts";
import { WHOLE_FLEET } from "../../workspace/selectors.ts";
import { renderLogLines } from "./log-lines.ts";
import { type LogsPorts, withoutProblems } from "./logs.ts";
import { readFailure } from "./read-failure.ts";
import { selectSessionNodes } from "./session-nodes.ts";
import { logsJson } from "./sessions-json.ts";

const MAX_NODES_AT_ONCE = 20;

export interface FailedLogsRequest {
  /** A unit, or the name of a role. */
  readonly unit: string;
  readonly nodes: readonly string[];
}

/** Runs `logs --failed`, which prints what each node has saved of the unit's last failure. */
export async function runFailedLogs(ports: LogsPorts, request: FailedLogsRequest): Promise<CommandResult> {
  const { repository, clock, io, paint } = ports;
  const state = loadState(await repository.workingTree());
  if ("exitCode" in state) return { ...state, exitCode: EXIT.refused };

  const unit = unitOfOwner(request.unit.replace(/^role:/, ""));
  const selected = selectSessionNodes(state, { ...WHOLE_FLEET, nodes: request.nodes }, clock.now());
  if ("code" in selected) return refused(selected, EXIT.usage);

  // A named node is asked even if main no longer has the unit, as after the revert of a new role.
  const isAsked = (name: string): boolean => request.nodes.length > 0 || assignmentIn(state, unit, name) !== undefined;
  const nodes = selected.nodes.filter(({ name }) => isAsked(name));
  const skipped = selected.skipped.filter(({ node }) => isAsked(node));
  if (nodes.length + skipped.length === 0) {
    const hint = didYouMeanHint(unit, [...state.roles.keys()].map(unitOfOwner), "name the node on which it failed");
    return refused({ code: "unknown-role", message: `no node has ${unit}`, hint }, EXIT.usage);
  }

  const values = await secretValues(state, withoutProblems(ports.secrets));
  const answers = await inParallel(nodes, MAX_NODES_AT_ONCE, async (node: Node) => ({
    node: node.name,
    answer: await readFailure(ports, state, node, unit),
  }));
  const problems = answers.flatMap(({ answer }) => (answer !== null && "outcome" in answer ? answer : []));

  const failures = answers.flatMap(({ node, answer }) =>
    answer !== null && "entries" in answer ? { node, ...answer } : [],
  );
  const { unmasked, partlyMasked } = findUnmaskable(failures, state, "kind" in values ? null : values);
  const notes = [
    ...warning("these secrets are no longer used or cannot be read here, so they may not be masked", unmasked),
    ...warning("earlier values of these secrets cannot be masked", partlyMasked),
    ...skipped.map(({ node, reason }) => `${node} is skipped: ${reason}`),
    ...problems.map(({ node, outcome, message }) => `${node}: ${outcome}: ${message}`),
    ...(failures.length > 0
      ? []
      : [
          `no node has saved a failure of ${unit}, and a full disk saves none; ${formatCommand("history", unit)} says what happened`,
        ]),
  ];

  const entriesOf = ({ node, entries }: (typeof failures)[number]) =>
    entries.map((entry) => ({ ...entry, node })).sort((a, b) => (a.time < b.time ? -1 : Number(a.time > b.time)));
  if (paint !== null) {
    for (const note of notes) await io.err(`${escapeUnprintable(note)}\n`);
    for (const failure of failures) {
      await io.err(
        `${failure.node}: the failure of ${failure.time.slice(0, 19)}Z, in run ${escapeUnprintable(failure.runId)}\n`,
      );
      await io.out(renderLogLines(entriesOf(failure), paint));
    }
  }

  const isOk = failures.length > 0 && problems.length === 0;
  const result = { isOk, entries: failures.flatMap(entriesOf), omitted: 0, problems, skipped };
  return {
    exitCode: isOk ? EXIT.ok : EXIT.failed,
    document: {
      ...logsJson({ ...result, unmasked: [...unmasked, ...partlyMasked] }),
      failures: failures.map(({ node, time, runId }) => ({ node, time, run_id: runId })),
    },
    text: () => "",
  };
}

function warning(text: string, references: readonly string[]): readonly string[] {
  return references.length === 0 ? [] : [`warning: ${text}: ${abbreviateList(references)}`];
}

/** Only git keeps earlier values, and only of the secrets that it stores. */
function findUnmaskable(
  failures: readonly SavedFailure[],
  state: DesiredState,
  values: SecretValues | null,
): { readonly unmasked: readonly string[]; readonly partlyMasked: readonly string[] } {
  const readable = [...fleetSecretReferences(state)].filter((reference) => values?.valueOf(reference) != null);
  const known = new Set(readable.map(withoutRevision));
  const held = [...new Set(failures.flatMap((failure) => failure.secrets))].sort();
  return {
    unmasked: held.filter((reference) => !known.has(reference)),
    partlyMasked: held.filter((reference) => known.has(reference) && managedSecret(reference) === null),
  };
}
