import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { indexDesiredState } from "../../../../../src/features/plans/predict/known-state.ts";
import { predictNodes, wholeNodeInput } from "../../../../../src/features/plans/predict/predict.ts";
import { predictNode } from "../../../../../src/features/plans/predict/predict-node.ts";
import { RESOURCE_CATALOGUE } from "../../../../../src/resources/index.ts";
import { memorySimulator } from "../../../../../src/simulation/adapters/simulator.ts";
import { FLEET_WITH_SECRETS, textFiles } from "../../../../support/desired/text-files.ts";
import { provedRecord } from "../../../../support/features/plans/proved-record.ts";
import { examplesExcept } from "../../../../support/resources/documented-examples.ts";

const file = (path: string, content = "version _N_\n", more = {}) => ({ type: "file", path, content, ...more });
const started = (name: string) => ({ type: "systemd_unit", name, state: "started" });
const unitFile = (name: string, more = "") =>
  file(`/etc/systemd/system/${name}`, `[Service]\nExecStart=/usr/local/bin/app _N_\n${more}`);
const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHk0bXBsZWtleW9ubHlmb3JkZW1vbnN0cmF0aW9uMTIz";

/** Each theme has resources that may interact. A part stays within one role, and `_N_` is its version. */
const WRITTEN_THEMES = [
  [
    [unitFile("web-app.service", "EnvironmentFile=-/etc/env.d/*.env\n"), started("web-app.service")],
    [{ type: "env", path: "/etc/env.d/a.env", vars: { A: "_N_" } }],
    [file("/etc/systemd/system/web-app.service.d/more.conf", "# _N_\n")],
    [file("/etc/systemd/system/web-.service.d/all.conf", "# _N_\n")],
    [file("/etc/systemd/system/service.d/all.conf", "# _N_\n")],
    [file("/etc/web.conf", "_N_", { restarts: ["web-app.service"] })],
    [
      {
        type: "certificate",
        name: "web",
        domains: ["v_N_.example.org"],
        webroot: "/srv/site",
        reloads: ["web-app.service"],
      },
    ],
    [file("/usr/local/bin/app", "_N_", { mode: "0755" })],
    [
      { type: "self_check", metrics_file: "/srv/site/v_N_.prom" },
      { type: "backup", repository: "/var/backups/v_N_", password: { secret_ref: "env:KEY" } },
      { type: "assert", name: "has disk", check: "mountpoint /data" },
    ],
    [{ type: "compose", name: "web", source: "stack", env: { TAG: "_N_" } }],
  ],
  [
    [unitFile("job@.service", "User=app\n")],
    [started("job@one.service")],
    [{ type: "user", name: "app", comment: "_N_" }],
    [{ type: "user", name: "admin", groups: ["team"], authorized_keys: [`${KEY} _N_`] }],
    [{ type: "group", name: "team", gid: "500_N_" }],
    [file("/home/app/.profile")],
    [file("/etc/owned", "_N_", { owner: "app", group: "team" })],
    [{ type: "cron", name: "job", user: "app", schedule: "_N_ * * * *", run: "true" }],
    [{ type: "line", path: "/etc/group", line: "local:x:90_N_:" }],
  ],
  [
    [{ type: "directory", path: "/srv/site", mode: "075_N_" }],
    [{ type: "directory", path: "/srv/site/purged", purge: true, mode: "075_N_" }],
    [file("/srv/site/index")],
    [file("/srv/site/purged/kept")],
    [file("/srv/site/undeclared/deep")],
    [{ type: "link", path: "/srv/current", target: "site/index" }],
    [{ type: "command", run: "make _N_", creates: "/srv/site/built" }],
    [{ type: "command", id: "prepare", run: "prepare _N_", unless: "is-prepared" }],
    [{ type: "command", id: "finish", run: "finish _N_", unless: "is-prepared" }],
    [{ type: "ansible_role", source: "legacy", vars: { version: "_N_" } }],
    [{ type: "download", path: "/srv/site/archive", url: "https://example.org/_N_", sha256: "_N_".repeat(64) }],
    [{ type: "git", path: "/srv/site/checkout", repo: "https://example.org/r.git", commit: "_N_".repeat(40) }],
  ],
  [
    [{ type: "package", name: "nginx", version: "1._N_" }],
    [{ type: "package", name: "curl" }, started("curl.service")],
    [{ type: "package", name: "curl" }],
    [started("nginx.service")],
    [{ type: "package_repository", name: "vendor", url: "https://example.org/_N_", suites: ["./"], trusted: true }],
    [{ type: "line", path: "/etc/shared.conf", line: "a = _N_", match: "^a =", create: true }],
    [{ type: "block", path: "/etc/shared.conf", content: "b = _N_\n", create: true }],
    [{ type: "sysctl", name: "vm.swappiness", value: "_N_" }],
    [file("/etc/sysctl.d/zz.conf", "vm.swappiness = 9_N_\n")],
    [file("/etc/one", "_N_", { id: "config" })],
    [file("/etc/two", "_N_", { id: "config" })],
  ],
];

/** The example of any other type meets a file. */
const THEMES = [
  ...WRITTEN_THEMES,
  ...examplesExcept(WRITTEN_THEMES.flat(2).map(({ type }) => type)).map((example) => [
    [example],
    [file("/etc/other", "_N_")],
  ]),
];

const ROLES = ["a", "b", "c", "d"];
const role = fc.constantFrom(...ROLES);

