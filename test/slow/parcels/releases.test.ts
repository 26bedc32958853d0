import { afterAll, beforeAll, expect, it } from "vitest";
import { RICH_IMAGE, startFleet } from "../../fleet/fleet.ts";
import { bringContainers, mergeImage } from "../../fleet/parcels/container-fleet.ts";
import { ParcelFleet } from "../../fleet/parcels/parcel-fleet.ts";

let fleet: ParcelFleet;

async function ask(command: string): Promise<string> {
  const { code, stdout, stderr } = await fleet.canary.exec(`set -e\n${command}`, { timeoutMs: 180_000 });
  expect(code, stderr).toBe(0);
  return stdout.trim().replaceAll("\n", " ");
}

// Debian has one version of Redis, so the old build is the same binary with another version string.
const INSTALL_REDIS = `systemctl disable -q --now redis-server
version=$(redis-server --version | sed 's/.* v=\\([^ ]*\\).*/\\1/')
mkdir -p /opt/redis /srv/releases/redis/bin /srv/releases/redis/init && cd /srv/releases
cp -L /usr/bin/redis-server redis/bin/ && echo script >redis/init/redis-server
perl -0777 -pe "s/\\\\Q$version/1\${version#?}/g" /usr/bin/redis-server >/opt/redis/redis-server && chmod 755 /opt/redis/redis-server
tar -czf redis.tar.gz redis && tar -cJf redis.tar.xz ./redis && python3 -m zipfile -c redis.zip redis
printf '[Service]\\nStateDirectory=store\\nExecStart=/opt/redis/redis-server --bind 127.0.0.1 --dir /var/lib/store --appendonly yes\\n' >/etc/systemd/system/store.service
systemctl daemon-reload && systemctl start store && systemd-run -q busybox httpd -f -p 127.0.0.1:8080 -h /srv/releases
until redis-cli ping >/dev/null 2>&1; do sleep 0.1; done
echo "$version"`;

const running = () => ask("redis-cli info server | sed -n 's/^redis_version://p'");
let version: string;
let plainNode: string;

beforeAll(async () => {
  const extraPackages = ["redis-server", "xz-utils", "unzip", "docker-compose"];
  fleet = new ParcelFleet(await startFleet({ id: "releases", nodes: 1, sharedLayers: [RICH_IMAGE], extraPackages }));
  version = await ask(INSTALL_REDIS);
  plainNode = fleet.repository.read("roster/nodes/n1.yaml");
  fleet.change({
    "roster/nodes/n1.yaml": `${plainNode}profiles: [redis]\n`,
    "roster/profiles/redis.yaml": JSON.stringify({
      profile: "redis",
      runtime: { type: "systemd", service: "store.service" },
      install_target: "/opt/redis/redis-server",
      version: { command: "/opt/redis/redis-server --version" },
      health: { application: { command: "redis-cli ping | grep -q PONG && echo ok" } },
    }),
  });
});
afterAll(() => fleet?.stop());

async function upgrade(id: string, file: string, more: object = {}) {
  const [architecture, sum] = (await ask(`dpkg --print-architecture; sha256sum /srv/releases/${file}`)).split(" ");
  fleet.merge(id, {
    kind: "upgrade",
    targets: undefined,
    profile: "redis",
    binary_name: "redis-server",
    target_version: version,
    target_url: { [architecture]: { url: `http://127.0.0.1:8080/${file}`, checksum: `sha256:${sum}` } },
    strategy: { health_wait: "1500ms" },
    ...more,
  });
  return fleet.run("reconcile");
}

it.each(["redis.tar.gz", "redis.tar.xz", "redis.zip"])(
  "an upgrade parcel installs Redis from %s, and a rollback keeps its data",
  async (file) => {
    await ask(`redis-cli rpush ${file} before`);
    const run = await upgrade(file, file);
    expect([run.code, await running(), (await fleet.run("audit")).code], run.text).toEqual([0, version, 0]);
    await ask(`redis-cli rpush ${file} after`);
    await fleet.run("rollback", `parcel:${file}`);
    await fleet.run("reconcile");
    expect(await running()).toBe(`1${version.slice(1)}`);
    expect(await ask(`redis-cli lrange ${file} 0 -1; ls -A /opt/redis`)).toBe("before after redis-server");
  },
);

it("an upgrade whose archive lacks the binary lists the archive's files and leaves the service running", async () => {
  const pid = await ask("systemctl show -p MainPID store");
  expect((await upgrade("typo", "redis.zip", { archive_member: "reddis" })).text).toContain("redis/bin/redis-server");
  expect(await ask("systemctl show -p MainPID store; ls -A /opt/redis")).toBe(`${pid} redis-server`);
});

it("upgrading a Compose container leaves no duplicate, and a rollback restores the old one's files", async () => {
  fleet.repository.write({ "roster/nodes/n1.yaml": plainNode });
  const images = await bringContainers(fleet, [
    `mkdir /srv/shop && cd /srv/shop
echo "{version: '3', volumes: {data: {}}, services: {db: {container_name: api, mac_address: '02:00:00:aa:bb:cc', image: '$(hostname -I | cut -d ' ' -f 1):5000/api:1.0.0', volumes: ['data:/data', '/etc/api:/etc/api:ro']}}}" >docker-compose.yml
docker-compose up -d
docker exec api sh -c 'echo outside >"/my notes"; busybox chown 7 "/my notes"'`,
  ]);
  const state = () =>
    ask(`cd /srv/shop; docker-compose restart >&2; docker ps -a --format '{{.Names}}'
docker exec api sh -c 'echo $API_BUILD; cat /data/state /sys/class/net/eth0/address'`);
  mergeImage(fleet, "2.0.0", images["2.0.0"]);
  const run = await fleet.run("reconcile");
  expect(await state(), run.text).toBe("api 2.0.0 kept 02:00:00:aa:bb:cc");
  await ask(`docker run -d --name api.bak ${images["1.0.0"]}`);
  expect(await fleet.run("audit")).toMatchObject({ code: 1, text: expect.stringContaining("backup-running") });
  await ask("docker rm -f api.bak");
  await fleet.run("rollback", "parcel:2.0.0");
  const back = await fleet.run("reconcile");
  expect(await state(), back.text).toBe("api 1.0.0 kept 02:00:00:aa:bb:cc");
  expect(await ask(`docker exec api sh -c 'cat "/my notes"; busybox stat -c %u "/my notes"'`)).toBe("outside 7");
});
