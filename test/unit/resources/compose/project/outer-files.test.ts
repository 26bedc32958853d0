// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables

import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { roleNodeDigest } from "../../../../../src/units/node-digest.ts";
import { repositoryFiles } from "../../../../support/desired/repository-files.ts";
import { FLEET_WITH_SECRETS, node, role } from "../../../../support/desired/text-files.ts";
import { installed } from "../memory-shop.ts";
import { PASSWORD, service } from "../stack-fleet.ts";

const stack = (keys = "", name = "wiki") =>
  `{ type: compose, name: ${name}, source: /stacks/${name}, path: /opt/co/${name}, ${keys} }`;
const app = (keys = "") => `services: { app: { image: "app:\${TAG:-1}", restart: always, ${keys} } }`;
const COMMON = "{ type: file, path: /opt/co/common.env, source: /stacks/common.env }";
const READER = { "wiki/compose.yaml": app("env_file: ../common.env"), "common.env": "A=1\n" };

/** `stacks` are the files below `stacks/`. */
function load(entries: string[], stacks: Record<string, string>, more = "", others = {}) {
  const { state, diagnostics } = loadDesired(
    repositoryFiles({
      "roster/fleet.yaml": FLEET_WITH_SECRETS,
      "roster/nodes/a.yaml": node("a", "roles: [web]\n"),
      "host-roles/web.yaml": role("web", more, ` [${entries.join(", ")}]`),
      ...Object.fromEntries(Object.entries(stacks).map(([path, text]) => [`stacks/${path}`, text])),
      ...others,
    }),
  );
  const web = state?.roles.get("web");
  const specs = web?.resources.map(({ spec }) => spec) ?? [];
  return {
    diagnostics,
    digest: web && roleNodeDigest(web, { leftovers: {} }),
    specs,
    model: specs.findLast(({ type }) => type === "compose")?.derived,
  };
}

