import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { DriftItem } from "../../../src/model/node/drift-item.ts";
import type { Transport } from "../../../src/ports/transport.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { applyFleet, checkFleet, fleetWorks } from "../loop-run.ts";
import { openTransport } from "../ssh-trial.ts";
import { type Drift, drifts } from "./random-drift.ts";
import { type Manifest, manifest } from "./random-manifest.ts";

/**
 * One apply must converge a node, whatever was declared earlier and whatever drifted since. The seed is fixed, so a
 * failure points to a code change. Set ROLLCALL_CONVERGENCE_SEED to another seed, or to `new` to search for bugs.
 */
const { ROLLCALL_CONVERGENCE_SEED: ASKED = "776619129" } = process.env;
const SEED = ASKED === "new" ? Date.now() & 0x7fffffff : Number(ASKED);
const ROUNDS = Number(process.env.ROLLCALL_CONVERGENCE_ROUNDS ?? 4);

let fleet: Fleet;
let transport: Transport;

beforeAll(async () => {
  fleet = await startFleet({ id: "convergence", nodes: 2 });
  transport = await openTransport(fleet);
});
afterAll(async () => {
  await transport?.close();
  await fleet?.stop();
});

test(
  `one apply converges random roles after random drift on real nodes (seed ${SEED})`,
  { timeout: 600_000 + ROUNDS * 30_000 },
  () =>
    Promise.all(
      fleet.nodes.map(async (node, index) => {
        const rounds = await fc.sample(fc.tuple(manifest, drifts), { seed: SEED + index, numRuns: ROUNDS });
        const trail: string[] = [];
        for (const [roles, happened] of rounds) await round(node, roles, happened, trail);
      }),
    ),
);

async function round(node: FleetNode, roles: Manifest, happened: readonly Drift[], trail: string[]): Promise<void> {
  const works = fleetWorks([node], roles);
  await node.exec(happened.map(({ run }) => run).join("\n"));
  trail.push(`--- drift\n${happened.map(({ run }) => run).join("\n")}\n--- declared\n${shortly(roles)}`);
  const hinders = new Set(happened.flatMap((one) => one.hinders));
  const first = await applyFleet(works, transport);
  if (hinders.size > 0) {
    const unexpected = withoutHindered(first.reports.at(-1)?.items ?? [], hinders);
    expect(unexpected.map(line), tell(node, trail, first.outcomes)).toEqual([]);
    await node.exec(happened.map(({ undo }) => undo).join("\n"));
    expectConverged(await applyFleet(works, transport), node, trail);
  } else expectConverged(first, node, trail);
  const again = await checkFleet(works, transport);
  expect(differing(again.reports.at(-1)?.items ?? []), tell(node, trail, again.outcomes)).toEqual([]);
}

function expectConverged(result: Awaited<ReturnType<typeof applyFleet>>, node: FleetNode, trail: string[]): void {
  const { reports, outcomes } = result;
  const told = tell(node, trail, [...outcomes, (reports[0]?.items ?? []).map(line)]);
  expect(differing(reports.at(-1)?.items ?? []), told).toEqual([]);
  expect(outcomes, told).toEqual([{ node: node.name, outcome: "converged", message: "" }]);
}

/** Ignores warnings, because the one about a non-idempotent command never goes away. */
function differing(items: readonly DriftItem[]): string[] {
  return items.filter(({ severity }) => severity !== "warn").map(line);
}

/** Each role requires the previous one, and is blocked while that one fails. */
const ORDER = ["host", "app", "web"];

/** Drops the errors that the drift is expected to cause, and the items of roles that those errors block. */
function withoutHindered(items: readonly DriftItem[], hinders: ReadonlySet<string>): readonly DriftItem[] {
  const isHindered = ({ severity, action_to_apply }: DriftItem): boolean => {
    const reasons = action_to_apply.params?.reasons as readonly string[];
    return severity === "error" && reasons.some((reason) => hinders.has(reason));
  };
  const first = Math.min(...items.filter(isHindered).map(({ role }) => ORDER.indexOf(role)));
  return items.filter((item) => item.severity !== "warn" && !isHindered(item) && ORDER.indexOf(item.role) <= first);
}

function line({ resource, severity, action_to_apply }: DriftItem): string {
  return `${resource.id}: ${severity} ${action_to_apply.verb} ${String(action_to_apply.params?.reasons)}`;
}

const shortly = (roles: Manifest): string =>
  Object.values(roles)
    .flatMap((text) => text.split("\n").filter((each) => /^(role| {2}-)/.test(each)))
    .join("\n");

function tell(node: FleetNode, trail: readonly string[], answers: unknown): string {
  return `seed ${SEED}, ${node.name}, round ${trail.length}\n${trail.slice(-2).join("\n")}\n--- answered\n${JSON.stringify(answers, null, 1)}\n`;
}
