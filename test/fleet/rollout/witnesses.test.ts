import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";

/** It answers a request only if Redis does, and listens only if it has a port. */
const APP = `use IO::Socket::INET;
sleep($ENV{DELAY} // 0);
sleep unless $ENV{PORT};
my $server = IO::Socket::INET->new(LocalPort => $ENV{PORT}, Listen => 20, ReuseAddr => 1) or die;
while (my $client = $server->accept) {
  while (<$client>) { last if /^\\r?$/ }
  my $db = IO::Socket::INET->new(PeerAddr => $ENV{DB}, Timeout => 1);
  print $db "AUTH $ENV{PW}\\r\\n" if $db;
  my $status = $db && <$db> =~ /^\\+OK/ ? "200 OK" : "503 Down";
  print $client "HTTP/1.0 $status\\r\\n\\r\\n";
}
`;

const PW = { secret_ref: "env:PW" };
const GOOD = {
  bind: "0.0.0.0",
  dbPort: 7000,
  port: 8080,
  backend: 8080,
  blocks: "",
  delay: 0,
  memory: 1,
  hasChecks: true,
};
const ROLES = { n1: "db, firewall", n2: "web", n3: "web", n4: "lb" };

let fleet: ParcelFleet;
let addresses: string[];

const file = (path: string, content: string) => ({ type: "file", path, content, template: false });

function service(name: string, command: string, vars: object): object[] {
  const path = `/etc/systemd/system/${name}.service`;
  const unit = `[Service]\nEnvironmentFile=/etc/${name}.env\nExecStart=${command}\n[Install]\nWantedBy=multi-user.target\n`;
  return [
    { type: "env", path: `/etc/${name}.env`, vars, restarts: [`${name}.service`] },
    file(path, unit),
    { type: "systemd_unit", name: `${name}.service`, state: "started", enabled: true, unit_file: path },
  ];
}

function merge(changes: Partial<typeof GOOD> = {}): void {
  const { bind, dbPort, port, backend, blocks, delay, memory, hasChecks } = { ...GOOD, ...changes };
  const [db, ...web] = addresses.slice(0, 3);
  const redis = `/bin/sh -c 'printenv PW | sed "s/^/requirepass /" >/run/db.conf && exec /usr/bin/redis-server /run/db.conf --bind \${BIND} --port \${PORT} --maxmemory \${MEMORY} --dir /tmp'`;
  const servers = web.map((address) => `server ${address}:${backend} max_fails=0;`).join(" ");
  const rule = blocks === "" ? "" : `ip saddr ${blocks} tcp dport ${dbPort} reject`;
  const checks = (url: string) => (hasChecks ? [{ http_ok: url }] : []);

  const roles = {
    db: { resources: service("db", redis, { BIND: bind, PORT: String(dbPort), PW, MEMORY: `${memory}0mb` }) },
    firewall: {
      resources: [
        file(
          "/etc/nftables.conf",
          `flush ruleset\ntable inet site {\nchain input {\ntype filter hook input priority 0;\n${rule}\n}\n}\n`,
        ),
        {
          type: "systemd_unit",
          name: "nftables.service",
          state: "started",
          enabled: true,
          reload_on: ["file:/etc/nftables.conf"],
        },
      ],
    },
    web: {
      rollout: { after: ["role:db"] },
      health: checks(`http://127.0.0.1:${port}/`),
      resources: [
        file("/srv/app.pl", APP),
        ...service("app", "/usr/bin/perl /srv/app.pl", {
          PORT: String(port),
          DB: `${db}:${dbPort}`,
          PW,
          DELAY: String(delay),
        }),
      ],
    },
    lb: {
      health: checks("http://127.0.0.1:8000/"),
      resources: [
        file(
          "/etc/nginx/conf.d/site.conf",
          `upstream web { ${servers} }\nserver { listen 8000; location / { proxy_pass http://web; proxy_next_upstream error http_503; } }\n`,
        ),
        {
          type: "systemd_unit",
          name: "nginx.service",
          state: "started",
          enabled: true,
          reload_on: ["file:/etc/nginx/conf.d/site.conf"],
        },
      ],
    },
  };
  fleet.repository.write(
    Object.fromEntries(Object.entries(roles).map(([name, role]) => [`host-roles/${name}.yaml`, JSON.stringify(role)])),
  );
  fleet.repository.write({ "README.md": String(Math.random()) });
  fleet.repository.commit();
}

async function release(changes: Partial<typeof GOOD> = {}) {
  merge(changes);
  return fleet.run("reconcile");
}

async function releaseWell(changes: Partial<typeof GOOD> = {}): Promise<string> {
  const { code, text } = await release(changes);
  expect(code, text).toBe(0);
  return text;
}

