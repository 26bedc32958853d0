import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { roleNodeDigest } from "../../../src/units/node-digest.ts";
import { repositoryFiles } from "../../support/desired/repository-files.ts";
import { FLEET_WITH_SECRETS, node, role } from "../../support/desired/text-files.ts";

const COMPOSE = "services:\n  app: { image: 'app:1', restart: always, volumes: ['./conf:/conf:ro'] }\n";
const STACK = { "stacks/wiki/compose.yaml": COMPOSE, "stacks/wiki/conf/a.conf": "a" };
const JINJA = "vars: { where: /stacks/wiki }\n";
const stack = (keys: string) => `{ type: compose, name: wiki, ${keys} }`;
const WIKI = stack("source: /stacks/wiki");

function load(entries: string, files: Record<string, string> = {}, more = "") {
  const { state, diagnostics } = loadDesired(
    repositoryFiles({
      "roster/fleet.yaml": FLEET_WITH_SECRETS,
      "roster/nodes/a.yaml": node("a", "roles: [web]\n"),
      "host-roles/web.yaml": role("web", more, ` [${entries}]`),
      ...STACK,
      ...files,
    }),
  );
  const web = state?.roles.get("web");
  const specs = web?.resources.map(({ spec }) => spec) ?? [];
  return {
    web,
    problems: diagnostics.map(({ file, line, message }) => `${file}:${line} ${message}`),
    hints: diagnostics.map(({ hint }) => hint),
    paths: specs.filter(({ type }) => type === "file").map(({ path }) => path),
    variables: specs.find(({ type }) => type === "env")?.vars,
  };
}

const digestOf = (role) => roleNodeDigest(role, { leftovers: {} });

it("a referenced stack gives nodes the digest that a copy gives", () => {
  const copy = Object.entries(STACK).map(([path, text]) => [path.replace("stacks", "host-roles/web/files"), text]);
  expect(digestOf(load(WIKI).web)).toBe(digestOf(load(stack("source: wiki"), Object.fromEntries(copy)).web));
});

it.each(["", JINJA])("ship limits the files, and the role adds its own (%j)", (more) => {
  const files = { "compose.yaml": COMPOSE, "conf/b": "", "conf.old/c": "", "host-roles/web/files/wiki/db.env": "" };
  expect(load(stack("source: /, ship: [compose.yaml, conf]"), files, more)).toMatchObject({
    problems: [],
    paths: ["/srv/wiki/compose.yaml", "/srv/wiki/conf/b", "/srv/wiki/db.env"],
  });
});

it("a referenced file or directory does not join a stack of the same name", () => {
  const others = "{ type: file, path: /etc/x, source: /wiki/x }, { type: directory, path: /opt/d, source: /wiki/d }";
  expect(load(`${WIKI}, ${others}`, { "wiki/x": "", "wiki/d/y": "" })).toMatchObject({
    problems: [],
    paths: ["/srv/wiki/compose.yaml", "/srv/wiki/conf/a.conf", "/etc/x", "/opt/d/y"],
  });
});

it("a referenced template is rendered, and includes its neighbor", () => {
  const files = { "stacks/wiki/conf/b.conf": '{{ where }} {% include "a.conf" %}' };
  const { web } = load(stack("source: /stacks/wiki, templates: [conf/b.conf]"), files, JINJA);
  const { content } = web.resources.find(({ spec }) => spec.path === "/srv/wiki/conf/b.conf");
  expect(new TextDecoder().decode(content.bytes())).toBe("/stacks/wiki a");
});

it.each(["../common:/common", "../common/a.conf:/a.conf:ro"])(
  "the tracked mount %s is reported until its advice is followed",
  (mount) => {
    const files = { "stacks/wiki/compose.yaml": COMPOSE.replace("./conf:/conf:ro", mount), "stacks/common/a.conf": "" };
    const { problems, hints } = load(WIKI, files);
    expect(problems).toEqual([expect.stringMatching(/mounts \/stacks\/common.*, whose edits in git reach no node/)]);

    const advised = load(`${/\{.*/.exec(hints[0])[0]}, ${WIKI}`, files);
    expect(advised).toMatchObject({ problems: [], paths: expect.arrayContaining(["/srv/common/a.conf"]) });
  },
);

