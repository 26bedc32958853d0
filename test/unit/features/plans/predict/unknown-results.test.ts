import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { indexDesiredState } from "../../../../../src/features/plans/predict/known-state.ts";
import { predictNodes } from "../../../../../src/features/plans/predict/predict.ts";
import { memorySimulator } from "../../../../../src/simulation/adapters/simulator.ts";
import { textFiles } from "../../../../support/desired/text-files.ts";
import { provedRecord } from "../../../../support/features/plans/proved-record.ts";

function stateOf(resources) {
  const { state, diagnostics } = loadDesired(
    textFiles({
      "roster/fleet.yaml": "version: 3\ngeneration: 1\ndefaults: { user: ops }\n",
      "roster/nodes/n1.yaml": "name: n1\nclass: test\naddress: 192.0.2.1\nroles: []\n",
      "host-roles/host.yaml": JSON.stringify({ role: "host", version: 1, description: "Base.", resources }),
    }),
  );
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  return state;
}

async function planned(applied, declared) {
  const [before, after] = [stateOf(applied), stateOf(declared)];
  const predictions = await predictNodes(new Map([["n1", [{ unit: "role:host", action: "converge" }]]]), {
    head: indexDesiredState(after),
    sources: [indexDesiredState(before), indexDesiredState(after)],
    observedState: provedRecord(before),
    simulator: memorySimulator,
    now: new Date(0),
  });
  return predictions.get("n1").get("role:host");
}

const creating = (creates) => ({ type: "command", run: `setup ${creates}`, creates });
const directory = (path, keys = {}) => ({ type: "directory", path, ...keys });
const file = (name, content) => ({ type: "file", path: `/srv/app/etc/${name}`, content });
const account = { type: "user", name: "app", home: "/srv/app" };

describe.each([
  ["a command creates its directory", [creating("/srv/app/etc")]],
  ["a command creates a directory further up", [creating("/srv/app")]],
  ["two commands create nested directories", [creating("/srv/app"), creating("/srv/app/etc")]],
  ["a command's directory is declared afterwards", [creating("/srv/app"), directory("/srv/app", { mode: "0750" })]],
  ["a command fills a declared directory", [directory("/srv/app"), creating("/srv/app/etc")]],
  ["a package fills a declared directory", [{ type: "package", name: "app" }, directory("/srv/app", { mode: "0750" })]],
  ["it is in a new home", [account, directory("/srv/app", { owner: "app" })]],
  [
    "an owner is declared after its use",
    [{ type: "package", name: "app" }, directory("/srv/app", { owner: "app" }), account],
  ],
])("the plan for a file when %s", (_name, above) => {
  const role = [...above, file("a", "1")];

  it("lists every resource before the first apply", async () => {
    const items = await planned([], role);
    expect(items.map(({ type, severity }) => [type, severity])).toEqual(role.map(({ type }) => [type, "drift"]));
  });

  it("lists only the changed files after that", async () => {
    const items = await planned(role, [...above, file("b", "1"), file("a", "2")]);
    expect(items.map(({ kind, resource }) => `${kind} ${resource}`)).toEqual([
      "create file:/srv/app/etc/b",
      "change file:/srv/app/etc/a",
    ]);
  });
});

it("the plan lists only the user when the owner of already applied files is declared later", async () => {
  const role = [directory("/srv/app/etc", { owner: "app" }), file("a", "1")];
  expect(await planned(role, [account, ...role])).toMatchObject([{ resource: "user:app" }]);
});

it.each([
  [account, { shell: "/bin/sh" }, "shell /bin/sh"],
  [{ type: "git", repo: "/srv/origin", commit: "a".repeat(40), path: "/srv/app" }, { owner: "app" }, "owner app"],
  [
    { type: "download", url: "file:///app.tar", sha256: "a".repeat(64), path: "/srv/app", unpack: true },
    { owner: "app" },
    "owner app",
  ],
])("the plan shows the new attribute value of a changed $type resource", async (resource, change, words) => {
  expect(await planned([resource], [{ ...resource, ...change }])).toMatchObject([
    { detail: expect.stringContaining(words) },
  ]);
});
