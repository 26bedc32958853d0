// Runs the example fleet with Debian's haproxy, nginx and PostgreSQL. Results are verified with curl, psql and the
// nodes' files.

import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { isDeep, sampled } from "../../tiers.ts";
import { ExampleStack } from "./example-stack.ts";

const stack = await ExampleStack.start("stack");
const { repository } = stack;
afterAll(() => stack.stop());

const answers = async (balancer) =>
  (await stack.output(balancer, "for i in 1 2 3 4 5 6; do curl -sS http://127.0.0.1/ 2>&1; done | sort -u")).split(
    "\n",
  );
const workMem = (node) => stack.output(node, "runuser -u postgres -- psql -Atc 'show work_mem'");

async function expectWorkingStack(version = "1.0", servers = ["web-01", "web-02"]) {
  expect(await answers("core")).toEqual(servers.map((name) => `shop ${version} on ${name}`));
  expect(await answers("staging")).toEqual([`shop ${version} on staging`]);
  expect([await workMem("core"), await workMem("staging")]).toEqual(["8MB", "4MB"]);
}

async function expectApplied(files) {
  const outcomes = await stack.merge(files);
  expect(outcomes.filter((line) => !line.includes(" converged"))).toEqual([]);
  return outcomes;
}

it("one reconcile brings up the example haproxy, nginx and PostgreSQL stack on fresh nodes", async () => {
  await stack.succeed("reconcile");
  await expectWorkingStack();
  await stack.succeed("audit");
});

const MISTAKES = [
  [
    "a typo for nginx",
    "web/files/nginx.conf.j2",
    "proxy_pass",
    "proxy_pas ",
    /unknown directive "proxy_pas" in \S+shop:\d/,
  ],
  ["a typo for haproxy", "lb/files/haproxy.cfg.j2", "balance", "balanse", /unknown keyword 'balanse'/],
  ["a typo for PostgreSQL", "db/files/shop.conf.j2", "{{ work_mem }}", "8 megs", /shop.conf: work_mem = 8 megs/],
  [
    "a rule that PostgreSQL does not reload",
    "db.yaml",
    "scram-sha-256",
    "scram-sha256",
    /invalid authentication method "scram-sha256"/,
  ],
  ["a valid config that answers 502", "web/files/nginx.conf.j2", "127.0.0.1:8000", "127.0.0.1:8001", /unhealthy.* 502/],
];

it.each(sampled(MISTAKES, (_mistake, index) => index === 0))(
  "the example stack rolls back %s at the canary and names the cause",
  async (_what, file, right, wrong, cause) => {
    const path = `host-roles/${file}`;
    const outcomes = await stack.merge({ [path]: repository.read(path).replace(right, wrong) });
    try {
      expect(outcomes).toEqual([expect.stringMatching(new RegExp(` rolled-back .*${cause.source}`))]);
      await expectWorkingStack();
      for (const node of Object.keys(stack.nodes))
        expect(await stack.output(node, `grep -rlF '${wrong}' /etc/nginx /etc/haproxy /etc/postgresql`)).toBe("");
    } finally {
      await expectApplied({ [path]: repository.read(path).replace(wrong, right) });
    }
  },
);

