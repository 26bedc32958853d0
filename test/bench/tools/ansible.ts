import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { LOGIN } from "../measured-fleet.ts";
import { attributesOf, contentOf, findVersion, runPeer, sshOptions } from "./peer.ts";

function taskOf(resource, service) {
  const { type, path } = resource;
  if (type === "systemd_unit")
    return { systemd: { name: service, state: "started", enabled: true }, register: service };
  if (type === "directory") return { file: { path, state: "directory", ...attributesOf(resource) } };
  const copy = { dest: path, content: contentOf(resource), ...attributesOf(resource) };
  return path.endsWith("/ports") ? { copy, notify: "changed", register: `${service}_config` } : { copy };
}

/** With `serial`, every batch that changes waits 10 s and checks its services, as rollcall's do. */
function playbookOf(services, serial) {
  const names = Object.keys(services);
  const restarts = names.map((name) => ({
    systemd: { name, state: "restarted" },
    when: `${name}_config is changed and ${name} is not changed`,
  }));
  const gate =
    serial === undefined ? [] : [{ command: "sleep 10" }, { command: `systemctl is-active ${names.join(" ")}` }];
  const tasks = names.flatMap((name) => services[name].map((resource) => taskOf(resource, name)));
  const handlers = [...restarts, ...gate].map((handler) => ({ ...handler, listen: "changed" }));
  return [{ hosts: "all", become: LOGIN !== "root", gather_facts: false, serial, tasks, handlers }];
}

function ansibleTool(name, directory, env, hasCanary) {
  const playbook = join(directory, "site.json");
  const play = () => runPeer("ansible-playbook", ["-i", join(directory, "hosts"), playbook], directory, env);
  return {
    name: hasCanary ? `${name}, same canary and waits` : name,
    check: play,
    prepare(services, changed) {
      const serial = [1, changed === undefined ? "100%" : "25%"];
      writeFileSync(playbook, JSON.stringify(playbookOf(services, hasCanary ? serial : undefined)));
      return play;
    },
  };
}

/** Looks for mitogen in the Python that runs Ansible. */
function findMitogen(): { readonly version: string; readonly directory: string } | null {
  const { stdout } = spawnSync("ansible-playbook", ["--version"], { encoding: "utf8" });
  const python = /python version = .*\((\/[^)]+)\)$/m.exec(stdout)?.[1] ?? "python3";
  const print = "import ansible_mitogen as a, mitogen as m; print(*m.__version__, sep='.'); print(a.__path__[0])";
  const found = spawnSync(python, ["-c", print], { encoding: "utf8" });
  if (found.status !== 0) return null;

  const [version, directory] = found.stdout.split("\n");
  return { version, directory };
}

/** Returns a tuned Ansible if it is on the PATH, with mitogen if that is installed. */
export function ansibleTools(fleet, directory) {
  const version = findVersion("ansible-playbook");
  if (version === null) return [];

  const hosts = fleet.nodes.map(({ name, address, port }) => `${name} ansible_host=${address} ansible_port=${port}\n`);
  writeFileSync(join(directory, "hosts"), hosts.join(""));
  const tuned = {
    ANSIBLE_FORKS: "50",
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
    ANSIBLE_REMOTE_USER: LOGIN,
    ANSIBLE_PRIVATE_KEY_FILE: fleet.keyFile,
    ANSIBLE_SSH_ARGS: `${sshOptions(fleet).join(" ")} -o ControlMaster=auto -o ControlPersist=60s`,
  };

  const mitogen = findMitogen();
  const name = `ansible-core ${version}${mitogen === null ? "" : `, mitogen ${mitogen.version}`}`;
  const strategy = mitogen && {
    ANSIBLE_STRATEGY: "mitogen_linear",
    ANSIBLE_STRATEGY_PLUGINS: `${mitogen.directory}/plugins/strategy`,
  };
  return [false, true].map((hasCanary) => ansibleTool(name, directory, { ...tuned, ...strategy }, hasCanary));
}
