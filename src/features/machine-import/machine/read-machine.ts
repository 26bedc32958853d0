import { ACCOUNT_FILES } from "../../../model/node/accounts.ts";
import type { MachineSurvey } from "../../../model/node/machine-survey.ts";
import type { NodeTarget } from "../../../model/node/node.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { mergeQueries, NO_QUERIES } from "../../../model/node/node-query.ts";
import type { RebuildNeeds } from "../../../model/node/rebuild-needs.ts";
import type { Workloads } from "../../../model/node/workloads.ts";
import type { NodeFailure, Transport } from "../../../ports/transport.ts";
import { MACHINE_FACTS } from "../../../shell/machine-facts.ts";
import { parseRebuildNeeds, REBUILD_NEEDS } from "../../../shell/queries/rebuild-needs.ts";
import { parseWorkloads, WORKLOADS } from "../../../shell/queries/workloads.ts";
import { machineQueries } from "./machine-queries.ts";
import { findMentionedPaths } from "./named-paths.ts";

export interface MachineSurveyResult {
  readonly kind: "read";
  readonly survey: MachineSurvey;
  readonly workloads: Workloads;
  readonly needs: RebuildNeeds;
  readonly facts: NodeFacts;
}

/** The maximum depth to follow scripts that refer to other scripts. */
const MAX_SCRIPT_DEPTH = 4;

/**
 * Reads a machine for import without changing it. It surveys the machine, follows the files that systemd units and
 * their scripts refer to, and then queries everything found.
 */
export async function surveyMachine(
  target: NodeTarget,
  transport: Transport,
): Promise<MachineSurveyResult | NodeFailure> {
  const first = await transport.observe(target, { ...NO_QUERIES, survey: true, probes: [WORKLOADS, REBUILD_NEEDS] });
  if (first.kind === "failure") return first;

  const needs = parseRebuildNeeds(first.facts);
  const found = first.facts.survey;
  if (found === undefined) throw new Error("the transport left a question out");
  const survey = { ...found, packages: [...new Set([...found.packages, ...needs.enginePackages])].sort() };

  const texts = new Map<string, Uint8Array | null>();
  let unread: readonly string[] = [...survey.unitFiles, ...ACCOUNT_FILES];
  for (let depth = 0; depth < MAX_SCRIPT_DEPTH && unread.length > 0; depth++) {
    const named = await transport.observe(target, { ...NO_QUERIES, texts: unread });
    if (named.kind === "failure") return named;
    for (const path of unread) texts.set(path, named.facts.texts.get(path) ?? null);
    unread = findMentionedPaths({ texts }).filter((path) => !texts.has(path));
  }

  const all = await transport.observe(
    target,
    mergeQueries([machineQueries(survey, { texts }, needs.engineSources), MACHINE_FACTS]),
  );
  return all.kind === "failure"
    ? all
    : {
        kind: "read",
        survey,
        workloads: parseWorkloads(first.facts),
        needs,
        facts: all.facts,
      };
}
