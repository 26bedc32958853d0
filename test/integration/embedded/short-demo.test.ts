import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { playDemo } from "./play-demo.ts";

it("npm start shows a plan, a rollout, a failed canary, drift and a failed migration in under 120 lines, and ends with the board's path", async () => {
  const { exitCode, stdout, stderr, leftovers } = await playDemo();
  expect([exitCode, stderr]).toEqual([0, ""]);
  expect(stdout).toMatch(/│ +\+ +gzip on;.*rolled.back.*unknown directive.*changed on the node/s);
  expect(stdout).toMatch(
    /not applied, because the rollout failed \(3\)\n +a change of role:web is not on web-01 web-02 web-03\. The change failed on web-01, and was rolled back: /,
  );
  expect(stdout).not.toMatch(/waiting for rollout|updates unknown|not checked/);
  const migration = stdout.slice(stdout.indexOf("A release with a database migration")).replace(/\s+(│ +)?/g, " ");
  expect(migration).toContain("only an in-memory model: no SSH, Docker or restic runs");
  expect(migration).toMatch(/the stack stops.* Saved first, and restored by a rollback: pgdata\./);
  expect(migration).toMatch(/db-01, and was rolled back: compose:orders start closed: .*migrate exited with status 1/);
  expect(migration).toContain("model of db-01: app (registry.example.org/orders:1), db (postgres:17)");
  const lines = stdout.trimEnd().split("\n");
  expect(lines.length).toBeLessThan(120);
  const board = readFileSync(lines.at(-1).replace(/^The HTML board: +/, ""), "utf8");
  expect(board.match(/unknown directive/g)).toHaveLength(1);
  expect(leftovers).toEqual([]);
}, 600_000);