/** Asks the site, and each web node, from the balancer's machine. */
async function statuses(port = 8080): Promise<string> {
  const urls = ["127.0.0.1:8000", ...addresses.slice(1, 3).map((address) => `${address}:${port}`)];
  const { stdout } = await fleet.nodes[3].exec(
    urls.map((url) => `curl -s -m 5 -o /dev/null -w '%{http_code} ' ${url}`).join("; "),
  );
  return stdout.trim();
}

/** Returns the statuses that a constant probe of the site has seen since the last call, without repetitions. */
async function probed(): Promise<string> {
  const { stdout } = await fleet.nodes[3].exec("sleep 2; uniq /run/probe.log; : >/run/probe.log");
  return stdout.trim().replace(/\s+/g, " ");
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("witnesses", 4, ["redis-server", "nginx", "nftables", "curl"]);
  addresses = (await fleet.everywhere("hostname -I")).map((text) => text.trim().split(" ")[0]);
  fleet.environment.PW = "the-first-password";
  fleet.repository.write({
    "roster/fleet.yaml": JSON.stringify({
      version: 3,
      generation: 1,
      defaults: { user: "ops" },
      secrets: { env: ["PW"] },
      rollout: { health_wait: "500ms", health_timeout: "12s" },
    }),
    ...Object.fromEntries(
      Object.entries(ROLES).map(([name, roles]) => {
        const path = `roster/nodes/${name}.yaml`;
        return [path, fleet.repository.read(path).replace("roles: []", `roles: [${roles}]`)];
      }),
    ),
  });

  await releaseWell({ hasChecks: false });
  await releaseWell();
  const probe = `while :; do curl -s -m 3 -o /dev/null -w '%{http_code}\\n' 127.0.0.1:8000 >>/run/probe.log; sleep 0.5; done`;
  await fleet.nodes[3].exec("cat >/run/probe.sh && systemd-run -q sh /run/probe.sh", { stdin: probe });
}, 3_600_000);
afterAll(() => fleet?.stop());

describe("a change that breaks another node fails and is rolled back", () => {
  it.each([
    {
      fault: "a wrong bind address",
      change: () => ({ bind: "127.0.0.1" }),
      broken: "role:web on n2, n3",
      probe: /50\d 200$/,
    },
    {
      fault: "a firewall that cuts off one client",
      change: () => ({ blocks: addresses[2] }),
      broken: "role:web on n3,",
      probe: /^200$/,
    },
    { fault: "a forgotten balancer", change: () => ({ port: 8090 }), broken: "role:lb on n4", probe: /502 200$/ },
  ])("$fault", async ({ change, broken, probe }) => {
    await probed();
    const { code, text } = await release(change());
    expect([code, await statuses()], text).toEqual([1, "200 200 200"]);
    expect(text).toContain("was rolled back: it broke health:");
    expect(text).toContain(broken);
    expect(await probed()).toMatch(probe);
    await releaseWell();
  });
});

describe("a good change passes", () => {
  it("a restart of the database", async () => {
    await releaseWell({ memory: 2 });
    await releaseWell();
  });

  it("a port that one commit moves in both roles", async () => {
    expect(await releaseWell({ dbPort: 7001 })).toMatch(/failed for about \d+s, until the change of role:web/);
    expect(await statuses()).toBe("200 200 200");
    await releaseWell();
  });

  it("a rotation", async () => {
    fleet.environment.PW = "the-second-password";
    await fleet.run("audit");
    const { code, text } = await fleet.run("reconcile");
    expect([code, await statuses()], text).toEqual([0, "200 200 200"]);
  });

  it("a reboot of the database", async () => {
    const { code, text } = await fleet.run("reboot", "n1", "--reason", "kernel");
    expect([code, await statuses()], text).toEqual([0, "200 200 200"]);
  });
});

describe("without health checks", () => {
  beforeAll(() => releaseWell({ hasChecks: false }), 600_000);

  it("a service that listens on nothing fails at its canary, and is rolled back", async () => {
    const { code, text } = await release({ hasChecks: false, port: 0 });
    expect([code, await statuses()], text).toEqual([1, "200 200 200"]);
    expect(text).toContain("app.service listens on nothing, and had 8080/tcp");
    expect(text).toContain('rollcall rollout start role:web --reason "…"');
  });

  it("an operator can accept that", async () => {
    await fleet.run("rollout", "start", "role:web", "--reason", "it is a worker now");
    const { code, text } = await fleet.run("reconcile");
    expect([code, await statuses()], text).toEqual([0, "502 000 000"]);
    await releaseWell({ hasChecks: false });
  });

  it("a service that starts slowly gets its time, and a moved port is named", async () => {
    const text = await releaseWell({ hasChecks: false, delay: 8, port: 8090, backend: 8090 });
    expect(text).toContain("app.service no longer listens on 8080/tcp, but on 8090/tcp");
    expect(await statuses(8090)).toBe("200 200 200");
  });
});
