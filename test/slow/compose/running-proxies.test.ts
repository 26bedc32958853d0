// A proxy that serves must keep serving, whatever restarts it or the services behind it.
import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { contentText } from "../../../src/model/text-content.ts";
import { orderOf } from "../../../src/resources/certificate/certificate-spec.ts";
import { deployHook } from "../../../src/resources/certificate/deploy-hook.ts";
import { validateStackCommand } from "../../../src/shell/compose/release/restart-stack.ts";
import { validateUnitCommand } from "../../../src/shell/services/validate-dependents.ts";
import { quoteWords } from "../../../src/shell/text.ts";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { declare } from "../../support/resources/resource-case.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { sh } from "./support/docker-node.ts";
import { logIn, REGISTRY } from "./support/registry.ts";
import { container, PROXIES, unit } from "./support/workloads.ts";

const VALIDATE = ["/usr/sbin/nginx", "-t", "-c", "/conf/server"];
const WEB = { image: PROXIES.nginx.image, restart: "unless-stopped", volumes: ["./conf:/conf:ro"] };
const NGINX = { type: "systemd_unit", name: "nginx.service", state: "started", validate: "nginx -t" };

let fleet: ComposeFleet;
let node: FleetNode;
let repository: FleetRepository;
let commits = 0;

