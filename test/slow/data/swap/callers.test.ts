// The commands that replace a stack's data, on a node that version 0.7.0 has set up.
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { buildRelease } from "../../../compatibility/releases/build-release.ts";
import { MAIN } from "../../../fleet/command-line.ts";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { sh } from "../../compose/support/docker-node.ts";
import { REGISTRY } from "../../compose/support/registry.ts";
import { useCheapKey } from "../support/cheap-key.ts";
import { backupRole, DataFleet, EARLIER_FLEET_FILE, PASSWORD, SCRIPT } from "../support/data-fleet.ts";
import { breakSwaps } from "../support/faults.ts";
import { trapRestic } from "../support/notes.ts";

const FILES = "/srv/shop/data";
const RESTORE = ["restore", "role:shop", "n1", "--snapshot", "latest", "--reason", "a test"];

const DATABASE = "touch /data/orders; exec nc -ll -p 9000 -e sh -c 'head -n 1 >>/data/orders'";
/** It migrates at its start, and sends its buffer to the database when it stops. Versions from 90 on crash. */
const APPLICATION = `[ "$(cat /data/schema)" -gt $VERSION ] || echo $VERSION >/data/schema
[ $VERSION -lt 90 ] || { echo $VERSION >/data/from-$VERSION; [ ! -d /fresh ] || touch /fresh/file; exit 1; }
trap '[ ! -e /buffer ] || { sleep 3; nc -w 2 $DATABASE 9000 </buffer; }; exit' TERM
touch /ready
sleep 9999 & wait`;

let data: DataFleet;
let node: FleetNode;
let released: string;

const service = (tag: string, script: string, test: string, more: object) => ({
  image: `${REGISTRY}/app:${tag}`,
  init: true,
  restart: "always",
  entrypoint: ["sh", "-c", script.replaceAll("$", "$$$$")],
  healthcheck: { test, interval: "30s", start_period: "60s", start_interval: "1s" },
  ...more,
});

async function merge(tag: string, { database = "db", volumes = [] } = {}): Promise<void> {
  await data.fleet.registry.pushApp(tag);
  const resources = [{ type: "compose", name: "shop", source: "shop", rollback_data: true }];
  const role = { role: "shop", description: "A shop.", rollout: { health_timeout: "5s" }, resources };
  const services = {
    [database]: service("1", DATABASE, "true", { volumes: ["db:/data"] }),
    app: service(tag, APPLICATION, "[ -e /ready ]", {
      volumes: ["./data:/data", "./single:/single", ...volumes],
      environment: { DATABASE: database },
    }),
  };
  const files = {
    "host-roles/backup.yaml": backupRole("repository: /repos"),
    "host-roles/shop.yaml": JSON.stringify(role),
    "host-roles/shop/files/shop/compose.yaml": JSON.stringify({ services, volumes: { db: {} } }),
  };
  data.commit(files, { n1: ["backup", "shop"] });
}

async function runReleased(code: number, ...words: string[]): Promise<string> {
  const { repository } = data;
  repository.main = released;
  const running = repository.start(join(repository.directory, ".git/pid"), ...words);
  repository.main = MAIN;

  const { code: actual, stdout, stderr } = await running.ended;
  expect(actual, stdout + stderr).toBe(code);
  return (stdout + stderr).replace(/\s+/g, " ");
}

const running = (): Promise<string> => sh(node, "docker exec shop-app-1 sh -c 'echo $VERSION on $(cat /data/schema)'");
const startedAt = (): Promise<string> =>
  sh(node, "docker inspect -f '{{.State.Running}} {{.State.StartedAt}}' shop-app-1");
const hasOldScript = async (): Promise<boolean> =>
  (await node.exec("grep -q empty_path /var/lib/rollcall/backup/backup")).code === 0;

/** Reads a file from the directories that a result names. */
function readAside(result: string, path: string): Promise<string> {
  const copies = result.match(/\/\S+\/old\b/g)?.map((directory) => `${directory}${path}`) ?? [];
  expect(copies, result).not.toEqual([]);
  return sh(node, `cat ${[...new Set(copies)].join(" ")} 2>/dev/null || :`);
}

beforeAll(async () => {
  data = await DataFleet.start("swap-callers", 1);
  [node] = data.nodes;
  data.repository.write({ "roster/fleet.yaml": EARLIER_FLEET_FILE });
  released = buildRelease("0.7.0", join(data.repository.directory, ".git/0.7.0"));

  await sh(node, `mkdir -p ${FILES}; echo saved | tee ${FILES}/note >/srv/shop/single`);
  await merge("1");
  await runReleased(0, "reconcile");
  await useCheapKey(node, "/repos/n1", PASSWORD);
  expect(await data.night(node)).toBe("success");
  await sh(node, "cp /var/lib/rollcall/backup/backup /root/released-script");
});
afterAll(() => data?.stop());

