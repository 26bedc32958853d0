import { execFileSync } from "node:child_process";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { type BootstrapTrial, startBootstrapTrial } from "../../support/github/bootstrap-trial.ts";
import { isDeep } from "../../tiers.ts";
import { type Fleet, startFleet } from "../fleet.ts";

const LONG = { timeout: 1_200_000 };
const KEYS = "/home/ops/.ssh/authorized_keys";
const COMMIT = "git add -A; git commit -qm change";
const ROLE = `role: app
description: Has a password.
vars: { password: { secret_ref: "age:db" } }
resources:
  - { type: file, path: /etc/db.conf, template: true, content: "password={{ password }}" }
`;

let fleet: Fleet;
let ownKey: string;

beforeAll(async () => {
  fleet = await startFleet({ id: "github-bootstrap", nodes: isDeep ? 2 : 1 });
  ownKey = execFileSync("ssh-keygen", ["-yf", fleet.keyFile], { encoding: "utf8" }).trim();
});

beforeEach(async () => {
  for (const node of fleet.nodes)
    await node.exec(`rm -rf /var/lib/rollcall /etc/rollcall-managed /etc/db.conf ${KEYS}`);
});

afterAll(() => fleet?.stop());

interface LocalFleet {
  readonly settings?: string;
  /** More keys for the file of each node, by its position. */
  readonly nodes?: readonly object[];
  readonly resources?: string;
  readonly isSigned?: boolean;
  /** Shell that rolls the fleet out. */
  readonly rollOut?: string;
}

