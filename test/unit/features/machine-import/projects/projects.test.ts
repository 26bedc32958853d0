// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { describe, expect, it } from "vitest";
import { composeFile, importMachine, type Machine } from "./imported-machine.ts";

const OTHER = { service: "app", project: "wiki" };
const many = (count: number, text: string) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`conf/${index}`, text]));

describe("a project that cannot be imported", () => {
  const withService = (more: string, rest: Partial<Machine> = {}): Machine => ({
    ...rest,
    files: { "compose.yaml": composeFile(more), ...rest.files },
  });
  const CASES: readonly (readonly [string, Machine, string])[] = [
    ["build", { files: { "compose.yaml": "services: { app: { build: . } }\n" } }, "lacks its Dockerfile"],
    ["no Compose file", { files: { other: "" } }, "/opt/shop/compose.yaml is missing"],
    [
      "Portainer's directory",
      { files: {}, containers: [{ service: "app", directory: "/data/compose/7" }] },
      "Portainer",
    ],
    ["a missing env_file", withService("env_file: app.env"), "/opt/shop/app.env is missing"],
    ["an env_file elsewhere", withService("env_file: /etc/outside"), "/etc/outside is outside"],
    ["a linked .env", withService("", { links: { ".env": "/etc/outside" } }), "Replace the link"],
    ["a linked directory", withService("env_file: etc/outside", { links: { etc: "/etc" } }), "is below one"],
    ["an include elsewhere", { files: { "compose.yaml": "include: [../../etc/outside]\n" } }, "is outside"],
    ["a file of git", withService("env_file: .git/config", { files: { ".git/config": "" } }), "cannot be committed"],
    ["a huge env_file", withService("env_file: a", { files: { a: "#\n".repeat(140_000) } }), "larger than 256 KiB"],
    ["broken YAML", withService("a: [}"), "line 5 of /opt/shop/compose.yaml"],
    ["a broken .env", withService("", { files: { ".env": "A=1\nB='\n" } }), "line 2 of /opt/shop/.env"],
    ["--env-file", withService("", { containers: [{ service: "app", variableFile: "/etc/outside" }] }), "Copy that"],
    ["a home in .env", withService("", { files: { ".env": "TO=$HOME/b\n" } }), "TO in /opt/shop/.env uses HOME"],
    ["the home of whoever started it", withService("volumes: ['${HOME}/a:/a']"), "HOME depends on who runs Compose"],
  ];

  it.each(CASES)("is named with the way out for %s, and the others are imported", async (_title, machine, words) => {
    const { projects, after, read } = await importMachine({
      ...machine,
      files: { ...machine.files, "/opt/wiki/compose.yaml": composeFile(), "/etc/outside": "A=1\n" },
      containers: [...(machine.containers ?? [{ service: "app" }]), OTHER],
    });
    expect(projects.map(({ name, status }) => `${name} ${status}`)).toEqual(["shop left", "wiki imported"]);
    expect(`${projects[0].detail} ${projects[0].next}`).toContain(words);
    expect(projects[0].next).toContain("import again");
    expect(Object.entries(after).join()).not.toContain("shop");
    expect(read.filter((path) => path.includes("outside"))).toEqual([]);
  });
});

it("the second project in one directory is told to get its own", async () => {
  const containers = ["alpha", "beta"].map((project) => ({
    service: "app",
    project,
    directory: "/opt/shop",
    files: [`${project}.yaml`],
  }));
  const files = { "alpha.yaml": composeFile(), "beta.yaml": composeFile(), ".env": "KEY=a-long-shared-value\n" };
  const { projects } = await importMachine({ files, containers });
  expect(projects.map(({ status }) => status)).toEqual(["imported", "left"]);
  expect(projects[1].next).toContain("Move this one to a directory of its own");
});

it.each([
  ["no .env", "", {}, undefined],
  ["settings", "env_file: app.env", { ".env": "TAG=1\n", "app.env": "TZ=UTC\n" }, undefined],
  ["a mounted .env", "volumes: [./.env:/app/.env:ro]", { ".env": "TAG=1\n" }, { ".env": "0664" }],
  ["a password", "", { ".env": "DB_PASSWORD=opensesame\n" }, { ".env": "0664" }],
])(
  "a project with %s accepts no later secret in a file that all can read, unless it must",
  async (title, keys, files, stated) => {
    const all = { "compose.yaml": composeFile(keys), ...files };
    const modes = Object.fromEntries(Object.keys(all).map((name) => [name, "0664"]));
    const { stack, projects } = await importMachine({ files: all, modes });
    expect(stack().modes).toEqual(stated);
    expect(projects[0].notes.join().includes("The mode of .env lets every account")).toBe(title === "a password");
  },
);

