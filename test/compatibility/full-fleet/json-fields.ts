import { readFileSync } from "node:fs";
import { join } from "node:path";
import { addressOf, PORT } from "../releases/fixture.ts";
import { type Call, callsOf, withJson } from "./command-calls.ts";
import type { FixtureFleet } from "./fixture-fleet.ts";
import { JSON_COMMANDS } from "./json-commands.ts";

/** Runs every command with `--json`, and returns one line for its exit code and for each field with its type. */
export async function printedJsonFields(fleet: FixtureFleet): Promise<string[]> {
  const reset = (): void => {
    fleet.repository.git("reset", "-q", "--hard");
    fleet.repository.git("clean", "-qfd");
  };
  const lines = new Set<string>();
  for await (const call of callsOf(fleet, JSON_COMMANDS[fleet.version], reset)) {
    if (call.words[0] === "plan") addUnseenHostKeys(fleet);
    for (const line of await fieldsPrintedBy(fleet, call)) lines.add(`${call.command}: ${line}`);
  }
  return [...lines];
}

/**
 * Makes every node a new machine, whose plan has the fields of every resource. The releases planned this way for the
 * keys that `restore` adds, even after an earlier call had changed the node under them.
 */
function addUnseenHostKeys({ repository, release, nodes, scratch }: FixtureFleet): void {
  const key = readFileSync(join(scratch, "signer.pub"), "utf8").trim();
  const lines = nodes.map((_node, index) => `[${addressOf(release, index)}]:${PORT} ${key}\n`).join("");
  const known = repository.read("roster/known_hosts");
  if (!known.endsWith(lines)) repository.write({ "roster/known_hosts": known + lines });
}

async function fieldsPrintedBy({ repository }: FixtureFleet, { command, words, input }: Call): Promise<string[]> {
  const { code, stdout } =
    input === undefined
      ? await repository.rollcall(...withJson(words))
      : { code: 0, stdout: repository.pipe(input, ...withJson(words)) };
  const document = JSON.parse(stdout);
  // The content of each schema is pinned by `../surface/`.
  const depth = command === "schemas" ? 1 : Number.POSITIVE_INFINITY;
  const refusal = document.error === undefined ? "" : ` ${document.error.code}`;
  return [`exit ${code}${refusal}`, ...fieldsOf(document, "", depth).sort()];
}

function fieldsOf(value: unknown, path: string, depth: number): string[] {
  if (Array.isArray(value)) return [`${path} list`, ...value.flatMap((item) => fieldsOf(item, `${path}[]`, depth))];
  if (value === null) return [`${path} null`];
  if (typeof value !== "object" || depth === 0) return [`${path} ${typeof value}`];
  return Object.entries(value).flatMap(([key, inner]) => fieldsOf(inner, `${path}.${key}`, depth - 1));
}
