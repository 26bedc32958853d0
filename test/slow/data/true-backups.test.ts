// Storage and dumps that look complete, and are not.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { useCheapKey } from "./support/cheap-key.ts";
import { backupRole, DataFleet, PASSWORD, SCRIPT } from "./support/data-fleet.ts";

const COMMON = { image: `${REGISTRY}/stores:1`, restart: "always", init: true };
const HEALTH = { interval: "1h", start_period: "120s", start_interval: "1s" };
const REDIS = {
  ...COMMON,
  entrypoint: ["redis-server", "--dir", "/data", "--repl-diskless-sync-delay", "0"],
  healthcheck: { test: "redis-cli -e dbsize", ...HEALTH },
  volumes: ["data:/data"],
};
const DUMP = { service: "db", dump: "redis-cli --rdb -", load: "cat >/data/dump.rdb" };

let data: DataFleet;
const roles = new Set(["backup"]);

const onNode = (script: string) => sh(data.nodes[0], script, 400_000);
const restore = (code: number, name: string) =>
  data.run(code, "restore", `role:${name}`, "n1", "--snapshot", "latest", "--reason", "a test");

async function deploy(name: string, services: object, keys: object = {}, volume: object = {}): Promise<void> {
  const resources = [{ type: "compose", name, source: name, ...keys }];
  const files = {
    "host-roles/backup.yaml": backupRole("repository: /var/backups/restic, max_stall: 2m"),
    [`host-roles/${name}.yaml`]: JSON.stringify({ role: name, description: "A stack.", resources }),
    [`host-roles/${name}/files/${name}/compose.yaml`]: JSON.stringify({ services, volumes: { data: volume } }),
  };
  data.commit(files, { n1: [...roles.add(name)] });
  await data.run(0, "reconcile");
}

beforeAll(async () => {
  data = await DataFleet.start("data-true-backups", 1);
  const entrypoint = ["sh", "-c", "touch /data/records; exec sleep 9999"];
  await deploy("wiki", { app: { ...COMMON, entrypoint, volumes: ["data:/data"] } });
  await useCheapKey(data.nodes[0], "/var/backups/restic/n1", PASSWORD);
});
afterAll(() => data?.stop());

it("a repository on the root file system gets a warning", async () => {
  expect(await data.run(0, "audit")).toContain("would be lost with the machine");
});

it("a volume that was created again never becomes the newest backup", async () => {
  await onNode("docker exec wiki-app-1 sh -c 'echo page >/data/records'");
  await data.run(0, "backup", "role:wiki");
  const recreate = "cd /srv/wiki; docker compose down -v; sleep 1; docker compose up -d; sleep 2";
  await onNode(recreate);
  expect(await data.run(1, "backup", "role:wiki")).toContain("wiki_data has been created again");

  // The record of 0.7.0 has no identity, so its ctime counts, which this edit renews.
  await onNode("sed -i '/^identity/d' /var/lib/rollcall/data/compose:wiki/saved-record");
  await onNode(recreate);
  expect(await data.run(1, "backup", "role:wiki")).toContain("wiki_data has been created again");

  await restore(0, "wiki");
  expect(await onNode("docker exec wiki-app-1 cat /data/records")).toBe("page");
  await data.run(0, "backup", "role:wiki");
});

it("a Redis without any file is dumped, and a file that its stop would overwrite is loaded", async () => {
  await deploy("queue", { db: REDIS }, { data: { data: DUMP } });
  await onNode("docker exec queue-db-1 redis-cli mset a 1 b 2");
  await data.run(0, "backup", "role:queue");
  await onNode("docker exec queue-db-1 redis-cli set a later");
  await restore(0, "queue");
  expect(await onNode("docker exec queue-db-1 redis-cli mget a b")).toBe("1\n2");
});

it("a load that does not last fails the drill and the restore, and the present data stays", async () => {
  await deploy("queue", { db: REDIS }, { data: { data: { ...DUMP, load: "cat >/data/other.rdb" } } });
  expect(await data.run(1, "backup", "role:queue", "--drill")).toContain("the load of db does not last");
  expect(await restore(1, "queue")).toContain("the load of db does not last");
  expect(await onNode("docker exec queue-db-1 redis-cli mget a b")).toBe("1\n2");
});

it("the board names the writes that a Redis without a dump has only in memory", async () => {
  await deploy("queue", { db: REDIS });
  await data.run(0, "backup", "role:queue");
  expect(await data.run(0, "board")).toContain("Redis needs appendonly");
});

