import { describe, expect, it } from "vitest";
import { runApply } from "../../../../src/features/rollouts/apply/apply.ts";
import { runReconcile } from "../../../../src/features/rollouts/reconcile/reconcile.ts";
import type { ReconcileOptions } from "../../../../src/features/rollouts/reconcile/reconcile-options.ts";
import { FLEET_STATE_FILE, nodeStatePath } from "../../../../src/model/observed/observed-layout.ts";
import type { CommandResult } from "../../../../src/output/result.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import type { Repository } from "../../../../src/ports/repository.ts";
import { withCommit } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import { WHOLE_FLEET } from "../../../../src/workspace/selectors.ts";
import { settled } from "../../../invariants/laws/search.ts";
import { fleetOf, textsOf } from "../../../invariants/laws/world/declared.ts";
import { editRole } from "../../../invariants/laws/world/merges.ts";
import { checkoutOf, commitOf, MERGED } from "../../../invariants/laws/world/repository.ts";
import type { World } from "../../../invariants/laws/world/world.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { parcelFiles } from "../../../support/units/parcel-files.ts";

const OPTIONS: ReconcileOptions = {
  budgetMs: null,
  takeOverLock: false,
  mainRewritten: false,
  reason: null,
  holder: "o",
  actor: "o",
};

/** `repository` overrides parts of a clean checkout of main. */
function reconcile(world: World, repository: Partial<Repository> = {}, options: Partial<ReconcileOptions> = {}) {
  return world.ask((ports) =>
    runReconcile(
      { ...ports, repository: { ...ports.repository, ...repository }, interrupted: () => false },
      { ...OPTIONS, ...options },
    ),
  );
}

function apply(world: World, repository: Partial<Repository> = {}, more: object = {}) {
  const options = { ...WHOLE_FLEET, dryRun: false, diff: false, allowUnmerged: false, reason: null, ...more };
  return world.ask((ports) =>
    runApply({ ...ports.repository, ...repository }, ports.open, options, {
      store: ports.store,
      signatures: ports.signatures,
      actor: "o",
    }),
  );
}

/** Version 1 is applied everywhere, and version 2 is merged. */
async function merged(): Promise<World> {
  const world = await settled(fleetOf("n1 | a"));
  editRole(world, "a", "good");
  return world;
}

const codeOf = (result: CommandResult | null) =>
  (result?.document as { error?: { code: string } } | undefined)?.error?.code;
const lineage = (more: object) => ({
  lineage: async () => ({
    shallow: false,
    descends: true,
    same: false,
    newest: null,
    recordedFleetFile: undefined,
    ...more,
  }),
});
const recorded = (path: string, text: string) => (world: World) => {
  world.refs.observed = withCommit(world.refs.observed, new Map([[path, text]]), "by somebody else");
  return {};
};

const REFUSED: readonly (readonly [code: string, hint: string, (world: World) => Partial<Repository>])[] = [
  [
    "stale-generation",
    "rollcall generation bump",
    ({ history, declared }) => checkoutOf([...history.slice(0, -1), { ...declared, generation: 1 }]),
  ],
  [
    "role-version",
    `rollcall generation bump --base ${commitOf(0).slice(0, 12)}`,
    ({ history, declared }) =>
      checkoutOf([...history.slice(0, -1), { ...declared, roles: { a: { version: 1, text: "good-0" } } }]),
  ],
  [
    "parcel-deleted",
    `git restore --staged --worktree --source memory -- parcels/tz/ && git clean -fdq parcels/tz/ && rollcall generation bump`,
    ({ history: [first, ...later] }) => {
      if (first === undefined) throw new Error("nothing was merged");
      const checkout = checkoutOf([first, ...later]);
      const withParcel = textFiles({ ...parcelFiles(), ...textsOf(first) });
      return { at: async (ref) => (ref === commitOf(0) ? withParcel : checkout.at(ref)) };
    },
  ],
  ["not-descending", "", () => lineage({ descends: false })],
  ["shallow-clone", "", () => lineage({ shallow: true, descends: false })],
  ["record-damaged", "git log -p observed -- fleet.json", recorded(FLEET_STATE_FILE, "{")],
  ["record-newer", "update rollcall", recorded(nodeStatePath("n1"), '{"v":99,"node":"n1"}')],
];

