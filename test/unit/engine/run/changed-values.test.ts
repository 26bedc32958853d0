import { expect, it } from "vitest";
import { reviewed, SETTLED } from "../../../invariants/promises/planned.ts";
import { desiredFleet, file, World } from "./reconcile-world.ts";

const NAMES = ["a1", "a2", "a3", "b1", "b2", "b3", "c1"];
const WEB = {
  resources: [
    file("/etc/app", "{{ node.name }} {{ text }}", {
      template: "true",
      owner: "{{ 'nosuch' if text == 'bad' else 'root' }}",
    }),
  ],
};

function fleet(values) {
  const nodes = NAMES.map((name, index) => [
    name,
    { address: `192.0.2.${index + 1}`, roles: ["web"], vars: { text: values[name[0]] } },
  ]);
  return desiredFleet({ nodes: Object.fromEntries(nodes), roles: { web: WEB } });
}

async function change(values) {
  const world = new World(NAMES);
  await world.reconcile(fleet({ a: "one", b: "two", c: "one" }));
  const { result } = await world.reconcile(fleet({ c: "one", ...values }));
  const again = await world.reconcile(fleet({ c: "one", ...values }));
  return {
    outcomes: [...result.outcomes, ...again.result.outcomes],
    events: [...world.observedState.rollouts.values()].flat().filter(({ run_id }) => run_id === result.run_id),
  };
}

it.each([
  { a: "one", b: "bad" },
  { a: "new", b: "bad" },
  { a: "bad", b: "new" },
])("a rollout of a bad variable value fails on only one node: %j", async (values) => {
  const { outcomes } = await change(values);
  expect(outcomes.filter(({ outcome }) => outcome !== "converged")).toHaveLength(1);
  expect(outcomes.map(({ node }) => node)).not.toContain("c1");
});

it("a rollout starts with a canary when two sets of nodes swap their variable values", async () => {
  const { events, outcomes } = await change({ a: "two", b: "one" });
  expect(
    events
      .map(({ event }) => event)
      .filter((event) => event.startsWith("node-"))
      .slice(0, 2),
  ).toEqual(["node-started", "node-succeeded"]);
  expect(outcomes).toHaveLength(6);
});

it("a role that uses a fact is blocked only on the node that lacks it", async () => {
  const roles = {
    web: { resources: [file("/etc/app", "{{ facts.cpus }}", { template: "true" })] },
    host: { resources: [file("/etc/motd", "")] },
  };
  const nodes = { a: { roles: ["web"], facts: { cpus: "2" } }, b: { roles: ["web"], address: "192.0.2.2" } };
  const { result } = await new World(["a", "b"]).reconcile(desiredFleet({ nodes, roles }));
  expect(result.outcomes.map(({ unit, node, outcome }) => `${unit} ${node} ${outcome}`).sort()).toEqual([
    "role:host a converged",
    "role:host b converged",
    "role:web a converged",
  ]);
});

it.each([
  ["{{ node.name }} at {{ node.address }}", [["web-01", "web-02"]]],
  ["{{ node.name }} {{ size }}", [["web-01"], ["web-02"]]],
])("the plan shows each distinct rendering of %s once", async (text, groups) => {
  const { document, comment } = await reviewed({
    "roster/groups/large.yaml": "nodes: [web-02]\nvars: { size: 8 }\n",
    "host-roles/web.yaml": SETTLED["host-roles/web.yaml"]
      .replace("version: 1", "version: 2\nvars: { size: 2 }")
      .replace('"welcome\\n"', `"hello ${text}\\n", template: true`),
  });
  expect(document.units[0].groups.map(({ nodes }) => nodes)).toEqual(groups);
  expect(comment.match(/\+hello web-0/g)).toHaveLength(groups.length);
});

it("the plan suggests reverting the commit, not the role, when only a group variable changed", async () => {
  const web =
    "role: web\nversion: 1\ndescription: Test.\nvars: { dir: a }\nresources: [{ type: directory, path: '/srv/{{ dir }}' }]\n";
  const rollbackOf = async (change) =>
    (await reviewed(change, { ...SETTLED, "host-roles/web.yaml": web })).document.units[0].rollback.how;
  expect(await rollbackOf({ "roster/groups/web.yaml": "match: [all]\nvars: { dir: b }\n" })).toBe(
    "rollcall revert COMMIT",
  );
  expect(
    await rollbackOf({ "host-roles/web.yaml": web.replace("version: 1", "version: 2").replace("dir: a", "dir: b") }),
  ).toBe("rollcall revert role:web");
});
