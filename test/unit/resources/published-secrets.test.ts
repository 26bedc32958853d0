// biome-ignore-all lint/suspicious/noTemplateCurlyInString: systemd has the same syntax for its variables
import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { runNodeAdd, runNodeSet } from "../../../src/features/roster/nodes/node-edit.ts";
import { textFiles } from "../../support/desired/text-files.ts";
import { FleetDesk } from "../../support/workspace/fleet-desk.ts";
import { MemoryTree } from "../../support/workspace/memory-editor.ts";

const VALUE = "Vq7hLm29xZp4";
const UNIT = "/etc/systemd/system/api.service";
const ENV = { type: "env", path: "/etc/api.env", vars: { TOKEN: { secret_ref: "env:TOKEN" }, PORT: "80" } };

const flat = ({ text }) => text.replace(/\s+/g, " ");
const file = (path: string, content: string) => ({ type: "file", path, content });
const starting = (command: string) => [
  ENV,
  file(UNIT, `[Service]\nEnvironmentFile=-/etc/api.env\nExecStart=${command}\n`),
];
const reading = (content: unknown, command: string) => [
  { type: "file", path: ENV.path, content },
  starting(command)[1],
];

function filesOf(resources: readonly object[], version = 1, vars = "") {
  const role = { version, vars: { token: { secret_ref: "env:TOKEN" } }, resources };
  return {
    "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: ${version}\nsecrets: { env: [TOKEN] }\n`,
    "roster/nodes/n1.yaml": `name: n1\nclass: server\naddress: n1.example.org\nroles: [api]\n${vars}`,
    "host-roles/api.yaml": JSON.stringify(role),
  };
}

/** Applies a role as if the run before had already reconciled it. */
async function applied(resources: readonly object[], vars = "") {
  const desk = new FleetDesk(["n1"], filesOf([], 1, vars));
  desk.secrets = { "env:TOKEN": VALUE };
  await desk.reconcile();

  desk.merge(filesOf(resources, 2, vars));
  desk.earlier = filesOf(resources, 1, vars);
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });
  desk.earlier = null;
  return desk;
}

it.each([
  ["Environment=", [file(UNIT, "[Service]\nEnvironment=TOKEN={{ token }}\n")], true],
  ["a command line", [file(UNIT, "[Service]\nExecStart=/bin/api \\\n --token {{ token | quote }}\n")], true],
  ["a drop-in", [file(`${UNIT}.d/token.conf`, "[Service]\nEnvironment=T={{ token }}\n")], true],
  [
    "a line of a unit",
    [{ type: "line", path: UNIT, match: "^Environment=T=", line: "Environment=T={{ token }}" }],
    true,
  ],
  ["a block of a unit", [{ type: "block", path: UNIT, name: "token", content: "Environment=T={{ token }}" }], true],
  ["a mount's options", [file("/etc/systemd/system/mnt.mount", "[Mount]\nOptions=password={{ token }}\n")], true],
  ["a quadlet", [file("/etc/containers/systemd/api.container", "[Container]\nEnvironment=T={{ token }}\n")], true],
  ["the manager's defaults", [file("/etc/systemd/system.conf.d/t.conf", "DefaultEnvironment=T={{ token }}\n")], true],
  ["a linked unit", [file("/opt/api/api.service", "[Service]\nEnvironment=T={{ token }}\n")], true],
  ["an expanded argument", starting("/bin/api --token=${TOKEN}"), true],
  ["an expanded word", starting("/bin/api --token $TOKEN"), true],
  ["an argument from a rendered file", reading("A=1\nKEY={{ token }}\n", "/bin/api ${KEY}"), true],
  ["an argument from a whole file", reading({ secret_ref: "env:TOKEN" }, "/bin/api ${DB_PASSWORD}"), true],
  [
    "an argument in a drop-in",
    [...starting("/bin/api"), file(`${UNIT}.d/run.conf`, "[Service]\nExecStart=\nExecStart=/bin/api ${TOKEN}\n")],
    true,
  ],
  [
    "an argument from a drop-in's file",
    [
      ENV,
      file(UNIT, "[Service]\nExecStart=/bin/api ${TOKEN}\n"),
      file(`${UNIT}.d/env.conf`, "[Service]\nEnvironmentFile=/etc/api.env\n"),
    ],
    true,
  ],
  ["a cron job", [file("/etc/cron.d/api", "0 * * * * root api --token {{ token }}\n")], true],
  ["a variable of cron", [file("/etc/cron.d/api", "TOKEN={{ token }}\n0 * * * * root api\n")], false],
  ["another variable of a rendered file", reading("A=1\nKEY={{ token }}\n", "/bin/api ${A}"), false],
  ["a whole file whose port is an argument", reading({ secret_ref: "env:TOKEN" }, "/bin/api ${PORT}"), false],
  ["a shell's argument", starting("/bin/sh -c 'login $TOKEN && exec api'"), true],
  ["an escaped argument of a shell", starting('-/bin/bash -ec "exec api --token=\\"$${TOKEN:?}\\""'), true],
  ["an argument behind a wrapper", starting("/bin/flock /run/a sh -c 'id=$(api -t $$TOKEN) && echo $id'"), true],
  ["an argument of an inner shell", starting(`/bin/sh -c "cd / && sh -c 'api $$TOKEN'"`), true],
  ["a variable of cron as an argument", [file("/etc/cron.d/api", "T={{ token }}\n*/5 * * * * root api -t $T\n")], true],
  ["a shell's builtin", starting("/bin/sh -c '[ -n $TOKEN ] && echo $${TOKEN} | api'"), false],
  ["a shell's assignment", starting("/bin/sh -c 'export A=$TOKEN; B=$TOKEN exec api --port $PORT'"), false],
  ["a shell's function", starting("/bin/sh -c 'send() { echo $1 | api; }; send $TOKEN'"), false],
  ["a shell's input", starting("/bin/bash -c 'api $${TOKEN:+--login} <(echo $TOKEN) <<<$TOKEN'"), false],
  ["text that a shell does not expand", starting(`/bin/sh -c "exec api --from '$$TOKEN'"`), false],
  ["an argument that is no secret", starting("/bin/api --port ${PORT}"), false],
  ["an environment file beside a drop-in", [file(`${UNIT}.d/token.env`, "T={{ token }}\n")], false],
  ["a WireGuard device", [file("/etc/systemd/network/wg0.netdev", "[WireGuard]\nPrivateKey={{ token }}\n")], false],
  ["another program's .service", [file("/etc/api/db.service", "password={{ token }}\n")], false],
])("a secret in %s is published to every account or not", (_, resources, isPublished) => {
  const { state, diagnostics } = loadDesired(textFiles(filesOf(resources)));
  expect(state, JSON.stringify(diagnostics)).not.toBeNull();
  expect(diagnostics.filter(({ code }) => code === "secret-published")).toHaveLength(isPublished ? 1 : 0);
});

