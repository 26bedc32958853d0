import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LOGIN } from "../measured-fleet.ts";
import { attributesOf, contentOf, findVersion, runPeer, sshOptions } from "./peer.ts";

/** Returns Python that assigns each value to its name. */
function assignments(values: object): string {
  const lines = Object.entries(values).map(
    ([name, value]) => `${name} = json.loads(${JSON.stringify(JSON.stringify(value))})\n`,
  );
  return `import json\n${lines.join("")}`;
}

function itemsOf(service: string, resources) {
  const fileOf = (resource) => ({
    ...attributesOf(resource),
    content: contentOf(resource),
    triggers: resource.path.endsWith("/ports") ? [`svc_systemd:${service}:restart`] : [],
  });
  const directories = resources.filter(({ type }) => type === "directory");
  const files = resources.filter(({ type }) => type === "file" || type === "env");
  return {
    directories: Object.fromEntries(directories.map((directory) => [directory.path, attributesOf(directory)])),
    files: Object.fromEntries(files.map((file) => [file.path, fileOf(file)])),
    svc_systemd: { [service]: { needs: files.map(({ path }) => `file:${path}`) } },
  };
}

/** Returns BundleWrap if it is on the PATH. It works on up to 50 nodes at once, with one connection to each. */
export function bundlewrapTools(fleet, parent: string) {
  const version = findVersion("bw");
  if (version === null) return [];

  const directory = join(parent, "bundlewrap");
  mkdirSync(directory);
  const configuration = join(directory, "ssh_config");
  const hosts = fleet.nodes.map(({ name, address, port }) => `Host ${name}\nHostName ${address}\nPort ${port}\n`);
  writeFileSync(configuration, hosts.join(""));

  const apply = () => {
    // Each run logs in again, as those of the other tools do.
    const sockets = mkdtempSync(join(directory, "s"));
    const sharing = `-o ControlMaster=auto -o ControlPersist=5s -o ControlPath=${sockets}/%n`;
    const options = `${sshOptions(fleet, configuration).join(" ")} ${sharing}`;
    const environment = { BW_SSH_ARGS: options, BW_SCP_ARGS: options, BW_NODE_WORKERS: "50" };
    return runPeer("bw", ["-r", directory, "apply", ...fleet.nodes.map(({ name }) => name)], directory, environment);
  };

  const prepare = (services) => {
    const login = { username: LOGIN, ...(LOGIN === "root" && { cmd_wrapper_outer: "sh -c {0}" }) };
    const nodes = fleet.nodes.map(({ name }) => [name, { ...login, os: "debian", bundles: Object.keys(services) }]);
    writeFileSync(join(directory, "nodes.py"), assignments({ nodes: Object.fromEntries(nodes) }));
    writeFileSync(join(directory, "groups.py"), assignments({ groups: {} }));
    for (const [service, resources] of Object.entries(services)) {
      mkdirSync(join(directory, "bundles", service), { recursive: true });
      writeFileSync(join(directory, "bundles", service, "items.py"), assignments(itemsOf(service, resources)));
    }
    return apply;
  };
  return [{ name: `BundleWrap ${version}`, check: apply, prepare }];
}