// This comes first, because 0.7.0 cannot read a fleet that this version has written.
it("finishes a restore in which 0.7.0 has emptied the storage, with its own script", async () => {
  const trap = await trapRestic(node, "* restore *");
  const failed = runReleased(1, ...RESTORE);
  await trap.reached();
  await sh(node, `pkill -9 -f '[/]sbin/restic'; [ ! -e ${FILES}/note ]`);
  await trap.release();

  await data.runPrinted(0, await failed, /latest/);
  expect(await sh(node, `cat ${FILES}/note /srv/shop/single`)).toBe("saved\nsaved");
  expect(await hasOldScript()).toBe(false);
});

it("an upgrade and a dry run leave the timer's script, which the audit names without failing", async () => {
  await sh(node, "cp /root/released-script /var/lib/rollcall/backup/backup");
  await data.run(0, "reconcile");
  await data.run(0, ...RESTORE, "--dry-run");
  expect(await data.run(0, "audit")).toContain("its timer runs an outdated script");
  expect(await hasOldScript()).toBe(true);
});

it("a restore fetches while the stack runs, a reader sees the restored file, and the result names the replaced one", async () => {
  await sh(
    node,
    `echo later | tee ${FILES}/note >/srv/shop/single
docker run -d --name reader -v /srv/shop/single:/single:ro --entrypoint sleep ${REGISTRY}/app:1 9999`,
  );
  const before = await startedAt();

  const trap = await trapRestic(node, "* restore *");
  const restore = data.run(0, ...RESTORE);
  await trap.reached();
  expect(await startedAt()).toBe(before);
  const since = await sh(node, "date +%s");
  await trap.release();

  const result = await restore;
  const created = `docker events --since ${since} --until 0s -f type=container -f event=create | wc -l`;
  expect(await sh(node, created), "each container is created once").toBe("2");
  expect(await sh(node, `cat ${FILES}/note; docker exec reader cat /single; docker rm -f reader >/dev/null`)).toBe(
    "saved\nsaved",
  );
  for (const path of [`${FILES}/note`, "/srv/shop/single"]) expect(await readAside(result, path)).toBe("later");
});

it("the printed command finishes a swap that has failed, and deletes the pending action that 0.10.0 noted for it", async () => {
  const repair = await breakSwaps(node);
  const failure = await data.run(1, ...RESTORE);
  await repair();

  const entry = JSON.stringify({ unit: "compose:shop", user: null, how: "swap", because: [] });
  await sh(
    node,
    `cd /var/lib/rollcall; mkdir -p pending
echo '${entry}' >"pending/swap-$(basename "$(dirname data/*/begun)")"`,
  );
  await data.runPrinted(0, failure, /latest/);
  expect([await running(), await sh(node, "cat /srv/shop/single")]).toEqual(["1 on 1", "saved"]);
  expect(await sh(node, "ls /var/lib/rollcall/pending")).toBe("");
});

it("a failed release keeps a file that the repository has lost, and what was written at the stop", async () => {
  await sh(
    node,
    `echo only-copy >${FILES}/upload; touch /run/mark; ${SCRIPT} restic backup -q ${FILES}/upload
find /repos/n1/data -type f -newer /run/mark -delete; docker exec shop-app-1 sh -c 'echo last >/buffer'`,
  );
  await merge("90", { database: "renamed", volumes: ["./fresh:/fresh"] });

  const result = await data.run(1, "reconcile");
  expect(result).toContain("and was rolled back");
  expect(await running()).toBe("1 on 1");
  expect(await sh(node, `cat ${FILES}/upload; docker exec shop-db-1 cat /data/orders; ls /srv/shop/fresh`)).toBe(
    "only-copy\nlast",
  );
  expect(await readAside(result, `${FILES}/from-90`)).toBe("90");
});

it("rollback --with-data fetches only what has changed since the release", async () => {
  await merge("2");
  await data.run(0, "reconcile");

  const result = await data.run(0, "rollback", "role:shop", "--with-data", "--reason", "a test");
  expect([await running(), await sh(node, `cat ${FILES}/upload`)]).toEqual(["1 on 1", "only-copy"]);
  expect(await readAside(result, `${FILES}/schema`)).toBe("2");
});

it("a restore of the damaged snapshot stops nothing, and no release begins once a drill has found the damage", async () => {
  const before = await startedAt();
  expect(await data.run(1, ...RESTORE)).toMatch(/missing or corrupt.*nothing was changed/);
  expect(await data.run(1, "backup", "role:shop", "--drill")).toContain("check and repair");

  await merge("3");
  expect(await data.run(1, "reconcile")).toContain("a drill has found content missing or corrupt");
  expect([await running(), await startedAt()]).toEqual(["1 on 1", before]);
});
