// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { describe, expect, it } from "vitest";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { disownStack } from "../../../../src/simulation/stacks/disown-stack.ts";
import { simulatedImageId } from "../../../../src/simulation/stacks/memory-engine.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["a", "b", "c", "d"];
const WAIT_MS = 10_000;
/** Each call advances the clock of a node in memory by this much. */
const CALL_MS = 60_000;

interface Role {
  readonly tag?: string;
  readonly keys?: object;
  readonly stack?: object;
  readonly above?: readonly object[];
  readonly services?: object;
}

/** One node with a role for each of four stacks. Its file lists them in reverse. */
class Server {
  readonly desk = new FleetDesk(["n1"], {});
  #generation = 0;

  constructor(roles: Record<string, Role> = {}, names = NAMES) {
    this.desk.secrets = { "env:KEY": "correct-horse" };
    this.merge(roles, names);
  }

  get machine() {
    return this.desk.nodes.get("n1");
  }

  get running(): string[] {
    return [
      ...new Set(this.machine.engine.containers.filter(({ isRunning }) => isRunning).map(({ stack }) => stack)),
    ].sort();
  }

  merge(roles: Record<string, Role>, names = NAMES): void {
    const version = ++this.#generation;
    const files = {
      "roster/fleet.yaml": { version: 3, generation: version, secrets: { env: ["KEY"] } },
      "roster/nodes/n1.yaml": { name: "n1", class: "server", address: "n1.example.org", roles: names.toReversed() },
    };
    for (const name of names) {
      const { tag = "1", keys, stack, above = [], services } = roles[name] ?? {};
      const resources = [...above, { type: "compose", name, source: name, ...stack }];
      files[`host-roles/${name}.yaml`] = { role: name, version: name in roles ? version : 1, resources, ...keys };
      files[`host-roles/${name}/files/${name}/compose.yaml`] = {
        services: { app: { image: `${name}:${tag}`, restart: "always" }, ...services },
      };
    }
    this.desk.merge(Object.fromEntries(Object.entries(files).map(([path, value]) => [path, JSON.stringify(value)])));
  }

  crash(image: string, afterMs: number): void {
    this.machine.engine.crashing.set(simulatedImageId(image), { afterMs, says: "out of memory" });
  }

  /** Returns the stacks that each request has started, such as `a bcd`, and the waits by the node's clock. */
  async reconcile(exit = 0) {
    const { desk, machine } = this;
    const startMs = machine.nowMs;
    desk.sent.length = 0;
    const answer = await desk.reconcile();
    expect(answer.exit, answer.text).toBe(exit);

    const started = desk.sent.map(({ steps }) =>
      steps
        .filter(({ operations }) => operations.some(({ name }) => name === "change-stack"))
        .map(({ role }) => role)
        .join(""),
    );
    return {
      ...answer,
      visits: started.filter(Boolean).join(" "),
      waits: Math.floor(((machine.nowMs - startMs) % CALL_MS) / WAIT_MS),
    };
  }

  async applied(): Promise<string[]> {
    const { document } = await this.desk.board();
    return NAMES.filter((name) => document.units.find(({ unit }) => unit === `role:${name}`).applied.length === 1);
  }
}

const COMMON = { above: [{ type: "file", path: "/etc/common.env", content: "A=1\n" }] };
const ONESHOT = { stack: { oneshots: ["seed"] }, services: { seed: { image: "seed:1" } } };

