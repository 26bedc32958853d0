// The first weeks of an imported server. Each step depends on the earlier ones.

import { afterAll, beforeAll, beforeEach, expect, it, vi } from "vitest";
import { compareSnapshots, snapshot } from "../../fleet/snapshot.ts";
import { findExample } from "../../support/docs/code-blocks.ts";
import { sh } from "../compose/support/docker-node.ts";
import { ask, underLoad } from "../compose/support/requests.ts";
import { useCheapKey } from "../data/support/cheap-key.ts";
import { findReloads, isDroppedByCaddy } from "./caddy-reloads.ts";
import { followAdvice, readAdvice } from "./follow-advice.ts";
import { GITEA } from "./images.ts";
import { CHECKOUT, PASSWORDS, tinyPort, tinyStack } from "./projects.ts";
import { ReferenceFleet, type ReferenceOptions } from "./reference-fleet.ts";
import type { Workstation } from "./workstation.ts";

const BACKUP_PASSWORD = "correct-horse-battery";
const SOON = { timeout: 120_000, interval: 500 };

const exampleOf = (guide: string, words: string) => findExample(`docs/guides/${guide}.md`, words);

export function describeJourney(id: string, options: ReferenceOptions = {}): void {
  let fleet: ReferenceFleet;
  let owner: Workstation;
  let report: string;
  let hasFailed = false;

  /** Types a line, and then all the advice that follows from it. */
  async function run(line: string): Promise<string> {
    const output = await owner.type(line);
    await followAdvice(owner, output);
    return output;
  }

  const PUSH = "git add -A && { git diff --quiet HEAD || git commit -qm Change; } && git push -q";
  const deploy = () => run(`${PUSH} && rollcall reconcile`);
  const askTiny = (number: number) => ask(`${fleet.origin}:${tinyPort(number)}`);
  const addOrder = () => sh(fleet.server, "docker exec shop-shop-1 app job");

  /** Returns the requests that failed while `act` ran, which must restart no container. */
  async function failuresDuring(act: () => Promise<unknown>): Promise<readonly string[]> {
    let failures: readonly string[];
    const touched = await fleet.touchedBy(async () => {
      ({ failures } = await underLoad(fleet.origin, act, ["/blog"]));
    });
    expect(touched).toEqual([]);
    return failures;
  }

  const readReloads = async () => findReloads(await sh(fleet.server, "docker logs proxy-caddy-1 2>&1"));

  /** Expects that `act` reloads Caddy once, and loses no request that `caddy reload` by hand would have kept. */
  async function expectOneReload(act: () => Promise<unknown>): Promise<void> {
    const earlier = await readReloads();
    const failures = await failuresDuring(act);
    const reloads = (await readReloads()).slice(earlier.length);
    expect(reloads).toHaveLength(1);
    expect(failures.filter((failure) => !isDroppedByCaddy(failure, reloads[0]))).toEqual([]);
  }

  async function expectGitea(version: string): Promise<void> {
    expect(await fleet.askGitea("version")).toEqual({ version });
    expect(await fleet.askGitea("repos/ops/ideas/issues")).toMatchObject([{ title: "Try GitOps" }]);
    expect(await fleet.askGitea("repos/ops/ideas/contents/README.md")).toMatchObject({ type: "file" });
  }

  beforeAll(async () => {
    fleet = await ReferenceFleet.start(id, options);
    owner = fleet.workstation;
    await fleet.askGitea("user/repos", { name: "ideas", auto_init: true, readme: "Default" });
    await fleet.askGitea("repos/ops/ideas/issues", { title: "Try GitOps" });
    await addOrder();
  });
  beforeEach(({ skip, onTestFailed }) => {
    if (hasFailed) skip("an earlier step has failed");
    onTestFailed(() => {
      hasFailed = true;
    });
  });
  afterAll(() => fleet?.stop());

  it("the guide's import writes nothing on the server, and no password into git", async () => {
    const [init, keygen, line] = exampleOf("bring-your-servers", "rollcall init").split("\n");
    // The advice of init is an outline of the guide's next commands.
    expect(await owner.type(init)).toMatch(/secret keygen.*node import.*git push.*reconcile/s);
    await run(keygen);

    const before = await snapshot(fleet.server);
    report = await owner.type(line.replace("203.0.113.10", fleet.server.address).replace("admin", "ops"));
    const written = compareSnapshots(before, await snapshot(fleet.server));
    const isOfApplication = (change: string) => /\/gitea\/data|\/volumes\/\w+_db\/_data/.test(change);
    expect(written.filter((change) => !isOfApplication(change))).toEqual([]);

    expect(report.match(/: imported as role:/g)).toHaveLength(7);
    await owner.type(`grep -r -e ${PASSWORDS.gitea} -e ${PASSWORDS.shop} -e ${PASSWORDS.token} .`, 1);
  });

  it("the takeover restarts nothing, and loses no request", async () => {
    expect(report).toContain("Uncomment health in the role");
    owner.edit("host-roles/gitea.yaml", "# health:", "health:");
    // This only shortens the test, and gives Gitea time on a busy machine.
    owner.edit("roster/fleet.yaml", /$/, "rollout: { health_wait: 1s, health_timeout: 5m }\n");

    expect(await failuresDuring(() => followAdvice(owner, report))).toEqual([]);
    expect(await readReloads()).toEqual([]);
    expect(await sh(fleet.server, "ls /var/lib/rollcall")).toContain("stack-wiki");
    expect(await fleet.asLogin(`cd ${CHECKOUT}/blog && docker compose up -d --dry-run`)).not.toMatch(/recreate/i);
  });

  it("an upgrade replaces only Gitea, which answers as soon as the run has ended", async () => {
    owner.edit("gitea/compose.yaml", GITEA.old, GITEA.new);
    expect(await fleet.touchedBy(deploy)).toEqual(["gitea-gitea-1"]);
    await expectGitea(GITEA.new);
  });

  it("a typo in the Caddyfile loses no request, and its fix takes one reload", async () => {
    const reloads = await readReloads();
    let failure: string;
    owner.edit("proxy/Caddyfile", "respond /edition first", "respnd /edition second");
    const lost = await failuresDuring(async () => {
      failure = await owner.type(`${PUSH} && rollcall reconcile`, 1);
    });
    expect(lost).toEqual([]);
    expect(await readReloads()).toEqual(reloads);
    expect(failure).toMatch(/│ .*unrecognized directive: respnd\n.*next: fix it/s);
    expect(await fleet.get("/edition")).toBe("first");

    owner.edit("proxy/Caddyfile", "respnd", "respond");
    await owner.type(PUSH);
    await expectOneReload(() => followAdvice(owner, failure));
    expect(await fleet.get("/edition")).toBe("second");
  });

  it("the import's commands release the next commit of the own application", async () => {
    await owner.type("cd ~/notes && echo second >message && git rm -q TODO && git commit -qam Change && git push -q");
    const [add, update] = report.match(/rollcall vendor .*/g);
    expect(await fleet.touchedBy(() => run(add))).toEqual([]);
    expect(await fleet.touchedBy(() => run(update))).toEqual(["notes-notes-1"]);
    expect(await fleet.askSite("notes")).toContain("file=second");
    expect(await fleet.get("/notes/data/monday")).toBe("Buy milk.");
  });

  it("a new stack starts, and an edit of the shared file reaches both of its stacks", async () => {
    const role = exampleOf("bring-your-servers", "role: mail")
      .replace("/opt/server/stacks", CHECKOUT)
      .replace("/stacks", "");
    owner.write({
      "mail/compose.yaml": tinyStack(2),
      "host-roles/mail.yaml": role,
      "common.env": "GREETING=welcome\n",
    });

    const touched = await fleet.touchedBy(() => run("git add mail && rollcall node set n1 roles+=mail"));
    expect(touched).toEqual(["blog-blog-1", "mail-app-1", "wiki-wiki-1"]);
    expect(await askTiny(2)).toContain("version=1");
    for (const site of ["blog", "wiki"]) expect(await fleet.askSite(site)).toContain("greeting=welcome");
  });

  it("an edit on the server is kept with the command that the audit prints", async () => {
    // Like many editors, sed replaces the file, so that Caddy still sees the old one.
    await fleet.asLogin(`sed -i s/second/third/ ${CHECKOUT}/proxy/Caddyfile`);
    const audit = await owner.type("rollcall audit", 1);
    await run(/rollcall keep .*/.exec(audit)[0]);
    expect(owner.read("proxy/Caddyfile")).toContain("/edition third");
    await vi.waitFor(async () => expect(await fleet.get("/edition")).toBe("third"), SOON);

    await fleet.asLogin(`echo '# A note' >>${CHECKOUT}/proxy/Caddyfile`);
    await expectOneReload(() => followAdvice(owner, audit));
    expect(await fleet.asLogin(`cat ${CHECKOUT}/proxy/Caddyfile`)).toBe(owner.read("proxy/Caddyfile").trim());
  });

  it("the guide's role prepares backups over SFTP", async () => {
    const { vault, vaultAddress } = fleet;
    const role = exampleOf("backups", "over SFTP")
      .replaceAll("nas.example.org", vaultAddress)
      .replace("HOST_KEY", vault.hostKey.base64)
      .replace("User restic", "User deploy");
    const key = await owner.type('ssh-keygen -q -t ed25519 -N "" -f ~/backup_key && cat ~/backup_key.pub');
    await sh(vault, `mkdir -p ~deploy/.ssh; echo '${key.trim()}' >>~deploy/.ssh/authorized_keys`);
    await run("rollcall secret set backup_ssh_key <~/backup_key");
    await run(`echo ${BACKUP_PASSWORD} | rollcall secret set backup_password`);
    owner.write({ "host-roles/backup.yaml": role });

    expect(await fleet.touchedBy(() => run("rollcall node set n1 roles+=backup"))).toEqual([]);
    await useCheapKey(vault, "/home/deploy/backups/n1", BACKUP_PASSWORD);
  });

  it("a stopped stack stays stopped after a reboot, is backed up with the others, and starts with its data", async () => {
    await addOrder();
    owner.edit("host-roles/shop.yaml", "    name: shop\n", "$&    state: stopped\n");
    await deploy();

    await fleet.server.reboot();
    await vi.waitFor(() => expectGitea(GITEA.new), SOON);
    expect(await sh(fleet.server, "docker ps -q --filter name=shop")).toBe("");

    await run("rollcall backup n1");
    const list = `RESTIC_PASSWORD=${BACKUP_PASSWORD} restic -r /home/deploy/backups/n1 --no-lock snapshots --tag complete --json`;
    const saved = new Set((await sh(fleet.vault, list)).match(/(?<=data=compose:)\w+/g));
    expect([...saved].sort()).toEqual(["gitea", "notes", "proxy", "shop"]);

    owner.edit("host-roles/shop.yaml", "    state: stopped\n", "");
    await deploy();
    await vi.waitFor(async () => expect(await fleet.askSite("shop")).toContain("rows=2"), SOON);
  });

  it("the plan of a deleted role asks about its imported stack, and state: absent ends the stack", async () => {
    owner.edit("roster/nodes/n1.yaml", /, tiny1\b/, "");
    const plan = await owner.type("git rm -q host-roles/tiny1.yaml && { rollcall plan; git reset -q --hard; }");
    expect(plan.replace(/\s+/g, " ")).toMatch(/compose:tiny1.*node leftover n1 tiny1 --remove/);

    owner.edit("host-roles/tiny1.yaml", "    name: tiny1\n", "$&    state: absent\n");
    expect(await fleet.touchedBy(deploy)).toEqual(["tiny1-app-1"]);
    await expect(askTiny(1)).rejects.toThrow();
  });

  it("one restore rebuilds the lost server on a machine without Docker", async () => {
    await fleet.loseServer();
    expect((await fleet.server.exec("command -v docker")).code).not.toBe(0);

    const restore = 'rollcall restore n1 --reason "the disk failed"';
    const refusal = await owner.type(restore, 2);
    expect(refusal).toContain("host-key-changed");
    await owner.type(`${/sed -i .* roster\/known_hosts$/m.exec(refusal)[0]} && ${PUSH}`);
    await run(restore);

    await expectGitea(GITEA.new);
    expect(await fleet.get("/edition")).toBe("third");
    expect(await fleet.askSite("shop")).toContain("rows=2");
    expect(await sh(fleet.server, "docker exec shop-shop-1 cat /run/secrets/token")).toBe(PASSWORDS.token);
    expect(await sh(fleet.server, `stat -c %U ${CHECKOUT}/shop/private`)).toBe("ops");
    expect(await fleet.askSite("wiki")).toContain("greeting=welcome");
    expect(await fleet.askSite("notes")).toContain("file=second");
    expect(await fleet.get("/notes/data/monday")).toBe("Buy milk.");
    expect(await askTiny(2)).toContain("version=1");
    await expect(askTiny(1)).rejects.toThrow();
  });

  it("nothing is left to do, and no password was printed", async () => {
    expect(readAdvice(await owner.type("rollcall audit"))).toEqual([]);
    const printed = owner.transcript.replace(/^\$ .*/gm, "");
    for (const password of [...Object.values(PASSWORDS), BACKUP_PASSWORD]) expect(printed).not.toContain(password);
  });
}
