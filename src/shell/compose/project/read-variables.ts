import { parseJson } from "../../../kit/parse-json.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { type Probe, type ProbeQuery, probeAnswerLines } from "../../../model/node/probe.ts";
import script from "./read-variables.sh";

const PROBE: Probe = { name: "variables", script };

/** Asks Compose for the values that it reads from a project's `.env`. The answer holds secrets. */
export function variablesQuery(directory: string, names: readonly string[]): ProbeQuery {
  return { probe: PROBE, key: `${JSON.stringify(names)} ${directory}` };
}

interface PrintedProject {
  readonly services?: { readonly variables?: { readonly environment?: Readonly<Record<string, unknown>> } };
}

/** Returns the variables that are set, or null if Compose gave no answer. */
export function parseVariables(
  query: ProbeQuery,
  facts: Pick<NodeFacts, "probes">,
): ReadonlyMap<string, string> | null {
  const printed = parseJson(probeAnswerLines(query, facts).join("")) as PrintedProject | null | undefined;
  const service = printed?.services?.variables;
  if (service === undefined) return null;
  // Compose prints a file that it could read again, in which each dollar sign is doubled.
  const values = Object.entries(service.environment ?? {}).flatMap(([name, value]) =>
    typeof value === "string" ? [[name, value.replaceAll("$$", "$")] as const] : [],
  );
  return new Map(values);
}
