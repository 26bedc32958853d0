import { describe, expect, it } from "vitest";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { withReferencedShop } from "../../../support/desired/repository-files.ts";
import { FLEET, node, role } from "../../../support/desired/text-files.ts";
import { rehearseInMemory } from "../../../support/features/rehearsal/simulated-rehearsal.ts";

const FLEET_FILE = "roster/fleet.yaml";
const UNTIL_REBOOT = "base passed, change passed, health passed, reboot passed";
const STAGES = `stages: [{ name: staging, match: ["label:env=staging"], soak: 1h }, { name: production, approval: manual }]\n`;

const NODES = {
  [FLEET_FILE]: `${FLEET}${STAGES}secrets: { env: [SITE_KEY], folder: /run/secrets }\n`,
  "roster/nodes/stage.yaml": node("stage", "roles: [web]\nlabels: { env: staging }\nvars: { size: 1 }\n"),
  "roster/nodes/live.yaml": node("live", "roles: [web]\nvars: { size: 2 }\n"),
};

const jinjaRole = (name, resources, more = "") => ({
  [`host-roles/${name}.yaml`]: role(name, `${more}`, resources.map((one) => `\n  - ${one}`).join("")),
});
const file = (text, path = "/etc/web") =>
  `{ type: file, path: ${path}, template: true, content: "${text} {{ size }}" }`;
const web = (text, more = "") => jinjaRole("web", [file(text)], more);
const MAIN = { ...NODES, ...web("one") };

const BROKEN = "{ type: command, id: start, run: broken, creates: /etc/started }";
const failing = (machine) => machine.commands.set("broken", { exitCode: 1, output: "cannot start" });

describe("a rehearsal of an Ansible role", () => {
  const bridged = (program) => ({
    ...jinjaRole("web", ["{ type: ansible_role, source: legacy, inherit_vars: [size] }"]),
    "host-roles/web/files/legacy/tasks/main.yml": `- command: /opt/${program}\n`,
  });
  const checkModeSays = (status) => ({ onBoot: (machine) => Object.assign(machine.saying, { get: () => status }) });

  it.each([
    ["the base", bridged("one")],
    ["only the change", web("one")],
  ])("goes through all stages if %s is only claimed, and says so", async (_which, base) => {
    const { phases, text } = await rehearseInMemory({ ...NODES, ...base }, bridged("two"), checkModeSays("claimed 1"));
    expect(phases, text).toBe(UNTIL_REBOOT);
    expect(text).toContain("note: role:web is only claimed");
  });

  it("does not report a rollback that never ran", async () => {
    const { phases, text } = await rehearseInMemory(MAIN, bridged("two"), checkModeSays("verified"));
    expect(phases).toBe(UNTIL_REBOOT);
    expect(text).toContain("note: role:web is not rolled back on live, stage");
  });

  it("blames a change that lacks Ansible, and not the image", async () => {
    const { phases, text } = await rehearseInMemory(MAIN, bridged("two"), checkModeSays("ansible-missing"));
    expect(phases, text).toBe("base passed, change failed");
  });
});

describe("a failure on a machine with a dummy secret", () => {
  const secret = (reference) => `{ type: file, path: /etc/secret, content: { secret_ref: "${reference}" } }`;
  const withSettings = (settings) => ({ [FLEET_FILE]: `${NODES[FLEET_FILE]}rehearsal: ${settings}\n` });
  const rehearse = (resources, edits = {}, main = MAIN) =>
    rehearseInMemory(main, { ...jinjaRole("web", [...resources, BROKEN]), ...edits }, { onBoot: failing });

  it.each(["age:site_key", "env:SITE_KEY", "file:site.pem", "age:admin_password_hash"])(
    "is inconclusive if %s is new and has no shape",
    async (reference) => {
      const { code, text } = await rehearse([secret(reference)]);
      expect(code, text).toBe(4);
      expect(text).toContain(`${reference} got a dummy of letters and digits`);
    },
  );

  it("is the change's fault if the secret is a password, has a shape, or works in the base", async () => {
    const key = secret("age:site_key");
    const results = [
      await rehearse([secret("age:db_password")]),
      await rehearse([key], withSettings('{ secrets: { "age:site_key": password } }')),
      await rehearse([key], {}, { ...NODES, ...jinjaRole("web", [key]) }),
    ];
    expect(results.map(({ code }) => code)).toEqual([1, 1, 1]);
  });

  it.each([
    ["host-roles/web/files/site.crt", "site.crt"],
    ["tls/site.crt", "/tls/site.crt"],
  ])("is inconclusive if the certificate %s does not fit the dummy key", async (path, source) => {
    const resources = [secret("age:site_key"), `{ type: file, path: /etc/site.crt, source: ${source} }`];
    const attempt = (listed) =>
      rehearse(resources, {
        [path]: "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n",
        ...withSettings(`{ secrets: { "age:site_key": tls-key }, certificates: [${listed}] }`),
      });
    const misspelled = await attempt("site.crt");
    expect(misspelled).toMatchObject({ code: 4, text: expect.stringContaining("file:/etc/site.crt") });
    expect(misspelled.text).toContain("note: rehearsal.certificates lists site.crt, which is no file of the fleet.");
    expect((await attempt(path)).code).toBe(1);
  });

  it("names the secret if the base fails", async () => {
    const main = { ...NODES, ...jinjaRole("web", [secret("age:site_key"), BROKEN]) };
    const { phases, text } = await rehearse([], {}, main);
    expect([phases, text]).toEqual(["base inconclusive", expect.stringContaining("age:site_key got a dummy")]);
  });
});