it.each(["../data", "../../../common"])("the writable mount %s has no tracked file, and is data", (path) => {
  const compose = COMPOSE.replace("./conf:/conf:ro", `${path}:/data`);
  const files = { "stacks/wiki/compose.yaml": compose, "stacks/data/.gitkeep": "", "common/a": "" };
  expect(load(stack("source: /stacks/wiki, path: /opt/git/stacks/wiki"), files).problems).toEqual([]);
});

it("a new file of a build's context that ship leaves out is reported, unless the build ignores it", () => {
  const files = {
    "app/compose.yaml": "services: { app: { build: ., restart: always } }",
    "app/Dockerfile": "FROM app:1\nCOPY . /site\n",
    "app/.dockerignore": "*.md\n",
    "app/README.md": "",
    "app/new.html": "",
  };
  const { problems } = load(
    stack("source: /app, build: [app], ship: [compose.yaml, Dockerfile, .dockerignore]"),
    files,
  );
  expect(problems).toEqual([expect.stringContaining("a build reads new.html, which")]);
});

it("a sops file is reported if a service mounts it", () => {
  const text = "key: ENC[AES256_GCM,data:abc]\n";
  const { problems } = load(WIKI, { "stacks/wiki/conf/users.yml": text, "stacks/wiki/unused.yml": text });
  expect(problems).toEqual([expect.stringContaining("stacks/wiki/conf/users.yml is encrypted with sops")]);
});

it("the spellings of a shell's completion give nodes the same digest", () => {
  const tree = (source: string) => `{ type: directory, path: /opt/d, source: ${source} }`;
  const completed = load(`${stack("source: /stacks/wiki/, ship: [./compose.yaml, conf/]")}, ${tree("/stacks/")}`);
  expect(completed.problems).toEqual([]);
  expect(digestOf(completed.web)).toBe(digestOf(load(`${WIKI}, ${tree("/stacks")}`).web));
});

it("a tracked source without its slash is suggested", () => {
  expect(load(stack("source: stacks/wiki")).hints).toEqual([expect.stringContaining("source: /stacks/wiki")]);
});

it("a mounted submodule that ship leaves out can come from a git resource", () => {
  const files = { "site/compose.yaml": COMPOSE, "site/conf": "" };
  const entry = stack("source: /site, ship: [compose.yaml]");
  expect(load(entry, files).hints.join()).toContain("declare a git resource");
  const checkout = `{ type: git, path: /srv/wiki/conf, repo: "https://example.org/a.git", commit: ${"a".repeat(40)} }`;
  expect(load(`${checkout}, ${entry}`, files).problems).toEqual([]);
});

const VENDORED = { "roster/vendor.yaml": "roles:\n  web: { source: 'https://example.org/roles.git', ref: main }\n" };

it.each([
  [stack("source: /"), "would ship the whole repository"],
  ["{ type: directory, path: /opt/all, source: / }", "would ship the whole repository"],
  [stack("source: /stacks/../stacks/wiki"), "without ./, ../"],
  [stack("source: //stacks/wiki"), "without ./, ../"],
  [stack("source: /stacks/wiki, ship: [../x]"), "without ../"],
  [stack("source: /stacks/wiki, ship: []"), "must name a file"],
  [stack("source: /stacks/wiki, ship: ['*.yaml']"), "must be literal"],
  [stack("source: '{{ where }}'"), "must be literal", { "host-roles/web/files/wiki/compose.yaml": COMPOSE }, JINJA],
  [stack("source: wiki, ship: [compose.yaml]"), "ship needs a source that starts with /"],
  [
    stack("source: /stacks/wik"),
    "tracks no file at /stacks/wik",
    { "host-roles/web/files/wiki/compose.yaml": COMPOSE },
  ],
  [stack("source: /stacks/wiki, ship: [compose.yaml, cnf]"), "tracks no file at /stacks/wiki/cnf"],
  [stack("source: /stacks/wiki, ship: [compose.yaml]"), "reads conf/a.conf, which git tracks and ship leaves out"],
  [stack("source: /stacks/wiki/compose.yaml"), "/stacks/wiki/compose.yaml is a file"],
  ["{ type: file, path: /etc/x, source: /stacks }", "/stacks is not a regular file"],
  ["{ type: file, path: /etc/x, source: /roster/fleet.yaml }", "would ship files of roster/"],
  [stack("source: /, ship: [.github]"), "would ship files of .github/"],
  [`${WIKI}, ${stack("source: /stacks")}`, "two stacks of this name"],
  [WIKI, "stacks/wiki/conf/a.conf:1 is also in the role", { "host-roles/web/files/wiki/conf/a.conf": "a" }],
  [WIKI, "wiki/conf/a.conf has CRLF", { "stacks/wiki/conf/a.conf": "a\r\n" }],
  [WIKI, "a vendored role cannot ship /stacks/wiki", VENDORED],
  [WIKI, "stacks/wiki/big is a pointer", { "stacks/wiki/big": "version https://git-lfs.github.com/spec/v1\n" }],
  [WIKI, "stacks/wiki/compose.yaml:2 ", { "stacks/wiki/compose.yaml": COMPOSE.replace("app:1", "app:$TAG") }],
])("%s is reported: %s", (entries, problem, files = {}, more = "") => {
  expect(load(entries, files, more).problems).toContainEqual(expect.stringContaining(problem));
});