describe("a first install", () => {
  it.each([
    ["independent stacks", {}, "abcd"],
    ["a stack with a secret", { b: { stack: { env: { KEY: { secret_ref: "env:KEY" } } } } }, "abcd"],
    ["a service that ends", { b: ONESHOT }, "abcd"],
    ["a stopped stack", { b: { stack: { state: "stopped" } } }, "acd"],
    ["stacks that require another", { a: { keys: { requires: ["d"] } }, b: { keys: { requires: ["d"] } } }, "dc ab"],
    [
      "a role with a command",
      { b: { above: [{ type: "command", id: "x", run: "touch /x", creates: "/x" }] } },
      "a b cd",
    ],
    ["a file that all declare", { a: COMMON, b: COMMON, c: COMMON, d: COMMON }, "a bcd"],
    ["a role with a drain", { b: { keys: { drain: { out: "lb out", in: "lb in" } } } }, "abcd"],
  ])("of %s has one wait for each visit", async (_what, roles, visits) => {
    const server = new Server(roles);
    expect(await server.reconcile()).toMatchObject({ visits, waits: visits.split(" ").length });
    expect((await server.desk.check()).exit).toBe(0);
  });

  it.each([0, 6000])("rolls back only the stack that crashes after %i ms", async (afterMs) => {
    const server = new Server();
    server.crash("b:1", afterMs);

    const { text, visits, waits } = await server.reconcile(1);
    expect(text).toContain("out of memory");
    expect([visits, waits]).toEqual(["abcd", 1]);
    expect(server.running).toEqual(["a", "c", "d"]);
    expect(await server.applied()).toEqual(["a", "c", "d"]);
    expect(server.machine.files.get("/srv/b/compose.yaml")).toBeUndefined();
  });

  it("still watches the others, and retries their checks, after the step of one has failed", async () => {
    const server = new Server({ d: { keys: { health: ["test -e /ready"] } } });
    // The steps are followed by the rollback's call, and then by that of the wait.
    const ageMs = () => server.machine.nowMs - server.machine.engine.containers.at(-1)?.startedMs;
    const isReady = () => ageMs() >= 2 * CALL_MS + 5000;
    server.machine.program = (_node, run) => ({ exitCode: Number(run.includes("/ready") && !isReady()), output: "" });
    server.crash("a:1", 0);
    server.crash("c:1", 2 * CALL_MS + 10_000);

    await server.reconcile(1);
    expect(server.running).toEqual(["b", "d"]);
  });

  it.each(["a", "c"])("leaves nothing of %s, whose image is missing", async (name) => {
    const server = new Server();
    server.machine.engine.registry.set(`${name}:1`, null);

    await server.reconcile(1);
    expect(await server.applied()).toEqual(NAMES.filter((other) => other !== name));
    expect(server.machine.files.get(`/srv/${name}`)).toBeUndefined();
  });

  /** Installs a, whose check fails while c has a container, and merges the other roles. */
  async function besideNeighbor(): Promise<Server> {
    const server = new Server({ a: { keys: { health: ["test -e /ready"] } } }, ["a"]);
    server.machine.program = (_node, run) => ({
      exitCode: Number(run.includes("/ready") && server.running.includes("c")),
      output: "",
    });
    await server.reconcile();

    const { files } = server.desk;
    server.merge({});
    server.desk.files = { ...server.desk.files, "host-roles/a.yaml": files["host-roles/a.yaml"] };
    return server;
  }

  it.each([
    ["", null],
    [", although another stack crashes", "b:1"],
  ])("is rolled back if it breaks a neighbor%s", async (_what, crashing) => {
    const server = await besideNeighbor();
    if (crashing !== null) server.crash(crashing, 6000);

    expect((await server.reconcile(1)).text).toMatch(/role:a\s+is\s+unhealthy/);
    expect(server.running).not.toContain("c");
  });

  it.each([0, 6000])("keeps the others if a stack breaks a neighbor and crashes after %i ms", async (afterMs) => {
    const server = await besideNeighbor();
    server.crash("c:1", afterMs);

    await server.reconcile(1);
    expect(server.running).toEqual(["a", "b", "d"]);
    expect(await server.applied()).toEqual(["a", "b", "d"]);
  });

  it("keeps only the stack that crashes from the next stage", async () => {
    const server = new Server();
    const stages = [{ name: "staging", match: ["n1"] }, { name: "production" }];
    const production = debianNode({ name: "n2" });
    server.desk.nodes.set("n2", production);
    server.desk.merge({
      "roster/fleet.yaml": JSON.stringify({ version: 3, generation: 2, stages }),
      "roster/nodes/n2.yaml": JSON.stringify({ name: "n2", class: "server", address: "n2.example.org", roles: NAMES }),
    });
    server.crash("b:1", 6000);

    expect((await server.reconcile(1)).visits).toBe("abcd acd");
    expect(production.engine.containers.map(({ stack }) => stack)).toEqual(["a", "c", "d"]);
  });

  const boundaries = ["begin", "end", ...[5, 8, 13].map((step) => ({ step, operation: 0 }))];
  const kills = [0, 1, 2].flatMap((nth) =>
    boundaries
      .slice(0, nth === 0 ? undefined : 2)
      .flatMap((at) => ["dies", "finishes"].map((orphan) => ({ nth, at, orphan }))),
  );
  it.each(kills)("with a bad stack ends alike if the controller is killed: %j", async ({ nth, at, orphan }) => {
    const server = new Server();
    server.crash("b:1", 0);
    server.desk.faults = [{ node: "n1", fault: "controller-killed", on: { kind: "change", nth }, at, orphan }];
    await expect(server.desk.reconcile()).rejects.toThrow();

    server.desk.faults = [];
    server.desk.nowMs += 3_600_000;
    await server.reconcile(1);
    expect(server.running).toEqual(["a", "c", "d"]);
    expect(await server.applied()).toEqual(["a", "c", "d"]);
  });
});

it("a replaced machine gets its stacks in one visit", async () => {
  const server = new Server();
  await server.reconcile();
  server.desk.nodes.set("n1", debianNode({ name: "another" }));
  await server.desk.audit();

  expect(await server.reconcile()).toMatchObject({ visits: "abcd", waits: 1 });
});

