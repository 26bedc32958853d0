import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { LOGIN } from "../measured-fleet.ts";
import { attributesOf, contentOf, findVersion, runPeer } from "./peer.ts";

const python = (value) => JSON.stringify(value);

function operationOf(resource, service, changed) {
  const { type, path } = resource;
  const { mode, owner, group } = attributesOf(resource);
  const attributes = `user=${python(owner)}, group=${python(group)}, mode=${python(mode.replace(/^0/, ""))}`;
  if (type === "directory") return `files.directory(${python(path)}, ${attributes})`;
  if (type !== "systemd_unit") {
    const put = `files.put(StringIO(${python(contentOf(resource))}), ${python(path)}, ${attributes})`;
    return path === changed?.path ? `config = ${put}` : put;
  }

  const restarted = service === changed?.service ? "True, _if=config.did_change" : "False";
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
  const version = findVersion("pyinfra");
  if (version === null) return [];

  const [inventory, deploy] = ["inventory.py", "deploy.py"].map((name) => join(directory, name));
  const login = { ssh_user: LOGIN, ssh_key: keyFile, ssh_known_hosts_file: knownHostsFile };
  const hosts = nodes.map(
    ({ name, address, port }) => `(${python(name)}, ${python({ ...login, ssh_hostname: address, ssh_port: port })})`,
  );
  writeFileSync(inventory, `hosts = [${hosts.join(", ")}]\n`);

  const run = () =>
    runPeer("pyinfra", [inventory, deploy, "--yes", ...(LOGIN === "root" ? [] : ["--sudo"])], directory);
  const prepare = (services, changed) => {
    writeFileSync(deploy, deployOf(services, changed));
    return run;
  };
  return [{ name: `pyinfra ${version}`, check: run, prepare }];
}