describe("a file outside the stack", () => {
  const base = { "shared/base.yaml": app("env_file: ../common.env") };
  const built = (context: string) => `services: { app: { build: ${context}, restart: always } }`;

  it.each([
    ["env_file", READER, "common.env", ""],
    ["include", { ...READER, ...base, "wiki/compose.yaml": "include: [../shared/base.yaml]" }, "common.env", ""],
    [
      "extends",
      {
        ...READER,
        ...base,
        "wiki/compose.yaml": "services: { app: { extends: { file: ../shared/base.yaml, service: app } } }",
      },
      "common.env",
      "",
    ],
    [
      "a neighboring context",
      { "wiki/compose.yaml": built("../src"), "src/Dockerfile": "FROM a", "src/b": "" },
      "src/b",
      "build: [app]",
    ],
    ["the parent as context", { "wiki/compose.yaml": built(".."), Dockerfile: "FROM a", b: "" }, "b", "build: [app]"],
  ])("deploys under %s with the printed entries, and its edit changes the service", (_, files, edited, keys) => {
    const entries = [stack(keys)];
    for (let round = 0; round < 3; round++)
      for (const { hint } of load(entries, files).diagnostics) entries.unshift(/\{.*/.exec(hint)[0]);

    const { diagnostics, model } = load(entries, files);
    expect(diagnostics).toEqual([]);
    expect(model.shipped).toEqual(["/opt/co/wiki/compose.yaml"]);
    const changed = load(entries, { ...files, [edited]: "A=2\n" }).model;
    expect(changed.services[0].digest).not.toBe(model.services[0].digest);
  });

  it.each([
    [[stack(), COMMON], "Move file:/opt/co/common.env above the stack."],
    [[COMMON.replace("}", ", create_only: true }"), stack()], "does not know the content"],
    [["{ type: line, path: /opt/co/common.env, line: A=1 }", stack()], "does not know the content"],
    [["{ type: file, path: /opt/co/common.env, state: absent }", stack()], "does not know the content"],
  ])("is refused in %j", (entries, hint) => {
    expect(load(entries, READER).diagnostics).toMatchObject([
      { code: "compose-outside", severity: "error", hint: expect.stringContaining(hint) },
    ]);
  });

  it("cannot be declared by a second role of the node, unless it is only mounted", () => {
    const others = { "host-roles/host.yaml": role("host", "", ` [${COMMON}]`) };
    expect(load([COMMON, stack()], READER, "", others).diagnostics).toMatchObject([
      { code: "conflicting-resources", isErrorIfNew: true },
    ]);

    const mounting = { ...READER, "wiki/compose.yaml": app("volumes: ['../common.env:/a.env:ro']") };
    const { diagnostics, model, specs } = load([COMMON, stack()], mounting, "", others);
    expect(diagnostics).toEqual([]);
    expect(model.services[0].mounts).toMatchObject([{ kind: "path" }]);
    expect(specs[0]).toMatchObject({ path: "/opt/co/common.env" });
    expect(specs[0].preserve).toBeUndefined();
  });

  it("can be the .env of a stack above", () => {
    const files = { "db/compose.yaml": app(), "wiki/compose.yaml": app("env_file: ../db/.env") };
    const { model } = load([stack("env: { KEY: { secret_ref: 'env:KEY' } }", "db"), stack()], files);
    expect(model.services[0].secrets).toEqual([{ secret_ref: "env:KEY" }]);
  });
});

it("a file with only is accepted if every node of the stack gets it, and refused if one does not", () => {
  const problemsWith = (only) => load([COMMON.replace("}", `, only: [${only}] }`), stack()], READER).diagnostics;
  expect(problemsWith("a")).toEqual([]);
  expect(problemsWith('"class:other"')).toContainEqual(
    expect.objectContaining({ severity: "error", hint: expect.stringContaining("common.env") }),
  );
});

it("a secret in an outer context is refused", () => {
  const files = {
    "wiki/compose.yaml": "services: { app: { build: { context: .., dockerfile_inline: FROM a }, restart: always } }",
  };
  const secret = "{ type: env, path: /opt/co/a.env, vars: { KEY: { secret_ref: 'env:KEY' } } }";
  expect(load([secret, stack("build: [app]")], files).diagnostics[0].message).toContain("a secret would stay");
});

it.each([
  { type: "env", format: "compose", vars: { KEY: PASSWORD } },
  { type: "file", content: PASSWORD },
])("a new machine gets the directory of an outer $type, and a new secret in it recreates its reader", async (entry) => {
  const shop = await installed({
    above: [{ ...entry, path: "/opt/co/common.env" }],
    env: { KEY: "1" },
    role: {},
    stack: { path: "/opt/co/shop" },
    services: { worker: service("app:1", { env_file: "../common.env" }) },
  });
  shop.secrets["env:PASSWORD"] = "another-password";
  expect(await shop.change()).toMatchObject({ outcome: "converged", touched: ["worker"] });
});

describe("the .env beside an included file", () => {
  const files = {
    "wiki/compose.yaml": `include: [db/compose.yaml]\n${app().replace("app:", "own:")}`,
    "wiki/db/compose.yaml": app("environment: [LEVEL]"),
    "wiki/db/.env": "TAG=2\nLEVEL=1\n",
  };
  const servicesOf = (keys: string, more = {}) => load([stack(keys)], { ...files, ...more }).model.services;

  it("gives defaults to that file alone", () => {
    expect(servicesOf("").map(({ name, image }) => `${name} ${image}`)).toEqual(["app app:2", "own app:1"]);
    expect(servicesOf("env: { TAG: '3' }").map(({ image }) => image)).toEqual(["app:3", "app:3"]);
  });

  it("changes a service that takes a variable by its name", () => {
    expect(servicesOf("", { "wiki/db/.env": "TAG=2\nLEVEL=2\n" })[0].digest).not.toBe(servicesOf("")[0].digest);
  });
});

describe("the env_file of an include", () => {
  const including = (envFile: string, entries = [stack()]) =>
    load(entries, {
      "wiki/compose.yaml": `include: [{ path: db/compose.yaml, env_file: ${envFile} }]\n${app().replace("app:", "own:")}`,
      "wiki/db/compose.yaml": app(),
      "wiki/db/.env": "TAG=beside\n",
      "wiki/a.env": "TAG=a",
      "wiki/b.env": "TAG=${TAG}b\n",
      "common.env": "TAG=common\n",
    });

  it.each([
    ["a.env", [stack()], "app:a app:1"],
    ["[a.env, b.env]", [stack()], "app:ab app:1"],
    ["[]", [stack()], "app:beside app:1"],
    ["/dev/null", [stack()], "app:1 app:1"],
    [".env", [stack()], "app:1 app:1"],
    ["a.env", [stack("env: { TAG: '3' }")], "app:3 app:3"],
    ["../common.env", [COMMON, stack()], "app:common app:1"],
  ])("%s with %j gives the images %s", (envFile, entries, images) => {
    const { diagnostics, model } = including(envFile, entries);
    expect(diagnostics).toEqual([]);
    expect(model.services.map(({ image }) => image).join(" ")).toBe(images);
  });

  it("is refused with the entry that ships it if the role lacks it", () => {
    expect(including("../common.env").diagnostics).toMatchObject([
      { code: "compose-outside", hint: expect.stringContaining('source: "/stacks/common.env"') },
    ]);
  });
});

it("one warning names all services that seem meant to end, and none that serves", () => {
  const services = {
    web: { image: "a", ports: ["80:80"] },
    worker: { image: "a" },
    db: { image: "postgres:17", restart: "on-failure", volumes: ["./db:/var/lib/postgresql/data"] },
    "db-init": { image: "postgres:17" },
    buckets: { image: "a", restart: "on-failure" },
    seed: { image: "a" },
  };
  const { diagnostics } = load([stack("oneshots: [seed]")], { "wiki/compose.yaml": JSON.stringify({ services }) });
  expect(diagnostics.filter(({ code }) => code === "may-end")).toMatchObject([
    {
      message: "db-init, buckets seem meant to end, and the change fails if a service exits",
      hint: expect.stringContaining("oneshots: [seed, db-init, buckets]"),
    },
  ]);
  expect(diagnostics.find(({ message }) => message.startsWith("web ")).hint).not.toContain("oneshots");
});

it("the profiles that .env demands cause no warning, even if no service has one of them", () => {
  const files = { "wiki/compose.yaml": app(), "wiki/.env": "COMPOSE_PROFILES=gone\n" };
  const [advice] = /profiles: .*/.exec(load([stack()], files).diagnostics[0].hint);
  expect(load([stack(advice)], files).diagnostics).toEqual([]);
  expect(load([stack(`${advice}, dotenv: false`)], files).diagnostics).toMatchObject([{ severity: "warning" }]);
});

it.each([
  ["FROM a\nCOPY --chown=a src/ /app", "The build will fail, because its Dockerfile copies src"],
  [
    'FROM a AS one\nCOPY ["./src/a.js", "/"]\nFROM b\nCOPY --from=one / /',
    "will fail, because its Dockerfile copies src/a.js",
  ],
  ["FROM a\nCOPY . /app", "the build may fail"],
  ["FROM a AS unused\nCOPY src /app\nFROM b", /in its context( \(.*\))?$/],
])("a context that lacks a tracked file says what happens to the build of %j", (dockerfile, effect) => {
  const { diagnostics } = load([stack("build: [app]")], {
    "wiki/compose.yaml": "services: { app: { build: { context: .., dockerfile: wiki/Dockerfile }, restart: always } }",
    "wiki/Dockerfile": dockerfile,
    "src/a.js": "",
  });
  expect(diagnostics).toMatchObject([{ message: expect.stringMatching(effect) }]);
});

it("dotenv: false leaves the tracked .env out, and is in no digest", () => {
  const files = { "wiki/compose.yaml": app(), "wiki/.env": "TAG=dev\n" };
  const { diagnostics, digest, model } = load([stack("dotenv: false")], files);
  expect(diagnostics).toEqual([]);
  expect(model.services[0].image).toBe("app:1");
  expect(digest).toBe(load([stack("ship: [compose.yaml]")], files).digest);
});

it("a Compose file that ship leaves out is named", () => {
  const { diagnostics } = load([stack("ship: [a]")], { "wiki/docker-compose.yml": app(), "wiki/a": "" });
  expect(diagnostics).toMatchObject([{ hint: "Add docker-compose.yml to ship." }]);
});

it("a service cannot be under both jobs and oneshots", () => {
  const { diagnostics } = load([stack("jobs: [a], oneshots: [a]")], {
    "wiki/compose.yaml": "services: { a: { image: a } }",
  });
  expect(diagnostics).toMatchObject([{ severity: "error", message: "a is under both jobs and oneshots" }]);
});

describe("a tracked file that Compose reads unasked", () => {
  const files = {
    "wiki/docker-compose.yml": "include: [db/a.yaml, ../shared/b.yaml]",
    "wiki/db/a.yaml": app(),
    "shared/b.yaml": "services: {}",
  };
  const shared = "{ type: file, path: /opt/co/shared/b.yaml, source: /stacks/shared/b.yaml }";
  const shipping = (name = "", keys = "") => stack(`ship: [docker-compose.yml, db/a.yaml, ${name}], ${keys}`);

  it.each([
    ["wiki/.env", "TAG=2"],
    ["wiki/db/.env", "TAG=2"],
    ["shared/.env", "TAG=2"],
    ["wiki/compose.override.yaml", app()],
    ["wiki/compose.yaml", app()],
  ])("is refused as new if %s is left out, and both printed cures work", (path, text) => {
    const problemsOf = (...entries: string[]) => load([shared, ...entries], { ...files, [path]: text }).diagnostics;
    const [problem, ...others] = problemsOf(shipping());
    expect([problem, ...others]).toMatchObject([{ code: "mount-unshipped", severity: "warning", isErrorIfNew: true }]);

    const [, waiver, name, entry] = /the stack (.*)\. To deploy it, (?:add (\S+)|.*?(\{.*))/.exec(problem.hint);
    expect(problemsOf(shipping("", waiver))).toEqual([]);
    expect(entry ? problemsOf(entry, shipping()) : problemsOf(shipping(name))).toEqual([]);
  });
});

it.each([
  ["${PWD}", { PWD: "/opt/co/wiki" }],
  ["${PWD:-.}", {}],
])("%s is the stack's directory, and .env gets %j", (reference, vars) => {
  const { model, specs } = load([stack()], { "wiki/compose.yaml": app(`volumes: ["${reference}/data:/data"]`) });
  expect(model.services[0].mounts).toMatchObject([{ source: "/opt/co/wiki/data" }]);
  expect(specs.find(({ type }) => type === "env").vars).toEqual(vars);
});

it("external volumes get one warning, until the printed command creates them", () => {
  const volumes = "volumes: { a: { external: true }, b: { external: true, name: old }, c: {} }";
  const files = { "wiki/compose.yaml": `${app("volumes: [a:/a, b:/b, c:/c]")}\n${volumes}` };
  const { diagnostics } = load([stack()], files);
  expect(diagnostics).toMatchObject([{ severity: "warning", message: expect.stringContaining("volume a and old,") }]);
  expect(load([/\{.*/.exec(diagnostics[0].hint)[0], stack()], files).diagnostics).toEqual([]);
});

it.each([
  ["{ test: a, interval: 5m }", 4 * 330],
  ["{ start_period: 0.5h, interval: 1m30s, timeout: 500ms, retries: 1 }", 1800 + 181],
  ["{ disable: true }", 0],
])("a visit allows for Docker's verdict on %s, which takes %i seconds", (check, seconds) => {
  const { model } = load([stack()], { "wiki/compose.yaml": app(`healthcheck: ${check}`) });
  expect(model.services[0].healthVerdictMs).toBe(seconds * 1000);
});

it("ignored builds whose images are never pulled get one warning, with the whole list", () => {
  const local = service("local:1", { build: ".", pull_policy: "never" });
  const { diagnostics } = load([stack()], {
    "wiki/compose.yaml": JSON.stringify({ services: { a: local, b: local } }),
  });
  expect(diagnostics).toMatchObject([
    { message: expect.stringContaining("must already be on the node"), hint: expect.stringContaining("build: [a, b]") },
  ]);
});
