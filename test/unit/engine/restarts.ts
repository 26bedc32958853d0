import { expect } from "vitest";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { APP_FILES, doneByOthers, type FleetSpec, PROBER_FILES } from "./generated-fleet.ts";

/**
 * Asserts that each running service was started after the last change to its files, or reloaded where that suffices.
 */
export function expectNoRestartLost(node: MemoryNode, { prober, app }: FleetSpec): void {
  const changes = new Map<string, number>();
  const known = new Map<string, string | null>();
  const told = new Map<string, number>();
  for (const { atMs, operation } of node.journal ?? []) {
    if (operation.do === "reload-unit") told.set(operation.unit.name, atMs);
    if (operation.do !== "write-file" && operation.do !== "remove-file") continue;
    const now = operation.do === "write-file" ? operation.content.sha256 : null;
    if ((known.get(operation.path) ?? null) !== now && !doneByOthers.has(operation)) changes.set(operation.path, atMs);
    known.set(operation.path, now);
  }
  const expectFresh = (unit: string, files: readonly string[], reloads: readonly string[]): void => {
    const since = node.runtime.get(unit)?.sinceMs ?? -1;
    for (const file of files) {
      const changed = changes.get(file) ?? -1;
      const fresh = reloads.includes(file) ? Math.max(since, told.get(unit) ?? -1) : since;
      expect(fresh, `${unit} was last started or reloaded before the last change of ${file}`).toBeGreaterThanOrEqual(
        changed,
      );
    }
  };
  if (prober.state === "started") expectFresh("gyrum-prober.service", PROBER_FILES, []);
  if (app.state === "started")
    expectFresh("app.service", APP_FILES, app.listens === "reload_on" ? ["/etc/app/app.conf"] : []);
  expect([...node.pending]).toEqual([]);
}
