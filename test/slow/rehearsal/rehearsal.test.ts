import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, symlinkSync } from "node:fs";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { isDeep } from "../../tiers.ts";
import { asPattern, asShell, END_OF_BLOCK, tutorialBlocks } from "../docs/tutorial-blocks.ts";
import { download, EXAMPLE_CHANGES } from "./example-changes.ts";
import { RehearsalHost, type RehearsedRepository } from "./rehearsal-host.ts";

const PHASES = ["base", "change", "health", "reboot", "rollback", "scratch"];
const HOST_ROLE = "host-roles/host.yaml";

let host: RehearsalHost;
beforeAll(async () => {
  host = new RehearsalHost();
  await host.start();
});
afterAll(() => host.stop());
afterEach(async () => {
  host.resolveNames();
  expect(await host.contactsWithNodes()).toEqual({ packets: 0, connections: "" });
});

if (isDeep) {
  describe("changes of the example fleet", () => {
    let fleet: RehearsedRepository;
    beforeAll(() => {
      fleet = host.newFleet("--example");
      // Its image is in a public registry.
      fleet.remove("roster/nodes/status.yaml");
      fleet.append("roster/fleet.yaml", "rollout: { health_timeout: 20s }");
      fleet.commit();
    });
    afterEach(() => fleet.discardEdits());

    for (const { name, edit, fails, says, options } of EXAMPLE_CHANGES)
      it(`${name} ${fails === undefined ? "passes" : `fails in the phase ${fails}`}`, async () => {
        edit(fleet);
        const { code, summary, problems, report, printed } = await fleet.rehearse(options);
        const passed = PHASES.slice(0, PHASES.indexOf(fails ?? "scratch")).map((phase) => `${phase} passed`);
        expect(summary, printed).toEqual(fails === undefined ? passed : [...passed, `${fails} failed`]);
        expect(code).toBe(fails === undefined ? 0 : 1);
        expect(problems).toContain(says ?? "");
        expect(report.machines).toEqual(["core", "staging", "web-01"]);
        expect(await host.containers()).toEqual([]);
      }, 1_800_000);
  });
}

/** A committed fleet of two equal nodes, of which only the first is booted. */
function smallFleet(...resources) {
  const fleet = host.newFleet();
  for (const [name, address] of Object.entries({ one: "203.0.113.11", two: "203.0.113.12" }))
    fleet.write(`roster/nodes/${name}.yaml`, `name: ${name}\nclass: web\naddress: ${address}\n`);
  for (const resource of resources) fleet.append(HOST_ROLE, resource);
  fleet.commit();
  onTestFinished(async () => {
    for (const name of await host.containers()) await host.run("docker", "rm", "--force", name);
  });
  return fleet;
}

const KEEP = ["--keep", "--from-scratch"];
const shell = (fleet, node, script) => fleet.rollcall(["rehearse", "shell", node, "--", "sh", "-c", script]);