describe("a mount", () => {
  const mounting = (mount: string, files: Machine["files"], more: Partial<Machine> = {}) =>
    importMachine({ ...more, files: { "compose.yaml": composeFile(`volumes: ["${mount}"]`), ...files } });

  it("is copied with its modes if it is small, readable text that is mounted read-only", async () => {
    const modes = { "conf/run.sh": "0755", "compose.yaml": "0640" };
    const { source, stack } = await mounting("./conf:/c:ro", { "conf/run.sh": "true\n", "conf/a/b": "b" }, { modes });
    expect([source("conf/run.sh"), source("conf/a/b")]).toEqual(["true\n", "b"]);
    expect(stack().modes).toEqual({ ...modes, ".env": "0640" });
    expect(stack().owners).toBeUndefined();
  });

  it.each([
    ["writable", "./conf:/c", { "conf/a": "" }, "it may be data"],
    ["outside the project", "/etc/conf:/c:ro", { "/etc/conf/a": "" }, "it is outside the project"],
    ["of too many files", "./conf:/c:ro", many(101, ""), "it exceeds"],
    ["of too many bytes", "./conf:/c:ro", many(6, "a\n".repeat(100_000)), "it exceeds"],
    ["with a binary file", "./conf:/c:ro", { "conf/a": "", "conf/b": "\0" }, "it is not all text"],
    ["with a certificate", "./conf:/c:ro", { "conf/a": "-----BEGIN CERTIFICATE-----" }, "it holds a certificate"],
    ["with a .gitattributes", "./conf:/c:ro", { "conf/.gitattributes": "" }, "it has a name that cannot"],
  ])("stays on the node and is named if it is %s", async (title, mount, files, reason) => {
    const { projects, after, stack } = await mounting(mount, files);
    const isIncluded = !["writable", "outside the project"].includes(title);
    expect(stack().data).toEqual(isIncluded ? { "./conf": "include" } : undefined);
    expect(projects[0].status).toBe("imported");
    expect(projects[0].notes[0]).toMatch(new RegExp(`/conf( \\(.+\\))?, because ${reason}`));
    expect(Object.keys(after).join()).not.toContain("conf");
  });

  it.each([
    ["./keys:/run/secrets", {}, ["./keys"]],
    ["./keys:/run/app", {}, []],
    ['./keys:/run/app", "./keys/a:/a:ro', {}, ["./keys/a"]],
    ['./keys:/k:ro", "./keys/new:/k/new', {}, ["./keys"]],
    ['./keys:/k", "./keys/a:/a:ro', {}, []],
    ["./keys:/k:ro", { probes: { "/opt/shop/keys": ["/opt/shop/keys"] } }, []],
    ["./keys:/k:ro", { probes: { "/opt/shop/keys": ["/opt"] } }, ["./keys"]],
  ])(
    "is included in backups only if none has it, and it is on the project's disk: %s %j",
    async (mount, more, keys) => {
      const { stack } = await mounting(mount, { "keys/a": "\0", "keys/new/b": "b" }, more);
      expect(Object.keys(stack().data ?? {})).toEqual(keys);
    },
  );

  it.each([
    ["/opt/uploads:/uploads", ["Backups include it"]],
    ["/opt/uploads:/uploads:ro", ["No backup has"]],
    ["/opt/sockets:/run/app", ["No backup has"]],
    ["/etc/wireguard:/config", ["No backup has"]],
    ["/:/host:ro", []],
  ])("outside the project, as in %s, is reported as a backup treats it", async (mount, statements) => {
    const { projects } = await mounting(mount, {});
    expect(projects[0].notes.join().match(/Backups include it|No backup has/g) ?? []).toEqual(statements);
  });

  it("of the whole project gets a warning if it is only read", async () => {
    const { projects, stack } = await mounting(".:/app:ro", { "a.png": "\0" });
    expect([stack().data, projects[0].notes[0]]).toEqual([undefined, expect.stringContaining("No backup has")]);
  });

  it("is not included by its path if a volume is bound to it", async () => {
    const volumes = "volumes: { site: { driver_opts: { type: none, o: bind, device: /opt/shop/site } } }\n";
    const files = { "compose.yaml": composeFile('volumes: ["site:/c:ro"]') + volumes, "site/a": "\0" };
    const { projects } = await importMachine({ files });
    expect(projects[0]).toMatchObject({
      status: "imported",
      notes: expect.arrayContaining([expect.stringContaining("No backup has ./site")]),
    });
  });

  it("is not followed through a link", async () => {
    const links = { "conf/b": "/etc/outside" };
    const { projects, read } = await mounting("./conf:/c:ro", { "conf/a": "", "/etc/outside": "" }, { links });
    expect(projects[0].notes[0]).toContain("./conf (b), because it is or holds a link");
    expect(read.join()).not.toMatch(/conf|outside/);
  });
});

