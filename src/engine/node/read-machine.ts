import { machineQueries } from "../../importers/machine/machine-queries.ts";
import { namedPaths } from "../../importers/machine/named-paths.ts";
import { ACCOUNT_FILES } from "../../model/node/accounts.ts";
import type { MachineSurvey } from "../../model/node/machine-survey.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { mergeQueries, NO_QUERIES } from "../../model/node/node-query.ts";
import type { NodeFailure, Transport } from "../../ports/transport.ts";
import { MACHINE_FACTS } from "../../shell/machine-facts.ts";

export interface MachineReading {
  readonly kind: "read";
  readonly survey: MachineSurvey;
  readonly facts: NodeFacts;
}

/** A script may start another one; nobody goes further than this. */
const DEEPEST = 4;

/** What a machine is, read-only: what there is, what its units name, what scripts among that name, and then all of it. */
export async function readMachine(target: NodeTarget, transport: Transport): Promise<MachineReading | NodeFailure> {
  const first = await transport.observe(target, { ...NO_QUERIES, survey: true });
  if (first.kind === "failure") return first;
  const { survey } = first.facts;
  if (survey === undefined) throw new Error("the transport left a question out");
  const texts = new Map<string, Uint8Array | null>();
  let unread: readonly string[] = [...survey.unitFiles, ...ACCOUNT_FILES];
  for (let depth = 0; depth < DEEPEST && unread.length > 0; depth++) {
    const named = await transport.observe(target, { ...NO_QUERIES, texts: unread });
    if (named.kind === "failure") return named;
    for (const path of unread) texts.set(path, named.facts.texts.get(path) ?? null);
    unread = namedPaths({ texts }).filter((path) => !texts.has(path));
  }
  const all = await transport.observe(target, mergeQueries([machineQueries(survey, { texts }), MACHINE_FACTS]));
  return all.kind === "failure" ? all : { kind: "read", survey, facts: all.facts };
}