describe.each([
  ["reconcile", reconcile],
  ["apply", apply],
] as const)("the safety checks of %s", (_verb, run) => {
  // fleet-state/2.closed-generation
  it.each(REFUSED)("exits 2 with %s before it contacts a node", async (code, hint, change) => {
    const world = await merged();
    const repository = change(world);
    const { observed } = world.refs;
    const result = await run(world, repository);
    expect([result?.exitCode, codeOf(result), world.told?.asked.size]).toEqual([2, code, 0]);
    expect(result?.text(PLAIN)).toContain(hint);
    expect([world.refs.observed, world.refs.lock?.holder]).toEqual([observed, null]);
  });
});

it("apply refuses a directory without git history, even with --allow-unmerged", async () => {
  const world = await merged();
  const standing = async () => ({ ...MERGED, git: false });
  const result = await apply(world, { status: standing }, { allowUnmerged: true, reason: "now" });
  expect([result?.exitCode, codeOf(result), world.told?.changed.size]).toEqual([2, "unmerged", 0]);
});

describe("reconcile", () => {
  // fleet-state/2.reread-under-lock
  it("applies a commit that reached main before the lock was acquired", async () => {
    const world = await merged();
    const before = checkoutOf(world.history);
    editRole(world, "a", "good");
    const [old, now] = [await before.main(), checkoutOf(world.history)];
    let asked = 0;
    const main = () => (++asked === 1 ? before : now).main();
    const at = (ref: string) => (ref === old?.commit ? before : now).at(ref);
    expect((await reconcile(world, { main, at }))?.exitCode).toBe(0);
    expect(world.text("n1", "a")).toBe(world.declared.roles.a?.text);
  });

  it("refuses an invalid fleet, a missing main and a held lock, which only a reasoned takeover overrides", async () => {
    const world = await merged();
    const invalid = textFiles({ "roster/fleet.yaml": "version: 3\n" });
    expect((await reconcile(world, { at: async () => invalid }))?.exitCode).toBe(2);
    expect(codeOf(await reconcile(world, { main: async () => null }))).toBe("no-main-branch");
    const rival = new MemoryStore(world.refs, { now: () => new Date(world.nowMs + 3_600_000) });
    await rival.lock({ holder: "rival", runId: "rival", leaseMs: 600_000, takeOver: null });
    expect(codeOf(await reconcile(world))).toBe("locked");
    world.nowMs -= 3_600_000;
    expect((await reconcile(world, {}, { takeOverLock: true }))?.exitCode).toBe(64);
    world.nowMs -= 3_600_000;
    const taken = await reconcile(world, {}, { takeOverLock: true, reason: "it is dead" });
    expect(taken?.text(PLAIN)).toMatch(/^LOCK TAKEN OVER: taken from rival: it is dead\n/);
  });

  it("refuses a copy of another fleet's repository before it takes the lock or contacts a node", async () => {
    const world = await merged();
    const texts = textsOf(world.declared);
    texts["roster/fleet.yaml"] += "fleet: { id: 0123456789abcdef, home: acme/fleet }\n";
    const files = textFiles(texts);
    const from = (remote: string) => reconcile(world, { at: async () => files, remote: async () => remote });
    const { lock } = world.refs;
    const copy = await from("octocat/fleet");
    expect([copy?.exitCode, codeOf(copy), world.told?.asked.size]).toEqual([2, "copied-fleet", 0]);
    expect(copy?.text(PLAIN)).toContain("rollcall fleet identity --new");
    expect(world.refs.lock).toBe(lock);
    expect((await from("acme/fleet"))?.exitCode).toBe(0);
  });

  it("applies the newest main, writes board.md, and suggests git push for unpushed commits", async () => {
    const world = await merged();
    editRole(world, "a", "good");
    const before = checkoutOf(world.history.slice(0, -1));
    const after = checkoutOf(world.history);
    let asked = 0;
    const main = () => (asked++ === 0 ? before : after).main();
    const standing = async () => ({ ...(await after.status()), unpushed: true });
    const result = await reconcile(world, { main, status: standing });
    expect([result?.exitCode, world.observedState.reconciled?.generation]).toEqual([0, 3]);
    expect(result?.text(PLAIN)).toMatch(/\nnext: git push\n$/);
    expect(world.refs.observed.files.get("board.md")).toContain("`role:a v3`");
  });
});