it("files, profiles, includes and ended jobs become keys of the stack, which adds no variable", async () => {
  const { stack, source } = await importMachine({
    files: {
      "prod.yaml": `include: [more/db.yaml]\n${composeFile("profiles: [all, web]")}  tool: { build: ., profiles: [all] }\n`,
      "more/db.yaml": "services: { migrate: { image: app:1, env_file: db.env } }\n",
      "more/db.env": "TZ=UTC\n",
    },
    containers: [
      { service: "app", files: ["prod.yaml"] },
      { service: "migrate", status: "exited" },
    ],
  });
  expect(stack()).toMatchObject({
    files: ["prod.yaml"],
    profiles: ["web"],
    oneshots: ["migrate"],
    project_vars: false,
  });
  expect(source("more/db.env")).toBe("TZ=UTC\n");
});

it("PWD and variables that are not set are written out", async () => {
  const service = "volumes: ['${PWD}/data:/data']\nenvironment: [UNSET, 'A=${UNSET}']";
  const { source } = await importMachine({ files: { "compose.yaml": composeFile(service) } });
  expect(source("compose.yaml")).toBe(composeFile(service.replace("${PWD}", "/opt/shop").replace("T}", "T:-}")));
});

it("holds_data lists a database, and an application beside it, even one without storage", async () => {
  const db = "  db: { image: postgres:17, restart: always, volumes: [./db:/data] }\n";
  const alone = await importMachine({ files: { "compose.yaml": `services:\n${db}` }, containers: [{ service: "db" }] });
  expect(alone.stack().holds_data).toEqual(["db"]);

  for (const more of ["", "volumes: [./uploads:/uploads]"]) {
    const containers = [{ service: "app" }, { service: "db" }];
    const { stack, after, text } = await importMachine({
      files: { "compose.yaml": composeFile(more) + db },
      containers,
    });
    expect(stack().holds_data).toEqual(["db", "app"]);
    expect(after["host-roles/shop.yaml"]).toContain("# To have a failed image rolled back automatically, remove");
    expect(text).toMatch(/remove\s+it\s+from\s+holds_data/);
  }
});

it.each([
  [{ preview: ["compared", "container shop-app-1"] }, "Compose would create or replace: app"],
  [{ preview: [] }, "Compose could not compare the containers with their files"],
  [{ containers: [{ service: "app" }, { service: "old" }] }, "running, but not in the files: old"],
  [{ containers: [{ service: "app", status: "restarting" }] }, "not running: app"],
])("a project that a takeover would change is only observed: %j", async (more, detail) => {
  const { projects, after } = await importMachine({ files: { "compose.yaml": composeFile() }, ...more });
  expect(projects[0]).toMatchObject({ status: "observed", role: "shop", detail });
  expect(after["host-roles/shop.yaml"]).toContain("\nmode: observe\n");
});

it.each([
  ["~/a", "differs", "left", "it mounts ~/a"],
  ["${DATA}/a", "differs", "left", "it mounts ~/b/a"],
  ["~/a", "agrees", "imported", ""],
  ["/root/a", "differs", "observed", "Compose would create or replace"],
])("if a project mounts %s and root's Compose %s, it is %s", async (path, verdict, status, words) => {
  const files = { "compose.yaml": composeFile(`volumes: ["${path}:/a"]`), ".env": "DATA=~/b\n" };
  const preview = verdict === "differs" ? ["compared", "container shop-app-1"] : ["compared"];
  const { projects } = await importMachine({ files, preview });
  expect(projects[0]).toMatchObject({ status, detail: expect.stringContaining(words) });
});

