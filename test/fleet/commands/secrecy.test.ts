import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { FAILING, RoleFleet } from "../role-fleet.ts";

const host = await RoleFleet.start("secrecy", ["git"]);
const { repository, environment } = host.fleet;
const scratch = mkdtempSync(join(tmpdir(), "rollcall-secrecy-"));
const remote = join(scratch, "remote");
afterAll(async () => {
  rmSync(scratch, { recursive: true });
  await host.fleet.stop();
});

// Every value in this file contains "zq-", so one search finds any of them.
Object.assign(environment, { T: "zq-env-1", ROLLCALL_AGE_KEY_FILE: join(scratch, "key") });
repository.write({ "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}secrets: { env: [T] }\n` });
execFileSync("git", ["init", "-q", "--bare", "-b", "main", remote]);
repository.git("remote", "add", "origin", remote);
await host.rollcall("secret", "keygen", "--output", environment.ROLLCALL_AGE_KEY_FILE);

let printed = "";

async function rollcall(...words) {
  repository.git("push", "-q", "origin", "main");
  const { code, text } = await host.rollcall(...words);
  printed += `${text}\n`;
  return `${code} ${text}`;
}

function setSecret(name, value) {
  repository.pipe(value, "secret", "set", name);
  repository.commit();
}

function reconcile(reference, resources, keys = {}) {
  const vars = reference === null ? {} : { pw: { secret_ref: reference } };
  host.merge(resources, { vars, ...keys });
  return rollcall("reconcile");
}

const asNobody = (command) => host.sh(`setpriv --reuid=nobody --regid=nogroup --clear-groups sh -c '${command}'; true`);

afterEach(async () => {
  await rollcall("history", "n1");
  const objects = execFileSync("git", ["-C", remote, "cat-file", "--batch-all-objects", "--batch"], {
    maxBuffer: 2 ** 28,
  });
  expect(String(objects)).toContain("node-succeeded");
  expect(`${printed}${objects}`.match(/.{0,200}zq-.{0,20}/g)).toBeNull();
  expect(await asNobody("grep -rsl zq- /etc /srv /opt /tmp /var/lib/rollcall")).toBe("");
});

const config = (path, more = {}) => ({ type: "file", path, template: true, content: "pw={{ pw }}\n", ...more });

/** A service that read its configuration once, and a health check that prints both versions if they differ. */
async function startService(reference, path, keys = {}) {
  const health = [`[ ! -e ${path}.loaded ] || diff ${path}.loaded ${path}`];
  expect(await reconcile(reference, [config(path)], { health, rollout: { health_timeout: "1s" }, ...keys })).toMatch(
    /^0/,
  );
  await host.sh(`cp -p ${path} ${path}.loaded`);
}

it.each([
  [
    "the end of a command's output",
    { resources: [{ type: "command", run: "cat /etc/cut; printf '%01975d\\n' 0; exit 1", creates: "/nowhere" }] },
  ],
  [
    "the start of a health check's output",
    { resources: [], health: ["printf '%0380d\\n' 0; cat /etc/cut; test -e /nowhere"] },
  ],
])("a secret that is cut in two at the limit for %s is not shown in part", async (_title, { resources, ...keys }) => {
  environment.T = "zq-first-half-and-zq-second-half";
  await reconcile("env:T", [config("/etc/cut")]);
  const result = await reconcile("env:T", [config("/etc/cut"), ...resources], {
    rollout: { health_timeout: "100ms" },
    ...keys,
  });
  expect(result).toMatch(/^1 .*0{100}/);
  expect(result).not.toContain("-half");
  await host.sh("rm /etc/cut /var/lib/rollcall/secrets-*");
  environment.T = "zq-env-1";
});

it("a service that prints one value of its secret environment file leaks it nowhere", async () => {
  setSecret("shop", "DB_USER=shop\nDB_HOST=localhost\nDB_PASSWORD=zq-Kx81mQv2LpZ7\n");
  const unit = `[Service]
EnvironmentFile=/etc/shop.env
ExecStart=/bin/sh -c 'echo cannot log in to $$DB_HOST with DB_PASSWORD $$DB_PASSWORD; exit 1'
`;
  const result = await reconcile(null, [
    { type: "file", path: "/etc/shop.env", content: { secret_ref: "age:shop" } },
    { type: "file", path: "/etc/systemd/system/shop.service", content: unit },
    { type: "systemd_unit", name: "shop.service", state: "started" },
  ]);
  expect(result).toMatch(/^1 .*cannot log in to localhost with DB_PASSWORD \*\*\*/);
  expect(await rollcall("logs", "role:host", "--failed")).toContain("with DB_PASSWORD ***");
});

describe("previous values of a rotated or removed secret", () => {
  it("a failed rotation of an age secret shows the output with both values masked", async () => {
    setSecret("db", "zq-age-1");
    await startService("age:db", "/srv/age");
    setSecret("db", "zq-age-2");
    expect(await rollcall("reconcile")).toMatch(/^1 .*< pw=\*\*\* \| --- \| > pw=\*\*\*/);
    expect(await host.sh("cat /srv/age")).toBe("pw=zq-age-1");
  });

  it("a deleted age secret is still masked in output", async () => {
    repository.git("rm", "-q", "roster/secrets/db.age");
    const plain = { type: "file", path: "/srv/age", content: "none\n", mode: "0600" };
    expect(await reconcile(null, [{ ...plain, validate: "cat /srv/age; false %s" }])).toMatch(/^1 .*pw=\*\*\*/);
    expect(await reconcile(null, [plain])).toMatch(/^0/);
  });

  it("node output is withheld during the rotation of an env secret and after that rotation fails", async () => {
    await startService("env:T", "/srv/env");
    environment.T = "zq-env-2";
    expect(await rollcall("check", "--diff", "--json")).toMatch(/^1/);
    expect(await rollcall("audit")).toMatch(/^0 .*1 waiting for rollout/);
    const withheld = /^1 .*output withheld, because the node may still hold an earlier value of env:T/;
    expect(await rollcall("reconcile")).toMatch(withheld);
    expect(await rollcall("audit", "--json")).toContain("unhealthy");
    await rollcall("rollout", "retry", "role:host");
    expect(await rollcall("reconcile")).toMatch(withheld);
  });

  it("node output stays withheld in later runs while a service still uses the old value", async () => {
    const keys = {
      health: ["base64 /srv/env.loaded; cmp /srv/env.loaded /srv/env"],
      rollout: { health_timeout: "1s", on_failure: "print" },
    };
    expect(await reconcile("env:T", [config("/srv/env")], keys)).toMatch(/^1/);
    expect(await host.sh("cat /srv/env")).toBe("pw=zq-env-2");
    await rollcall("rollout", "retry", "role:host");
    expect(await rollcall("reconcile")).toMatch(/^1 .*may still hold an earlier value of env:T/);
  });

  it("node output is shown again after the rotation, unless it contains the old value", async () => {
    const failing = (run) => [config("/srv/env"), { type: "command", run: `${run}; false`, creates: "/srv/never" }];
    expect(await reconcile("env:T", [config("/srv/env")])).toMatch(/^0/);
    expect(await reconcile("env:T", failing("echo $((6 * 7)) errors"))).toMatch(/^1 .*42 errors/);
    expect(await reconcile("env:T", [config("/srv/env")])).toMatch(/^0/);
    expect(await reconcile("env:T", failing("cat /srv/env.loaded"))).toMatch(/^1 .*may contain an earlier value/);
  });

  it("node output is withheld while the removed secret's file is still on the node", async () => {
    const failing = (run) => [{ type: "command", run: `${run}; false`, creates: "/srv/never" }];
    expect(await reconcile(null, failing("cat /srv/env"))).toMatch(/^1 .*once it is gone from \/srv\/env/);
    await host.sh("rm /srv/env");
    expect(await reconcile(null, failing("echo $((6 * 7)) errors"))).toMatch(/^1 .*42 errors/);
  });

  it("a new file at the path of a removed secret withholds output only if the earlier file is there", async () => {
    const resources = (run) => [
      { type: "command", run: `${run}; false`, creates: "/srv/never" },
      { type: "file", path: "/srv/env", content: "none\n" },
    ];
    expect(await reconcile(null, resources("echo $((6 * 8)) errors"))).toMatch(/^1 .*48 errors/);

    await host.sh("echo pw=zq-env-2 >/srv/env; chmod 600 /srv/env");
    expect(await reconcile(null, resources("base64 /srv/env"))).toMatch(/^1 .*once it is gone from \/srv\/env/);
    await host.sh("rm /srv/env");
  });
});

describe("unrelated node output during a pending secret rotation", () => {
  it("a parcel's verify output and the diff of another file are withheld", async () => {
    const copy = { type: "file", path: "/srv/copy", content: "none\n" };
    environment.T = "zq-env-3";
    expect(await reconcile("env:T", [config("/srv/waiting"), copy])).toMatch(/^0/);
    host.fleet.merge("inspect", { kind: "command", apply: "true", verify: "cat /srv/waiting; test -e /srv/done" });
    await host.sh("base64 /srv/waiting >/srv/copy");
    environment.T = "zq-env-4";
    const checked = await rollcall("check", "--diff", "--json");
    expect(checked).toContain('"output": "output withheld, because the node may still hold');
    expect(checked).not.toContain(btoa("pw=zq-env-3"));
    await rollcall("audit");
    await host.sh("touch /srv/done");
    expect(await reconcile("env:T", [config("/srv/waiting"), copy])).toMatch(/^0/);
  });

  it("diffs are shown again after the rotation, except for a file that contains the old value", async () => {
    await host.sh("echo edited >/srv/copy");
    expect(await rollcall("check", "--diff")).toContain("-edited");
    await host.sh("echo pw=zq-env-3 >/srv/copy");
    expect(await rollcall("check", "--diff")).toContain("not shown: it may contain a value of a secret");
    await host.sh("echo none >/srv/copy");
  });
});

describe("a secret in a line or block resource", () => {
  const line = { type: "line", path: "/srv/shared", match: "^pw=", line: "pw={{ pw }}" };
  const block = { type: "block", path: "/srv/shared", name: "db", template: true, content: "key={{ pw }}" };
  const mode = (stated) => ({ type: "file", path: "/srv/shared", mode: stated });

  it("is refused in a file that others can read", async () => {
    setSecret("part", "zq-part-1");
    await host.sh("echo pw= >/srv/shared");
    expect(await reconcile("age:part", [line])).toMatch(/^1 .*readable-by-others, mode 0644.*state the file's mode/);
    await host.sh("chmod 640 /srv/shared; chgrp nogroup /srv/shared");
    expect(await reconcile("age:part", [block])).toMatch(/^1 .*readable-by-others, mode 0640/);
  });

  it("is not readable by others even if the run fails before the declared mode is set", async () => {
    const keys = { rollout: { on_failure: "print" } };
    expect(await reconcile("age:part", [line, FAILING, mode("0600")], keys)).toMatch(/^1/);
    expect(await host.sh("stat -c %a /srv/shared; cat /srv/shared")).toBe("600\npw=zq-part-1");
  });

  it("makes the file private when an earlier edit has just created it", async () => {
    const first = { type: "line", path: "/srv/new", line: "a=1", create: true };
    expect(await reconcile("age:part", [first, { ...line, path: "/srv/new", create: true }])).toMatch(/^0/);
    expect(await host.sh("stat -c %a /srv/new")).toBe("600");
  });

  it("in a readable file only causes a warning on an applied role, until a commit changes the role", async () => {
    expect(await reconcile("age:part", [line])).toMatch(/^0/);
    await host.sh("chmod 644 /srv/shared");
    expect(await rollcall("check")).toMatch(/^0 .*readable-by-others/);
    expect(await rollcall("audit")).toMatch(/^0/);
    setSecret("part", "zq-part-2");
    expect(await rollcall("reconcile")).toMatch(/^0/);
    expect(await reconcile("age:part", [line, block])).toMatch(/^1 .*readable-by-others/);
    expect(await reconcile("age:part", [mode("0644"), line, block])).toMatch(/^0/);
    expect(await asNobody("grep -c zq-part-2 /srv/shared")).toBe("2");
    await host.sh("chmod 600 /srv/shared");
  });
});

describe("a secret written into a git checkout on a node", async () => {
  const [first, second] = (
    await host.sh(`git config --system safe.directory '*'; mkdir /srv/origin; cd /srv/origin; git init -q
for version in 1 2; do
  for file in run notes written; do printf 'version=%s\\nPW=\\n' $version >$file; done
  git add -A; git -c user.name=t -c user.email=t@example.org commit -qm $version; git rev-parse HEAD
done`)
  ).split("\n");
  const checkout = (commit) => ({ type: "git", repo: "/srv/origin", path: "/srv/app", commit, owner: "deploy" });
  const edits = [
    { type: "file", path: "/srv/app/run", mode: "0700" },
    { type: "line", path: "/srv/app/run", match: "^PW=", line: "PW={{ pw }}" },
  ];

  afterEach(async () => {
    const objects = await asNobody("git -C /srv/app cat-file --batch-all-objects --batch | grep -a PW=");
    expect(new Set(objects.split("\n"))).toEqual(new Set(["PW="]));
  });

  it("is kept out of git stash on an update, while other local edits are stashed", async () => {
    expect(await reconcile("age:part", [checkout(first), ...edits])).toMatch(/^0/);
    await host.sh("echo mine | tee -a /srv/app/run >>/srv/app/notes");
    expect(await reconcile("age:part", [checkout(second), ...edits])).toMatch(/^0/);
    expect(await host.sh("cat /srv/app/run")).toBe("version=2\nPW=zq-part-2");
    expect(await host.sh("git -C /srv/app show stash:notes")).toContain("mine");
    expect(await host.sh("tar -xOf /var/lib/rollcall/checkout-edits/*/*.tar")).toBe("version=1\nPW=zq-part-2\nmine");
  });

  it("is restored with its file mode by a rollback", async () => {
    expect(await reconcile("age:part", [checkout(first), ...edits, FAILING])).toMatch(/^1 .*rolled.back/);
    expect(await host.sh("stat -c '%a %U' /srv/app/run; cat /srv/app/run")).toBe("700 deploy\nversion=2\nPW=zq-part-2");
  });

  it("is kept out of git stash after its resource was removed", async () => {
    expect(await reconcile(null, [checkout(first)])).toMatch(/^0/);
    expect(await host.sh("cat /srv/app/run")).toBe("version=1\nPW=");
  });

  it("is kept out of git stash when a command wrote it", async () => {
    await host.sh("chmod 600 /srv/app/written; echo PW=zq-part-2 >>/srv/app/written");
    const command = { type: "command", run: "true", creates: "/srv", env: { PW: { secret_ref: "age:part" } } };
    expect(await reconcile(null, [checkout(second), command])).toMatch(/^0/);
  });
});
