import * as fc from "fast-check";
import { afterEach, expect, it, vi } from "vitest";
import { VariableScopeFactory } from "../../../../../src/desired/expansion/scopes.ts";
import { RENDERED_ROLES_FILE } from "../../../../../src/model/observed/observed-layout.ts";
import { FleetDesk } from "../../../../support/workspace/fleet-desk.ts";

afterEach(() => vi.restoreAllMocks());

const NODES = { n1: ["app", "agent"], n2: ["app"], n3: ["db"], n4: ["db", "backup"], n5: ["mail"] };
const file = (path: string, content: string, more = {}) => ({ type: "file", path, content, template: true, ...more });
const TOKEN = file("/etc/token", "{{ token }}", { mode: "0600" });
const SUDOERS = [
  { type: "directory", path: "/etc/sudoers.d" },
  file("/etc/sudoers.d/team", "{% for n in range(20) %}user{{ n }} ALL=(ALL) ALL\n{% endfor %}"),
];

function role(name: string, version = 1, more: readonly object[] = [], keys = {}) {
  const own = { type: "file", path: `/etc/${name}`, source: "conf", template: true };
  const vars = { token: { secret_ref: "env:TOKEN" } };
  const manifest = { role: name, version, description: "Test.", vars, resources: [own, ...more] };
  return {
    [`host-roles/${name}.yaml`]: JSON.stringify({ ...manifest, ...keys }),
    [`host-roles/${name}/files/conf`]: "{{ node.name }} {{ size }} {% include 'part' %}",
    [`host-roles/${name}/files/part`]: `version ${version}`,
  };
}

const node = (name: string, roles: readonly string[], more = {}) => ({
  [`roster/nodes/${name}.yaml`]: JSON.stringify({
    name,
    class: "server",
    address: `${name}.example.org`,
    roles,
    ...more,
  }),
});

const fleet = (generation: number, size = "1") => ({
  "roster/fleet.yaml": `version: 3\ngeneration: ${generation}\nsecrets: { env: [TOKEN] }\nvars: { size: ${size} }\n`,
});

async function applied(more = {}) {
  const roles = [...new Set(Object.values(NODES).flat())].map((name) => role(name));
  const nodes = Object.entries(NODES).map(([name, own]) => node(name, own));
  const desk = new FleetDesk(Object.keys(NODES), Object.assign(fleet(1), ...roles, ...nodes, more));
  desk.secrets = { "env:TOKEN": "a-secret-value" };
  await desk.reconcile();
  expect(desk.refs.observed.files.has(RENDERED_ROLES_FILE)).toBe(true);
  return desk;
}

/** Plans, and returns the roles that were rendered meanwhile. */
async function planned(desk: FleetDesk) {
  const scopes = vi.spyOn(VariableScopeFactory.prototype, "of");
  const { exit, document } = await desk.plan();
  const rendered = [...new Set(scopes.mock.calls.flatMap(([, one]) => one?.stem ?? []))].sort();
  scopes.mockRestore();
  return { answer: { exit, document }, rendered };
}

function withStoredText(desk: FleetDesk, text: string | null): FleetDesk {
  const copy = desk.clone();
  const files = new Map(desk.refs.observed.files);
  if (text === null) files.delete(RENDERED_ROLES_FILE);
  else files.set(RENDERED_ROLES_FILE, text);
  copy.refs.observed = { ...desk.refs.observed, files };
  return copy;
}

function propose(desk: FleetDesk, files: object): void {
  desk.merge({ ...fleet(2), ...files });
}

it("a change to one role renders only the roles of its nodes", async () => {
  const desk = await applied();
  propose(desk, role("app", 2));
  expect((await planned(desk)).rendered).toEqual(["agent", "app"]);
});

it("a node with drift adds its roles", async () => {
  const desk = await applied();
  desk.nodes.get("n4").files.remove("/etc/backup");
  await desk.audit();
  propose(desk, role("app", 2));
  expect((await planned(desk)).rendered).toEqual(["agent", "app", "backup", "db"]);
});

it("node list renders only the roles of nodes that have work, and says the same as with all roles", async () => {
  const desk = await applied();
  desk.nodes.get("n4").files.remove("/etc/backup");
  await desk.audit();
  propose(desk, {});

  const scopes = vi.spyOn(VariableScopeFactory.prototype, "of");
  const { document } = await desk.nodeList();
  const rendered = new Set(scopes.mock.calls.flatMap(([, one]) => one?.stem ?? []));

  expect([...rendered].sort()).toEqual(["backup", "db"]);
  expect(document).toEqual((await withStoredText(desk, null).nodeList()).document);
});

it.each([null, "{", '{"roles":[]}'])("every role is rendered if the stored file is %j", async (text) => {
  const desk = await applied();
  propose(desk, role("app", 2));
  expect((await planned(withStoredText(desk, text))).rendered).toEqual(["agent", "app", "backup", "db", "mail"]);
});

const STARTS = [
  {},
  { ...role("app", 1, [TOKEN]), ...role("mail", 1, [TOKEN]) },
  role("mail", 1, SUDOERS),
  {
    ...role("mail", 1, [file("/etc/x", "{{ greeting }}")]),
    ...node("n5", ["mail"], { vars: { ratio: 1.5, greeting: "{{ ratio * 2 }}" } }),
  },
  { "host-roles/mail/files/unused": "" },
  role("db", 1, [], { mode: "observe" }),
  node("n3", ["db"], { state: "retired" }),
];

const EVENTS = [
  async () => {},
  (desk) => {
    desk.nodes.get("n3").files.remove("/etc/db");
    return desk.audit();
  },
  (desk) => {
    desk.merge({ ...fleet(2), ...role("mail", 2) });
    desk.faults = [{ node: "n5", fault: "unreachable" }];
    return desk.reconcile();
  },
  async (desk) => desk.merge({ ...fleet(2), ...role("db", 2) }),
];

const CHANGES = [
  role("app", 3),
  role("app", 3, SUDOERS),
  role("app", 3, [file("/etc/agent", "a conflict")]),
  role("app", 3, [file("/etc/x", "{{ missing }}")]),
  role("app", 3, [], { rollout: { after: ["role:mail"] } }),
  role("backup", 3, [], { requires: ["db"] }),
  role("mail", 3),
  node("n2", ["app", "mail"]),
  fleet(3, "2"),
];

/** A secret that another role still uses, a sudoers file that another node has, and a warning in the roster. */
const FLEET_WIDE = [
  [STARTS[1], EVENTS[0], [CHANGES[0]]],
  [STARTS[2], EVENTS[0], [CHANGES[1]]],
  [STARTS[3], EVENTS[0], [CHANGES[0]]],
];

it("a plan or a list of nodes that skips roles equals the one that renders all", async () => {
  const skips = new Set();
  const anyOf = (list) => fc.constantFrom(...list);
  await fc.assert(
    fc.property(anyOf(STARTS), anyOf(EVENTS), fc.subarray(CHANGES, { maxLength: 2 }), async (start, event, changes) => {
      const desk = await applied(start);
      await event(desk);
      desk.merge(Object.assign(fleet(3), ...changes));
      const whole = withStoredText(desk, null);
      const short = await planned(desk);
      skips.add(short.rendered.length);
      expect(short.answer).toEqual((await planned(whole)).answer);
      expect((await desk.nodeList()).document).toEqual((await whole.nodeList()).document);
    }),
    { numRuns: Number(process.env.ROLLCALL_PROPERTY_RUNS ?? 30), examples: FLEET_WIDE },
  );
  expect(skips.size).toBeGreaterThan(3);
});
