import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { RoleFleet } from "../role-fleet.ts";

const PACKAGES = ["nginx-light", "haproxy", "apache2", "prometheus", "postgresql", "curl", "openssl"];
/** sshd listens here on all addresses. */
const TAKEN_PORT = 22;

let host: RoleFleet;

beforeAll(async () => {
  host = await RoleFleet.start("reloads", PACKAGES);
  await host.sh(`systemctl stop apache2 nginx
    echo 'Listen 8090' >/etc/apache2/ports.conf
    a2enmod -q ssl headers
    systemctl restart nginx apache2`);
}, 900_000);

afterAll(() => host?.fleet.stop());

const reloaded = (unit: string, path: string, content: string, more: object = {}) => [
  { type: "file", path, content, reloads: [unit] },
  { type: "systemd_unit", name: unit, state: "started", ...more },
];
const served = (port: number) => host.sh(`curl -sS -m 5 http://127.0.0.1:${port}/`);
const mainProcess = (unit: string) => host.sh(`systemctl show -p MainPID --value ${unit}`);

/** Keeps a request unfinished, so that an old worker stays for as long as `work` takes. */
async function withOpenRequest(port: number, work: () => Promise<void>): Promise<void> {
  const request = `exec 3<>/dev/tcp/127.0.0.1/${port}; printf "GET / HTTP/1.1\\r\\n" >&3; sleep 600`;
  await host.sh(`systemd-run -q --unit client bash -c '${request}'`);
  await work().finally(() => host.sh("systemctl stop client"));
}

describe("nginx", () => {
  const site = (listen: string, text: string) =>
    reloaded("nginx.service", "/etc/nginx/conf.d/shop.conf", `server { ${listen}; return 200 ${text}; }\n`, {
      validate: "nginx -t",
    });

  it("serves the new files in the same process, although an old worker has an open request", async () => {
    await host.applies(site("listen 8080", "one"));
    const before = await mainProcess("nginx");
    await withOpenRequest(8080, () => host.applies(site("listen 8080", "two")));
    expect([await served(8080), await mainProcess("nginx")]).toEqual(["two", before]);
  });

  it.each([
    ["a port that another program has", `listen 8080; listen ${TAKEN_PORT}`, "0.0.0.0:22 failed"],
    ["a narrower address of its own port", "listen 127.0.0.1:8080", "8080 failed .* needs a restart"],
  ])("is rolled back with its own error for %s", async (_what, listen, cause) => {
    const before = await mainProcess("nginx");
    const message = `rolled-back.*reload-refused: nginx.service keeps its earlier configuration: .*${cause}`;
    await host.fails(site(listen, "three"), new RegExp(message));
    expect([await served(8080), await mainProcess("nginx")]).toEqual(["two", before]);
    expect(await host.sh("cat /etc/nginx/conf.d/shop.conf")).toContain("two");
  });

  it("fails a change of a shared memory zone's key, which only the running server can refuse", async () => {
    const zone = (key: string) => `listen 8080; } limit_req_zone ${key} zone=shop:1m rate=9r/s; server { listen 8081`;
    await host.applies(site(zone("$binary_remote_addr"), "two"));
    await host.fails(site(zone("$host"), "three"), /rolled-back.*reload-refused.*previously it used/);
    expect(await served(8081)).toBe("two");
  });

  it("fails a harmless change while somebody else's file keeps every reload from working", async () => {
    await host.sh(`echo 'server { listen ${TAKEN_PORT}; }' >/etc/nginx/conf.d/other.conf`);
    await host.fails(site("listen 8081", "four"), /reload-refused.*0.0.0.0:22 failed/);
    expect(await served(8081)).toBe("two");
    await host.sh("rm /etc/nginx/conf.d/other.conf");
  });

  it("is not restarted by a rollback that restores an invalid manual edit", async () => {
    const restarted = (text: string) => {
      const [{ reloads, ...file }, unit] = site("listen 8081", text);
      return [{ ...file, restarts: reloads }, unit];
    };
    await host.applies(restarted("good"));
    await host.sh("echo 'nonsense;' >>/etc/nginx/conf.d/shop.conf");
    const health = ["curl -s 127.0.0.1:8081 | grep -q good"];
    const message = /nginx.service keeps running as it is.*unknown directive "nonsense"/;
    await host.fails(restarted("bad"), message, { health, rollout: { health_timeout: "2s" } });
    expect(await served(8081)).toBe("bad");
  });

  it("is started instead if it is stopped", async () => {
    await host.sh("systemctl stop nginx");
    await host.applies(site("listen 127.0.0.1:8080", "five"));
    expect(await served(8080)).toBe("five");
  });
});

describe("HAProxy", () => {
  const proxy = (text: string, more = "") =>
    reloaded(
      "haproxy.service",
      "/etc/haproxy/haproxy.cfg",
      `defaults\n mode http\n timeout client 10m\n timeout server 10m\n timeout connect 1s
backend down\n server gone 127.0.0.1:9 check inter 100ms
frontend shop\n bind :8070\n${more} http-request return content-type text/plain string ${text}\n`,
    );

  it("serves the new files, although a backend is down and an old worker has an open request", async () => {
    await host.applies(proxy("one"));
    await withOpenRequest(8070, () => host.applies(proxy("two")));
    expect(await served(8070)).toBe("two");
  });

  it("is rolled back with its own error for a port that another program has", async () => {
    const message =
      /rolled-back.*reload-refused: haproxy.service keeps its earlier configuration: .*cannot bind socket/;
    await host.fails(proxy("three", ` bind :${TAKEN_PORT}\n`), message);
    expect(await served(8070)).toBe("two");
  });
});

