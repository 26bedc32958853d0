// Ordinary changes that a cautious rule might refuse, undo or delay. Those of a single real node are in slow/compose/.
import { expect, it } from "vitest";
import { contentText } from "../../../../src/model/text-content.ts";
import { putDirectories } from "../../../../src/simulation/files/file-operations.ts";
import { encrypted } from "../../../invariants/bad-days/site.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const STAGES = [{ name: "staging", match: ["class:s"] }, { name: "production" }];
const DRAIN = { on: ["role:lb"], out: "out", in: "in" };

const file = (path: string, content: string) => ({ type: "file", path, content });
const login = (secret: string) => ({ type: "env", path: "/etc/login", vars: { PW: { secret_ref: `age:${secret}` } } });
const setting = (secret: string) => ({
  type: "command",
  id: secret,
  run: `set ${secret}`,
  unless: `has ${secret}`,
  env: { PW: { secret_ref: `age:${secret}` } },
});
const read = (desk: FleetDesk, node: string, path: string) => contentText(desk.nodes.get(node).files.get(path).content);

const TWO_LOGINS = {
  nodes: { db: ["db"], w1: ["app"], w2: ["app"] },
  roles: {
    db: { resources: [setting("a"), setting("b")] },
    app: { rollout: { after: ["role:db"], max_unavailable: 1 }, resources: [login("a")] },
  },
};

/** Each has a fleet, what happens to it, and the merges that must then each be applied by one run. */
const GOOD_CHANGES = [
  {
    title: "a balancer that staging shares with production",
    fleet: { stages: STAGES },
    nodes: { s1: ["app"], w1: ["app"], lb: ["lb"] },
    roles: { lb: { resources: [file("/etc/lb", "1")] }, app: { drain: DRAIN, resources: [file("/etc/app", "1")] } },
    merges: [{ roles: { app: { drain: { ...DRAIN, out: "out now" }, resources: [file("/etc/app", "2")] } } }],
    contents: { s1: { "/etc/app": "2" }, w1: { "/etc/app": "2" } },
  },
  {
    title: "a role that only staging has, behind production's balancer",
    fleet: { stages: STAGES },
    nodes: { s1: ["app"], lb: ["lb"] },
    roles: { lb: { resources: [file("/etc/lb", "1")] }, app: { drain: DRAIN, resources: [file("/etc/app", "1")] } },
    merges: [{ roles: { app: { drain: DRAIN, resources: [file("/etc/app", "2")] } } }],
    contents: { s1: { "/etc/app": "2" } },
  },
  {
    title: "a token that is shared with a paused role",
    fleet: { secrets: { independent: ["age:a"] } },
    nodes: { m1: ["mail"], w1: ["app"], k1: ["worker"] },
    roles: Object.fromEntries(["mail", "app", "worker"].map((name) => [name, { resources: [login("a")] }])),
    happens: (desk) => desk.signal("pause", "role:mail"),
    merges: [{ rotates: "a" }],
    waiting: ["role:mail"],
    contents: { w1: { "/etc/login": "new-a" }, k1: { "/etc/login": "new-a" } },
  },
  {
    title: "a rotation whose clients are all healthy",
    ...TWO_LOGINS,
    merges: [{ rotates: "a" }],
    contents: { w1: { "/etc/login": "new-a" }, w2: { "/etc/login": "new-a" } },
  },
  {
    title: "both steps of a rotation with two logins",
    ...TWO_LOGINS,
    merges: [{ rotates: "b", roles: { app: { ...TWO_LOGINS.roles.app, resources: [login("b")] } } }, { rotates: "a" }],
    contents: { w1: { "/etc/login": "new-b" }, w2: { "/etc/login": "new-b" } },
    isQuiet: true,
  },
  {
    title: "the rotation of an unused login, while the client is paused",
    ...TWO_LOGINS,
    happens: (desk) => desk.signal("pause", "role:app"),
    merges: [{ rotates: "b" }],
    waiting: ["role:app"],
    contents: { w1: { "/etc/login": "old-a" } },
    isQuiet: true,
  },
  {
    title: "an error that a command cures",
    nodes: { w1: ["app"] },
    roles: { app: { resources: [file("/etc/app", "1")] } },
    happens: (desk) => {
      desk.nodes.get("w1").program = (node, run) => void (run.includes("mkdir") && putDirectories(node, "/opt/app"));
    },
    merges: [
      {
        roles: {
          app: {
            resources: [
              { type: "command", run: "mkdir /opt/app", unless: "test -d /opt/app" },
              file("/opt/app/a", "2"),
            ],
          },
        },
      },
    ],
    contents: { w1: { "/opt/app/a": "2" } },
  },
];

it.each(GOOD_CHANGES)("one run applies $title", async (change) => {
  const { fleet = {}, nodes, roles, happens, merges, waiting = [], contents, isQuiet } = change;
  const desk = new FleetDesk(Object.keys(nodes), {});
  let generation = 0;
  const merge = (edited = {}, ...files) => {
    const settings = { "roster/fleet.yaml": JSON.stringify({ version: 3, generation: ++generation, ...fleet }) };
    const manifests = Object.entries(edited).map(([role, keys]) => ({
      [`host-roles/${role}.yaml`]: JSON.stringify({ role, version: generation, ...keys }),
    }));
    desk.merge(Object.assign(settings, ...manifests, ...files));
  };
  const roster = Object.entries(nodes).map(([name, roles]) => ({
    [`roster/nodes/${name}.yaml`]: JSON.stringify({ name, class: name[0], address: `${name}.example.org`, roles }),
  }));
  merge(roles, ...roster, encrypted(desk, "old-a", "a"), encrypted(desk, "old-b", "b"));
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  await happens?.(desk);

  for (const { roles: edited, rotates } of merges) {
    merge(edited, rotates && encrypted(desk, `new-${rotates}`, rotates));
    const { blocks, warnings } = (await desk.plan()).document;
    expect(blocks).toEqual([]);
    expect(warnings.map(({ code }) => code)).not.toContain(isQuiet ? "rotation-gap" : "rotation-waits");

    const { exit, text } = await desk.reconcile();
    const { units } = (await desk.board()).document;
    const unfinished = units.filter(({ pending }) => pending.length > 0).map(({ unit }) => unit);
    expect(waiting, text).toEqual(expect.arrayContaining(unfinished));
    if (waiting.length === 0) expect(exit, text).toBe(0);
  }

  for (const [node, files] of Object.entries(contents))
    for (const [path, text] of Object.entries(files)) expect(read(desk, node, path)).toContain(text);
});