describe("a .env in the source", () => {
  it.each([
    ["stacks/wiki/.env", ""],
    ["stacks/wiki/.env", JINJA],
    ["host-roles/web/files/wiki/.env", ""],
  ])("gives defaults, and env wins also in their references (%s %j)", (path, more) => {
    const text = "# Versions\r\nTAG=1\r\nHOST=dev\nURL=\"https://$HOST/$TAG\"\nPRICE='$5'\nDB_PASSWORD=dev12345\n";
    const entry = stack("source: /stacks/wiki, env: { HOST: live, DB_PASSWORD: { secret_ref: 'env:KEY' } }");
    const { problems, variables, paths } = load(entry, { [path]: text }, more);
    expect(problems).toEqual([]);
    expect(paths).not.toContain("/srv/wiki/.env");
    expect(variables).toEqual({
      TAG: "1",
      HOST: "live",
      URL: "https://live/1",
      PRICE: "$5",
      DB_PASSWORD: { secret_ref: "env:KEY" },
    });
  });

  it("is covered by a trigger on its stack", () => {
    const command = "{ type: command, id: notify, run: /bin/notify, run_on: ['compose:wiki'] }";
    expect(load(`${WIKI}, ${command}`, { "stacks/wiki/.env": "A=1\n" }).problems).toEqual([]);
  });

  it("may have relative paths, PWD and preferences of Compose", () => {
    const text = "APP_CREDENTIALS=./account.json\nCOMPOSE_BAKE=true\nCOMPOSE_PROGRESS=quiet\nDATA=$PWD/data\n";
    const { problems, variables } = load(WIKI, { "stacks/wiki/.env": text });
    expect(problems).toEqual([]);
    expect(variables).toEqual({
      APP_CREDENTIALS: "./account.json",
      COMPOSE_BAKE: "true",
      DATA: "/srv/wiki/data",
      PWD: "/srv/wiki",
    });
  });

  it.each(["COMPOSE_PROFILES=a,b", "COMPOSE_FILE=compose.yaml"])("is accepted with %s and the printed key", (text) => {
    const files = { "stacks/wiki/.env": text };
    const [, key] = load(WIKI, files).hints[0].split("give the stack ");
    expect(load(stack(`source: /stacks/wiki, ${key}`), files).web).toBeDefined();
  });

  it("is not read if ship leaves it out", () => {
    const entry = stack("source: /stacks/wiki, ship: [compose.yaml, conf]");
    expect(load(entry, { "stacks/wiki/.env": "DEBUG=1\n" }).variables).toEqual({});
  });

  it.each([
    ["A=1\nB=$HOME/data", "2 B uses a variable that is not set"],
    ["URL=https://$DOMAIN\nDOMAIN=a", "1 URL uses DOMAIN, which is set only further down"],
    ["A=${", "1 A has a malformed reference"],
    ["A=1\nB='open", "2 this line cannot be read"],
    ["A=\uE000Secret:env:KEY\uE001", "1 this line cannot be read"],
    ["COMPOSE_PROJECT_NAME=other", "1 COMPOSE_PROJECT_NAME would override the role's settings"],
    ["DB_PASSWORD=hunter22", "1 DB_PASSWORD looks like a secret"],
    ["A=ENC[AES256_GCM,data:abc]", "1 the file is encrypted with sops"],
    ["A\0=\0", "1 the file is not UTF-8"],
  ])("is refused with %j", (text, problem) => {
    const { web, problems } = load(stack("source: /stacks/wiki, path: /opt/x"), { "stacks/wiki/.env": text });
    expect(problems).toContainEqual(expect.stringContaining(`stacks/wiki/.env:${problem}`));
    expect(web).toBeUndefined();
  });
});
