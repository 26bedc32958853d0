import type { Facts } from "../model/node/declared-facts.ts";
import { FACT_NAMES } from "../model/node/declared-facts.ts";
import type { NodeFacts } from "../model/node/node-facts.ts";
import type { NodeQueries } from "../model/node/node-query.ts";
import { NO_QUERIES } from "../model/node/node-query.ts";
import SCRIPT from "./machine-facts.sh";

const KEY = "facts";

/** Asks a machine for the facts that the repository can state about it. */
export const MACHINE_FACTS: NodeQueries = {
  ...NO_QUERIES,
  checks: [{ key: KEY, step: { run: SCRIPT, shell: "sh", runAs: null, parcel: "", node: "", payload: null } }],
};

/** Only plain words are accepted, because they may be written into the repository. */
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
