import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import type { NodeOperation, Step } from "../../../../src/model/node/node-operation.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import {
  ControllerKilled,
  type Fault,
  faultBoundariesOf,
  type OrphanedRunFate,
} from "../../../../src/simulation/adapters/faults.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { copyOf } from "../../../invariants/laws/world/machines.ts";
import { portrait, REPOSITORY } from "../../../support/simulation/fixture.ts";
import { PROPERTY_RUNS, run, runOver } from "../run-in-memory.ts";
import { APP, NODE, smallFleet } from "../small-fleet.ts";

type OnRelease = "keep" | "remove";

const ORPHANS: readonly OrphanedRunFate[] = ["finishes", "dies", { boundaries: 0 }, { boundaries: 2 }];
const REMOVALS = new Set<NodeOperation["do"]>([
  "remove-file",
  "remove-directory",
  "remove-package",
  "stop-unit",
  "disable-unit",
]);

const host = { resources: [{ type: "file", path: "/etc/base", content: "base\n" }] };
/** Declares the fleet without the role `app` or without some of its resources, and with a new role `next`. */
function desired(onRelease: OnRelease, left: readonly number[] | "role"): DesiredState {
  const resources = left === "role" ? APP : APP.filter((_resource, index) => !left.includes(index));
  const next = { resources: [{ type: "file", path: "/etc/next", content: "next\n" }] };
  const listed = left === "role" ? ["host", "next"] : ["host", "next", "app"];
  return smallFleet({ host, next, app: { on_release: onRelease, resources } }, listed);
}

const made = new Map<OnRelease, MemoryNode>();

/** Returns a copy of a node that is built only once. */
async function appNode(onRelease: OnRelease): Promise<MemoryNode> {
  const web = made.get(onRelease) ?? debianNode({ name: NODE, repository: REPOSITORY });
  if (!made.has(onRelease))
    await run("apply", smallFleet({ host, app: { on_release: onRelease, resources: APP } }), new Map([[NODE, web]]));
  made.set(onRelease, web);
  return copyOf(web);
}

/** Returns the steps of each change request that one apply sends. */
async function changesOf(state: DesiredState, web: MemoryNode): Promise<readonly (readonly Step[])[]> {
  const changes: (readonly Step[])[] = [];
  const transport = new MemoryTransport(new Map([[NODE, web]]));
  const change = transport.change.bind(transport);
  transport.change = (target, request, onStep) => {
    changes.push(request.steps);
    return change(target, request, onStep);
  };
  await runOver("apply", state, transport);
  return changes;
}

async function interrupted(onRelease: OnRelease, state: DesiredState, fault: Omit<Fault, "node">): Promise<unknown> {
  const web = await appNode(onRelease);
  const fleet = new Map([[NODE, web]]);
  await expect(run("apply", state, fleet, [{ ...fault, node: NODE } as Fault])).rejects.toThrow(ControllerKilled);
  const second = await run("apply", state, fleet);
  const message = onRelease === "keep" ? expect.stringMatching(/^(no longer declared, and kept: .*)?$/) : "";
  expect(second.result.outcomes).toEqual([{ node: NODE, outcome: "converged", message }]);
  const checked = await run("check", state, fleet);
  expect(checked.result.reports.flatMap((report) => report.items)).toEqual([]);
  return portrait(web);
}

describe.each(["keep", "remove"] as const)("releasing resources with on_release: %s", (onRelease) => {
  it.each([
    ["a role", "role" as const],
    ["a file and its folders", [1, 2, 3, 4]],
  ])("reaches the same state wherever the controller is killed: %s", async (_what, left) => {
    const state = desired(onRelease, left);
    const straight = await appNode(onRelease);
    const changes = await changesOf(state, straight);
    expect(changes.length).toBe(onRelease === "keep" ? 1 : 3);
    const end = portrait(straight);
    for (const [nth, steps] of changes.entries()) {
      for (const at of faultBoundariesOf(steps)) {
        for (const orphan of ORPHANS) {
          const fault = { fault: "controller-killed", at, orphan, on: { kind: "change", nth } } as const;
          expect(await interrupted(onRelease, state, fault)).toEqual(end);
        }
      }
    }
  });
});

describe("a role that is removed from a node after its first apply was killed", () => {
  it("leaves nothing behind, wherever that apply was killed", async () => {
    const whole = smallFleet({ host, app: { on_release: "remove", resources: APP } });
    const left = smallFleet({ host, app: { on_release: "remove", resources: APP } }, ["host"]);
    const newNode = () => debianNode({ name: NODE, repository: REPOSITORY });
    const changes = await changesOf(whole, newNode());
    expect(changes.flat().length).toBeGreaterThan(APP.length);
    const boundaries = changes.flatMap((steps, nth) => faultBoundariesOf(steps).map((at) => ({ at, nth })));
    for (const { at, nth } of boundaries) {
      for (const orphan of ORPHANS) {
        const web = newNode();
        const fleet = new Map([[NODE, web]]);
        const fault = { node: NODE, fault: "controller-killed", at, orphan, on: { kind: "change", nth } } as const;
        await expect(run("apply", whole, fleet, [fault])).rejects.toThrow(ControllerKilled);
        expect((await run("apply", left, fleet)).outcomes).toEqual(["converged"]);
        const there = APP.flatMap(({ path }) => (path === undefined ? [] : String(path)));
        expect(there.filter((path) => web.files.get(path) !== undefined)).toEqual([]);
        expect(web.packages.get("tool:all")?.status ?? "not-installed").not.toBe("installed");
        expect(web.runtime.get("app.service")?.activeState ?? "inactive").toBe("inactive");
        expect(web.owned.map(({ id }) => id)).toEqual(["file:/etc/base"]);
      }
    }
  });
});

describe("releasing random subsets of a role", () => {
  const leaving = fc.oneof(fc.constant("role" as const), fc.subarray(APP.map((_resource, index) => index)));

  it("removes resources only with on_release: remove, and never one that is still declared", async () => {
    await fc.assert(
      fc.property(fc.constantFrom<OnRelease>("keep", "remove"), leaving, async (onRelease, left) => {
        // A role is invalid if it keeps the systemd unit but drops the unit's file.
        fc.pre(left === "role" || !left.includes(5) || left.includes(7));
        const web = await appNode(onRelease);
        web.journal = [];
        const fleet = new Map([[NODE, web]]);
        const state = desired(onRelease, left);
        expect((await run("apply", state, fleet)).outcomes).toEqual(["converged"]);
        const removed = web.journal.map(({ operation }) => operation).filter((operation) => REMOVALS.has(operation.do));
        if (onRelease === "keep") expect(removed).toEqual([]);
        for (const [index, resource] of APP.entries()) {
          if (!("path" in resource) || resource.type === "directory") continue;
          const isGone = onRelease === "remove" && (left === "role" || left.includes(index));
          expect(web.files.get(String(resource.path)) === undefined, String(resource.path)).toBe(isGone);
        }
        const checked = await run("check", state, fleet);
        expect(checked.result.reports.flatMap((report) => report.items)).toEqual([]);
        expect((await run("apply", state, fleet)).calls(NODE)).toEqual({ observe: 1, change: 0, confirm: 0 });
      }),
      PROPERTY_RUNS,
    );
  });
});