beforeAll(async () => {
  fleet = await startComposeFleet("running-proxies", 1, ["nginx", "haproxy", "apache2", "logrotate"]);
  [node] = fleet.nodes;
  await Promise.all([fleet.registry.pushApp("1"), logIn(node)]);
  copyFileSync(new URL("support/image-servers.sh", import.meta.url), `${node.root}/root/image-servers.sh`);
  await sh(node, `systemctl -q disable --now nginx haproxy apache2; sh /root/image-servers.sh ${REGISTRY}`);
  repository = new FleetRepository(fleet);
  const none = (role: string) => JSON.stringify({ role, description: "Test.", version: 1, resources: [] });
  repository.writeFleet({ work: "", app: none("app"), edge: none("edge"), site: none("site") });
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

function backend(version: number, more: object = {}): object {
  return container("echo $VERSION >/tmp/version; httpd -f -p 8000 -h /tmp & wait", version, more);
}

/** Commits a stack whose service `web` is a proxy, by default nginx, and expects the exit code of the run. */
async function release(
  code: number,
  services: object,
  files: Record<string, string> = {},
  commands: object = { validate: VALIDATE, run: PROXIES.nginx.run },
): Promise<string> {
  const source = "host-roles/work/files/work";
  const reload_with = { web: commands };
  const resources = [{ type: "compose", name: "work", source: "work", reload_with }];
  const networks = { default: { ipam: { config: [{ subnet: "172.31.9.0/24" }] } } };
  const all = {
    "compose.yaml": JSON.stringify({ services, networks }),
    "conf/server": PROXIES.nginx.text(80),
    ...files,
  };
  rmSync(`${repository.directory}/${source}`, { recursive: true, force: true });
  repository.write({
    "roster/fleet.yaml": `version: 3
counters: written
generation: ${++commits}
defaults: { user: ops, connect_timeout: 60s, step_timeout: 120s }
rollout: { health_wait: 300ms }
`,
    "host-roles/work.yaml": JSON.stringify({ role: "work", description: "Test.", version: commits, resources }),
    ...Object.fromEntries(Object.entries(all).map(([path, text]) => [`${source}/${path}`, text])),
  });
  repository.commit();
  const { code: actual, stdout, stderr } = await repository.rollcall("reconcile");
  expect(actual, stdout + stderr).toBe(code);
  return stdout.replace(/\s+/g, " ");
}

function commit(role: string, resources: object[], health: string[] = []): void {
  const rollout = { health_timeout: "1s" };
  const manifest = { role, description: "Test.", version: ++commits + 1, rollout, resources, health };
  repository.write({ [`host-roles/${role}.yaml`]: JSON.stringify(manifest) });
  repository.commit();
}

const served = () => sh(node, "docker exec work-web-1 wget -T 3 -qO- 127.0.0.1/version");
const proxyInstance = () => sh(node, "docker inspect -f '{{.Id}} {{.State.StartedAt}}' work-web-1");

describe("a proxy with a fixed address", () => {
  const fixed = { ...WEB, depends_on: ["backend"], networks: { default: { ipv4_address: "172.31.9.50" } } };
  const including = { "conf/server": `${PROXIES.nginx.text(80)}include /more/settings;\n` };

  it("gets a new mount together with a file that needs it", async () => {
    await release(0, { backend: backend(1), web: fixed });
    const web = { ...fixed, volumes: [...WEB.volumes, "./more:/more:ro"] };
    await release(0, { backend: backend(1), web }, { ...including, "more/settings": "worker_processes 1;\n" });
    expect(await served()).toBe("1");
    expect(await sh(node, "docker exec work-web-1 ip -o -4 address")).toContain("172.31.9.50/");
  });

  it("keeps running if the new definition lacks a mount that its files need", async () => {
    const before = await proxyInstance();
    const files = { ...including, "more/settings": "worker_processes 1;\n" };
    expect(await release(1, { backend: backend(1), web: fixed }, files)).toContain("web keeps running");
    expect([await proxyInstance(), await served()]).toEqual([before, "1"]);
  });

  it("is recreated although it listens on that address", async () => {
    const files = { "conf/server": PROXIES.nginx.text(80).replace("listen 80;", "listen 80; listen 172.31.9.50:81;") };
    await release(0, { backend: backend(1), web: fixed }, files);
    await release(0, { backend: backend(1), web: { ...fixed, environment: { TZ: "UTC" } } }, files);
    expect(await sh(node, "docker inspect work-web-1")).toContain("TZ=UTC");
  });
});

it.each([
  ["a database", { image: "minio:1" }],
  ["a service that depends on it", { depends_on: ["web"] }],
])("a proxy follows %s to another address", async (_what, more) => {
  const address = () => sh(node, "docker exec work-backend-1 ip -o -4 address show eth0 | awk '{ print $4 }'");
  await sh(node, `docker tag ${REGISTRY}/app:1 minio:1`);
  await release(0, { backend: backend(1), web: WEB });
  await release(0, { backend: backend(2, more), web: WEB });
  await sh(
    node,
    `docker stop work-backend-1
docker run -d --name gone --network work_default ${REGISTRY}/app:1
docker start work-backend-1; docker rm -f gone; docker exec work-web-1 kill -HUP 1`,
  );
  await vi.waitFor(async () => expect(await served()).toBe("2"), { timeout: 60_000 });
  const old = await address();
  await release(0, { backend: backend(3, more), web: WEB });
  expect(await address()).not.toBe(old);
  expect(await served()).toBe("3");
});

it("neither a rollback nor a release ends Apache by reloading it with a file that it refuses", async () => {
  const apache = { ...WEB, image: PROXIES.apache.image, depends_on: ["backend"] };
  const validate = ["/usr/sbin/apache2", "-t", "-d", "/tmp", "-f", "/conf/server"];
  const commands = { validate, run: PROXIES.apache.run };
  const text = PROXIES.apache.text(80);
  await release(0, { backend: backend(1), web: apache }, { "conf/server": text }, commands);
  const before = await proxyInstance();
  await sh(node, "echo Nonsense >>/srv/work/conf/server");
  const crashing = container("exit 1", 2, { healthcheck: { test: "false", interval: "1s", retries: 1 } });
  await release(1, { backend: crashing, web: apache }, { "conf/server": `${text}Timeout 9\n` }, commands);
  expect(await sh(node, "tail -n 1 /srv/work/conf/server")).toBe("Nonsense");
  expect([await proxyInstance(), await served()]).toEqual([before, "1"]);
  await sh(node, "sed -i '$d' /srv/work/conf/server");
  const including = { "conf/server": `${text}IncludeOptional /conf/*.site\n` };
  await release(0, { backend: backend(1), web: apache }, including, commands);
  await sh(node, "echo Nonsense >/srv/work/conf/manual.site");
  expect(await release(1, { backend: backend(2), web: apache }, including, commands)).toContain("Nonsense");
  expect([await proxyInstance(), await served()]).toEqual([before, "1"]);
  await sh(node, "rm /srv/work/conf/manual.site");
  await release(0, { backend: backend(1), web: WEB });
});

describe("a proxy in the network of another service", () => {
  const services = (version: number) => ({
    backend: backend(1),
    vpn: container("sleep 86400 & wait", version),
    web: { ...WEB, network_mode: "service:vpn", depends_on: ["backend"] },
  });

  it("keeps its network if a change of that service comes with files that it refuses", async () => {
    await release(0, services(1));
    const before = await proxyInstance();
    await release(1, services(2), { "conf/server": "nonsense;\n" });
    expect([await proxyInstance(), await served()]).toEqual([before, "1"]);
  });

  it("gets it back in a rollback, also if the change has not reached it", async () => {
    await release(1, { ...services(3), vpn: container("exit 1", 3) });
    expect(await served()).toBe("1");
    await sh(node, "docker restart work-vpn-1");
    const lacking = backend(2, { volumes: ["/etc/missing.conf:/etc/a.conf:ro"] });
    expect(await release(1, { ...services(1), backend: lacking })).toContain("missing.conf");
    expect(await served()).toBe("1");
  });
});

it("a rollback starts a service after the one that it needs, also if that shares a network", async () => {
  const api = { ...backend(1), network_mode: "service:vpn" };
  const healthcheck = { test: "wget -qO- 127.0.0.1:8000/version", interval: "1s", start_period: "60s" };
  const services = (version: number, end: string) => ({
    vpn: container("sleep 86400 & wait", version),
    api: { ...api, healthcheck, labels: { version: String(version) } },
    front: container(`wget -qO- vpn:8000/version || exit 1; ${end}`, version, {
      restart: "no",
      depends_on: { api: { condition: "service_healthy" } },
    }),
    backend: backend(1),
    web: WEB,
  });
  await release(0, services(1, "sleep 86400 & wait"));
  expect(await release(1, services(2, "exit 1"))).toContain("[rolled-back]");
  expect(await sh(node, "docker inspect -f '{{.State.Status}}' work-front-1")).toBe("running");
});

it("a release that moves a proxy's file and fails is rolled back, although its validate cannot find the file", async () => {
  await release(0, { backend: backend(1), web: WEB });
  const command = ["/usr/sbin/nginx", "-c", "/conf/moved", "-g", "daemon off;"];
  const healthcheck = { test: "false", interval: "1s", retries: 1 };
  const commands = { validate: VALIDATE.with(-1, "/conf/moved"), run: PROXIES.nginx.run };
  const services = { backend: backend(1), web: { ...WEB, command, healthcheck } };
  expect(await release(1, services, { "conf/moved": PROXIES.nginx.text(81) }, commands)).toContain("[rolled-back]");
  expect(await served()).toBe("1");
});

it("restart validates the file that has replaced a singly mounted one", async () => {
  const environment = { KEY: "a first line\nand a second" };
  const web = { ...WEB, volumes: ["/etc/edge.conf:/conf/server:ro"], depends_on: ["backend"], environment };
  writeFileSync(`${node.root}/etc/edge.conf`, PROXIES.nginx.text(80));
  await release(0, { backend: backend(1), web });
  await sh(node, "docker exec work-web-1 touch /tmp/generated; echo 'include /tmp/generated;' >>/etc/edge.conf");
  const before = await proxyInstance();
  const restart = () => repository.rollcall("restart", "role:work", "--service", "web", "--reason", "r");
  await sh(node, "sed -i '$a nonsense;' /etc/edge.conf");
  expect((await restart()).stdout).toContain("nonsense");
  expect((await node.exec(validateStackCommand("work/web"))).stderr).toContain("nonsense");
  expect([await proxyInstance(), await served()]).toEqual([before, "1"]);
  await sh(node, "sed -i '$s/.*/# a comment/' /etc/edge.conf");
  expect(await restart()).toMatchObject({ code: 0 });
  expect(await sh(node, "docker ps -a; docker images")).not.toContain("rollcall-trial");
  await release(0, { backend: backend(1), web: WEB });
});

it("and also if the image has a link at the mount's target", async () => {
  await sh(
    node,
    `printf 'FROM ${WEB.image}\\nRUN mkdir -p /conf /real && touch /real/server && ln -s /real/server /conf/server\\n' | docker build -q -t linked:1 -`,
  );
  const web = { ...WEB, image: "linked:1", volumes: ["/etc/edge.conf:/conf/server:ro"], depends_on: ["backend"] };
  writeFileSync(`${node.root}/etc/edge.conf`, PROXIES.nginx.text(80));
  await release(0, { backend: backend(1), web });
  await sh(node, "sed -i '$a nonsense;' /etc/edge.conf");
  expect((await node.exec(validateStackCommand("work"))).stderr).toContain("nonsense");
  expect((await node.exec(validateStackCommand("work/backend"))).code).toBe(0);
  await release(0, { backend: backend(1), web: WEB });
});

describe("the renewal of a certificate", () => {
  const live = "/etc/letsencrypt/live/site";

  beforeAll(() => commit("edge", [NGINX]));

  async function renew(service): Promise<{ code: number; stderr: string }> {
    const { spec } = declare({ type: "certificate", name: "site", domains: ["a.test"], webroot: "/srv", reloads: [] });
    writeFileSync(`${node.root}/root/hook`, contentText(deployHook(orderOf(spec), [service]).content));
    await sh(
      node,
      `mkdir -p ${live} /etc/ssl/rollcall/site; cd ${live}
openssl req -x509 -newkey ed25519 -nodes -subj /CN=a.test -addext subjectAltName=DNS:a.test -keyout privkey.pem -out cert.pem 2>&1
cp cert.pem chain.pem; cp cert.pem fullchain.pem`,
    );
    return node.exec(`RENEWED_LINEAGE=${live} sh /root/hook`);
  }

  it.each([
    {
      what: "a container",
      service: { name: "compose:work/web", user: null },
      file: "/srv/work/conf/server",
      instance: proxyInstance,
    },
    {
      what: "a unit",
      service: { name: "nginx.service", user: null, how: "restart" },
      file: "/etc/nginx/nginx.conf",
      instance: () => sh(node, "systemctl is-active nginx; systemctl show -P InvocationID nginx"),
    },
  ])("restarts $what only if it accepts its files", async ({ service, file, instance }) => {
    const due = () => sh(node, "find /etc/ssl/rollcall/site -name reload-due");
    await release(0, { backend: backend(4), web: WEB });
    await sh(node, `systemctl start nginx; echo 'nonsense;' >>${file}`);
    const before = await instance();
    const refused = await renew(service);
    expect([refused.code, await instance()]).toEqual([1, before]);
    expect(refused.stderr).toMatch(/keeps running with its old certificate.*unknown directive "nonsense"/);
    expect(await due()).not.toBe("");
    await sh(node, `sed -i '$d' ${file}`);
    expect((await renew(service)).code).toBe(0);
    expect(await instance()).not.toBe(before);
    expect(await due()).toBe("");
  });
});

describe("a unit with which systemd would restart a proxy", () => {
  const MANUAL = "/etc/nginx/conf.d/manual.conf";
  const reconcile = (code: number) => release(code, { backend: backend(4), web: WEB });
  const instance = () => sh(node, "systemctl is-active nginx; systemctl show -P InvocationID nginx");

  it("is not restarted if the proxy refuses its files, also through other units", async () => {
    commit("app", unit("app", "sleep infinity", 1, ""));
    commit("edge", [NGINX]);
    await reconcile(0);
    await sh(
      node,
      `cd /etc/systemd/system; mkdir nginx.service.d
printf '[Unit]\\nRequires=app.service\\n[Service]\\nExecStart=/bin/sleep infinity\\n' >between.service
printf '[Unit]\\nRequires=between.service\\n' >backends.target
printf '[Unit]\\nRequires=backends.target\\n[Service]\\nExecStartPre=/bin/sleep 1\\n' >nginx.service.d/app.conf
systemctl daemon-reload; systemctl start backends.target; echo 'nonsense;' >${MANUAL}`,
    );
    const before = await instance();
    expect((await repository.rollcall("restart", "role:app", "--reason", "a leak")).stdout).toContain("nginx");
    commit("app", unit("app", "sleep infinity", 2, ""));
    expect(await reconcile(1)).toMatch(/nonsense.*nginx.service would stop with it.*\[rolled-back\]/);
    expect((await node.exec(validateUnitCommand({ name: "app.service", user: null }))).code).toBe(1);
    expect((await node.exec(validateUnitCommand({ name: "cron.service", user: null }))).code).toBe(0);
    const withoutKept = validateUnitCommand({ name: "app.service", user: null }).replaceAll("/validate/", "/missing/");
    expect((await node.exec(withoutKept)).code).toBe(0);
    expect(await instance()).toBe(before);
    await sh(node, `rm ${MANUAL}`);
    commit("app", unit("app", "sleep infinity", 3, ""));
    await reconcile(0);
    expect(await instance()).not.toBe(before);
  });

  it("is changed although the proxy's next validate needs a file that a later role brings", async () => {
    const proxy = { type: "systemd_unit", name: "nginx.service", state: "started", validate: "nginx -t" };
    commit("app", unit("app", "sleep infinity", 31, ""));
    commit("edge", [
      { type: "file", path: "/etc/extra", content: "" },
      { ...proxy, validate: "cat /etc/extra && nginx -t" },
    ]);
    await reconcile(0);
    commit("app", unit("app", "sleep infinity", 3, ""));
    commit("edge", [proxy]);
    await reconcile(0);
  });

  it("meets the proxy's present validate, although an edit of that restarts nothing", async () => {
    const proxy = { type: "systemd_unit", name: "nginx.service", state: "started" };
    const kept = () => sh(node, "cd /var/lib/rollcall/validate; grep '' *");
    const ofStack = `compose:work:web,work:${quoteWords(...VALIDATE)}`;
    const before = await instance();
    commit("edge", [proxy]);
    await reconcile(0);
    expect(await kept()).toBe(quoteWords(...VALIDATE));
    commit("edge", [{ ...proxy, validate: "nginx -t" }]);
    await reconcile(0);
    expect([await kept(), await instance()]).toEqual([`+nginx.service,edge:nginx -t\n${ofStack}`, before]);
  });

  async function expectRefusal(version: number): Promise<void> {
    const before = await instance();
    await sh(node, `echo 'nonsense;' >${MANUAL}`);
    commit("app", unit("app", "sleep infinity", version, ""));
    expect(await reconcile(1)).toMatch(/nonsense.*nginx.service would stop with it/);
    expect((await node.exec(validateUnitCommand({ name: "app.service", user: null }))).code).toBe(1);
    expect(await instance()).toBe(before);
    await sh(node, `rm ${MANUAL}`);
  }

  it("meets the validate of each role that declares the proxy, until that role drops it", async () => {
    commit("site", [{ ...NGINX, validate: "test -d /etc/nginx" }]);
    await reconcile(0);
    await expectRefusal(32);
    commit("site", []);
    commit("app", unit("app", "sleep infinity", 3, ""));
    await reconcile(0);
    expect(await sh(node, "ls /var/lib/rollcall/validate")).not.toContain(",site");
  });

  it.each([
    [33, "/usr/local/bin/not-shipped"],
    [35, undefined],
  ])("meets the validate that the node has, while main is ahead (%s, %s)", async (version, validate) => {
    commit("edge", [
      { type: "command", id: "fail", run: "false", unless: "test -e /run/never" },
      { ...NGINX, validate },
    ]);
    await reconcile(1);
    commit("app", unit("app", "sleep infinity", version, ""));
    await reconcile(1);
    await expectRefusal(version + 1);
    commit("edge", [NGINX]);
    commit("app", unit("app", "sleep infinity", 3, ""));
    await reconcile(0);
  });

  it("has a socket, whose change starts the proxy again, or is refused", async () => {
    const socket = (backlog: number) => [
      {
        type: "file",
        path: "/etc/systemd/system/app.socket",
        content: `[Socket]\nListenStream=/run/app\nBacklog=${backlog}\n`,
      },
      { type: "systemd_unit", name: "app.socket", state: "started" },
      ...unit("app", "sleep infinity", 3, ""),
    ];
    for (const backlog of [1, 2]) {
      commit("app", socket(backlog));
      await reconcile(0);
    }
    const before = await instance();
    await sh(node, `echo 'nonsense;' >${MANUAL}`);
    commit("app", socket(3));
    expect(await reconcile(1)).toContain("nonsense");
    expect(await instance()).toBe(before);
    await sh(node, `rm ${MANUAL}; systemctl stop app.socket`);
  });

  it("is not restarted by a rollback that restores a file which the proxy refuses", async () => {
    await sh(node, `echo 'nonsense;' >${MANUAL}`);
    const corrected = { type: "file", path: MANUAL, content: "# empty\n" };
    commit("app", [corrected, ...unit("app", "sleep infinity", 4, "")], ["test -e /run/ready"]);
    expect(await reconcile(1)).toMatch(/nginx.service would restart with it.*nonsense/);
    expect(await sh(node, `cat ${MANUAL}; systemctl is-active nginx`)).toBe("nonsense;\nactive");
  });

  it("does not keep a proxy from being rolled back whose new validate has gone with the change", async () => {
    await sh(node, `rm ${MANUAL}`);
    const script = { type: "file", path: "/usr/local/bin/check-edge", mode: "0755", content: "#!/bin/sh\nnginx -t\n" };
    const site = { type: "file", id: "site", path: "/etc/nginx/conf.d/site.conf", content: "server { listen 82; }\n" };
    const proxy = {
      type: "systemd_unit",
      name: "nginx.service",
      state: "started",
      validate: script.path,
      reload_on: ["site"],
    };
    commit("edge", [script, site, proxy], ["test -e /run/ready"]);
    await reconcile(1);
    await vi.waitFor(async () => expect(await sh(node, "ss -Htln sport = :82")).toBe(""), { timeout: 60_000 });
    expect(await sh(node, "systemctl is-active nginx; cat /var/lib/rollcall/validate/+nginx.service,edge")).toBe(
      "active\nnginx -t",
    );
  });
});
