import { mkdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LOGIN } from "../measured-fleet.ts";
import { attributesOf, contentOf, findVersion, runPeer } from "./peer.ts";

/** Spot has no attributes, services or handlers, so scripts set them. As the shell script does, it knows what to restart. */
function commandsOf(services, changed, sourceOf) {
  const entries = Object.values(services)
    .flat()
    .filter(({ path }) => path !== undefined);
  const directories = entries.filter(({ type }) => type === "directory");
  const files = entries.filter(({ type }) => type !== "directory");
  const setAttributes = (resource): string => {
    const { mode, owner, group } = attributesOf(resource);
    return `chown ${owner}:${group} ${resource.path}\nchmod ${mode} ${resource.path}`;
  };

  const units = Object.keys(services).join(" ");
  const activation =
    changed === undefined
      ? `systemctl daemon-reload\nsystemctl enable --now ${units}`
      : `systemctl ${changed === null ? `start ${units}` : `restart ${changed.service}`}`;
  return [
    { name: "directories", script: `mkdir -p ${directories.map(({ path }) => path).join(" ")}` },
    { name: "files", copy: files.map((file) => ({ src: sourceOf(file), dst: file.path, mkdir: true })) },
    { name: "attributes and services", script: [...entries.map(setAttributes), activation].join("\n") },
  ];
}

/** Returns Spot if it is on the PATH. It works on all nodes at once. */
export function spotTools({ nodes, keyFile, knownHostsFile }, parent: string) {
  const version = findVersion("spot");
  if (version === null) return [];

  const directory = join(parent, "spot");
  const playbook = join(directory, "spot.yml");
  const sourceOf = ({ path }): string => join(directory, path.replaceAll("/", "_"));
  const hosts = nodes.map(({ name, address, port }) => ({ name, host: address, port }));
  const words = ["--playbook", playbook, "--concurrent", String(nodes.length), "--known-hosts", knownHostsFile];

  const play = (services, changed) => {
    const task = {
      name: "all",
      options: { sudo: LOGIN !== "root" },
      commands: commandsOf(services, changed, sourceOf),
    };
    const targets = { default: { hosts } };
    writeFileSync(playbook, JSON.stringify({ user: LOGIN, ssh_key: keyFile, targets, tasks: [task] }));
    return runPeer("spot", words, directory);
  };

  let current = {};
  const prepare = (services, changed) => {
    if (changed === undefined) rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });

    // Spot skips a file whose size and time are unchanged, so only the edited one is written again.
    const isDue = ({ type, path }) => type !== "directory" && path !== undefined && path === (changed?.path ?? path);
    for (const file of Object.values(services).flat().filter(isDue)) {
      writeFileSync(sourceOf(file), contentOf(file));
      // It compares times within a second, and the edit keeps the size.
      if (changed === undefined) utimesSync(sourceOf(file), 1e9, 1e9);
    }
    current = services;
    return () => play(services, changed);
  };
  return [{ name: `Spot ${version}`, check: () => play(current, null), prepare }];
}