if (isDeep) {
  it("the example stack serves the previous version after a release is reverted", async () => {
    const group = repository.read("roster/groups/web.yaml");
    for (const version of ["1.1", "1.2"]) {
      await stack.output(
        "web-01",
        `cd /tmp; sed 's/"1.0"/"${version}"/' /opt/shop/bundled/shop.py >shop.py; tar czf shop.tar.gz shop.py`,
      );
      const archive = readFileSync(`${stack.nodes["web-01"].root}/tmp/shop.tar.gz`);
      for (const node of stack.fleet.nodes) writeFileSync(`${node.root}/srv/${version}.tar.gz`, archive);
      const release = {
        version,
        url: `file:///srv/${version}.tar.gz`,
        sha256: createHash("sha256").update(archive).digest("hex"),
      };
      await expectApplied({ "roster/groups/web.yaml": `${group}vars: ${JSON.stringify({ release })}\n` });
      await expectWorkingStack(version);
    }
    await stack.succeed("revert", repository.git("rev-parse", "HEAD").trim());
    await expectApplied();
    await expectWorkingStack("1.1");
  });

  it("the example stack keeps working after its database password and API token are rotated", async () => {
    stack.setSecret("db_password", "zq-new password");
    stack.setSecret("api_token", "zq-new-token");
    expect((await expectApplied()).join()).not.toContain("staging");
    const login = (password) =>
      stack.output("core", `PGPASSWORD='${password}' psql -h 127.0.0.1 -U shop -Atc 'select 1' shop`);
    expect([await login("zq-db_password"), await login("zq-new password")]).toEqual(["", "1"]);
    expect(JSON.parse(await stack.output("web-02", "cat /etc/shop.json")).api_token).toBe("zq-new-token");
    await expectWorkingStack("1.1");
  });

  /** Sends up to 20 requests a second through the production haproxy for as long as `change` takes, and returns the failures. */
  async function lostRequests(change) {
    await stack.output("core", "rm -f /run/stop");
    // Each request has its own connection. One process sends them all, which costs far less than a curl for each.
    const loop = String.raw`perl -MIO::Socket::INET -e '$| = 1; $SIG{PIPE} = "IGNORE"; $SIG{ALRM} = sub { die "timeout" }; undef $/;
  for (1 .. 12000) {
    last if -e "/run/stop";
    my $answer = eval {
      alarm 30;
      my $socket = IO::Socket::INET->new("127.0.0.1:80") or die;
      print $socket "GET / HTTP/1.0\r\n\r\n";
      <$socket>;
    };
    alarm 0;
    print $answer =~ m{^HTTP/1.. (\d+) .*\r\n\r\n.*\n$}s ? $1 : "000", "\n";
    select undef, undef, undef, 0.05;
  }'`;
    const load = stack.nodes.core.exec(loop, { timeoutMs: 600_000 });
    await change().finally(() => stack.output("core", "touch /run/stop"));
    const statuses = (await load).stdout.trim().split("\n");
    expect(statuses.length).toBeGreaterThan(20);
    return statuses.filter((status) => status !== "200");
  }

  const onWebNodes = (command) => Promise.all(["web-01", "web-02"].map((node) => stack.output(node, command)));

  it("the example stack loses no request during a deploy with restarts", async () => {
    const path = "host-roles/web/files/shop.service";
    const slowStart = repository.read(path).replace("User=", "ExecStartPre=/bin/sleep 1\nUser=");
    const before = await onWebNodes("systemctl show -p MainPID shop");
    expect(await lostRequests(() => expectApplied({ [path]: slowStart }))).toEqual([]);
    for (const [index, process] of (await onWebNodes("systemctl show -p MainPID shop")).entries())
      expect(process).not.toBe(before[index]);
  });

  it("the example stack loses no request during a deploy that fails only in production", async () => {
    const path = "host-roles/web/files/nginx.conf.j2";
    const original = repository.read(path);
    const broken = original.replace("8000", "{{ 8000 if node.labels.env == 'staging' else 8001 }}");
    const deploy = async () =>
      expect(await stack.merge({ [path]: broken })).toEqual([expect.stringMatching(/web-0\d rolled-back .* 502/)]);
    expect(await lostRequests(deploy)).toEqual([]);
    await expectWorkingStack("1.1");
    await expectApplied({ [path]: original });
  });

  it("the example stack loses no request during a patch with reboots", async () => {
    const bootId = "cat /proc/sys/kernel/random/boot_id";
    const before = await onWebNodes(
      `apt-get -qq install demo-tool=1.2 >/dev/null; touch /run/reboot-required; ${bootId}`,
    );
    const path = "parcels/monthly-patches/parcel.yaml";
    repository.write({ [path]: repository.read(path).replace("[all]", "[web-01, web-02]") });
    await stack.succeed("parcel", "register", "monthly-patches");
    expect(await lostRequests(() => expectApplied())).toEqual([]);
    expect(await onWebNodes("demo-tool")).toEqual(["demo-tool 2:0.9~rc1", "demo-tool 2:0.9~rc1"]);
    for (const id of await onWebNodes(bootId)) expect(before).not.toContain(id);
    await expectWorkingStack("1.1");
  });

  it("the example stack loses no request during a restart of the web role", async () => {
    const invocations = () => onWebNodes("systemctl show -P InvocationID shop nginx");
    const before = (await invocations()).join();
    expect(await lostRequests(() => stack.succeed("restart", "role:web", "web-01", "web-02"))).toEqual([]);
    for (const id of (await invocations()).join(" ").split(/\s+/)) expect(before).not.toContain(id);
  });

  it("the example stack loses no request during a reboot of the web nodes", async () => {
    const bootIds = () => onWebNodes("cat /proc/sys/kernel/random/boot_id");
    const before = await bootIds();
    expect(await lostRequests(() => stack.succeed("reboot", "web-01", "web-02"))).toEqual([]);
    for (const id of await bootIds()) expect(before).not.toContain(id);
    expect((await answers("core")).map((line) => line.split(" ").at(-1))).toEqual(["web-01", "web-02"]);
    await stack.succeed("board");
  });

  it("the example stack adds a new web node to haproxy after it is healthy", async () => {
    stack.writeNode("web-03", "web-01");
    await stack.succeed("node", "facts", "web-03", "--write");
    // Files that rollcall did not write, such as Debian's /etc/motd, are saved before their first change.
    const outcomes = (await expectApplied()).map((line) =>
      line.replace(/ before overwriting, saved the existing \S+ \(not written by rollcall\) as \S+$/, ""),
    );
    expect(outcomes).toEqual(
      ["host web-03", "db core", "web web-03", "lb core"].map((visit) => `role:${visit} converged`),
    );
    await expectWorkingStack("1.1", ["web-01", "web-02", "web-03"]);
  });

  describe("a drain.in that fails in production, without max_unavailable", () => {
    const path = "host-roles/web.yaml";
    const role = (command) =>
      repository
        .read(path)
        .replace(", max_unavailable: 1", "")
        .replace(/^ {2}in: .*/m, () => `  in: ${command}`);
    const [RIGHT, WRONG] = [
      'lbctl enable "$NODE"',
      'if [ "$NODE" = staging ]; then lbctl enable staging; else lbctl enabel "$NODE"; fi',
    ];
    const PRODUCTION = ["web-01", "web-02", "web-03"];
    const outOfService = async () =>
      (await stack.output("core", "echo 'show stat' | socat stdio /run/haproxy/admin.sock")).match(
        /^web,[^,]+(?=,.*,MAINT,)/gm,
      ) ?? [];

    async function change() {
      const service = "host-roles/web/files/shop.service";
      repository.write({ [service]: `${repository.read(service)}# changed\n` });
      repository.commit();
      return stack.rollcall("reconcile");
    }

    async function round() {
      const steps = {
        apply: "touch /run/round",
        verify: 'test "$(stat -c %Y /run/round)" -ge "$ROUND_START"',
        rollback: "rm -f /run/round",
      };
      const manifest = { id: "touch", title: "Touch", targets: PRODUCTION, repeat: "manual", ...steps };
      repository.write({ "parcels/touch/parcel.yaml": JSON.stringify(manifest) });
      await stack.succeed("parcel", "register", "touch");
      await expectApplied();
      await stack.succeed("rollout", "start", "parcel:touch");
      return stack.rollcall("reconcile");
    }

    it.each([
      ["change", change],
      ["round", round],
      ["restart", () => stack.rollcall("restart", "role:web", ...PRODUCTION)],
      ["reboot", () => stack.rollcall("reboot", ...PRODUCTION)],
    ])("costs a %s one node and no request, and its correction puts that node back", async (_purpose, start) => {
      await expectApplied({ [path]: role(WRONG) });
      const story = async () => {
        const results = [await start()];
        for (const command of ["reconcile", "board", "audit"]) results.push(await stack.rollcall(command));
        for (const { code, stdout } of results) expect([code, stdout]).toEqual([1, expect.stringMatching(/drain\.in/)]);
        expect(await outOfService()).toHaveLength(1);
        await expectApplied({ [path]: role(RIGHT) });
      };
      expect(await lostRequests(story)).toEqual([]);
      expect(await outOfService()).toEqual([]);
      await stack.succeed("board");
    });
  });
}