it("a dump and a check use a volume's subpath, and the rest of the volume is saved as files", async () => {
  const root = "/var/lib/docker/volumes/shared/_data";
  await onNode(`docker volume create shared; cd ${root}; mkdir db uploads; echo photo >uploads/first`);
  const volumes = [{ type: "volume", source: "data", target: "/data", volume: { subpath: "db" } }];
  const keys = {
    data: { data: { ...DUMP, load: `redis-cli config set save '' && ${DUMP.load}` } },
    data_check: { db: "redis-cli get order | grep -x first" },
  };
  await deploy("parts", { db: { ...REDIS, volumes } }, keys, { external: true, name: "shared" });
  await onNode("docker exec parts-db-1 redis-cli set order first");
  await data.run(0, "backup", "role:parts");
  await data.run(0, "backup", "role:parts", "--drill");

  await onNode(`docker exec parts-db-1 redis-cli flushall; rm ${root}/uploads/first`);
  await restore(0, "parts");
  expect(await onNode(`docker exec parts-db-1 redis-cli get order; cat ${root}/uploads/*`)).toBe("first\nphoto");
});

it("a restore creates an external volume that the node lacks, as a new machine does", async () => {
  await onNode("docker volume create certificates");
  const app = { ...COMMON, entrypoint: ["sleep", "9999"], volumes: ["data:/data"] };
  await deploy("vault", { app }, {}, { external: true, name: "certificates" });
  await onNode("docker exec vault-app-1 sh -c 'echo key >/data/records'");
  await data.run(0, "backup", "role:vault");

  await onNode("docker rm -f vault-app-1; docker volume rm certificates");
  await restore(0, "vault");
  expect(await onNode("docker exec vault-app-1 cat /data/records")).toBe("key");
});

it("files that a database only reads do not pass for its data, and return as private as they were", async () => {
  await onNode(`mkdir -p /srv/ledger/private/tls /srv/ledger/state; cd /srv/ledger
echo key >private/tls/key; echo token >state/token; chown ops: private; chmod 750 private`);
  const volumes = ["data:/data", "./private/tls:/tls:ro"];
  const db = { ...COMMON, entrypoint: ["sleep", "9999"], volumes };
  const keys = { holds_data: ["db"], data: { "./private/tls": "include" } };
  await deploy("ledger", { db }, keys);
  expect(await data.run(1, "backup", "role:ledger")).toContain("there is no file in ledger_data;");

  const token = { type: "bind", source: "./state/token", target: "/token", read_only: true };
  await deploy("ledger", { db: { ...db, volumes: [...volumes, "./state:/state", token] } }, keys);
  await onNode("docker exec ledger-db-1 sh -c 'echo entry >/data/records'");
  await data.run(0, "backup", "role:ledger");
  await onNode("cd /srv/ledger/private; mv tls old; mkdir tls; echo renewed >tls/key");
  await data.run(0, "backup", "role:ledger");

  await onNode("docker rm -f ledger-db-1; cd /srv/ledger; rm -r private state");
  await restore(0, "ledger");
  expect(await onNode("docker exec ledger-db-1 cat /tls/key /token /data/records")).toBe("renewed\ntoken\nentry");
  expect(await onNode("stat -c '%a %U' /srv/ledger/private")).toBe("750 ops");
});

it("a cache with a password file and an empty volume of its image is backed up", async () => {
  await onNode("mkdir /srv/cache; echo sesame >/srv/cache/password");
  const db = { ...COMMON, entrypoint: ["sleep", "9999"], volumes: ["/data", "./password:/password:ro"] };
  await deploy("cache", { db }, { holds_data: ["db"], data: { "./password": "include" } });
  expect(await data.run(0, "backup", "role:cache")).toContain("compose:cache");
});

it("a health check that writes to the storage does not fail the backup", async () => {
  const healthcheck = { test: "date >>/data/probes", interval: "1s" };
  await deploy("probed", { app: { ...COMMON, entrypoint: ["sleep", "9999"], healthcheck, volumes: ["data:/data"] } });
  // A check that was frozen with its container delays the next one until its timeout.
  await onNode(`cat >/usr/local/sbin/restic <<'END'
#!/bin/sh
grep -q stall /proc/self/cgroup || exec /usr/bin/restic "$@"
sleep 8
if mkdir /run/stalled 2>/dev/null; then
  timeout 60 sh -c 'until [ /var/lib/docker/volumes/probed_data/_data/probes -nt /run/stalled ]; do sleep 1; done'
fi
exec /usr/bin/restic "$@"
END
chmod +x /usr/local/sbin/restic`);
  await data.run(0, "backup", "role:probed");
  expect(await onNode("cat /var/lib/rollcall/backup/changed")).toContain("_data/probes");
  expect(await onNode(`${SCRIPT} restic ls latest --tag complete`)).toContain("_data/probes");
  expect(await onNode("docker exec probed-app-1 echo thawed")).toBe("thawed");
});