describe("isolation", () => {
  it("gives the machines no real secret or key, and no way to a node", async () => {
    const fleet = smallFleet();
    const [ageKey, sshKey] = ["age", "ssh"].map((name) => `${fleet.directory}.${name}`);
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", sshKey]);
    const variables = {
      ROLLCALL_AGE_KEY_FILE: ageKey,
      ROLLCALL_SSH_KEY_FILE: sshKey,
      API_TOKEN: "real-token-4471",
      https_proxy: "http://user:real-proxy-9913@198.51.100.9:3128",
    };
    await fleet.rollcall(["secret", "keygen", "--output", ageKey]);
    expect((await fleet.rollcall(["secret", "set", "password"], variables, "real-password-8820")).code).toBe(0);
    fleet.append(
      "roster/fleet.yaml",
      'secrets: { env: [API_TOKEN] }\nrehearsal: { max_machines: 1, controller_address: 192.0.2.5, hosts: ["203.0.113.12", two.test] }',
    );
    fleet.append(
      HOST_ROLE,
      `  - { type: file, path: /etc/password, content: { secret_ref: "age:password" } }
  - { type: file, path: /etc/token, content: { secret_ref: "env:API_TOKEN" } }
  - type: command
    id: probe
    creates: /etc/probed
    run: |
      for to in 203.0.113.12 203.0.113.12:8080 203.0.113.10:5432 two.test; do curl -sm 1 "http://$to/" || true; done
      bash -c 'echo hello >/dev/udp/203.0.113.12/53' || true
      curl -fsS http://mirror.test/tool >/etc/probed`,
    );
    host.resolveNames({ "two.test": "203.0.113.12" });
    const { code, printed } = await fleet.rehearse(KEEP, variables);
    expect(code, printed).toBe(0);

    const files = await shell(fleet, "one", "cat /etc/probed /etc/password; echo; cat /etc/token");
    expect(files.stdout).toMatch(/^tool\n[A-Za-z0-9]{32}\n[A-Za-z0-9]{32}$/);
    expect((await shell(fleet, "one", "journalctl -u ssh")).stdout).toContain("for deploy from 192.0.2.5");
    const keys = [
      readFileSync(sshKey, "utf8").split("\n")[3],
      /AGE-SECRET-KEY-\w+/.exec(readFileSync(ageKey, "utf8"))[0],
    ];
    const real = ["real-token-4471", "real-proxy-9913", "real-password-8820", ...keys];
    const contents = await shell(
      fleet,
      "one",
      "cat /proc/*/environ; grep -rIh '' /etc /run /tmp /root /home /var/lib/rollcall",
    );
    const settings = await host.run("docker", "inspect", ...(await host.containers()));
    expect(contents.stdout).toContain(files.stdout.split("\n")[1]);
    expect(real.filter((value) => `${contents.stdout}${settings}`.includes(value))).toEqual([]);
    expect(JSON.parse(settings).map(({ HostConfig, Mounts }) => [HostConfig.Privileged, Mounts])).toEqual([
      [false, []],
      [false, []],
    ]);
  });

  it("refuses to run under Docker without --trust, and creates no container", async () => {
    const { code, stdout } = await smallFleet().rollcall(["rehearse"]);
    expect([code, stdout]).toEqual([2, expect.stringContaining("rehearsal-untrusted")]);
    expect(await host.containers()).toEqual([]);
  });
});

