// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { trustChanges } from "../../../../../src/plan/trust/trust-changes.ts";
import { interpolate } from "../../../../../src/resources/compose/project/interpolate.ts";
import { PASSWORD, type StackText, service, servicesOf, stackFiles, stackFleet } from "../stack-fleet.ts";

const app = (more: object, top: object = {}): StackText["files"] => ({
  "compose.yaml": { services: { app: service("app:1", more) }, ...top },
});

it.each([
  ["$A ${A}b $$A 5$ $1", "a ab $A 5$ $1", []],
  ["${EMPTY:-d} ${EMPTY-d} ${NONE-d} ${A:-d}", "d  d a", []],
  ["${A:+r} ${EMPTY:+r} ${EMPTY+r} ${NONE+r}", "r  r ", []],
  ["${NONE:-${OTHER:-{x}}}", "{x}", []],
  ["${A:?no} ${EMPTY:?no} $NONE ${A:-$UNUSED}", "a   a", ["EMPTY", "NONE"]],
])("%s is interpolated as by Compose", (written, text, missing) => {
  expect(interpolate(written, (name) => ({ A: "a", EMPTY: "" })[name])).toEqual({ text, missing, isMalformed: false });
});

describe("a stack loads", () => {
  it("with anchors, x- keys, an override file, extends, include and profiles", () => {
    const files = {
      "docker-compose.yml": `version: "3.8"
x-base: &base { restart: always, image: "app:\${TAG:-1}" }
include: [more/db.yaml]
services:
  app: { <<: *base, ports: ["80:80"], cap_add: [NET_ADMIN], volumes: ["./old:/data"] }
  worker: { extends: { file: more/base.yaml, service: base } }
  debug: { <<: *base, profiles: [debug] }
  tools: { <<: *base, profiles: [tools] }
`,
      "docker-compose.override.yml": `services:
  app:
    image: app:2
    ports: !override ["81:80"]
    cap_add: !reset []
    volumes: [{ type: bind, source: ./new, target: /data, read_only: true }]
`,
      "more/base.yaml": { services: { base: service("worker:1", { volumes: ["./spool:/spool"] }) } },
      "more/db.yaml": {
        services: { db: service("postgres:17", { volumes: ["data:/data"] }) },
        volumes: { data: null },
      },
    };
    expect(servicesOf({ files, stack: { profiles: ["tools"] } })).toEqual({
      db: expect.objectContaining({ holdsData: true, mounts: [expect.objectContaining({ source: "shop_data" })] }),
      app: expect.objectContaining({
        image: "app:2",
        privileges: ["publishes port 81:80"],
        mounts: [{ kind: "path", source: "/srv/shop/new", target: "/data", isWritable: false }],
      }),
      worker: expect.objectContaining({ mounts: [expect.objectContaining({ source: "/srv/shop/more/spool" })] }),
      tools: expect.objectContaining({ image: "app:1", holdsData: false }),
    });
  });

  it("with only the listed files as templates, and knows the secrets in those that a service mounts", () => {
    const files = {
      "compose.yaml": 'services: { app: { image: "app:{{ tag }}", restart: always, volumes: ["./conf:/conf"] } }',
      "conf/key": "{{ key }}",
      "conf/go": "{{ .Name }}",
    };
    const text = {
      files,
      role: { vars: { tag: "7", key: PASSWORD } },
      stack: { templates: ["compose.yaml", "conf/key"], modes: { "conf/go": "0755" } },
    };
    expect(servicesOf(text).app).toMatchObject({ image: "app:7", secrets: [PASSWORD] });
    const specs = stackFleet(text)
      .roles.get("shop")
      ?.resources.map(({ spec }) => spec);
    expect(specs).toContainEqual(expect.objectContaining({ path: "/srv/shop/conf/key", mode: "0600" }));
    expect(specs).toContainEqual(expect.objectContaining({ path: "/srv/shop/conf/go", mode: "0755" }));
  });
});