describe("a failure that does not name the host that a machine could not look up", () => {
  const network = [{ host: "get.example.net", kind: "unlisted", detail: "is not in rehearsal.hosts" }];
  const rehearse = (text) =>
    rehearseInMemory(MAIN, jinjaRole("web", [file(text), BROKEN]), { onBoot: failing, network });

  it("is inconclusive if the change brings in that host", async () => {
    const { code, text } = await rehearse("https://get.example.net/");
    expect([code, text]).toEqual([4, expect.stringContaining("get.example.net is not in rehearsal.hosts")]);
  });

  it("is otherwise the change's fault, and a note names the host", async () => {
    const { code, text } = await rehearse("two");
    expect([code, text]).toEqual([1, expect.stringMatching(/note: .*get.example.net/)]);
  });
});

it("a rollback is proved with the drains of each node's own stage", async () => {
  const drain = "rollout: { max_unavailable: 1 }\ndrain: { on: [role:lb], out: out, in: in }\n";
  const main = {
    ...NODES,
    "roster/nodes/stage.yaml": node("stage", "roles: [web, lb]\nlabels: { env: staging }\nvars: { size: 1 }\n"),
    "roster/nodes/live.yaml": node("live", "roles: [web, lb]\nvars: { size: 2 }\n"),
    ...jinjaRole("lb", [file("lb", "/etc/lb")]),
    ...web("one", drain),
  };
  const parcel =
    "id: once\ntitle: T\ntargets: [stage, live]\nverify: test -e /once\napply: touch /once\nrollback: rm /once\n";
  const machines = [];
  const onBoot = (machine) => machines.push(Object.assign(machine, { journal: [] }));
  const edits = { ...web("two", drain), "parcels/once/parcel.yaml": parcel };
  const { phases, text } = await rehearseInMemory(main, edits, { onBoot });
  expect(phases, text).toBe(`${UNTIL_REBOOT}, rollback passed`);
  const drained = ({ hostKey, journal }) =>
    [...JSON.stringify(journal).matchAll(/export NODE=\W*(\w+)/g)].map(([, name]) => `${name} on ${hostKey}`);
  expect(new Set(machines.flatMap(drained))).toEqual(new Set(["live on live", "stage on stage"]));
});

it.each([
  ["adds a node", { "roster/nodes/new.yaml": node("new", "roles: [web]\nvars: { size: 3 }\n") }],
  ["takes the role from a node", { "roster/nodes/live.yaml": node("live") }],
  [
    "renames a node",
    {
      "roster/nodes/live.yaml": null,
      "roster/nodes/new.yaml":
        "name: new\nclass: server\naddress: live.example.org\naliases: [live]\nroles: [web]\nvars: { size: 2 }\n",
    },
  ],
])("the rollback of a role passes if the same change %s", async (_change, edits) => {
  const removes = "on_release: remove\n";
  const { phases, text } = await rehearseInMemory(
    { ...NODES, ...web("one", removes) },
    { ...web("two", removes), ...edits },
  );
  expect(phases, text).toBe(`${UNTIL_REBOOT}, rollback passed`);
  expect(text).not.toContain("note:");
});

it("the rollback of a role passes although it keeps a new directory with data", async () => {
  const start = "{ type: command, id: start, run: start, undo: stop, creates: /etc/started }";
  const onBoot = (machine) => {
    machine.program = (_machine, run) => void (run === "start" && putFile(machine, "/srv/data/state", ""));
  };
  const edits = jinjaRole("web", [file("one"), "{ type: directory, path: /srv/data }", start]);
  const { phases, text } = await rehearseInMemory(MAIN, edits, { onBoot });
  expect(phases, text).toBe(`${UNTIL_REBOOT}, rollback passed`);
});

it("a rehearsal is inconclusive if the image contradicts a fact that the change uses", async () => {
  const main = {
    "roster/nodes/live.yaml": node("live", "roles: [web]\nvars: { size: 1 }\nfacts: { codename: noble }\n"),
    ...web("one"),
  };
  const onBoot = (machine) => machine.saying.set("facts", "codename=bookworm\n");
  const { code, text } = await rehearseInMemory(main, web("{{ facts.codename }}"), { onBoot });
  expect([code, text]).toEqual([4, expect.stringContaining("the image is not the system")]);
});

