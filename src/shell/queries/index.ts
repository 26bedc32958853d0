import type { NodeFacts, UnitFact } from "../../model/node/node-facts.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import { parseStacks, renderStackQuery } from "../compose/stack-query.ts";
import { parseLogs, READ_LOGS } from "../services/service-logs.ts";
import { parseChecks, renderChecks, renderSampledChecks } from "./checks.ts";
import { parseHashedLines, renderHashedLines } from "./hashed-lines.ts";
import { packagesQueryBlock } from "./packages.ts";
import { pathsQueryBlock, STAT_PATHS_SHELL } from "./paths.ts";
import { parseProbes, renderProbes } from "./probes.ts";
import { MACHINE_SURVEY_SCRIPT, parseSurvey } from "./survey.ts";
import { parseTerminals, renderTerminals } from "./terminals.ts";
import { READ_FILES_SHELL, textsQueryBlock } from "./texts.ts";
import { unitsQueryBlock } from "./units.ts";

/** The facts that are read from a node only when a resource queries them. */
export type QueriedFacts = Pick<
  NodeFacts,
  "packages" | "paths" | "units" | "texts" | "checks" | "probes" | "stacks" | "survey" | "terminals"
>;

/** The names of the output sections of the resource queries. */
const PACKAGES = "packages";
const PATHS = "paths";
const UNITS = "units";
const LOGS = "logs";
const STACKS = "stacks";
const TEXTS = "texts";
const HASHED_LINES = "hashed-lines";
const CHECKS = "checks";
const TERMINALS = "terminals";
const MACHINE = "machine";

/** Reads the paths that probes discovered. */
const READ_ALSO = `if [ -n "$rc_also" ]; then
set --
while IFS= read -r rc_path; do [ -z "$rc_path" ] || set -- "$@" "$rc_path"; done <<RC_ALSO
$rc_also
RC_ALSO
rc_section probed-paths
${STAT_PATHS_SHELL}
rc_section probed-texts
${READ_FILES_SHELL}
fi`;

/** Renders queries as shell. Each kind of query that is used starts a fixed number of processes. */
export function renderQueries(queries: NodeQueries, keepsFailures = false): string {
  const parts: string[] = [];
  const ask = (section: string, shell: string): void => {
    parts.push(`rc_section ${section}\n${shell}`);
  };
  if (queries.packages.length > 0) ask(PACKAGES, packagesQueryBlock.render(queries.packages));

  if (queries.paths.length > 0) ask(PATHS, pathsQueryBlock.render(queries.paths));
  if (queries.units.length > 0) {
    ask(UNITS, unitsQueryBlock.render(queries.units));
    ask(LOGS, READ_LOGS);
  }
  if (queries.stacks !== undefined) ask(STACKS, renderStackQuery(queries));

  const { secretTexts = [] } = queries;
  const plain = queries.texts.filter((path) => !secretTexts.some((query) => query.path === path));
  if (plain.length > 0) ask(TEXTS, textsQueryBlock.render(plain));
  if (secretTexts.length > 0) ask(HASHED_LINES, renderHashedLines(secretTexts));
  if (queries.probes !== undefined) parts.push(renderProbes(queries.probes), READ_ALSO);
  if (queries.terminals) ask(TERMINALS, renderTerminals());
  if (queries.survey === true) ask(MACHINE, MACHINE_SURVEY_SCRIPT);

  // User-written checks run last, because they could affect the other queries.
  if (queries.sampling !== undefined) ask(CHECKS, renderSampledChecks(queries.checks, queries.sampling));
  else if (queries.checks.length > 0) ask(CHECKS, renderChecks(queries.checks, queries.payloads, keepsFailures));
  return parts.join("\n");
}

/** Parses the output of the queries into facts. An entry is missing if the node lacks the program that answers it. */
export function parseQueries(sections: ReadonlyMap<string, string>, queries: NodeQueries): QueriedFacts {
  const facts = parseBuiltIn(sections, queries);
  if (queries.probes === undefined) return facts;

  const { answers, discovered } = parseProbes(sections, queries.probes);
  const stats = discovered.map((path) => ({ path, hash: false, entries: false }));
  return {
    ...facts,
    probes: answers,
    paths: new Map([...pathsQueryBlock.parse(sections.get("probed-paths") ?? "", stats), ...facts.paths]),
    texts: new Map([...textsQueryBlock.parse(sections.get("probed-texts") ?? "", discovered), ...facts.texts]),
  };
}

function parseBuiltIn(sections: ReadonlyMap<string, string>, queries: NodeQueries): QueriedFacts {
  return {
    packages: packagesQueryBlock.parse(sections.get(PACKAGES) ?? "", queries.packages),
    paths: pathsQueryBlock.parse(sections.get(PATHS) ?? "", queries.paths),
    units: withLogs(unitsQueryBlock.parse(sections.get(UNITS) ?? "", queries.units), sections.get(LOGS) ?? ""),
    texts: new Map([
      ...textsQueryBlock.parse(sections.get(TEXTS) ?? "", queries.texts),
      ...parseHashedLines(sections.get(HASHED_LINES) ?? "", queries.secretTexts ?? []),
    ]),
    terminals: queries.terminals ? parseTerminals(sections.get(TERMINALS)) : null,
    checks: parseChecks(sections.get(CHECKS) ?? "", queries.checks),
    ...(queries.stacks === undefined ? {} : { stacks: parseStacks(sections.get(STACKS) ?? "") }),
    ...(queries.survey === true ? { survey: parseSurvey(sections.get(MACHINE) ?? "") } : {}),
  };
}

function withLogs(facts: ReadonlyMap<string, UnitFact>, section: string): ReadonlyMap<string, UnitFact> {
  const logs = parseLogs(section);
  if (logs.size === 0) return facts;
  return new Map([...facts].map(([key, fact]) => [key, { ...fact, said: logs.get(fact.invocation) ?? [] }]));
}
