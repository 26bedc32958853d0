import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { MAIN } from "../../fleet/command-line.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { buildLayers } from "../compose/support/registry.ts";

const beside = (file) => fileURLToPath(new URL(file, import.meta.url));
const ENGINE = beside("engine.sh");
const EXAMPLE_PACKAGES = ["haproxy", "socat", "nginx", "postgresql", "python3", "python3-psycopg2", "tmux"];

/** Counts every packet to an address of the example's nodes, whatever its protocol and port. */
const COUNTER = `table inet test { chain out { type filter hook output priority 0; ip daddr 203.0.113.0/24 counter; }; }`;

const SERVERS = { "mirror.test": "198.51.100.7", "releases.test": "198.51.100.7" };

async function succeed(file, words) {
  const { code, stdout, stderr } = await runProcess(file, words, { timeoutMs: 1_200_000 });
  if (code !== 0) throw new Error(`${file} ${words.join(" ")}: ${stdout}${stderr}`);
  return stdout.trim();
}

/** A machine on which `rollcall rehearse` runs: a private Docker engine and a package mirror, without a route out. */
export class RehearsalHost {
  directory = mkdtempSync("/var/tmp/rollcall-engine-");
  #servers;

  async start() {
    const layers = await succeed("bash", [beside("../../fleet/node/image.sh")]);
    const [, base] = /^lower=.*:(.+)$/m.exec(layers);
    const [packages] = await Promise.all([
      succeed("bash", [beside("../debian-packages.sh"), base, ...EXAMPLE_PACKAGES]),
      succeed("bash", [ENGINE, this.directory, "start", base]),
    ]);
    this.resolveNames();
    writeFileSync(`${this.directory}/connections`, "");
    const servers = [process.execPath, beside("outside-servers.mjs"), packages, `${this.directory}/connections`];
    this.#servers = spawn("bash", [ENGINE, this.directory, "run", ...servers], { stdio: ["pipe", "pipe", "inherit"] });
    await once(this.#servers.stdout, "data");
    await this.run("nft", COUNTER);
  }

  async stop() {
    this.#servers?.stdin.end();
    await succeed("bash", [ENGINE, this.directory, "stop"]);
  }

  /**
   * Adds the image debian:13, and points mirror.test at its packages and registry.test:5000 at a registry with app:1.
   * Returns a function that ends those servers.
   */
  async serveStacks(packageNames) {
    const layers = await succeed("env", ["ROLLCALL_FLEET_SUITE=trixie", "bash", beside("../../fleet/node/image.sh")]);
    const [, base] = /^lower=.*:(.+)$/m.exec(layers);
    const [packages, imageLayers] = await Promise.all([
      succeed("bash", [beside("../debian-packages.sh"), base, ...packageNames]),
      buildLayers(),
      succeed("bash", [ENGINE, this.directory, "import", base, "debian:13"]),
    ]);
    const address = "198.51.100.8";
    const words = [process.execPath, beside("stack-servers.mjs"), address, packages, imageLayers];
    const servers = spawn("bash", [ENGINE, this.directory, "run", ...words], { stdio: ["pipe", "pipe", "inherit"] });
    await once(servers.stdout, "data");
    this.resolveNames({ "mirror.test": address, "registry.test": address });
    return () => void servers.stdin.end();
  }

  /** Sets what names resolve to on the host, in addition to the usual servers. */
  resolveNames(more = {}) {
    const lines = Object.entries({ localhost: "127.0.0.1", ...SERVERS, ...more }).map(
      ([name, ip]) => `${ip} ${name}\n`,
    );
    writeFileSync(`${this.directory}/hosts`, lines.join(""));
  }

  /** The words that run a command on the host, without any variable of the test's own environment. */
  command(words, variables = {}) {
    const own = { HOME: this.directory, NO_COLOR: "1", GIT_CONFIG_SYSTEM: process.env.GIT_CONFIG_SYSTEM, ...variables };
    const assignments = Object.entries(own).map(([name, value]) => `${name}=${value}`);
    return ["-i", `PATH=${process.env.PATH}`, "bash", ENGINE, this.directory, "run", "env", ...assignments, ...words];
  }

  run(...words) {
    return succeed("env", this.command(words));
  }

  async containers() {
    return (await this.run("docker", "ps", "--all", "--format={{.Names}}")).split("\n").filter(Boolean);
  }

  /** What has reached the addresses of the example's nodes outside the containers. */
  async contactsWithNodes() {
    const [, packets] = /packets (\d+)/.exec(await this.run("nft", "list", "table", "inet", "test"));
    return { packets: Number(packets), connections: readFileSync(`${this.directory}/connections`, "utf8") };
  }

  /** Creates a fleet repository with `rollcall init`. Nothing is committed yet. */
  newFleet(...options) {
    const fleet = new RehearsedRepository(this, mkdtempSync(`${this.directory}/fleet-`));
    fleet.git("init", "--quiet", "--initial-branch=main");
    execFileSync(process.execPath, [MAIN, "init", ...options], { cwd: fleet.directory });
    return fleet;
  }
}

export class RehearsedRepository {
  constructor(host, directory) {
    this.host = host;
    this.directory = directory;
  }

  git(...words) {
    const author = ["-c", "user.name=test", "-c", "user.email=test@example.org"];
    return execFileSync("git", [...author, ...words], { cwd: this.directory, encoding: "utf8" });
  }

  commit() {
    this.git("add", "--all");
    this.git("commit", "--quiet", "--message=Change the fleet");
  }

  discardEdits() {
    this.git("checkout", "--quiet", ".");
    this.git("clean", "--quiet", "--force", "-d");
  }

  read(path) {
    return readFileSync(join(this.directory, path), "utf8");
  }

  write(path, text) {
    mkdirSync(dirname(join(this.directory, path)), { recursive: true });
    writeFileSync(join(this.directory, path), text);
  }

  append(path, text) {
    this.write(path, `${this.read(path)}${text}\n`);
  }

  replace(path, before, after) {
    const text = this.read(path);
    if (!text.includes(before)) throw new Error(`${path} does not contain ${before}`);
    this.write(
      path,
      text.replace(before, () => after),
    );
  }

  remove(path) {
    rmSync(join(this.directory, path));
  }

  command(words, variables) {
    return this.host.command([process.execPath, MAIN, "-C", this.directory, ...words], variables);
  }

  rollcall(words, variables = {}, stdin = "") {
    return runProcess("env", this.command(words, variables), { timeoutMs: 1_800_000, stdin });
  }

  /** Rehearses the working tree. `summary` names each phase with its result, and `printed` is for failure messages. */
  async rehearse(options = [], variables = {}) {
    const { code, stdout, stderr } = await this.rollcall(["rehearse", "--trust", "--json", ...options], variables);
    const report = JSON.parse(stdout);
    const phases = report.phases ?? [];
    return {
      code,
      report,
      summary: phases.map(({ phase, result }) => `${phase} ${result}`),
      problems: phases.flatMap(({ problems }) => problems.map(({ message }) => message)).join("\n"),
      progress: stderr,
      printed: `${stderr}${stdout}`,
    };
  }
}