it.each([
  ["on its node", "[api, base]", 1],
  ["on no node of the unit", "[api]", 0],
])("an argument from the file of another role %s fails the run and the audit, or not", async (_, roles, count) => {
  const [env, unit] = starting("/bin/api ${TOKEN}");
  const filesWith = (resources: readonly object[], version: number) => ({
    ...filesOf(resources, version),
    "roster/nodes/n1.yaml": `name: n1\nclass: server\naddress: n1.example.org\nroles: ${roles}\n`,
    "host-roles/base.yaml": JSON.stringify({ version: 1, resources: [env] }),
  });
  const desk = new FleetDesk(["n1"], filesWith([], 1));
  desk.secrets = { "env:TOKEN": VALUE };
  await desk.reconcile();

  desk.merge(filesWith([unit], 2));
  desk.earlier = filesWith([], 1);
  expect(await desk.reconcile()).toMatchObject({ exit: 2 * count });

  desk.earlier = filesWith([unit], 1);
  await desk.reconcile();
  expect((await desk.audit()).document.exposed_secrets).toHaveLength(count);
});

it("a new use fails the plan and the run, which name the safe form", async () => {
  const desk = await applied([ENV]);
  desk.earlier = desk.files;
  desk.merge(filesOf([ENV, file(UNIT, "[Service]\nEnvironment=TOKEN={{ token }}\n")], 3));
  for (const answer of [await desk.plan(), await desk.apply(), await desk.reconcile()]) {
    expect(answer.exit, answer.text).not.toBe(0);
    expect(flat(answer)).toContain("EnvironmentFile=");
  }
  expect(desk.nodes.get("n1").files.get(UNIT)).toBeUndefined();
});

it.each([
  ["a unit", [file(UNIT, "[Service]\nEnvironment=TOKEN={{ token }}\n")], "", "env:TOKEN with systemctl show"],
  [
    "the roster",
    [file("/etc/api", "{{ db_password }}")],
    `vars: { db_password: ${VALUE} }\n`,
    "vars.db_password in roster/nodes/n1.yaml",
  ],
])(
  "a deployed secret in %s fails the audit until it has moved, and holds no other change",
  async (_, resources, vars, words) => {
    const desk = await applied(resources, vars);
    desk.merge(filesOf([...resources, ENV], 3, vars));
    expect(await desk.reconcile()).toMatchObject({ exit: 0 });

    const audit = await desk.audit();
    expect([audit.exit, flat(audit)]).toEqual([1, expect.stringContaining(words)]);
    expect(audit.document.exposed_secrets).toEqual([
      { node: "n1", unit: "role:api", detail: expect.stringContaining(words) },
    ]);

    desk.merge(filesOf([ENV, ...resources.map((resource) => ({ ...resource, content: "[Service]\n" }))], 4));
    await desk.reconcile();
    expect(await desk.audit()).toMatchObject({ exit: 0 });
  },
);

