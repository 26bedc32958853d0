import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { composeFile, importMachine, type Machine, NEW_FLEET } from "./imported-machine.ts";

const SHOP = { files: { "compose.yaml": composeFile() } };
const line = (kind: string, ...fields: unknown[]): string => `${kind} ${JSON.stringify(fields)}`;

describe("a second import of a machine", () => {
  const machine = { files: { ...SHOP.files, "/etc/motd": "hi" }, localFiles: ["/etc/motd"] };

  it.each([{ stacks: true }, { stacks: false }, { stacks: false, role: "n1" }, { stacks: false, address: "n1" }])(
    "with %j writes nothing, and shows the same lists",
    async (flags) => {
      const first = await importMachine(machine);
      const second = await importMachine(machine, first.after, flags);
      expect(second.after).toEqual(first.after);
      expect(second.document.left_out).toEqual([{ what: "/etc/motd", reason: "local", detail: "" }]);
      expect(second.document.rebuild_lacks).toEqual(first.document.rebuild_lacks);
    },
  );

  it.each([
    [{ name: "twin" }, {}, "rollcall node import n1"],
    [{ name: "twin", stacks: false, address: "N1.example.org" }, {}, "rollcall node import n1"],
    [{ role: "other", stacks: false }, {}, "rollcall node set n1 roles+=other"],
    [{ name: "twin", address: "192.0.2.1" }, { n1: 1 }, "rollcall node import n1"],
  ])("with %j is refused", async (flags, sameKey, next) => {
    const { after } = await importMachine(machine);
    const refusal = await importMachine({ ...machine, sameKey }, after, flags).catch((error) => error.message);
    expect(refusal).toMatch(/node-exists: .* is in the roster already, as n1/);
    expect(refusal).toContain(next);
  });

  it.each([
    ["a clone with the same host key", { address: "192.0.2.1" }, { n1: 2 }],
    ["a machine behind another port", { port: "2222" }, {}],
  ])("is not assumed for %s", async (_case, flags, sameKey) => {
    const { after } = await importMachine(machine);
    const second = await importMachine({ ...machine, sameKey }, after, { ...flags, name: "n2" });
    expect(second.after).toHaveProperty(["roster/nodes/n2.yaml"]);
  });
});

it("the report says what a rebuild would lack, most important first", async () => {
  const local = ["inputrc", "logrotate.d/shop", "ssh/sshd_config", "apt/sources.list.d/docker.list", "letsencrypt/a"];
  const { document, text } = await importMachine({
    files: {
      "compose.yaml": composeFile("volumes: [./a.conf:/a:ro, ./key:/key:ro]").replace(
        "app:1",
        "registry.example.org/app:1",
      ),
      "a.conf": "a",
      key: "k",
    },
    modes: { key: "0600" },
    localFiles: local.map((name) => `/etc/${name}`),
    containers: [
      { service: "app", image: "registry.example.org/app:1" },
      { service: "app", project: "gone" },
    ],
    needs: [
      "program /usr/local/bin/deploy",
      "checkout /srv/portal",
      "login https://registry.example.org/v2",
      "login unused.example.org",
      "snap docker",
      "database /var/lib/mysql",
      ...["/opt/notes", "/opt/notes/app", "/opt/shop", "/srv/portal", "/srv/empty"].map((path) => `directory ${path}`),
      ...["/opt/notes/app/main.py", "/opt/shop/a.conf", "/srv/portal/index.php"].map((path) => `content ${path}`),
      line("mount", "/shop-app-1", "volume", "shop_data", "/var/lib/docker/volumes/shop_data/_data", "/data", true),
      line("mount", "/shop-app-1", "bind", "", "/opt/shop/a.conf", "/a", false),
      line("mount", "/shop-app-1", "bind", "", "/opt/shop/key", "/key", false),
      line("mount", "/shop-app-1", "bind", "", "/var/run/docker.sock", "/var/run/docker.sock", true),
      line("mount", "/shop-app-1", "bind", "", "/etc/localtime", "/etc/localtime", false),
    ],
  });
  expect(document.rebuild_lacks.map(({ kind, name }) => `${kind} ${name}`)).toEqual([
    "data /var/lib/mysql",
    "data volume shop_data",
    "directory /opt/notes",
    "engine docker",
    "container gone",
    "login registry.example.org",
    "file /opt/shop/key",
    "checkout /srv/portal",
    "access /etc/ssh/sshd_config",
    "source /etc/apt/sources.list.d/docker.list",
    "service /etc/logrotate.d/shop",
    "program /usr/local/bin/deploy",
    "other /etc/inputrc",
  ]);
  expect(text).toContain(`A rebuilt machine would lack, most important first
  1. Data. Give the node a backup, so that a rebuild waits for it.
     /var/lib/mysql
     volume shop_data: /data of shop-app-1
  2. Code or data that no role declares. Declare it, or back it up.
     /opt/notes
  3. Docker, which is a snap`);
});

it("an image that came from no registry is named", async () => {
  const { document } = await importMachine({ ...SHOP, needs: ["unpublished app:1", "unpublished other:1"] });
  expect(document.rebuild_lacks).toEqual([{ kind: "image", name: "app:1", detail: "for shop" }]);
});

it("tools that update containers are named", async () => {
  const containers = [{ service: "app" }, { service: "tower", image: "containrrr/watchtower:1.7" }];
  const { projects } = await importMachine({ ...SHOP, containers, needs: ["updater /etc/cron.d/pull"] });
  const updaters = projects.filter(({ kind }) => kind === "updater");
  expect(updaters.map(({ name }) => name)).toEqual(["shop-tower-1", "/etc/cron.d/pull"]);
});

