import { afterAll, beforeAll, expect, test } from "vitest";
import { isDeep } from "../../tiers.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { FailingHost, SITE, stack } from "./failing-host.ts";

let host: FailingHost;
const PORT = { ports: ["127.0.0.1:8000:8000"] };
const CHECKED = { role: { health: [{ http_ok: `${SITE}cgi-bin/index.cgi` }] } };
const served = () => host.sh(`curl -fsS ${SITE}cgi-bin/index.cgi`);

/** Prints an error as Java does, with the root cause between two long traces. */
const JAVA = `frames() { for n in $$(seq 40); do printf '\\tat shop.Main.load(Main.java:%s)\\n' $$n; done; }
echo 'Exception in thread "main" java.lang.IllegalStateException: cannot start'; frames
echo 'Caused by: java.io.FileNotFoundException: /etc/shop.properties'; frames; printf '\\t... 12 more\\n'`;
const crashing = (seconds: number) => ({ command: ["sh", "-c", `sleep ${seconds}\n${JAVA}\nexit 1`] });

async function release(code: number, ...declared: Parameters<typeof stack>): Promise<string> {
  host.merge(...stack(...declared));
  return host.run(code, "reconcile");
}

beforeAll(async () => {
  host = await FailingHost.withDocker("failing-containers");
  await release(0, "shop", PORT, CHECKED);
});
afterAll(() => host?.stop());

test.each([0, 1])(
  "a container that crashes after %i s is rolled back early, and its log outlasts it",
  async (seconds) => {
    const since = await host.sh("date +%s");
    const result = await release(1, "shop", { ...PORT, ...crashing(seconds) }, CHECKED);
    expect(result).toContain("Caused by: java.io.FileNotFoundException: /etc/shop.properties");
    expect(await served()).toContain("version=1");
    const starts = await host.sh(`docker events --since ${since} --until 0s --filter event=start | wc -l`);
    expect(Number(starts)).toBeLessThan(9);
    expect(await host.followLogs(result)).toMatch(/shop\/app-1 \| Exception in thread .*Main.java:40/);
  },
);

const IDLE = "trap 'exit 0' TERM; sleep 99999 & wait";
const worker = (script: string) => ({
  worker: { image: `${REGISTRY}/app:1`, restart: "unless-stopped", command: ["sh", "-c", script] },
});

test("a site that is killed beside a new worker of its image is rolled back early, with its status", async () => {
  const since = await host.sh("date +%s");
  const killed = { ...PORT, command: ["sh", "-c", "sleep 1; exit 137"] };
  expect(await release(1, "shop", killed, { ...CHECKED, services: worker(IDLE) })).toContain("killed with status 137");
  const starts = `docker events --since ${since} --until 0s --filter event=start --filter container=shop-app-1 | wc -l`;
  expect(Number(await host.sh(starts))).toBeLessThan(9);
});

if (isDeep)
  test("within a health_timeout that is set, that worker may exit until the site has started", async () => {
    const services = worker(`wget -qO- http://app:8000/cgi-bin/index.cgi || exit 1; ${IDLE}`);
    const role = { ...CHECKED.role, rollout: { health_timeout: "60s" } };
    await release(0, "shop", { ...PORT, environment: { START_SECONDS: "8" } }, { role, services });
    await release(0, "shop", PORT, CHECKED);
  });

test("the engine's refusal to start a stopped container is quoted, and not that container's last exit", async () => {
  await release(0, "shop", PORT, CHECKED);
  await host.sh(`docker kill shop-app-1; docker run -d --name other -p 127.0.0.1:8000:8000 ${REGISTRY}/app:1`);
  expect(await host.run(1, "apply", "n1", "--role", "shop")).toContain(
    "allocated; stop the container other, which has port 8000",
  );
  await host.sh(
    "docker rm -f other; systemd-socket-activate -a -l 127.0.0.1:8000 true >/dev/null 2>&1 & echo $! >/run/other",
  );
  const result = await host.run(1, "apply", "n1", "--role", "shop");
  expect(result).toMatch(/stop systemd-socket.* \(process \d+\), which has port 8000/);
  expect(result).not.toContain("rollcall revert");
  await host.sh("kill $(cat /run/other)");
  await host.run(0, "apply", "n1", "--role", "shop");
});