it.each([
  [{ command: "tunnel run --token ${TOKEN}" }, 1],
  [{ command: ["tunnel", "--token=${TOKEN}"] }, 1],
  [{ command: `sh -c 'exec tunnel --token "$$TOKEN"'` }, 1],
  [{ entrypoint: ["sh", "-c"], command: ["tunnel $$KEY"], environment: { KEY: "${TOKEN}" } }, 1],
  [{ healthcheck: { test: ["CMD", "redis-cli", "-a", "${TOKEN}", "ping"] } }, 1],
  [{ healthcheck: { test: ["CMD-SHELL", "mysqladmin ping -p$$TOKEN"] } }, 1],
  [{ healthcheck: { test: "MYSQL_PWD=${TOKEN} mysqladmin ping" } }, 1],
  [{ healthcheck: { test: "check $$TOKEN" }, environment: [], env_file: ".env" }, 1],
  [{ command: ["sh", "-c", "echo $$TOKEN | login"] }, 0],
  [{ command: "redis-server --requirepass ${TOKEN}" }, 0],
  [{ command: `sh -c 'exec redis-server --requirepass "$$TOKEN"'` }, 0],
  [{ healthcheck: { test: "MYSQL_PWD=$$TOKEN mysqladmin ping -h $$HOSTNAME" } }, 0],
  [{ healthcheck: { test: ["CMD", "check", "$$TOKEN"] } }, 0],
  [{ healthcheck: { test: "check ${TOKEN}", disable: true } }, 0],
])("a container with %j is deployed, and the audit exits %i", async (keys, exit) => {
  const app = { image: "app:1", restart: "always", environment: ["TOKEN"], ...keys };
  const desk = new FleetDesk(["n1"], {
    ...filesOf([{ type: "compose", name: "api", source: "api", env: { TOKEN: ENV.vars.TOKEN } }]),
    "host-roles/api/files/api/compose.yaml": JSON.stringify({ services: { app } }),
  });
  desk.secrets = { "env:TOKEN": VALUE };
  desk.nodes.get("n1").engine.state = "running";
  expect(await desk.reconcile()).toMatchObject({ exit: 0 });

  const audit = await desk.audit();
  const finding = `env:TOKEN from the ${"healthcheck" in keys ? "healthcheck" : "command line"} of app`;
  expect([audit.exit, flat(audit).includes(finding)]).toEqual([exit, exit === 1]);
});

it.each([
  [`dbPassword=${VALUE}`, 1],
  [`db-password=${VALUE}`, 1],
  [`pgpassword=${VALUE}`, 1],
  [`dbpass=${VALUE}`, 1],
  [`admin_pw=${VALUE}`, 1],
  [`apiToken=${VALUE}`, 1],
  ["db_password=20270109", 1],
  ["bypass=internal", 0],
  ["passwordAuthentication=no", 0],
  ["proxyPass=http://localhost:80", 0],
  ["max_token=4096", 0],
])("node set vars.%s exits %i", async (assignment, exitCode) => {
  const { editor } = new MemoryTree(filesOf([ENV]));
  expect(await runNodeSet(editor, { name: "n1", words: [`vars.${assignment}`], generation: null })).toMatchObject({
    exitCode,
  });
});

it.each([
  ["node set", (tree, words) => runNodeSet(tree.editor, { name: "n1", words, generation: null })],
  [
    "node add",
    (tree, words) =>
      runNodeAdd(tree, { name: "n2", words: ["class=a", "address=n2.example.org", ...words], generation: null }),
  ],
])("%s writes no password to the roster, and does not repeat it", async (_, run) => {
  const tree = new MemoryTree(filesOf([ENV]));
  const { exitCode, document } = await run(tree, [`vars.db_password=${VALUE}`]);
  expect([exitCode, JSON.stringify(document)]).toEqual([1, expect.stringContaining("secret set")]);
  expect(JSON.stringify([document, tree.all])).not.toContain(VALUE);
  expect(await run(tree, ["vars.db_user=shop"])).toMatchObject({ exitCode: 0 });
});

it.each([
  ["is no base64", "not base64!", "b64decode needs base64"],
  ["is a keystore", "/u3+7QAAAAI=", "is not UTF-8 text"],
])("a secret that %s says why b64decode cannot take it", async (_, value, words) => {
  const desk = new FleetDesk(["n1"], filesOf([file("/etc/app.jks", "{{ token | b64decode }}")]));
  desk.secrets = { "env:TOKEN": value };
  const answer = await desk.reconcile();
  expect([answer.exit, flat(answer)]).toEqual([1, expect.stringMatching(`env:TOKEN: .*${words}`)]);
  expect(answer.text).not.toContain(value);
});

it("a secret that an environment file cannot hold is named with the reason", async () => {
  const desk = new FleetDesk(["n1"], filesOf([ENV]));
  desk.secrets = { "env:TOKEN": "a-value-with-\uFFFF" };
  expect(flat(await desk.reconcile())).toContain("TOKEN: the value holds code points that are no characters");
});

it("a fleet's first run deploys no secret in a unit", async () => {
  const desk = new FleetDesk(["n1"], filesOf([file(UNIT, "[Service]\nEnvironment=TOKEN={{ token }}\n")]));
  desk.secrets = { "env:TOKEN": VALUE };
  expect(await desk.reconcile()).toMatchObject({ exit: 2, document: { error: { code: "secret-published" } } });
});
