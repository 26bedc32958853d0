import type { Facts } from "../model/node/declared-facts.ts";
import { FACT_NAMES } from "../model/node/declared-facts.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import type { NodeQueries } from "../model/node/node-query.ts";
import { NO_QUERIES } from "../model/node/node-query.ts";
import SCRIPT from "./machine-facts.sh";

const KEY = "facts";

/** The queries that collect a machine's facts, such as its OS and addresses. */
export const MACHINE_FACTS: NodeQueries = {
  ...NO_QUERIES,
  checks: [{ key: KEY, step: { run: SCRIPT, shell: "sh", runAs: null, parcel: "", node: "", payload: null } }],
};

/** Parses a machine's facts. Only plain words are accepted, because the values may be written into the repository. */
export function machineFacts({ checks }: NodeFacts): Facts {
  const result = checks.get(KEY);
  const output = result?.kind === "ran" ? result.output : "";
  const found = FACT_NAMES.flatMap((name) => {
    const isCount = name === "cpus" || name === "memory_mb";
    const value = new RegExp(`^${name}=(${isCount ? "[1-9]\\d{0,8}" : "[\\w.:-]+"})\\n`, "m").exec(output)?.[1];
    return value === undefined ? [] : [[name, isCount ? Number(value) : value]];
  });
  return Object.fromEntries(found);
}