/** Where a part is declared before and after the change, and in which version. */
const placement = fc.record({
  role,
  change: fc.constantFrom("none", "none", "none", "edit", "edit", "add", "drop", "move"),
  movesTo: role,
});

const fleets = fc
  .tuple(fc.constantFrom(...THEMES), fc.constantFrom(...THEMES))
  .chain(([main, other]) => fc.tuple(fc.subarray(main, { minLength: 2 }), fc.subarray(other, { maxLength: 2 })))
  .chain(([main, other]) =>
    fc.tuple(...[...new Set([...main, ...other])].map((part) => fc.tuple(fc.constant(part), placement))),
  );

function load(roles: Record<string, readonly object[]>, nodes = { n1: {} }) {
  const manifests = Object.entries(roles).map(([name, resources]) => [
    `host-roles/${name}.yaml`,
    JSON.stringify({ role: name, version: 1, description: "Test.", on_release: "remove", resources }),
  ]);
  const roster = Object.entries(nodes).map(([name, vars]) => [
    `roster/nodes/${name}.yaml`,
    JSON.stringify({ name, class: "server", address: `${name}.example.org`, roles: Object.keys(roles), vars }),
  ]);
  const shipped = Object.keys(roles).flatMap((name) => [
    [`host-roles/${name}/files/legacy/tasks/main.yml`, "- ping:\n"],
    [
      `host-roles/${name}/files/stack/compose.yaml`,
      "services: { app: { image: app:$TAG, restart: always, volumes: [/usr/local/bin/app:/app] } }",
    ],
  ]);
  const files = {
    "roster/fleet.yaml": FLEET_WITH_SECRETS,
    ...Object.fromEntries([...manifests, ...shipped, ...roster]),
  };
  return loadDesired(textFiles(files)).state;
}

function rolesOf(parts, isHead: boolean, changed: string) {
  const roles = Object.fromEntries(ROLES.map((name) => [name, [file(`/etc/role-${name}`, name)]]));
  for (const [part, placed] of parts) {
    const change = placed.role === changed ? placed.change : "none";
    if (change === (isHead ? "drop" : "add")) continue;
    const text = JSON.stringify(part).replaceAll("_N_", isHead && change === "edit" ? "5" : "1");
    roles[isHead && change === "move" ? placed.movesTo : placed.role].push(...JSON.parse(text));
  }
  return roles;
}

function inputOf(before, after) {
  const [base, head] = [indexDesiredState(before), indexDesiredState(after)];
  const simulator = { ...memorySimulator, assume: vi.fn(memorySimulator.assume) };
  return { head, sources: [base, head], observedState: provedRecord(before), simulator, now: new Date(0) };
}

const visitsOf = (names: readonly string[]) => names.map((name) => ({ unit: `role:${name}`, action: "converge" }));

/** Returns the roles that were simulated. Each has one file that is named after it. */
function simulatedRoles({ simulator }) {
  return simulator.assume.mock.results.map(({ value }) =>
    ROLES.filter((name) => value.node.files.get(`/etc/role-${name}`)),
  );
}

it("the themes use every resource type that runs in a simulation", () => {
  const used = new Set(THEMES.flat(2).map(({ type }) => type));
  expect(RESOURCE_CATALOGUE.map(({ type }) => type).filter((type) => !used.has(type))).toEqual([]);
});

it("a simulation of the related roles predicts the same as one of the whole node", async () => {
  const counts = { compared: 0, narrowed: 0 };
  await fc.assert(
    fc.property(fleets, role, async (parts, changed) => {
      const [base, head] = [rolesOf(parts, false, changed), rolesOf(parts, true, changed)];
      const visits = visitsOf(ROLES.filter((name) => JSON.stringify(base[name]) !== JSON.stringify(head[name])));
      const [before, after] = [load(base), load(head)];
      fc.pre(before !== null && after !== null && visits.length > 0);
      const input = inputOf(before, after);
      const narrow = (await predictNodes(new Map([["n1", visits]]), input)).get("n1");
      counts.compared += 1;
      if (simulatedRoles(input)[0].length < ROLES.length) counts.narrowed += 1;
      expect(narrow).toEqual(await predictNode(wholeNodeInput("n1", visits, input), input));
    }),
    { numRuns: Number(process.env.ROLLCALL_PROPERTY_RUNS ?? 120) },
  );
  expect(counts.narrowed).toBeGreaterThan(counts.compared / 3);
});

const roles = (version: string) => ({
  a: [file("/etc/role-a", "a"), { type: "package", name: "curl" }, file("/etc/a.env", version)],
  b: [file("/etc/role-b", "b"), unitFile("b.service", "EnvironmentFile=/etc/a.env\n"), started("b.service")],
  c: [file("/etc/role-c", "{{ id }}", { template: true }), { type: "package", name: "curl" }],
  d: [file("/etc/role-d", "d"), unitFile("d.service"), started("d.service")],
});

it("a change to one role simulates only the roles that depend on it, once for nodes that differ in others", async () => {
  const nodes = { n1: { id: "x" }, n2: { id: "y" }, n3: { id: "z" } };
  const input = inputOf(load(roles("A=1\n"), nodes), load(roles("A=2\n"), nodes));
  const predictions = await predictNodes(new Map(Object.keys(nodes).map((name) => [name, visitsOf(["a"])])), input);
  expect(simulatedRoles(input)).toEqual([["a", "b"]]);
  expect(predictions.get("n3").get("role:a")).toMatchObject([
    { resource: "file:/etc/a.env", kind: "change" },
    { resource: "systemd_unit:b.service", kind: "restart" },
  ]);
});