describe("Apache", () => {
  const site = (text: string, more = "") =>
    reloaded("apache2.service", "/etc/apache2/conf-enabled/shop.conf", `Header always set Shop ${text}\n${more}`, {
      validate: "apachectl configtest",
    });
  const header = () => host.sh("curl -sSI -m 5 http://127.0.0.1:8090/ | grep ^Shop");
  const MISMATCHED_KEY = `<VirtualHost *:8443>
ServerName shop.example.org
SSLEngine on
SSLCertificateFile /srv/one.crt
SSLCertificateKeyFile /srv/two.key
</VirtualHost>
`;

  it("serves the new files in the same process", async () => {
    const before = await mainProcess("apache2");
    await withOpenRequest(8090, () => host.applies(site("one")));
    expect([await header(), await mainProcess("apache2")]).toEqual(["Shop: one", before]);
  });

  it.each([
    ["a port that another program has", `Listen ${TAKEN_PORT}\n`, "could not bind to address"],
    ["a key that is not the certificate's", MISMATCHED_KEY, "do not match"],
  ])("is started again with its earlier files after it exits for %s", async (_what, more, cause) => {
    await host.sh(`cd /srv; for name in one two; do
      openssl req -x509 -newkey ed25519 -nodes -subj /CN=shop.example.org -keyout $name.key -out $name.crt; done`);
    const message = `rolled-back.*reload-refused: apache2.service exited when it was reloaded: .*${cause}`;
    await host.fails(site("two", more), new RegExp(message));
    expect(await header()).toBe("Shop: one");
  });

  it("is quoted from its own log if it exits before the reload command has ended", async () => {
    await host.sh(`mkdir -p /run/systemd/system/apache2.service.d
      printf '[Service]\\nExecReload=/usr/bin/tail --pid $MAINPID -f /dev/null\\nExecReload=/bin/false\\n' >/run/systemd/system/apache2.service.d/late.conf
      systemctl daemon-reload`);

    const message = /rolled-back.*apache2.service exited when it was reloaded: .*could not bind to address/;
    await host.fails(site("three", `Listen ${TAKEN_PORT}\n`), message);
    expect(await header()).toBe("Shop: one");
  });
});

describe("other services", () => {
  it("Prometheus is rolled back for a mistake that it only logs", async () => {
    const settings = (text: string) => reloaded("prometheus.service", "/etc/prometheus/prometheus.yml", text);
    await host.applies(settings("global: { scrape_interval: 41s }\n"));
    await host.fails(settings("global: { scrape_intervall: 42s }\n"), /rolled-back.*reload-refused.*scrape_intervall/);
    expect(
      await host.sh("curl -sS http://127.0.0.1:9090/metrics | grep ^prometheus_config_last_reload_successful"),
    ).toMatch(/ 1$/);
  });

  it("PostgreSQL is rolled back for access rules that it ignores, and not for a setting that waits for a restart", async () => {
    const [directory = ""] = (await host.sh("ls -d /etc/postgresql/*/main")).split("\n");
    const unit = `postgresql@${directory.split("/")[3]}-main.service`;
    await host.applies(reloaded(unit, `${directory}/conf.d/shop.conf`, "shared_buffers = 64MB\n"));
    const rule = { type: "line", path: `${directory}/pg_hba.conf`, line: "host all all ::1/128 sha", reloads: [unit] };
    const service = { type: "systemd_unit", name: unit, state: "started" };
    await host.fails([rule, service], /rolled-back.*reload-refused.*invalid authentication method/);
    const misspelled = reloaded(unit, `${directory}/conf.d/shop.conf`, "max_conections = 50\n");
    await host.fails(misspelled, /rolled-back.*reload-refused.*max_conections/);
    const invalid = reloaded(unit, `${directory}/conf.d/shop.conf`, "work_mem = 16mb\n");
    await host.fails(invalid, /rolled-back.*reload-refused.*invalid value for parameter/);
  });

  it("errors that are not about the reload, and an earlier refusal, fail nothing", async () => {
    const script = `trap 'echo "$(cat /srv/app.conf)"' HUP
while :; do echo 'GET /reload failed: error 500'; echo 'cannot connect to db'; sleep 0.2; done\n`;
    const app = (text: string) => [
      { type: "file", path: "/srv/app", content: script },
      {
        type: "file",
        path: "/etc/systemd/system/app.service",
        content: "[Service]\nExecStart=/bin/sh /srv/app\nExecReload=/bin/kill -HUP $MAINPID\n",
      },
      ...reloaded("app.service", "/srv/app.conf", text),
    ];
    await host.applies(app("first"));
    await host.fails(app("Failed to reload: no such key"), /rolled-back.*reload-refused.*no such key/);
    await host.applies(app("reloaded, 0 errors"));
  });
});
