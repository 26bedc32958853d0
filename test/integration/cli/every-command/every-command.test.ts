// Runs the command line on the fleet of the last release's fixture, with nodes in memory. `calls.ts` says what to add.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Command } from "commander";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { commandLine } from "../../../../src/cli/program.ts";
import { RESOURCE_TYPES } from "../../../../src/model/node/resource-types.ts";
import { UNIT_KINDS } from "../../../../src/model/unit.ts";
import { SECRETS } from "../../../compatibility/releases/fixture.ts";
import { callsIn, type FleetState, STATES } from "./calls.ts";
import type { StateResults } from "./run-calls.ts";
import { runScript } from "./run-script.ts";

const directory = mkdtempSync(join(tmpdir(), "rollcall-every-command-"));
afterAll(() => rmSync(directory, { recursive: true }));
let results: Record<FleetState, StateResults>;

async function runCalls(): Promise<void> {
  results = await runScript("run-calls.ts", directory);
}

/** Returns the name of each command that has no subcommands, with a space at its end. */
function leavesOf(command: Command, name = ""): readonly string[] {
  if (command.commands.length === 0) return [name];
  return command.commands.flatMap((inner) => leavesOf(inner, `${name}${inner.name()} `));
}

it("every command is called", () => {
  const calls = callsIn("upgraded").flat();
  const leaves = leavesOf(commandLine("0", () => async () => {})).filter((name) => name !== "help ");
  expect(leaves.length).toBeGreaterThan(80);
  const isCalled = (name: string): boolean => calls.some((call) => `${call} `.startsWith(name));
  expect(
    leaves.filter((name) => !isCalled(name)),
    "add them to OTHER_CALLS",
  ).toEqual([]);
});

describe("the commands", () => {
  beforeAll(runCalls, 3_600_000);

  function documentOf(state: FleetState, command: string) {
    return JSON.parse(results[state].calls.find((call) => call.command === command).json);
  }

  it("run on a fleet with every resource type and kind of unit", () => {
    const { types, units } = results.applied;
    expect(
      RESOURCE_TYPES.filter((type) => !types.includes(type)),
      "add them to NEWER_RESOURCES",
    ).toEqual([]);
    expect(new Set(units.map((unit) => unit.split(":")[0]))).toEqual(new Set(UNIT_KINDS));
  });

  it.each([
    ["new", ["due"], { check: 1, audit: 1, reconcile: 0 }],
    ["applied", ["applied"], { check: 0, audit: 0, reconcile: 0 }],
    ["failed", ["failed"], { check: 1, audit: 1, reconcile: 1 }],
    ["held", ["rolled-back"], { check: 1, audit: 0, reconcile: 1 }],
    ["upgraded", ["applied", "drift", "failed", "paused", "rolled-back", "staged"], { audit: 1, reconcile: 1 }],
  ] as const)("find the %s fleet with units that are %j, and exit with %j", (state, statuses, codes) => {
    const { units } = documentOf(state, "board --verbose");
    expect(units.map(({ standing }) => standing)).toEqual(expect.arrayContaining([...statuses]));
    const firsts = results[state].calls.toReversed().map(({ command, code }) => [command.split(" ")[0], code]);
    expect(Object.fromEntries(firsts)).toMatchObject({ render: 0, plan: 0, history: 0, ...codes });
  });

  describe.each(STATES)("on a fleet that is %s", (state) => {
    const failing = (isWrong: (call: StateResults["calls"][number]) => boolean): string[] =>
      results[state].calls.filter(isWrong).map(({ command, text }) => `${command}: ${text.slice(-500)}`);

    it("end without an internal error, and are refused as wrong usage only without a terminal or an event", () => {
      const isExpected = (json: string): boolean => /^(no-terminal|event)$/.test(JSON.parse(json)?.error?.code);
      expect(failing(({ code, json }) => code > 4 && !isExpected(json))).toEqual([]);
    });

    it("print JSON and text without traces of missing values", () => {
      for (const { json } of results[state].calls) JSON.parse(json);
      const TRACES = /\bNaN\b|\[object \w+\]|\bundefined\b|Invalid Date/;
      expect(failing(({ text, json }) => TRACES.test(text + json))).toEqual([]);
    });

    it("print no secret", () => {
      const secrets = [SECRETS.APP_KEY, "the-first-password", "the-second-password"];
      expect(failing(({ text, json }) => secrets.some((secret) => (text + json).includes(secret)))).toEqual([]);
    });

    it("render each resource as it is declared", () => {
      const resources = documentOf(state, "render n3").roles.flatMap((role) => role.resources);
      expect(resources).toContainEqual(expect.objectContaining({ type: "compose", start_first: ["app"] }));
      expect(resources.filter((resource) => "derived" in resource)).toEqual([]);
    });
  });
});