it.each<[string, Partial<StackText>, string]>([
  [
    "build without an image",
    { files: app({ image: undefined, build: "." }) },
    "compose.yaml:4 app has no image, and is not under the stack's build",
  ],
  [
    "pull_policy: build",
    { files: app({ pull_policy: "build" }) },
    "compose.yaml:5 docker compose up would build this image again",
  ],
  ["a mode for a file that source lacks", { stack: { modes: { other: "0600" } } }, "source has no other"],
  ["an owner without a group", { stack: { owners: { ".env": "admin" } } }, "must be USER:GROUP"],
  ["a misspelled key", { files: app({ privilegd: true }) }, "compose.yaml:5 privilegd is not a key"],
  ["a variable that is not set", { files: app({ user: "${WHO}" }) }, "compose.yaml:5 WHO is not set"],
  ["a variable of the caller", { files: app({ user: "${HOME}" }) }, "compose.yaml:5 HOME depends on who runs"],
  [
    "a remote include",
    { files: app({}, { include: ["oci://example.org/x"] }) },
    "compose.yaml:6 oci://example.org/x is",
  ],
  ["an env_file outside source", { files: app({ env_file: "../x" }) }, "compose.yaml:5 ../x is neither in"],
  ["a service that extends itself", { files: app({ extends: "app" }) }, "compose.yaml:5 it extends itself"],
  ["another project name", { files: app({}, { name: "old" }) }, "compose.yaml:5 the project is named old"],
  ["broken YAML", { files: { "compose.yaml": "services:\n  a: [" } }, "compose.yaml:2 "],
  ["an unreadable .env in source", { files: { ...app({}), ".env": "A='1" } }, "cannot be read as a variable"],
  ["a source without a Compose file", { files: { other: "" } }, "source has no compose.yaml"],
  ["COMPOSE_FILE", { stack: { env: { COMPOSE_FILE: "x" } } }, "COMPOSE_FILE would change how Compose runs"],
  ["an unknown job", { stack: { jobs: ["migrate"] } }, "the stack has no service migrate"],
  ["a job that restarts", { stack: { jobs: ["app"] } }, "compose.yaml:4 the job app would be started again"],
  [
    "a secret in a mount",
    { files: app({ volumes: ["/${P}:/x"] }), stack: { env: { P: PASSWORD } } },
    "compose.yaml:5 a secret cannot be used in volumes",
  ],
  [
    "a restart of a service that the stack lacks",
    { above: [{ type: "file", path: "/etc/x", content: "x", restarts: ["compose:shop/db"] }] },
    "declares compose:shop/db as started",
  ],
])("%s is refused with its place", (_what, text, expected) => {
  const { diagnostics } = loadDesired(stackFiles({ files: app({}), ...text }));
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.map(({ file, line, message }) => `${file}:${line} ${message}`)).toEqual([
    expect.stringContaining(expected),
  ]);
});

it.each<[string, Partial<StackText>, readonly string[]]>([
  ["an application's own COMPOSE_ variable", { stack: { env: { COMPOSE_PORT_HTTP: "9000" } } }, []],
  ["the project's name as a variable", { stack: { env: { COMPOSE_PROJECT_NAME: "shop" } } }, []],
  ["modes and owners of .env and the directory", { stack: { modes: { ".": "0750" }, owners: { ".env": "a:b" } } }, []],
  [
    "build in an inactive profile",
    { files: { "compose.yaml": { services: { app: service("app:1"), dev: { build: ".", profiles: ["dev"] } } } } },
    [],
  ],
  ["build beside an image", { files: app({ build: "." }) }, ["not under the stack's build, so app:1 is pulled"]],
  [
    "restart: on-failure",
    { files: app({ restart: "on-failure:3", ports: ["80"] }) },
    ["app is restarted only after a failure"],
  ],
  [
    "a plain secret in an env_file",
    { files: { ...app({ env_file: "app.env" }), "app.env": "A=1\nDB_PASSWORD=correct-horse\nAPI_TOKEN=${T:-}\n" } },
    ["app.env:2 DB_PASSWORD looks like a secret"],
  ],
  [
    "a database that holds_data leaves out",
    { files: app({ image: "postgres:17", volumes: ["/data:/data"] }), stack: { holds_data: [] } },
    ["app looks like a database, and holds_data leaves it out"],
  ],
])("%s loads", (_what, text, expected) => {
  const { state, diagnostics } = loadDesired(stackFiles({ files: app({}), ...text }));
  expect(diagnostics.map(({ file, line, message }) => `${file}:${line} ${message}`)).toEqual(
    expected.map((one) => expect.stringContaining(one)),
  );
  expect(state).not.toBeNull();
});