it("a rehearsal names the processor if the node has another one than its machine", async () => {
  const main = {
    "roster/nodes/live.yaml": node("live", "roles: [web]\nvars: { size: 1 }\nfacts: { architecture: aarch64 }\n"),
    ...web("one"),
  };
  const onBoot = (machine) => machine.saying.set("facts", "architecture=x86_64\n");
  const { code, text } = await rehearseInMemory(main, web("{{ facts.architecture }}"), { onBoot });
  expect([code, text]).toEqual([4, expect.stringContaining("the node is aarch64, but its machine is x86_64")]);
});

it("the rollback of every changed role is proved", async () => {
  const host = (text) => jinjaRole("host", [file(text, "/etc/host")]);
  const { phases, text } = await rehearseInMemory({ ...MAIN, ...host("one") }, { ...web("two"), ...host("two") });
  expect(phases, text).toBe(`${UNTIL_REBOOT}, rollback passed`);
  expect(text).not.toContain("note:");
});

it("a rehearsal says that it did not apply a changed role that only observes", async () => {
  const { code, text } = await rehearseInMemory(MAIN, web("two", "mode: observe\n"));
  expect([code, text]).toEqual([
    0,
    expect.stringContaining("note: role:web was not applied, because of mode: observe."),
  ]);
});

it("a rehearsal says that a node which was asked for is over the limit", async () => {
  const main = { ...MAIN, [FLEET_FILE]: `${FLEET}rehearsal: { max_machines: 1 }\n` };
  const { text } = await rehearseInMemory(main, {}, { nodes: ["live", "stage"] });
  expect(text).toContain("note: stage: not booted, because rehearsal.max_machines is 1.");
});

it("a base that is not valid stops a rehearsal, and the option in its hint gets past it", async () => {
  const main = { ...NODES, "host-roles/web.yaml": "role: [" };
  expect(await rehearseInMemory(main, web("one"))).toMatchObject({ code: 4, text: expect.stringContaining("--keep") });
  for (const fromScratch of [true, false])
    expect((await rehearseInMemory(main, web("one"), { keep: true, fromScratch })).code).toBe(0);
});

it("a role may skip a service in a rehearsal although one of its files restarts it", async () => {
  const unit = "{ type: systemd_unit, name: web.service, state: started, when: rehearsal is not defined }";
  const { phases, text } = await rehearseInMemory(
    MAIN,
    jinjaRole("web", [file("two").replace("template", "restarts: [web.service], template"), unit]),
  );
  expect(phases, text).toContain(UNTIL_REBOOT);
});

it("an engine that allows no inner container is named before any machine boots, and the rest is rehearsed", async () => {
  const edits = jinjaRole("web", [file("two"), "{ type: systemd_unit, name: docker.service, state: started }"]);
  const { phases, text, announced } = await rehearseInMemory(MAIN, edits, { allowsContainers: false });
  expect(announced[0]).toContain(
    "The machines skip systemd_unit:docker.service, because this engine lets no container",
  );
  expect(phases, text).toContain(UNTIL_REBOOT);
});

describe("a Compose stack", () => {
  const shop = (login = "") => ({
    ...jinjaRole(
      "web",
      [
        file("two").replace("template", 'restarts: ["compose:shop"], template'),
        `{ type: compose, name: shop, source: shop, ${login} }`,
      ],
      "health: [broken]\n",
    ),
    "host-roles/web/files/shop/compose.yaml": "services: { app: { image: images.example.org/app:1, restart: always } }",
  });
  const LOGIN = 'registries: { images.example.org: { user: ci, password: { secret_ref: "env:SITE_KEY" } } }';

  it("is rehearsed alike as a copy and as a reference, if only its Compose file changes", async () => {
    const path = "host-roles/web/files/shop/compose.yaml";
    const main = { ...NODES, ...shop() };
    const edits = { [path]: main[path].replace("app:1", "app:2") };
    const simulation = { onBoot: (machine) => Object.assign(machine.engine, { state: "running" }) };

    const copied = await rehearseInMemory(main, edits, simulation);
    const referenced = await rehearseInMemory(withReferencedShop(main), withReferencedShop(edits), simulation);
    expect(referenced.phases, referenced.text).toContain(UNTIL_REBOOT);
    expect(referenced).toEqual(copied);
  });

  it.each([
    ["the engine allows no inner container", "", false, "this engine lets no container start inside a machine"],
    ["its registry needs a real password", LOGIN, true, "images.example.org would refuse a dummy password"],
  ])("is skipped with its role's health checks if %s", async (_why, login, allowsContainers, reason) => {
    const { phases, text, announced } = await rehearseInMemory(MAIN, shop(login), {
      allowsContainers,
      onBoot: failing,
    });
    expect(announced[0]).toMatch(new RegExp(`skip compose:shop.* the health checks of role:web, because ${reason}`));
    expect(phases, text).toContain(UNTIL_REBOOT);
  });
});
