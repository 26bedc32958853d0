import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";
import { LOGIN } from "../measured-fleet.ts";
import { contentOf } from "./script.ts";

const python = (value) => JSON.stringify(value);

function operationOf(resource, service, changed, isVersion3) {
  const { type, path, mode = type === "directory" ? "0755" : "0644", owner = "root", group = "root" } = resource;
  const attributes = `user=${python(owner)}, group=${python(group)}, mode=${python(mode.replace(/^0/, ""))}`;
  if (type === "directory") return `files.directory(${python(path)}, ${attributes})`;
  if (type !== "systemd_unit") {
    const put = `files.put(StringIO(${python(contentOf(resource))}), ${python(path)}, ${attributes})`;
    return path === changed?.path ? `config = ${put}` : put;
  }
  // Version 3 knows what has changed only while it runs.
  const [restarts, onChange] = [
    service === changed?.service,
    isVersion3 ? "True, _if=config.did_change" : "config.changed",
  ];
  const restarted = restarts ? onChange : "False";
  return `systemd.service(${python(service)}, running=True, enabled=True, restarted=${restarted})`;
}

function deployOf(services, changed, isVersion3) {
  const operations = Object.entries(services).flatMap(([service, resources]) =>
    resources.map((resource) => operationOf(resource, service, changed, isVersion3)),
  );
  return ["from io import StringIO", "from pyinfra.operations import files, systemd", ...operations, ""].join("\n");
}

/** Returns pyinfra with its default settings: the one on the PATH, or each program that `BENCH_PYINFRA` lists. */
export function pyinfraTools(fleet, directory) {
  return (process.env.BENCH_PYINFRA ?? "pyinfra")
    .split(":")
    .flatMap((program) => pyinfraTool(program, fleet, directory));
}

function pyinfraTool(program, { nodes, keyFile, knownHostsFile }, directory) {
  const help = spawnSync(program, ["--help"], { encoding: "utf8" });
  if (help.status !== 0) return [];
  const [inventory, deploy] = ["inventory.py", "deploy.py"].map((name) => join(directory, name));
  const login = { ssh_user: LOGIN, ssh_key: keyFile, ssh_known_hosts_file: knownHostsFile };
  const hosts = nodes.map(
    ({ name, address, port }) => `(${python(name)}, ${python({ ...login, ssh_hostname: address, ssh_port: port })})`,
  );
  writeFileSync(inventory, `hosts = [${hosts.join(", ")}]\n`);
  const isVersion3 = help.stdout.includes("--yes");
  // Version 3 asks before it changes anything.
  const words = [inventory, deploy, ...(LOGIN === "root" ? [] : ["--sudo"]), ...(isVersion3 ? ["--yes"] : [])];
  const run = async () => {
    const env = { ...process.env, HOME: directory };
    const { code, stdout, stderr } = await runProcess(program, words, { env, timeoutMs: 1_800_000 });
    expect(code, stdout + stderr.slice(-2000)).toBe(0);
  };
  const prepare = (services, changed) => {
    writeFileSync(deploy, deployOf(services, changed, isVersion3));
    return run;
  };
  const version = spawnSync(program, ["--version"], { encoding: "utf8" })
    .stdout.trim()
    .replace(/^.*: v/, "");
  return [{ name: `pyinfra ${version}`, check: run, prepare }];
}
