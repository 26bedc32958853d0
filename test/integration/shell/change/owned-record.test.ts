import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { OwnedResource } from "../../../../src/model/node/owned-resource.ts";
import { ownedLine, parseOwned, restoreOwned } from "../../../../src/shell/owned-record.ts";
import { commandStep, tryChange, tryObserve } from "../../../support/shell/change-trial.ts";
import { inDirectory, pipeInto, SHELLS } from "../../../support/shell/real-shells.ts";

const file = (path: string, role = "web"): OwnedResource => ({
  role,
  type: "file",
  id: `file:${path}`,
  removal: { path, state: "absent" },
  origin: "added",
});
const [a, b, c] = [file("/etc/a 'b' \"c\" \\ $d"), file("/etc/ä/☃/\u{1f600}"), file("/etc/c")];
const command: OwnedResource = {
  role: "web",
  type: "command",
  id: "command:build the index",
  removal: null,
  origin: "added",
};
const first = { runId: "run-1", epoch: 1, seen: null };

describe.each(SHELLS)("a node's file of managed resources (%s %s)", (...shell) => {
  it("is read back as written, and is readable only by its owner", () =>
    inDirectory(async (directory) => {
      const after = [a, b, command].map((resource) => ({ resource, only: null }));
      const owned = { before: [c], after };
      const { facts, answer } = await tryChange(shell, directory, { ...first, steps: [commandStep("true")], owned });
      expect(answer.frame.status).toBe(0);
      expect(facts.owned).toEqual({ resources: [a, b, command], rejected: 0 });
      expect(facts.lastRun).toMatchObject({ runId: "run-1", ended: true, steps: [{ state: "done" }] });
      expect(statSync(`${directory}/owned`).mode & 0o777).toBe(0o600);
      expect((await tryObserve(shell, directory)).owned.resources).toEqual([a, b, command]);
    }));

  it("lists all candidate resources before the first step, and the actual ones after the last", () =>
    inDirectory(async (directory) => {
      const steps = [
        commandStep(`cp ${directory}/owned ${directory}/seen`, "one"),
        commandStep("exit 3", "two"),
        commandStep("true", "two"),
        commandStep("true", "gone"),
      ];
      const owned = {
        before: [a, b, c, command],
        after: [
          { resource: a, only: { step: 0, done: true } },
          { resource: b, only: { step: 1, done: true } },
          { resource: c, only: { step: 2, done: false } },
          { resource: command, only: { step: 3, done: false } },
        ],
      };
      const { facts } = await tryChange(shell, directory, { ...first, steps, owned });
      const seen = readFileSync(`${directory}/seen`, "utf8").split("\n");
      expect(parseOwned(seen).resources).toEqual([a, b, c, command]);
      expect(facts.owned.resources).toEqual([a, c]);
    }));

  it("is rewritten only when it changes, even by a change without steps", () =>
    inDirectory(async (directory) => {
      const owned = { before: [a], after: [{ resource: a, only: null }] };
      await tryChange(shell, directory, { ...first, steps: [], owned });
      const { ino } = statSync(`${directory}/owned`);
      const second = { runId: "run-2", epoch: 2, seen: { epoch: 1, runId: "run-1" }, steps: [] };
      await tryChange(shell, directory, { ...second, owned });
      expect(statSync(`${directory}/owned`).ino).toBe(ino);
      const third = { runId: "run-3", epoch: 3, seen: { epoch: 2, runId: "run-2" }, steps: [] };
      const { facts } = await tryChange(shell, directory, { ...third, owned: { before: [a], after: [] } });
      expect(facts.owned).toEqual({ resources: [], rejected: 0 });
    }));

  it("gets back in a rollback the role's entries and those that it took over, and keeps later ones of other roles", () =>
    inDirectory(async (directory) => {
      const old = (resource: OwnedResource) => ({ ...resource, role: "old" });
      const [removed, later] = [file("/etc/removed", "db"), file("/etc/later", "db")];
      const write = (path: string, resources: OwnedResource[]) =>
        writeFileSync(`${directory}/${path}`, ["owner f", ...resources.map(ownedLine), ""].join("\n"));
      mkdirSync(`${directory}/attempt`);
      write("attempt/owned", [old(a), old(b), old(command), c, removed]);
      write("owned", [old(b), later, { ...a, id: "renamed" }, b, command, file("/etc/new")]);

      const start = `rc_state=${directory} rc_attempt=${directory}/attempt; rc_store() { echo "$1"; printf '%s\\n' "$2"; }`;
      const { stdout } = await pipeInto(shell, `${start}\n${restoreOwned("web", "f")}`);
      expect(stdout.split("\n")).toEqual([
        "owned",
        "owner f",
        ...[old(b), later, old(a), old(command), c].map(ownedLine),
        "",
      ]);
    }));

  it("is left unchanged by a change that does not include it", () =>
    inDirectory(async (directory) => {
      mkdirSync(`${directory}/runs`);
      writeFileSync(`${directory}/owned`, `${ownedLine(a)}\n`);
      const { facts } = await tryChange(shell, directory, { ...first, steps: [commandStep("true")] });
      expect(facts.owned.resources).toEqual([a]);
    }));
});

describe("parseOwned with a tampered file of managed resources", () => {
  const line = (value: unknown) => `own ${JSON.stringify(value)}`;
  it.each([
    ["invalid JSON", "own {"],
    ["an array instead of an object", line([])],
    ["an invalid role name", line({ ...a, role: "../x" })],
    ["an unknown type", line({ ...a, type: "agent" })],
    ["an unknown key", line({ ...a, run: "x" })],
    ["an unknown origin", line({ ...a, origin: "destroy" })],
    ["a removal that is not text", line({ ...a, removal: { path: ["/etc"] } })],
    ["an overlong path", line({ ...a, removal: { path: `/${"x".repeat(5000)}` } })],
    ["excessive length", `own ${" ".repeat(200_000)}${JSON.stringify(a)}`],
  ])("counts and ignores a line with %s", (_what, text) => {
    expect(parseOwned([text, ownedLine(c)])).toEqual({ resources: [c], rejected: 1 });
  });

  it("reads at most 10,000 entries", () => {
    const lines = Array.from({ length: 10_003 }, (_, index) => ownedLine(file(`/etc/${index}`)));
    expect(parseOwned(lines)).toMatchObject({ resources: { length: 10_000 }, rejected: 3 });
  });
});

it("parseOwned reuses the parsed objects for identical lines from different nodes", () => {
  const read = () => parseOwned([ownedLine(a), ownedLine(command)]).resources;
  const [first, again] = [read(), read()];
  expect(first).toEqual([a, command]);
  for (const [index, resource] of first.entries()) expect(again[index]).toBe(resource);
});
