// Measures the controller's time and memory on large fleets. docs/benchmarks.md has the method.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { MAIN } from "../fleet/command-line.ts";
import { recordAsApplied } from "./applied-record.ts";
import { largeFleet } from "./large-fleet.ts";

const NODES = Number(process.env.BENCH_SIZE ?? 10_000);
const ROLES = 200;
const timeout = 3_600_000;

/**
 * A hook with which the process reports its own resource usage on exit. It reads the path early, because rollcall
 * clears its environment.
 */
const REPORT = `
const file = process.env.BENCH_REPORT;
process.on("exit", () => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  const fs = require("node:fs");
  // proc(5): the 16th and 17th field are the hundredths that git took.
  const ofChildren = fs.readFileSync("/proc/self/stat", "utf8").replace(/^.*\\) /, "").split(" ").slice(13, 15);
  const cpu = (userCPUTime + systemCPUTime) / 1e6 + (Number(ofChildren[0]) + Number(ofChildren[1])) / 100;
  fs.writeFileSync(file, JSON.stringify([cpu, maxRSS / 1024]));
});
`;

function repositoryOf(files) {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-bench-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }), timeout);
  for (const [path, text] of files) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  const git = (...words) =>
    execFileSync("git", ["-c", "user.name=b", "-c", "user.email=b@b", "-c", "gc.autoDetach=false", ...words], {
      cwd: directory,
    });
  git("init", "-q", "-b", "main");
  git("add", "-A");
  git("commit", "-q", "-m", "fleet");
  return directory;
}

function measure(name, directory, command) {
  const inGit = (file) => join(directory, ".git", file);
  writeFileSync(inGit("hook.cjs"), REPORT);
  const env = { ...process.env, NODE_OPTIONS: `--require ${inGit("hook.cjs")}`, BENCH_REPORT: inGit("report") };
  const start = performance.now();
  const { status, stdout } = spawnSync(process.execPath, [MAIN, command], {
    cwd: directory,
    env,
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  const seconds = (performance.now() - start) / 1000;
  expect(status, stdout.slice(0, 1000)).toBe(0);
  const [cpu, memory] = JSON.parse(readFileSync(inGit("report"), "utf8"));
  console.log(`| ${name} | ${command} | ${seconds.toFixed(1)} s | ${cpu.toFixed(1)} s | ${memory.toFixed(0)} MB |`);
}

/** The same fleet with one more file on every node, rendered from this template. */
function withTemplate(nodes, template) {
  const files = new Map(largeFleet(nodes, ROLES));
  const resource = JSON.stringify({ type: "file", path: "/etc/host/node.conf", template: true, content: template });
  return files.set("host-roles/host.yaml", `syntax: jinja\n${files.get("host-roles/host.yaml")}  - ${resource}\n`);
}

test("time and memory of validate, plan and board for a large fleet", { timeout }, async () => {
  const directory = repositoryOf(largeFleet(NODES, ROLES));
  const edit = (path, from, to) =>
    writeFileSync(join(directory, path), readFileSync(join(directory, path), "utf8").replace(from, to));
  for (const command of ["validate", "plan"]) measure(`${NODES} new nodes`, directory, command);
  await recordAsApplied(directory);
  measure(`${NODES} applied nodes`, directory, "board");
  edit("host-roles/role-0007.yaml", "size = 0", "size = 100");
  edit("host-roles/role-0007.yaml", "version: 1", "version: 2");
  edit("roster/fleet.yaml", "generation: 1", "generation: 2");
  measure(`${NODES} applied nodes, one role changed`, directory, "plan");
});

test("time and memory of plan when a template differs on every node", { timeout }, () => {
  const directory = repositoryOf(withTemplate(NODES, "{{ node.name }} {{ node.address }}\n"));
  measure(`${NODES} new nodes that all differ by a template`, directory, "plan");
});

test("time and memory of plan when every node lists all its peers", { timeout }, () => {
  const template = "{% for peer in nodes('all') %}{{ peer.address }} {{ peer.name }}\n{% endfor %}";
  measure("1000 new nodes that each list all peers", repositoryOf(withTemplate(1000, template)), "plan");
});