describe("Docker's settings", () => {
  const DAEMON = "/etc/docker/daemon.json";
  const host = (name: string, settings = "{}"): Machine => ({
    name,
    files: { ...SHOP.files, [DAEMON]: settings },
    localFiles: [DAEMON],
  });

  it("get a role that each stack requires, also one that is imported later", async () => {
    const first = await importMachine(host("n1"), NEW_FLEET, { stacks: false });
    const { after, document } = await importMachine(host("n1"), first.after);
    expect(after["host-roles/docker-engine/files/etc/docker/daemon.json"]).toBe("{}");
    expect(after["host-roles/n1.yaml"]).not.toContain("docker");
    expect(parse(after["host-roles/shop.yaml"]).requires).toEqual(["docker-engine"]);
    expect(first.document.resources).toContain(`file:${DAEMON}`);
    expect(document.rebuild_lacks).toEqual([]);
    expect(parse(after["host-roles/docker-engine.yaml"]).mode).toBeUndefined();
  });

  it("follow the package source and its key, and come before packages that apt only recommended", async () => {
    const list = "/etc/apt/sources.list.d/docker.list";
    const key = "/etc/apt/keyrings/docker.asc";
    const files = {
      ...host("n1").files,
      [list]: `deb [signed-by=${key}] https://example.org/docker/ trixie stable\n`,
      [key]: "a\n",
    };
    const needs = [`source ${list}`, `source ${key}`, "package docker-ce"];
    const { role } = await importMachine({ ...host("n1"), files, needs, packages: ["docker-ce"] });

    const declared = role("docker-engine").resources.filter(({ type }) => type !== "directory");
    expect(declared.map(({ path, name }) => path ?? name)).toEqual([DAEMON, key, list, "docker-ce"]);
    expect(role("n1").resources).toEqual([]);
  });

  it("are shared by equal machines only", async () => {
    const { after } = await importMachine(host("n1"));
    const equal = await importMachine(host("n2"), after);
    expect(parse(equal.after["roster/nodes/n2.yaml"]).roles).toEqual(["n2", "docker-engine", "shop"]);
    const other = await importMachine(host("n2", '{ "debug": true }'), after);
    expect(parse(other.after["roster/nodes/n2.yaml"]).roles).toEqual(["n2", "docker-engine-n2", "shop-n2"]);
    expect(other.text).toContain("differs in the roles that it requires");
  });
});

describe("an external network", () => {
  const joining = (more = "{}") =>
    `${composeFile(`networks: { web: ${more} }`)}networks: { web: { external: true } }\n`;
  const network = (driver: string, project = "", isInternal = false): string =>
    line("network", "web", driver, isInternal, false, project, "172.30.0.0/24");

  it("that was made by hand is declared, with its subnet only if a project relies on it", async () => {
    const free = await importMachine({ files: { "compose.yaml": joining() }, needs: [network("bridge")] });
    expect([free.stack().ensure_networks, free.document.rebuild_lacks]).toEqual([{ web: {} }, []]);
    const files = { "compose.yaml": joining("{ ipv4_address: 172.30.0.5 }") };
    const fixed = await importMachine({ files, needs: [network("bridge", "", true)] });
    expect(fixed.stack().ensure_networks).toEqual({ web: { subnet: "172.30.0.0/24", internal: true } });
  });

  it("that another project creates makes that project's role come first", async () => {
    const creating = `${composeFile("networks: [web]")}networks: { web: { name: web } }\n`.replace(
      "app:\n",
      "proxy:\n",
    );
    const { after, stack } = await importMachine({
      files: { "compose.yaml": joining(), "/opt/traefik/compose.yaml": creating },
      containers: [{ service: "app" }, { service: "proxy", project: "traefik" }],
      needs: [network("bridge", "traefik")],
    });
    expect([parse(after["host-roles/shop.yaml"]).requires, stack().ensure_networks]).toEqual([["traefik"], undefined]);
  });

  function importBehind(program: string, definition: string, key = "") {
    const proxy = composeFile(`networks: [sites]\nports: ["80:80"]\n${key}`).replace("app:\n", "proxy:\n");
    return importMachine({
      files: {
        "compose.yaml": `${composeFile(`networks: [web]\n${key}`)}networks: { web: { external: true } }\n`,
        "/opt/edge/compose.yaml": `${proxy}networks: { sites: { name: web, ${definition} } }\n`,
        "/opt/common.env": "TZ=UTC\n",
      },
      containers: [{ service: "proxy", project: "edge" }, { service: "app" }],
      probes: {
        "edge-proxy-1": [`program ${program}`, `launcher ["${program}"]`, "directory /", `arguments ${program}`],
      },
      needs: [network("bridge", "edge")],
    });
  }

  it.each([
    ["nginx", "driver: bridge", undefined, { web: { defined_by: "edge/sites" } }],
    ["nginx", "driver_opts: { com.docker.network.driver.mtu: 1400 }", ["edge"], undefined],
    ["caddy", "driver: bridge", ["edge"], undefined],
  ])("that %s defines with %s makes its stacks require %j", async (program, definition, requires, ensured) => {
    const { role, stack } = await importBehind(program, definition);
    expect([role("shop").requires, stack().ensure_networks]).toEqual([requires, ensured]);
  });

  it("of an nginx that shares a file leaves nginx the last stack of the role", async () => {
    const { role } = await importBehind("nginx", "driver: bridge", "env_file: ../common.env");
    expect(role("common-stacks").resources.flatMap(({ name }) => name ?? [])).toEqual(["shop", "edge"]);
  });

  it("with another driver is named", async () => {
    const { document } = await importMachine({ files: { "compose.yaml": joining() }, needs: [network("macvlan")] });
    expect(document.rebuild_lacks).toEqual([{ kind: "network", name: "web", detail: "" }]);
  });
});
