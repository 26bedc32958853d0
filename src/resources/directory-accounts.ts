import type { NodeFacts } from "../model/node/node-facts.ts";
import { type Probe, type ProbeQuery, probeAnswerLines } from "../model/node/probe.ts";
import type { ResourceFinding } from "./contract.ts";
import script from "./directory-accounts.sh";
import { warningFinding } from "./not-in-force.ts";
import type { ReasonDoc } from "./resource-docs.ts";

type Database = "passwd" | "group";

const DIRECTORY: Probe = { name: "directory", script };
const FROM_DIRECTORY = "from-directory";

export const DIRECTORY_REASON: ReasonDoc = {
  codes: [FROM_DIRECTORY],
  severity: "drift",
  means: "it comes from a directory service such as LDAP, where rollcall can neither change nor remove it",
};

export function directoryQuery(database: Database, name: string): ProbeQuery {
  return { probe: DIRECTORY, key: `${database}:${name}` };
}

/** Returns the id that a directory service has for a name that is not local, or null if it has none. */
export function idInDirectory(database: Database, name: string, facts: NodeFacts): number | "unknown" | null {
  const [line] = probeAnswerLines(directoryQuery(database, name), facts);
  if (line === undefined) return null;
  return /^id \d{1,10}$/.test(line) ? Number(line.slice("id ".length)) : "unknown";
}

/** Creates the finding for a difference that no step on the node can resolve. */
export function directoryFinding(detail: string): ResourceFinding {
  return { ...warningFinding(FROM_DIRECTORY, detail), severity: "drift" };
}