describe("a takeover", () => {
  /** Returns a fleet that declares `roles`, and whose node runs the stacks of `found` without a record of them. */
  async function foundRunning(roles: Record<string, Role> = {}, found: Record<string, Role> = {}): Promise<Server> {
    const source = new Server(found);
    await source.reconcile();
    for (const name of NAMES) disownStack(source.machine, name, { containers: { app: { state: "running" } } }, []);

    const server = new Server(roles);
    const { engine, files } = source.machine;
    Object.assign(server.machine, { engine, starts: source.machine.starts });
    for (const name of NAMES)
      for (const path of ["", "/compose.yaml", "/.env"].map((file) => `/srv/${name}${file}`))
        server.machine.files.put(path, files.get(path));
    return server;
  }

  const listIds = ({ machine }: Server) => machine.engine.containers.map(({ id, start }) => `${id} ${start}`).sort();
  const withVariables = (env) => ({ b: { tag: "${TAG}", stack: { env } } });

  it.each([
    ["unchanged stacks", {}, {}],
    ["a stack with a variable that nothing reads", withVariables({ TAG: "1", NOTE: "x" }), withVariables({ TAG: "1" })],
    ["a role with a health check", { b: { keys: { health: ["test -e /srv/b/compose.yaml"] } } }, {}],
  ])("of %s has one visit and no wait, and restarts nothing", async (_what, roles, found) => {
    const server = await foundRunning(roles, found);
    const ids = listIds(server);

    expect(await server.reconcile()).toMatchObject({ visits: "abcd", waits: 0 });
    expect(listIds(server)).toEqual(ids);
    expect(await server.applied()).toEqual(NAMES);
  });

  it.each([
    ["another image", { b: { tag: "2" } }, {}, () => {}],
    [
      "a changed variable",
      { b: { tag: "1${X:+}", stack: { env: { X: "2" } } } },
      { b: { tag: "1${X:+}", stack: { env: { X: "1" } } } },
      () => {},
    ],
    ["an edited Compose file", {}, {}, ({ machine }) => putFile(machine, "/srv/b/compose.yaml", "services: {}")],
    [
      "a container that Compose would replace",
      {},
      {},
      ({ machine: { engine } }) => {
        engine.containers = engine.containers.map((own) => (own.stack === "b" ? { ...own, configuration: "" } : own));
      },
    ],
  ])("gives the stack with %s its own visit", async (_what, roles, found, edit) => {
    const server = await foundRunning(roles, found);
    edit(server);

    expect((await server.reconcile()).visits).toBe("a b cd");
    expect(await server.applied()).toEqual(NAMES);
  });

  it.each(["begin", "end", { step: 1, operation: 0 }, { step: 3, operation: 0 }])(
    "restarts nothing if the controller is killed at %j",
    async (at) => {
      const server = await foundRunning();
      const ids = listIds(server);
      server.desk.faults = [
        { node: "n1", fault: "controller-killed", on: { kind: "change", nth: 0 }, at, orphan: "dies" },
      ];
      await expect(server.desk.reconcile()).rejects.toThrow();

      server.desk.faults = [];
      server.desk.nowMs += 3_600_000;
      await server.reconcile();
      expect([listIds(server), await server.applied()]).toEqual([ids, NAMES]);
    },
  );

  it("leaves the others applied and running if the check of one fails", async () => {
    const server = await foundRunning({ b: { keys: { health: ["test -e /ready"] } } });
    server.machine.program = (_node, run) => ({ exitCode: Number(run.includes("/ready")), output: "" });
    const ids = listIds(server);

    await server.reconcile(1);
    expect([listIds(server), await server.applied()]).toEqual([ids, ["a", "c", "d"]]);
  });
});

describe("updates", () => {
  const listActions = ({ desk }: Server) =>
    desk.sent.flatMap(({ steps }) => steps.flatMap(({ action }) => action ?? []));

  it("go one by one, and each is prepared once", async () => {
    const server = new Server();
    await server.reconcile();
    server.merge({ a: { tag: "2" }, b: { tag: "2" } });

    expect(await server.reconcile()).toMatchObject({ visits: "a b", waits: 2 });
    expect(listActions(server).join(" ")).toBe("read validate pull start read validate pull start");
  });

  it("are prepared once for a renamed stack, because the removal that may delete the image comes last", async () => {
    const keys = { on_release: "remove" };
    const server = new Server({ a: { keys } });
    await server.reconcile();
    server.merge({ a: { keys, stack: { name: "renamed" } } });

    expect(await server.reconcile()).toMatchObject({ exit: 0 });
    expect(listActions(server).filter((action) => action === "pull")).toHaveLength(1);
  });
});
