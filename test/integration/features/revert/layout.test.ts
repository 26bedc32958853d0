import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { gitHistory } from "../../../../src/adapters/git/git-history.ts";
import { openFleetRepository } from "../../../../src/cli/fleet-repository.ts";
import { runRevert } from "../../../../src/features/revert/revert.ts";
import { runRollbackCommand } from "../../../../src/features/rollback/rollback.ts";
import { runReconcile } from "../../../../src/features/rollouts/reconcile/reconcile.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { NO_PROGRESS } from "../../../../src/ports/progress.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import { MemoryRefs } from "../../../../src/simulation/adapters/observed/memory-refs.ts";
import { MemoryStore } from "../../../../src/simulation/adapters/observed/memory-store.ts";
import { gitFleet } from "../../../support/desired/git-fleet.ts";
import { node } from "../../../support/desired/text-files.ts";
import { givenSecrets } from "../../../support/engine/given-secrets.ts";

const COPY = "host-roles/web/files/wiki/compose.yaml";
const CALLER = { actor: "octocat", holder: "octocat" };

const compose = (tag: number) => `services:\n  app:\n    image: app:${tag}\n    restart: always\n`;
const manifest = (source: string) => ({
  "host-roles/web.yaml": `role: web\nresources:\n  - type: compose\n    name: wiki\n    source: ${source}\n`,
});

function createFleet() {
  const fleet = gitFleet();
  const machine = debianNode({ name: "a" });
  machine.engine.state = "running";
  const refs = new MemoryRefs();
  let runs = 0;
  const clock = { now: () => new Date(Date.UTC(2027, 0, 1, 0, runs)) };

  async function run(command, options: object): Promise<void> {
    const transport = new MemoryTransport(new Map([["a", machine]]), []);
    const context = { runId: `run-${++runs}`, transport, secrets: givenSecrets({}), clock, progress: NO_PROGRESS };
    const ports = {
      ...openFleetRepository(fleet.root),
      history: gitHistory(fleet.root),
      store: () => new MemoryStore(refs, clock, []),
      open: (parallel) => ({ ...context, parallel }),
      interrupted: () => false,
      clock,
    };
    const result = await command(ports, { ...CALLER, ...options });
    expect(result.exitCode, result.text(PLAIN)).toBe(0);
  }

  async function release(files: object): Promise<string> {
    const commit = fleet.commit(files);
    await run(runReconcile, { budgetMs: null, reason: null });
    return commit;
  }
  return { ...fleet, run, release };
}

describe.each([
  ["before", "stacks/wiki"],
  ["after", "apps/docs"],
])("a stack that was moved %s a bad release to %s stays there", (when, directory) => {
  it.each(["the role", "the held role", "the commit"])("in the revert of %s", async (what) => {
    const { root, git, run, release } = createFleet();
    const moved = `${directory}/compose.yaml`;
    const move = (tag: number) => release({ ...manifest(`/${directory}`), [COPY]: null, [moved]: compose(tag) });
    await release({
      "roster/fleet.yaml": "version: 3\nsignatures: off\ncounters: derived\ngeneration: 1\n",
      "roster/nodes/a.yaml": node("a", "roles: [web]\n"),
      ...manifest("wiki"),
      [COPY]: compose(1),
    });

    if (when === "before") await move(1);
    const bad = await release({ [when === "before" ? moved : COPY]: compose(2) });
    if (when === "after") await move(2);
    if (what === "the held role")
      await run(runRollbackCommand, { units: ["role:web"], reason: "bad", to: null, stage: null, without: [] });

    await run(runRevert, { what: what === "the commit" ? bad : "role:web", generation: null });
    expect([git("status", "--porcelain", ":!roster").trim(), readFileSync(join(root, moved), "utf8")]).toEqual([
      `M ${moved}`,
      compose(1),
    ]);
  });
});
