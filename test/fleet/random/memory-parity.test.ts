import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { NodeFacts } from "../../../src/model/node/node-facts.ts";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import { NO_QUERIES, type NodeQueries } from "../../../src/model/node/node-query.ts";
import { contentText, textContent } from "../../../src/model/text-content.ts";
import type { ChangeResult, Transport } from "../../../src/ports/transport.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../src/simulation/adapters/memory-transport.ts";
import { repositoryPackage } from "../../../src/simulation/packages/package-repository.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { openTransport, targetOf } from "../ssh-trial.ts";

/**
 * Runs the same operations on a real node and a simulated one, and compares outcomes and facts. The engine's property
 * tests rely on simulated nodes, so the simulation must be accurate.
 */
const PATHS = [
  "/etc/p",
  "/etc/p/a.conf",
  "/etc/p/link",
  "/etc/p/dir",
  "/etc/p/dir/b",
  "/etc/demo-conf.conf",
  "/etc/systemd/system/par.service",
  "/etc/systemd/system/par.service.d",
  "/etc/systemd/system/par.service.d/x.conf",
  "/etc/systemd/system/one.service",
];
const UNITS = ["par.service", "one.service", "gyrum-prober.service", "parry.service"].map((name) => ({
  name,
  user: null,
}));
const PACKAGES = [
  "demo-tool",
  "demo-conf",
  "demo-depends",
  "demo-broken",
  "demo-mta",
  "demo-mta-a",
  "gyrum-prober",
  "nowhere",
];
const QUERIES: NodeQueries = {
  ...NO_QUERIES,
  packages: PACKAGES,
  paths: PATHS.map((path) => ({ path, hash: true, entries: true })),
  units: UNITS,
  texts: [],
};

const unitText = (type: string, command: string, install = "[Install]\nWantedBy=multi-user.target\n") =>
  `[Service]\nType=${type}\nExecStart=${command}\n${install}`;
const UNIT_TEXTS = [
  unitText("simple", "/bin/sleep infinity"),
  unitText("simple", "/bin/sleep 4000", "[Install]\nWantedBy=multi-user.target\nAlias=parry.service\n"),
  unitText("simple", "/bin/false"),
  unitText("oneshot", "/bin/true"),
  unitText("oneshot", "/bin/true", ""),
  unitText("oneshot", "/bin/true\nRemainAfterExit=yes"),
  unitText("oneshot", "/bin/false"),
  unitText("simple", "/bin/sleep infinity\nEnvironmentFile=/etc/p/a.conf"),
  "[Unit]\nDescription=Nothing to start\n",
  "[Unit]\nConditionPathExists=/etc/p/dir\n[Service]\nExecStart=/bin/sleep infinity\nExecReload=/bin/true\n",
];
const DROP_IN = "[Service]\nEnvironment=A=1\n";

const owner = fc.constantFrom("root", "ops", "nobody-here");
const group = fc.constantFrom("root", "ops", "nobody-here");
const mode = fc.constantFrom("0644", "0600", "0755");
const file = (path: fc.Arbitrary<string>, texts: readonly string[]) =>
  fc.record({
    do: fc.constant("write-file" as const),
    path,
    content: fc.constantFrom(...texts).map(textContent),
    mode,
    owner,
    group,
  });
const path = fc.constantFrom(...PATHS.filter((one) => !one.endsWith(".service.d")));
const unit = fc.constantFrom(...UNITS.slice(0, 3));
const operation: fc.Arbitrary<NodeOperation> = fc.oneof(
  file(fc.constantFrom("/etc/p/a.conf", "/etc/p/dir/b", "/etc/p/link", "/etc/p/dir"), ["A=1\n", "", "B=2\n"]),
  {
    arbitrary: file(fc.constantFrom("/etc/systemd/system/par.service", "/etc/systemd/system/one.service"), UNIT_TEXTS),
    weight: 3,
  },
  fc.constant({
    do: "write-file",
    path: "/etc/systemd/system/par.service.d/x.conf",
    content: textContent(DROP_IN),
    mode: "0644",
    owner: "root",
    group: "root",
  } as const),
  fc.record({
    do: fc.constant("make-directory" as const),
    path: fc.constantFrom("/etc/p", "/etc/p/dir", "/etc/p/a.conf", "/etc/p/link", "/etc/systemd/system/par.service.d"),
    mode,
    owner,
    group,
  }),
  fc.record({ do: fc.constantFrom("remove-file" as const, "remove-directory" as const), path }),
  {
    arbitrary: fc.record({
      do: fc.constantFrom(
        "enable-unit" as const,
        "disable-unit" as const,
        "start-unit" as const,
        "stop-unit" as const,
        "restart-unit" as const,
        "reload-unit" as const,
      ),
      unit,
    }),
    weight: 5,
  },
  fc.constant({ do: "reload-daemon", user: null } as const),
  fc.record({
    do: fc.constant("install-package" as const),
    name: fc.constantFrom("demo-tool", "gyrum-prober", "demo-mta", "nowhere"),
    version: fc.constant(null),
    repair: fc.boolean(),
  }),
  fc.record({
    do: fc.constant("install-package" as const),
    name: fc.constantFrom("demo-tool", "demo-conf"),
    version: fc.constantFrom("1.0", "2.0", "1.2", "1.10"),
    repair: fc.constant(false),
  }),
  fc.record({ do: fc.constant("remove-package" as const), name: fc.constantFrom(...PACKAGES) }),
);