if (isDeep) {
  describe("results that are not the change's fault", () => {
    it("is inconclusive if the base cannot come up", async () => {
      const fleet = smallFleet('  - { type: file, path: /etc/missing/file, content: "x" }');
      fleet.append(HOST_ROLE, '  - { type: file, path: /etc/fine, content: "x" }');
      const { code, summary, problems } = await fleet.rehearse();
      expect([code, summary]).toEqual([4, ["base inconclusive"]]);
      expect(problems).toContain("/etc/missing");
    });

    it("is inconclusive after the reboot if the base does not survive one either, also behind a jump host", async () => {
      const fleet = smallFleet("  - { type: directory, path: /run/lost }");
      fleet.append("roster/nodes/two.yaml", "jump: one\nport: 2222\nuser: ops");
      fleet.append("roster/fleet.yaml", "rollout: { health_timeout: 1s }");
      fleet.commit();
      const { summary, report, printed } = await fleet.rehearse(["--node", "two"]);
      expect(summary, printed).toEqual(["base passed", "change passed", "health passed", "reboot inconclusive"]);
      expect(report.phases.at(-1).problems.map(({ node }) => node)).toEqual(["one", "two", null]);
    });

    it("is inconclusive in a GitHub job if the change names an image that would have to be pulled", async () => {
      const fleet = smallFleet();
      fleet.append("roster/fleet.yaml", 'rehearsal: { image: "203.0.113.10:8080/base" }');
      const base = fleet.git("rev-parse", "HEAD").trim();
      fleet.git("switch", "--quiet", "--create", "topic");
      fleet.commit();
      const side = (sha, ref) => ({ sha, ref, repo: { full_name: "acme/fleet" } });
      const head = side(fleet.git("rev-parse", "HEAD").trim(), "topic");
      const pull_request = { number: 7, state: "open", head, base: side(base, "main") };
      fleet.write(".git/event.json", JSON.stringify({ action: "opened", number: 7, pull_request }));
      const { code, stdout, stderr } = await fleet.rollcall(["ci", "rehearse", "--output", `${fleet.directory}/.git`], {
        GITHUB_ACTIONS: "true",
        RUNNER_ENVIRONMENT: "github-hosted",
        GITHUB_EVENT_NAME: "pull_request",
        GITHUB_EVENT_PATH: `${fleet.directory}/.git/event.json`,
      });
      expect(code, stdout + stderr).toBe(0);
      expect(JSON.parse(fleet.read(".git/rehearsal.json"))).toMatchObject({
        phases: [{ phase: "base", result: "inconclusive" }],
        lines: expect.arrayContaining([expect.stringContaining("merge rehearsal.image first")]),
      });
    });

    it("is inconclusive if a mirror is down or a host is not allowed, and passes once they can be reached", async () => {
      const fleet = smallFleet();
      const attempt = async (resource, names, options = ["--keep"]) => {
        fleet.discardEdits();
        fleet.append(HOST_ROLE, resource);
        host.resolveNames(names);
        const { code, problems } = await fleet.rehearse(options);
        return `${code} ${problems}`;
      };
      const socat = "  - { type: package, name: socat }";
      expect(await attempt(socat, { "mirror.test": "198.51.100.8" }, KEEP)).toMatch(
        /^4 .*mirror.test cannot be reached/s,
      );
      expect(await attempt(download("tool", "http://releases.test/moved"), {})).toMatch(/^4 .*elsewhere.test is not/s);
      const internal = { "releases.test": "10.9.9.7" };
      fleet.append("roster/fleet.yaml", "rehearsal: { hosts: [releases.test] }");
      fleet.git("switch", "--quiet", "--create", "topic");
      fleet.git("commit", "--quiet", "--message=List the host", "roster/fleet.yaml");
      expect(await attempt(download("tool"), internal)).toMatch(/^4 .*releases.test has a private address/s);
      fleet.git("branch", "--force", "main");
      expect(await attempt(`${download("tool")}\n${socat}`, internal)).toBe("0 ");
    });
  });

  describe("kept machines", () => {
    it("get only the new edits, a rotated dummy and repairs, and come back after their own reboot", async () => {
      const fleet = smallFleet(
        '  - { type: file, path: /etc/password, content: { secret_ref: "age:password" } }',
        "  - { type: sysctl, name: vm.swappiness, value: 7 }",
        '  - { type: file, path: /etc/skipped, content: "x", when: rehearsal is not defined }',
        // The name of a node that is not booted resolves. Spelling it out would boot that node.
        "  - { type: command, id: resolve, run: getent hosts $(echo owt | rev) && touch /etc/resolved, creates: /etc/resolved }",
      );
      const swappiness = readFileSync("/proc/sys/vm/swappiness", "utf8");
      const first = await fleet.rehearse(KEEP);
      expect(first.report, first.printed).toMatchObject({
        ok: true,
        kept: true,
        machines: ["one"],
        alike: 1,
        notes: ["The roles skip file:/etc/skipped in a rehearsal."],
      });
      const dummy = (await shell(fleet, "one", "cat /etc/password; rm /etc/rollcall-managed")).stdout;

      await fleet.rollcall(["secret", "keygen", "--output", `${fleet.directory}.age`]);
      await fleet.rollcall(
        ["secret", "set", "password"],
        { ROLLCALL_AGE_KEY_FILE: `${fleet.directory}.age` },
        "rotated-1",
      );
      fleet.append(
        HOST_ROLE,
        "  - { type: command, id: ask, run: touch /etc/asked /run/reboot-required, creates: /etc/asked }",
      );
      fleet.replace(HOST_ROLE, "resources:", "reboot: if-needed\nresources:");
      const second = await fleet.rehearse(["--keep"]);
      expect(second.code, second.printed).toBe(0);
      expect(second.progress).not.toContain("sysctl:");
      const script =
        "ls /etc/asked /etc/rollcall-managed /etc/skipped /run/reboot-required; cat /proc/sys/vm/swappiness";
      expect((await shell(fleet, "one", script)).stdout).toBe("/etc/asked\n/etc/rollcall-managed\n7\n");
      expect((await shell(fleet, "one", "cat /etc/password")).stdout).not.toBe(dummy);
      expect(readFileSync("/proc/sys/vm/swappiness", "utf8")).toBe(swappiness);
      const switchName = (await host.containers()).find((name) => name.endsWith("-switch"));
      expect(await host.run("docker", "exec", switchName, "cat", "/etc/resolv.conf")).toBe("");
      expect((await shell(fleet, "one", "exit 7")).code).toBe(7);
      expect(await shell(fleet, "two", "true")).toMatchObject({
        code: 64,
        stdout: expect.stringContaining("--node two"),
      });
    });
  });

  it("a machine installs Docker, builds an image, creates a network and reloads a stack", async () => {
    const packages = ["docker.io", "docker-cli", "docker-compose", "curl"];
    onTestFinished(await host.serveStacks(packages));
    const fleet = smallFleet();
    fleet.append("roster/fleet.yaml", "rehearsal: { image: debian:13 }");
    fleet.commit();
    fleet.append(
      HOST_ROLE,
      `  - { type: directory, path: /etc/docker }
  - { type: file, path: /etc/docker/daemon.json, content: '{"insecure-registries": ["registry.test:5000"]}' }
  - { type: package, names: [${packages}] }
  - type: compose
    name: shop
    source: shop
    env: { GREETING: hello }
    build: [built]
    ensure_networks: { web: {} }
    reload_with: { built: { validate: test -s /conf/word, run: cp /conf/word /loaded } }
health: [{ http_ok: "http://127.0.0.1/" }]`,
    );
    fleet.write(
      "host-roles/host/files/shop/compose.yaml",
      `services:
  app: { image: registry.test:5000/app:1, restart: always, ports: ["80:8000"], environment: [GREETING] }
  built: { build: image, restart: always, networks: [web], volumes: ["./conf:/conf:ro"] }
networks: { web: { external: true } }`,
    );
    fleet.write(
      "host-roles/host/files/shop/image/Dockerfile",
      "FROM registry.test:5000/app:1\nRUN echo built >/made\n",
    );
    fleet.write("host-roles/host/files/shop/conf/word", "first\n");
    fleet.commit();
    fleet.write("host-roles/host/files/shop/conf/word", "second\n");
    const { code, printed } = await fleet.rehearse(["--keep"]);
    expect(code, printed).toBe(0);
    expect(printed).not.toContain("The machines skip");
    expect((await shell(fleet, "one", "docker exec shop-built-1 cat /made /loaded")).stdout).toBe("built\nsecond\n");
    expect((await shell(fleet, "one", "curl -s 127.0.0.1")).stdout).toContain("version=1 greeting=hello");
  });

  if (isDeep)
    it("a release whose data goes back is saved in the machine, and starts closed", async () => {
      const packages = ["docker.io", "docker-cli", "docker-compose", "restic"];
      onTestFinished(await host.serveStacks(packages));
      const fleet = smallFleet(
        "  - { type: directory, path: /etc/docker }",
        `  - { type: file, path: /etc/docker/daemon.json, content: '{"insecure-registries": ["registry.test:5000"]}' }`,
        `  - { type: package, names: [${packages}] }`,
        '  - { type: backup, repository: "sftp:vault.example.org:backups", password: { secret_ref: "env:KEY" } }',
      );
      fleet.append("roster/fleet.yaml", "rehearsal: { image: debian:13 }\nsecrets: { env: [KEY] }");
      fleet.append("roster/nodes/one.yaml", "roles: [shop]");
      fleet.write(
        "host-roles/shop.yaml",
        "role: shop\ndescription: A shop.\nresources: [{ type: compose, name: shop, source: shop, jobs: [migrate], rollback_data: true }]\n",
      );
      const stack = (schema) => `services:
  migrate: { image: registry.test:5000/app:1, command: [sh, -c, "echo ${schema} >>/data/schema"], volumes: ["data:/data"] }
  app: { image: registry.test:5000/app:1, restart: always, volumes: ["data:/data"], healthcheck: { test: "true", interval: 1s } }
volumes: { data: {} }`;
      fleet.write("host-roles/shop/files/shop/compose.yaml", stack("first"));
      fleet.commit();
      fleet.write("host-roles/shop/files/shop/compose.yaml", stack("second"));
      const { code, printed } = await fleet.rehearse(["--keep"]);
      expect(code, printed).toBe(0);
      const saved =
        "sh /var/lib/rollcall/backup/backup restic dump latest /var/lib/docker/volumes/shop_data/_data/schema";
      const { stdout } = await shell(fleet, "one", `${saved}; docker exec shop-app-1 cat /data/schema`);
      expect(stdout).toBe("first\nfirst\nsecond\n");
    });

  describe("cleaning up", () => {
    /** Starts a rehearsal whose change never ends, and returns its process once the change runs. */
    async function startEndlessRehearsal(fleet, options) {
      fleet.append(HOST_ROLE, "  - { type: command, id: endless, run: sleep 900, creates: /etc/never }");
      const child = spawn("env", fleet.command(["rehearse", "--trust", ...options]), { detached: true });
      let progress = "";
      await new Promise((resolve, reject) => {
        child.stderr.on("data", (text) => {
          progress += text;
          if (progress.includes("change: applying")) resolve();
        });
        child.on("close", () => reject(new Error(progress)));
      });
      expect((await host.containers()).filter((name) => name.includes("-node-one"))).not.toEqual([]);
      return child;
    }

    it("leaves no container after Ctrl-C, even with --keep", async () => {
      const child = await startEndlessRehearsal(smallFleet(), KEEP);
      process.kill(-child.pid, "SIGINT");
      expect(await once(child, "close")).toEqual([null, "SIGINT"]);
      expect(await host.containers()).toEqual([]);
    });

    it("removes the containers of a killed call at the next one, but not those of a running call or of others", async () => {
      const [fleet, other] = [smallFleet(), smallFleet()];
      const child = await startEndlessRehearsal(fleet, KEEP);
      const own = await host.containers();
      const foreign = own.find((name) => name.endsWith("-switch")).replace(/switch$/, "foreign");
      await host.run("docker", "create", "--network=none", `--name=${foreign}`, "debian:12", "true");

      expect((await fleet.rehearse(["--keep"])).report.error.code).toBe("rehearsal-running");
      await other.rollcall(["rehearse"]);
      expect((await host.containers()).sort()).toEqual([...own, foreign].sort());
      child.kill("SIGKILL");
      await once(child, "exit");
      await other.rollcall(["rehearse"]);
      expect(await host.containers()).toEqual([foreign]);
    });
  });

  it("the tutorial can be followed in containers, and its last command removes everything", async () => {
    const home = mkdtempSync(`${host.directory}/reader-`);
    symlinkSync(MAIN, `${home}/rollcall`);
    const bases = await host.run("docker", "images", "--filter=reference=debian", "--format={{.Repository}}:{{.Tag}}");
    const blocks = tutorialBlocks().inContainers;
    const script = [
      `exec 2>&1; cd '${home}'; export PATH=$PWD:$PATH`,
      ...blocks.map((block) => `${asShell(block)}\necho '${END_OF_BLOCK}'`),
    ];
    const { code, stdout } = await runProcess("env", host.command(["bash", "-ec", script.join("\n")]), {
      timeoutMs: 550_000,
    });
    expect(code, stdout).toBe(0);
    expect(stdout.split(END_OF_BLOCK).at(-3)).toMatch(asPattern(blocks.at(-1).text));
    expect(await host.containers()).toEqual([]);
    expect(await host.run("docker", "images", "--format={{.Repository}}:{{.Tag}}")).toBe(bases);
  });
}
