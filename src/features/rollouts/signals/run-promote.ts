import { MergeHistory, type MergeHistoryPorts, WITHOUT_GITHUB } from "../../../engine/releases/merge-history.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { formatCommand, formatStep } from "../../../model/next-step.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import { phraseText } from "../../../output/text/phrase.ts";
import {
  type CarriedChange,
  describeCarried,
  describeRest,
  describeRevertRisk,
} from "../../plans/overview/other-changes.ts";
import type { RevertJudgePorts } from "../../revert/judge-reverts.ts";
import { type RolloutPorts, readRollouts } from "../status/rollout-view.ts";
import { PromotionScopes } from "./promotion-scope.ts";
import { type OperatorCommand, runRolloutSignal } from "./rollout-signal.ts";

type PromotePorts = RolloutPorts & Pick<MergeHistoryPorts, "history"> & RevertJudgePorts;

/** Runs `rollout promote` on the command line, and says first which earlier commits the promotion releases too. */
export async function runPromote(ports: PromotePorts, command: OperatorCommand): Promise<CommandResult> {
  // The search comes first, because it needs the stage that is still closed.
  const carried = await findCarriedCommits(ports, command.unit);
  const result = await runRolloutSignal(ports, command);
  if (result.exitCode !== EXIT.ok) return result;

  const commits = carried.flatMap(({ changes }) => changes.map(({ commit }) => commit));
  return {
    ...result,
    document: Object.assign({}, result.document, { also_releases: commits }),
    text: (paint) => `${describeWarning(carried, commits)}${result.text(paint)}`,
  };
}

async function findCarriedCommits(ports: PromotePorts, named: string): Promise<readonly CarriedChange[]> {
  const { repository, history } = ports;
  const { state, observedState, plans } = await readRollouts(ports);
  const main = await repository.main();
  if (state === null || main === null) return [];

  const merges = new MergeHistory({ repository, history, forge: WITHOUT_GITHUB }, main);
  try {
    const scopes = new PromotionScopes(ports, merges, { ...main, state, observedState }, plans ?? []);
    return (await scopes.of([named.replace(/@.*/, "")], null)).carried;
  } catch (error) {
    // A clone that lacks the history can still promote.
    if (error instanceof ExpectedError) return [];
    throw error;
  }
}

function describeWarning(carried: readonly CarriedChange[], commits: readonly string[]): string {
  const [first] = carried;
  if (first === undefined) return "";
  const reverts = commits.map((commit) => formatCommand("revert", commit.slice(0, 12))).join(" and ");
  return [
    `warning: this promotion ${phraseText(describeCarried(carried))}`,
    ...describeRest(carried).map((sentence) => `  ${phraseText(sentence)}`),
    `  to ship the newest commit alone: ${formatStep({ do: "pause", unit: first.unit })}, merge the result of ${reverts}, then resume and promote`,
    ...describeRevertRisk(carried).map((sentence) => `  ${phraseText(sentence)}`),
    "",
  ].join("\n");
}