const shipped = (at: string, text: string, conffile = false) => ({
  path: at,
  content: textContent(text),
  mode: "0644",
  conffile,
});
const REPOSITORY = [
  repositoryPackage({
    name: "gyrum-prober",
    version: "1.0",
    groups: ["gyrum"],
    files: [shipped("/lib/systemd/system/gyrum-prober.service", unitText("simple", "/usr/bin/gyrum-prober"))],
  }),
  ...["1.2", "1.10", "2:0.9~rc1"].map((version) => repositoryPackage({ name: "demo-tool", version })),
  repositoryPackage({
    name: "demo-conf",
    version: "1.0",
    files: [shipped("/etc/demo-conf.conf", "# demo-conf 1.0\nlevel = 1\n", true)],
  }),
  repositoryPackage({
    name: "demo-conf",
    version: "2.0",
    files: [shipped("/etc/demo-conf.conf", "# demo-conf 2.0\nlevel = 2\n", true)],
  }),
  repositoryPackage({ name: "demo-broken", version: "1.0", broken: true }),
  repositoryPackage({ name: "demo-mta-a", version: "1.0", provides: ["demo-mta"] }),
];

let fleet: Fleet;
let real: Transport;
let node: FleetNode;

beforeAll(async () => {
  fleet = await startFleet({ id: "parity", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  real = await openTransport(fleet);
});
afterAll(async () => {
  await real?.close();
  await fleet?.stop();
});

/** Keeps only the facts that the simulation models, which excludes times, directory sizes and the systemd version. */
function comparable(facts: NodeFacts) {
  return {
    packages: Object.fromEntries(facts.packages),
    paths: Object.fromEntries(
      [...facts.paths].map(([at, { found }]) => [
        at,
        found && { ...found, uid: 0, gid: 0, size: found.type === "file" ? found.size : 0 },
      ]),
    ),
    units: Object.fromEntries(
      [...facts.units].map(([key, one]) => [
        key,
        {
          ...one,
          activeForMs: one.activeForMs !== null,
          restarts: 0,
          invocation: one.invocation !== "",
          // Only a real systemd adds its own result to a log.
          said: one.said.filter((line) => !line.startsWith("systemd: ")),
          // Simulated services start and stop instantly and report no timeouts.
          startTimeoutMs: null,
          stopTimeoutMs: null,
          // A simulated node does not say which server a unit runs.
          server: one.server ?? null,
        },
      ]),
    ),
    pending: Object.fromEntries(facts.pending),
    authority: facts.authority,
    owned: facts.owned,
  };
}

const MADE = { role: "parity", type: "command", id: "command:x", removal: null, origin: "added" } as const;

/** The fence that each transport last reported. */
const fences = new Map<Transport, NodeFacts["fence"]>();

/**
 * Runs one step with these operations on both nodes. Two fleet ids alternate, and only one of them records owned
 * resources.
 */
async function both(operations: readonly NodeOperation[], memory: MemoryTransport) {
  const ask = async (transport: Transport): Promise<ChangeResult> => {
    const fence = fences.get(transport) ?? null;
    const epoch = (fence?.epoch ?? 0) + 1;
    const authority = { fleet: (epoch % 4 < 2 ? "a" : "b").repeat(32), since: "2026-12-01T10:00:00Z", home: null };
    const owned = { before: [MADE], after: [{ resource: MADE, only: null }] };
    const request = {
      runId: "parity",
      fence: { epoch, seen: fence, authority },
      ...(epoch % 4 === 0 ? { owned } : {}),
      steps: [{ role: "parity", resource: "parity", needs: ["parity"], operations }],
      queries: QUERIES,
      stepTimeoutMs: 30_000,
      healthWait: { ms: 400, known: [] },
    };
    const result = await transport.change(targetOf(node), request, () => {});
    if (result.kind === "changed") fences.set(transport, result.facts.fence);
    return result;
  };
  return Promise.all([ask(real), ask(memory)]);
}

const RUNS = Number(process.env.ROLLCALL_PARITY_RUNS ?? 60);
const SEED = Number(process.env.ROLLCALL_PARITY_SEED ?? 16);

describe("a simulated in-memory node and a real node", () => {
  test(`give the same results for ${RUNS} random operations (seed ${SEED})`, {
    timeout: 600_000 + RUNS * 10_000,
  }, async () => {
    const seed = { name: node.name, repository: REPOSITORY, users: ["ops"] };
    const memory = new MemoryTransport(new Map([[node.name, debianNode(seed)]]));
    const trail: string[] = [];
    for (const one of await fc.sample(operation, { numRuns: RUNS, seed: SEED })) {
      trail.push(JSON.stringify(one, (key, value) => (key === "content" ? contentText(value) : value)));
      const [left, right] = await both([one], memory);
      if (left.kind !== "changed" || right.kind !== "changed") throw new Error(`${left.kind} ${right.kind}`);
      const told = (result: typeof left) => result.steps.map(({ state, code }) => ({ state, code }));
      const where = `after\n${trail.slice(-12).join("\n")}\n`;
      expect(told(right), `${where}${left.steps[0]?.detail}`).toEqual(told(left));
      expect(comparable(right.facts), where).toEqual(comparable(left.facts));
    }
  });
});
