import { redactSecretsDeep } from "../../../engine/node/masked.ts";
import { compareText } from "../../../kit/compare-text.ts";
import { outcomeJson } from "../../../output/json/checks.ts";
import type { JsonObject } from "../../../output/json/fields.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import { type RefreshedSource, readUpdates, updateQueries } from "../../../shell/queries/updates.ts";
import { type NodePorts, runOverNodes } from "../../../workspace/selected-fleet.ts";
import type { Selection } from "../../../workspace/selectors.ts";
import { readFleetFacts } from "./query-fleet-fact.ts";
import { renderUpdateAnswers, summarizeUpdates, type UpdateAnswer } from "./update-answers.ts";

/** Runs `ask updates`, which groups nodes by their pending updates and reboots without refreshing any package list. */
export function runUpdatesQuery(ports: NodePorts, selection: Selection): Promise<CommandResult> {
  return runOverNodes(ports, selection, EXIT.notObserved, async ({ works, run }) => {
    const { answered, outcomes } = await readFleetFacts(works, updateQueries(""), run);
    const nodes = answered.map(({ node, facts }) => ({
      node,
      updates: redactSecretsDeep(readUpdates(facts, ""), run.secrets.redact),
    }));

    const groups = Map.groupBy(nodes, ({ updates }) =>
      JSON.stringify([
        summarizeUpdates(updates),
        updates?.updates,
        updates?.unfinished,
        updates?.unreadSources,
        updates?.running.stale,
        updates?.running.possiblyStale,
      ]),
    );
    const answers = [...groups.values()]
      .map((alike): UpdateAnswer => ({ answer: summarizeUpdates(alike[0]?.updates ?? null), nodes: alike }))
      .sort((a, b) => b.nodes.length - a.nodes.length || compareText(a.answer, b.answer));

    const now = run.clock.now().toISOString();
    return {
      exitCode: outcomes.length === 0 ? EXIT.ok : EXIT.notObserved,
      document: { fact: "updates", answers: answers.map(answerJson), outcomes: outcomes.map(outcomeJson) },
      text: (paint) => renderUpdateAnswers(answers, outcomes, now, paint),
    };
  });
}

function sourceJson({ place, refreshedAt }: RefreshedSource): JsonObject {
  return { place, refreshed_at: refreshedAt };
}

function answerJson({ answer, nodes }: UpdateAnswer): JsonObject {
  const found = nodes[0]?.updates;
  const kernel = found?.running.unbootedKernel ?? null;
  return {
    answer,
    nodes: nodes.map(({ node }) => node),
    updates: (found?.updates ?? []).map(({ name, version, isSecurity, isPhased }) => ({
      name,
      version,
      security: isSecurity,
      ...(isPhased && { phased: true }),
    })),
    unfinished: found?.unfinished ?? [],
    unread_sources: found?.unreadSources ?? [],
    refresh_failed: found?.hasRefreshFailed ?? false,
    reboot: found?.needsReboot ?? false,
    stale: found?.running.stale ?? [],
    possibly_stale: found?.running.possiblyStale ?? [],
    stale_checked: found?.running.isComplete ?? false,
    unbooted_kernel: kernel && { expected: kernel.expected, running: kernel.running },
    lists_at: Object.fromEntries(nodes.map(({ node, updates }) => [node, updates?.listsAt ?? null])),
    sources: Object.fromEntries(nodes.map(({ node, updates }) => [node, (updates?.sources ?? []).map(sourceJson)])),
  };
}
