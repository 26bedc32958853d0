import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";
import { contentOf } from "./script.ts";

const python = (value) => JSON.stringify(value);

function operationOf(resource, service, changed) {
  const { type, path, mode = type === "directory" ? "0755" : "0644", owner = "root", group = "root" } = resource;
  const attributes = `user=${python(owner)}, group=${python(group)}, mode=${python(mode.replace(/^0/, ""))}`;
  if (type === "directory") return `files.directory(${python(path)}, ${attributes})`;
  if (type !== "systemd_unit") {
    const put = `files.put(StringIO(${python(contentOf(resource))}), ${python(path)}, ${attributes})`;
    return path === changed?.path ? `config = ${put}` : put;
  }
  const restarted = service === changed?.service ? "config.changed" : "False";
  return `systemd.service(${python(service)}, running=True, enabled=True, restarted=${restarted})`;
}

function deployOf(services, changed) {
  const operations = Object.entries(services).flatMap(([service, resources]) =>
    resources.map((resource) => operationOf(resource, service, changed)),
  );
  return ["from io import StringIO", "from pyinfra.operations import files, systemd", ...operations, ""].join("\n");
}

/** Returns pyinfra with its default settings, if it is on the PATH. */
export function pyinfraTools({ nodes, keyFile, knownHostsFile }, directory) {
  const help = spawnSync("pyinfra", ["--help"], { encoding: "utf8" });
  if (help.status !== 0) return [];
  const [inventory, deploy] = ["inventory.py", "deploy.py"].map((name) => join(directory, name));
  const login = { ssh_user: "ops", ssh_key: keyFile, ssh_known_hosts_file: knownHostsFile };
  const hosts = nodes.map(
    ({ name, address, port }) => `(${python(name)}, ${python({ ...login, ssh_hostname: address, ssh_port: port })})`,
  );
  writeFileSync(inventory, `hosts = [${hosts.join(", ")}]\n`);
  // Version 3 asks before it changes anything.
  const words = [inventory, deploy, "--sudo", ...(help.stdout.includes("--yes") ? ["--yes"] : [])];
  const run = async () => {
    const env = { ...process.env, HOME: directory };
    const { code, stdout, stderr } = await runProcess("pyinfra", words, { env, timeoutMs: 1_800_000 });
    expect(code, stdout + stderr.slice(-2000)).toBe(0);
  };
  const prepare = (services, changed) => {
    writeFileSync(deploy, deployOf(services, changed));
    return run;
  };
  return [{ name: "pyinfra", check: run, prepare }];
}