test("a failed job's log is saved", async () => {
  const services = { migrate: { image: `${REGISTRY}/app:1`, ...crashing(0) } };
  const result = await release(1, "shop", PORT, { ...CHECKED, services, keys: { jobs: ["migrate"] } });
  expect(result).toContain("FileNotFoundException");
  expect(await host.followLogs(result)).toMatch(/shop\/migrate-1 \| Exception in thread/);
});

test("the log of a temporary container that never served is saved", async () => {
  const healthcheck = { test: "wget -qO- http://127.0.0.1:8000/cgi-bin/index.cgi", interval: "1s" };
  const options = { ...CHECKED, keys: { start_first: ["app"] } };
  await release(0, "shop", { ...PORT, healthcheck }, options);
  const result = await release(1, "shop", { ...PORT, healthcheck, ...crashing(0) }, options);
  expect(await host.followLogs(result)).toMatch(/\| Exception in thread .*Main.java:40/);
});

test("a neighbor that updates itself during a change has drifted, and rolls nothing back", async () => {
  const wiki = { ports: ["127.0.0.1:8001:8000"], environment: { START_SECONDS: "4" } };
  const health = [{ http_ok: "http://127.0.0.1:8001/cgi-bin/index.cgi" }];
  await release(0, "shop", PORT, CHECKED);
  await release(0, "wiki", wiki, { role: { health } });
  const update = `docker pull -q ${REGISTRY}/app:2; until curl -s ${SITE}cgi-bin/index.cgi | grep -q greeting=new; do sleep 0.1; done
sleep 2; docker tag ${REGISTRY}/app:2 ${REGISTRY}/app:1; cd /srv/wiki; docker compose up -d`;
  await host.sh(`echo '${update}' >/root/update.sh; systemd-run -q --setenv HOME=/root sh /root/update.sh`);
  const role = { ...CHECKED.role, rollout: { health_wait: "6s" } };
  await release(0, "shop", { ...PORT, environment: { GREETING: "new" } }, { role });
  expect(
    await host.sh("curl -fsS --retry 20 --retry-all-errors --retry-delay 1 http://127.0.0.1:8001/cgi-bin/index.cgi"),
  ).toContain("version=2");
  expect(await host.run(1, "check")).toContain("compose:wiki");
});

test("the plan of a rotation says that a database keeps its old password", async () => {
  await host.sh(`docker tag ${REGISTRY}/app:1 postgres:17`);
  await host.setSecret("db", "first-db-password");
  const db = { image: "postgres:17", environment: ["POSTGRES_PASSWORD"], volumes: ["./data:/data"] };
  await release(0, "store", db, { keys: { env: { POSTGRES_PASSWORD: { secret_ref: "age:db" } } } });
  await host.setSecret("db", "second-db-password");
  host.merge(...stack("store", db, { keys: { env: { POSTGRES_PASSWORD: { secret_ref: "age:db" } } } }));
  expect(await host.run(0, "plan", "--base", "HEAD~1")).toContain("app keeps its old password");
  await host.run(0, "reconcile");
});

test("a rebuilt node shows why its stack fails, also at the second attempt", async () => {
  await host.setSecret("password", "stored-password");
  const keys = { env: { PASSWORD: { secret_ref: "age:password" } } };
  await release(0, "shop", { ...PORT, environment: { DB_PASSWORD: "$PASSWORD" } }, { ...CHECKED, keys });
  await host.sh(`docker rm -f $(docker ps -aq); docker rmi -f $(docker images -q)
rm -rf /srv/shop /srv/wiki /var/lib/rollcall /root/.docker /etc/machine-id; systemd-id128 new >/etc/machine-id`);
  expect(await host.run(1, "audit")).toContain("waits for the data of compose:store");
  for (const command of [["reconcile"], ["apply", "n1", "--role", "shop"]])
    expect(await host.run(1, ...command)).toContain("no basic auth credentials");
});