it("after a node has left, a rollback of the example stack serves the earlier release, as its dry run listed", async () => {
  const path = "host-roles/web/files/nginx.conf.j2";
  await stack.succeed("node", "remove", "web-02");
  await expectApplied();
  const before = [await answers("core"), await answers("staging")];
  await expectApplied({ [path]: repository.read(path).replace("proxy_pass", 'return 200 "wrong\\n"; proxy_pass') });
  expect(await answers("core")).toEqual(["wrong"]);
  const rollBack = async (...words) => {
    const { code, stdout } = await stack.rollcall("rollback", "role:web", "--json", ...words);
    expect(code, stdout).toBe(0);
    return JSON.parse(stdout).units[0].nodes.map(({ node, changes }) => [node, changes]);
  };
  const listed = await rollBack("--dry-run");
  expect(listed).toContainEqual([
    "web-01",
    ["write file:/etc/nginx/sites-available/shop", "reload systemd_unit:nginx.service"],
  ]);
  expect(await answers("core")).toEqual(["wrong"]);
  expect(await rollBack("--reason", "wrong page")).toEqual(listed);
  expect([await answers("core"), await answers("staging")]).toEqual(before);
});

it("the example stack's secrets appear in no output or git object", () => {
  expect((stack.printed + repository.git("cat-file", "--batch-all-objects", "--batch")).match(/.*zq-.*/g)).toBeNull();
});