/** Applies a fleet with a secret from a clone without a remote, and then adds the empty repository. */
async function startLocalFleet(options: LocalFleet = {}): Promise<BootstrapTrial> {
  const { settings = "", nodes = [{}], resources = "", isSigned = false, rollOut = "rollcall reconcile" } = options;
  const trial = await startBootstrapTrial({ ROLLCALL_SSH_KEY_FILE: fleet.keyFile }, "trunk");
  const signing = isSigned ? "ROLLCALL_SIGNING_KEY_FILE=~/own-signing" : "";
  writeFileSync(`${trial.home}/profile`, `export ROLLCALL_AGE_KEY_FILE=~/own.age ${signing}\n`);

  const defaults = "defaults: { user: ops, connect_timeout: 10s }\nrollout: { health_wait: 0s }";
  trial.write({
    "roster/fleet.yaml": `version: 3\ngeneration: 1\ncounters: derived\n${defaults}\n${settings}`,
    "roster/known_hosts": readFileSync(fleet.knownHostsFile, "utf8"),
  });
  await trial.shell("rollcall secret keygen --output ~/own.age; rollcall secret generate db");
  if (isSigned)
    await trial.shell(`ssh-keygen -qt ed25519 -N "" -f ~/own-signing
echo "ada namespaces=\\"git\\" $(cut -d' ' -f1,2 ~/own-signing.pub)" >roster/allowed_signers`);

  await trial.shell(COMMIT);
  trial.write({ "host-roles/app.yaml": ROLE + resources });
  for (const [index, more] of nodes.entries()) {
    const { name, address, port } = fleet.nodes[index];
    const keys = Object.entries({ name, class: "test", address, port, roles: ["app"], ...more });
    trial.write({
      [`roster/nodes/${name}.yaml`]: keys.map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`).join(""),
    });
  }
  await trial.shell(`${COMMIT}; ${rollOut}; git remote add origin "$URL"`);
  return trial;
}

const countCiKeys = async (index = 0) => Number((await fleet.nodes[index].exec(`grep -c rollcall-ci ${KEYS}`)).stdout);

/** Audits from a new clone, with nothing but the secrets that GitHub has. */
async function auditAsWorkflow({ world, home, attempt }: BootstrapTrial) {
  const secrets = Object.entries(world.secretValues.get("rollcall"));
  for (const [name, value] of secrets) writeFileSync(`${home}/${name}`, value);
  const variables = secrets.map(([name]) => `${name}="$(cat ~/${name})"`).join(" ");
  return attempt(
    `cd "$(mktemp -dp ~)"; git clone -q "$URL" .; env -i PATH="$PATH" HOME="$PWD/.git" ${variables} rollcall audit`,
  );
}

it("github bootstrap, killed and repeated, runs each listed step once, and leaves keys that work", LONG, async () => {
  const trial = await startLocalFleet({ isSigned: true });
  const { world, remote } = trial;
  const written = async () => (await fleet.nodes[0].exec("stat -c '%i %y' /etc/db.conf")).stdout;
  const [earlier, file] = await Promise.all([trial.snapshot(), written()]);

  const { changes } = await trial.bootstrap("");
  expect([await trial.snapshot(), await countCiKeys()]).toEqual([earlier, 0]);

  // The last two steps are the check, which changes nothing and so is repeated, and the audit.
  const last = changes.length - 2;
  const after = (words: RegExp) => changes.findIndex((what) => words.test(what)) + 1;
  const stops = isDeep
    ? changes.slice(0, last).map((_, index) => index + 1)
    : [after(/^commit/), after(/^add a new deploy/), last];
  const ran: string[] = [];
  const seenKeys = {};
  for (const stop of stops) {
    ran.push(...(await trial.killAfter(stop - ran.length)));
    const keys = trial.listKeys();
    expect({ ...keys, ...seenKeys }).toMatchObject(keys);
    Object.assign(seenKeys, keys);
  }
  expect(ran).toEqual(changes.slice(0, last));
  if (isDeep) expect(await trial.killAfter(1)).toEqual([changes[last]]);

  // GitHub may not know a new workflow at once.
  trial.github.fault({ on: "actions/create-workflow-dispatch", kind: "answer", status: 404, message: "Not Found" });
  const files = ["age", "signing", "ssh"].map((kind) => `${trial.keyDirectory}/${kind}.key`);
  expect(await trial.bootstrap()).toMatchObject({
    code: 0,
    changes: changes.slice(last),
    key_files: files,
    missed: [],
  });
  expect(files.map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o600, 0o600]);

  const shared = { ROLLCALL_SIGNING_KEY: seenKeys["signing.key"], ROLLCALL_PUSH_KEY: seenKeys["deploy.key"] };
  expect(Object.fromEntries(world.secretValues)).toEqual({
    rollcall: { ...shared, ROLLCALL_SSH_KEY: seenKeys["ssh.key"], ROLLCALL_AGE_KEY: seenKeys["age.key"] },
    "rollcall-record": shared,
  });
  expect(trial.listWrites().filter((id) => id.endsWith("-secret"))).toHaveLength(6);
  expect([world.keys.length, await countCiKeys(), await written()]).toEqual([1, 1, file]);
  expect(world.dispatches).toMatchObject([{ workflow: "audit.yml", ref: "trunk" }]);
  expect(remote.git("log", "--format=%s", "trunk")).toMatch(/^[^\n]*\[skip ci\]\nchange\nchange$/);
  await trial.expectNoKeyInGit();

  const finished = await trial.snapshot();
  expect(await trial.bootstrap()).toMatchObject({ code: 0, changes: [], key_files: files });
  expect(await trial.snapshot()).toEqual(finished);
  await trial.shell("rollcall board");

  const observed = remote.git("rev-parse", "observed-live");
  const audit = await auditAsWorkflow(trial);
  expect(audit.code, audit.stdout + audit.stderr).toBe(0);
  expect(remote.git("rev-parse", "observed-live")).not.toBe(observed);
});

it("github bootstrap refuses a change that is not rolled out, before it pushes anything", LONG, async () => {
  const trial = await startLocalFleet();
  await trial.shell(`sed -i s/password=/secret=/ host-roles/app.yaml; ${COMMIT}`);
  const earlier = await trial.snapshot();

  const { code, error } = await trial.bootstrap();
  expect([code, error.code]).toEqual([2, "rollouts-pending"]);
  expect(error.hint).toContain("git push -u origin trunk, then rollcall reconcile");
  expect([await trial.snapshot(), await countCiKeys()]).toEqual([earlier, 0]);
});

if (isDeep)
  describe("github bootstrap", LONG, () => {
    it.each([
      ["a user", () => `  - type: user\n    name: ops\n    authorized_keys:\n      - ${ownKey}\n`],
      [
        "a file",
        () => `  - type: file\n    path: ${KEYS}\n    owner: ops\n    mode: "0600"\n    content: |\n      ${ownKey}\n`,
      ],
    ])(
      "prints the line for %s that declares the login's keys, and continues once that is applied",
      async (kind, declare) => {
        const trial = await startLocalFleet({ resources: declare() });
        const { code, stdout } = await trial.attempt("rollcall github bootstrap --apply");
        expect([code, await countCiKeys(), trial.listWrites()], stdout).toEqual([1, 0, []]);
        expect(stdout).toMatch(/ssh\.key.*keys-declared.*of role app/s);

        const [line] = /^ssh-ed25519 \S+ rollcall-ci$/m.exec(stdout);
        await trial.shell(
          `echo '      ${kind === "a user" ? "- " : ""}${line}' >>host-roles/app.yaml; ${COMMIT}; git push -q`,
        );
        expect((await trial.bootstrap()).error.code).toBe("rollouts-pending");

        await trial.shell("rollcall reconcile");
        expect(await trial.bootstrap()).toMatchObject({ code: 0, public_key: line });
        expect((await auditAsWorkflow(trial)).code).toBe(0);
      },
    );

    it("takes the key back if a role would remove it, and continues once the role keeps it", async () => {
      const trial = await startLocalFleet({
        resources: '  - { type: directory, path: /home/ops/.ssh, owner: ops, group: ops, mode: "0700", purge: true }\n',
      });
      const { code, error, public_key: line } = await trial.bootstrap();
      expect([code, error?.code, await countCiKeys(), trial.listWrites()]).toEqual([1, "keys-declared", 0, []]);
      expect(error.message).toContain("directory:/home/ops/.ssh of role app");
      expect((await trial.bootstrap()).error?.code).toBe("keys-declared");

      const resource = `  - { type: file, path: ${KEYS}, owner: ops, mode: "0600", content: "${line}" }`;
      await trial.shell(`echo '${resource}' >>host-roles/app.yaml; ${COMMIT}; git push -q; rollcall reconcile`);
      expect(await trial.bootstrap()).toMatchObject({ code: 0, public_key: line });
      expect((await auditAsWorkflow(trial)).code).toBe(0);
    });

    it("authorizes a jump host and the node behind it, in a frozen fleet", async () => {
      const behind = (await fleet.nodes[0].exec("hostname -I")).stdout.split(" ")[0].trim();
      const trial = await startLocalFleet({
        nodes: [{ jump: "n2", address: behind, port: 22 }, {}],
        rollOut: `sed -n 's/^[^ ]*${fleet.nodes[0].address}[^ ]*/${behind}/p' roster/known_hosts >~/line
cat ~/line >>roster/known_hosts; ${COMMIT}; rollcall reconcile; rollcall freeze --reason holidays`,
      });

      const result = await trial.bootstrap();
      expect(result).toMatchObject({ code: 0, missed: [] });
      expect(result.warnings.join("\n")).toMatch(/rollout is not finished: role:app/);
      expect([await countCiKeys(0), await countCiKeys(1)]).toEqual([1, 1]);
      expect((await auditAsWorkflow(trial)).code).toBe(0);
      expect(await trial.bootstrap()).toMatchObject({ code: 0, changes: [] });
    });

    it("refuses a stage that waits, and needs no approval for secrets that it only encrypts again", async () => {
      const trial = await startLocalFleet({
        settings:
          'stages:\n  - { name: staging, match: ["label:env=staging"] }\n  - { name: production, approval: manual }\n',
        nodes: [{ labels: { env: "staging" } }, {}],
        rollOut: "rollcall reconcile || true",
      });
      expect((await trial.bootstrap()).error).toMatchObject({ message: expect.stringContaining("role:app (staged)") });

      await trial.shell("git push -qu origin HEAD; rollcall rollout promote role:app; rollcall reconcile");
      const result = await trial.bootstrap();
      expect(result).toMatchObject({ code: 0, missed: [] });
      expect(result.warnings.join("\n")).not.toContain("rollout is not finished");
      expect((await auditAsWorkflow(trial)).code).toBe(0);
      expect([await countCiKeys(0), await countCiKeys(1)]).toEqual([1, 1]);
      expect(await trial.bootstrap()).toMatchObject({ code: 0, changes: [] });
    });

    it("names a node that is unreachable or down, and gives it the same key later", async () => {
      const trial = await startLocalFleet({ nodes: [{}, {}] });
      const [, second] = fleet.nodes;
      await second.exec("systemctl stop ssh");
      const first = await trial.bootstrap().finally(() => second.exec("systemctl start ssh"));
      expect(first).toMatchObject({ code: 4, missed: [{ node: "n2" }] });
      expect([trial.world.dispatches.length, await countCiKeys(1)]).toEqual([1, 0]);

      const down = await trial.bootstrap("", `rollcall node down n2 --recheck never --reason repair >&2; ${COMMIT}`);
      expect(down.missed, JSON.stringify(down)).toEqual([{ node: "n2", message: "it is marked down" }]);

      const later = await trial.bootstrap("--apply", "git reset -q --hard origin/trunk");
      expect(later).toMatchObject({ code: 0, missed: [], public_key: first.public_key });
      expect((await auditAsWorkflow(trial)).code).toBe(0);
    });

    it("continues after it was killed at a push, also with the fleet lock and within its reconcile", async () => {
      const trial = await startLocalFleet({ isSigned: true });
      trial.remote.hook(
        "post-update",
        `echo >>pushes; [ "$(wc -l <pushes)" != "$(cat fatal)" ] || kill -9 "$(cat pid)"`,
      );
      const command = `sh -c 'echo $$ >"$URL/pid"; exec rollcall github bootstrap --apply'`;

      const codes: number[] = [];
      for (const fatal of [1, 1, 1, 2, 1, 1, 1, 2, 3, 0])
        codes.push((await trial.attempt(`: >"$URL/pushes"; echo ${fatal} >"$URL/fatal"; ${command}; exit`)).code);
      expect(codes).toEqual([...Array(9).fill(137), 0]);

      expect([trial.world.keys.length, await countCiKeys()]).toEqual([1, 1]);
      await trial.shell("rollcall board");
      expect((await auditAsWorkflow(trial)).code).toBe(0);
    });

    it("does not bring back a key that was rotated since", async () => {
      const trial = await startLocalFleet();
      expect(await trial.bootstrap()).toMatchObject({ code: 0 });
      await trial.shell(`ssh-keygen -qt ed25519 -N "" -f ~/new
ROLLCALL_SSH_KEY_FILE=${trial.keyDirectory}/ssh.key rollcall key rotate ~/new`);

      const result = await trial.bootstrap();
      expect([result.code, result.changes, await countCiKeys()]).toEqual([0, [], 0]);
      expect(result.warnings.join("\n")).toContain("no node accepts");
    });

    it("stores no key that the nodes refuse", async () => {
      const trial = await startLocalFleet();
      const [node] = fleet.nodes;
      await trial.killAfter(3);
      const { public_key: line } = await trial.bootstrap("");
      await node.exec(`echo '${line}' >/etc/ssh/revoked; echo 'RevokedKeys /etc/ssh/revoked' >/etc/ssh/sshd_config.d/revoked.conf
systemctl restart ssh`);

      const result = await trial
        .bootstrap()
        .finally(() => node.exec("rm /etc/ssh/sshd_config.d/revoked.conf; systemctl restart ssh"));
      expect(result).toMatchObject({ code: 1, error: { code: "no-node-reached" }, missed: [{ node: "n1" }] });
      expect(trial.listWrites()).toEqual([]);
    });
  });