it("a secret in a person's home is not taken for root's, and a tilde in a comment means nothing", async () => {
  const secret = `${composeFile("secrets: [db]")}secrets: { db: { file: ~/db.txt } }\n`;
  const inHome = await importMachine({ files: { "compose.yaml": secret } });
  expect(inHome.projects[0]).toMatchObject({ status: "left", detail: expect.stringContaining("it mounts ~/db.txt") });
  const ofRoot = await importMachine({ files: { "compose.yaml": secret, "/root/db.txt": "x" } });
  expect(ofRoot.projects[0].status).toBe("imported");

  const files = {
    "compose.yaml": `# It needs ~2 GB.\n${composeFile('volumes: ["${DATA}/a:/a"]')}`,
    ".env": "DATA=/root\n",
  };
  const { projects } = await importMachine({ files, preview: ["compared", "container shop-app-1"] });
  expect(projects[0].status).toBe("observed");
});

it("a server that is named after its project leaves that name to the project's role", async () => {
  const { after } = await importMachine({ name: "shop", files: { "compose.yaml": composeFile() } });
  expect(after["roster/nodes/shop.yaml"]).toContain("roles: [shop-machine, shop]");
});

describe("a second server with the same project", () => {
  const files = {
    "compose.yaml": composeFile("env_file: app.env\nvolumes: [./a.conf:/a.conf:ro]"),
    ".env": "PW=opensesame\n",
    "app.env": "KEY=abracadabra\n",
    "a.conf": "a\n",
  };
  const second = async (changes: Machine["files"], more: Partial<Machine> = {}, options = {}) =>
    importMachine(
      { name: "n2", files: { ...files, ...changes }, ...more },
      (await importMachine({ files })).after,
      options,
    );

  it("shares the role if only comments and quotes differ", async () => {
    const { projects, after } = await second({
      "compose.yaml": `# Mine\n${files["compose.yaml"]}`,
      "app.env": "KEY='abracadabra'",
    });
    expect(projects[0]).toMatchObject({ status: "shared", role: "shop" });
    expect(after["roster/nodes/n2.yaml"]).toContain("roles: [n2, shop]");
  });

  it.each([
    [{ ".env": "PW=othersesame\n" }, {}, "PW in .env"],
    [{ "app.env": "KEY=othersesame\n" }, {}, "KEY in app.env"],
    [{ "compose.yaml": files["compose.yaml"].replace("app:1", "app:2") }, {}, "image of app"],
    [{ "a.conf": "b\n" }, {}, "a.conf"],
    [{}, { modes: { ".env": "0600" } }, "mode of .env"],
  ])("gets a role of its own, and the difference is named: %j %j", async (changes, more, difference) => {
    const { projects, plain } = await second(changes, more);
    expect(projects[0]).toMatchObject({ status: "imported", role: "shop-n2" });
    expect(projects[0].notes[0]).toBe(`Not shared with role:shop, which differs in ${difference}.`);
    expect(plain).not.toContain("sesame");
  });

  it("does not share the role if its containers differ from its files", async () => {
    const { projects } = await second({}, { preview: ["compared", "container shop-app-1"] });
    expect(projects[0]).toMatchObject({ status: "observed", role: "shop-n2" });
  });

  it("is left if the role's secrets cannot be read", async () => {
    expect((await second({}, {}, { hasKey: false })).projects[0]).toMatchObject({ status: "left", reason: "no-key" });
  });
});

it("a node of the roster gains only its new projects, and then nothing", async () => {
  const files = { "compose.yaml": composeFile(), "/opt/wiki/compose.yaml": composeFile() };
  const machine = { files, containers: [{ service: "app" }, OTHER] };
  const first = await importMachine({ files });
  const second = await importMachine(machine, first.after);
  expect(second.projects.map(({ status }) => status)).toEqual(["managed", "imported"]);
  expect(second.after["roster/nodes/n1.yaml"]).toContain("roles: [n1, shop, wiki]");
  expect((await importMachine(machine, second.after)).after).toEqual(second.after);
});

it("names from the machine cannot control the terminal", async () => {
  const { text } = await importMachine({ files: {}, containers: [{ service: "app", project: "a\u001b[2J\rnext:" }] });
  expect(text).not.toMatch(/[^\P{Cc}\n]/u);
});
