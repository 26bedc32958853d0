import { expect, it } from "vitest";
import { healthQuery } from "../../../../src/resources/health-check.ts";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

it("a command and its undo stop at a failed line, and its unless does not", async () => {
  const resources = [{ type: "command", id: "move", run: "cp a b\nrm a", undo: "cp b a; rm b", unless: "ls a; ls b" }];
  const desk = new FleetDesk(["n1"], fleetFiles(["n1"], 1, "", { resources }));
  await desk.reconcile();

  const operations = desk.sent.flatMap(({ steps }) => steps.flatMap(({ operations }) => operations));
  const { run, undo, unless } = operations.find(({ name }) => name === "execute").input;
  expect([run.stopsAt, undo.stopsAt, unless.step.stopsAt]).toEqual(["pipe", "pipe", undefined]);
});

it("a health check stops at a failed line, but not inside a pipe", () => {
  expect(healthQuery({ id: "health:a", check: "test -e a\ntest -e b" }).step.stopsAt).toBe("command");
  expect(healthQuery({ id: "health:a", check: "curl a | grep -q b" }).step.stopsAt).toBeUndefined();
});