it.each([
  ["zulip/zulip-postgresql:14", [], true],
  ["mongodb/mongodb-community-server:7", [], true],
  ["confluentinc/cp-kafka:7.6.1", [], true],
  ["example/own:1", ["/srv/db:/var/lib/postgresql/data"], true],
  ["example/own:1", ["/srv/db:/var/lib/mysql:ro"], false],
  ["example/own:1", ["/srv/db:/var/lib/mysql-files"], false],
])("%s with the mounts %j is taken for a database: %s", (image, volumes, holdsData) => {
  expect(servicesOf({ files: app({ image, volumes }) }).app).toMatchObject({ holdsData });
});

it.each([{}, {}])("an error about a variable points at its key in a role with %j", (role) => {
  const env = { FINE: "1", DB_PASSWORD: "correct-horse", "NO-NAME": "1", COMPOSE_FILE: "x" };
  const files = stackFiles({ files: app({}), role, stack: { env } });
  const lines = new TextDecoder().decode(files.read("host-roles/shop.yaml")?.bytes()).split("\n");
  const names = loadDesired(files).diagnostics.map(({ line }) => lines[line - 1].split(":")[0].trim());
  expect(names).toEqual(["DB_PASSWORD", "NO-NAME", "COMPOSE_FILE"]);
});

it.each<[string[], string[], Partial<StackText>?]>([
  [
    ["./nginx.conf:/etc/nginx/nginx.conf", "./site:/www:ro"],
    ["./nginx.conf", "./site"],
  ],
  [["./data:/data", "./data/logs:/logs:ro", "./.env:/app/.env", "/etc/app.conf:/app.conf"], []],
  [["./key.pem:/key:ro"], [], { above: [{ type: "file", path: "/srv/shop/key.pem", content: "k" }] }],
  [
    ["./acme:/acme:ro"],
    [],
    {
      above: [
        { type: "certificate", name: "a", domains: ["a.test"], webroot: "/srv/shop/acme", restarts: ["compose:shop"] },
      ],
    },
  ],
  [["./gone:/gone:ro"], [], { stack: { state: "absent" } }],
])("of the mounts %j, only %j are missing", (volumes, missing, more = {}) => {
  const { diagnostics } = loadDesired(stackFiles({ files: app({ volumes }), ...more }));
  expect(diagnostics.map(({ message }) => message)).toEqual(
    missing.map((path) => `app mounts ${path}, which is not in source`),
  );
});

it.each<[object, string | null, object?]>([
  [{ privileged: "yes" }, "privileged"],
  [{ volumes: ["/:/host:ro"] }, "mounts / read-only"],
  [{ volumes: ["../../var/run/docker.sock:/s:ro"] }, "mounts /var/run/docker.sock"],
  [{ volumes: ["~/.ssh:/keys:ro"] }, "mounts /root/.ssh read-only"],
  [{ volumes: ["/etc/cron.d:/jobs"] }, "mounts /etc/cron.d"],
  [{ volumes: ["v:/v"] }, "mounts /etc", { volumes: { v: { driver_opts: { o: "bind", device: "/etc" } } } }],
  [{ secrets: ["s"] }, "mounts /etc/shadow read-only", { secrets: { s: { file: "/etc/shadow" } } }],
  [{ pid: "host", cap_add: ["SYS_ADMIN"], devices: ["/dev/sda"] }, "cap_add SYS_ADMIN, devices /dev/sda, pid host"],
  [{ ports: [{ target: 80, published: 8080 }] }, "publishes port 8080:80"],
  [{ ports: ["127.0.0.1:80:80"], volumes: ["./data:/data", "/etc/localtime:/etc/localtime:ro"] }, null],
])("a service with %j changes trust by %s", (settings, expected, top = {}) => {
  const source = (files: StackText["files"]) => ({ state: stackFleet({ files }), files: stackFiles({ files }) });
  const changes = trustChanges(source(app({})), source(app(settings, top)));
  const change = { code: "container", nodes: [], subject: "compose:shop/app (shop)", from: null, to: expected };
  expect(changes).toEqual(expected === null ? [] : [change]);
});

it.each([
  ["Shop", []],
  ["_S.h op!", []],
  ["${NAME:-SHOP}", []],
  ["", []],
  ["My Shop", ["the project is named myshop here, and shop in the role"]],
])("the project name %j is normalized as by Compose", (name, messages) => {
  const { diagnostics } = loadDesired(stackFiles({ files: app({}, { name }) }));
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ message }) => message)).toEqual(messages);
});
