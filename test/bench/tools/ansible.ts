import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";
import { LOGIN } from "../measured-fleet.ts";
import { contentOf, sshOptions } from "./script.ts";

function taskOf(resource, service) {
  const { type, path, mode, owner = "root", group = "root" } = resource;
  if (type === "systemd_unit")
    return { systemd: { name: service, state: "started", enabled: true }, register: service };
  if (type === "directory") return { file: { path, owner, group, state: "directory", mode: mode ?? "0755" } };
  const copy = { dest: path, owner, group, content: contentOf(resource), mode: mode ?? "0644" };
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
  const play = async () => {
    const { code, stdout, stderr } = await runProcess("ansible-playbook", ["-i", join(directory, "hosts"), playbook], {
      env,
      timeoutMs: 1_800_000,
    });
    expect(code, stdout.slice(-2000) + stderr).toBe(0);
  };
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

/** Returns the tuned Ansible and Mitogen variants that are installed. */
export function ansibleTools(fleet, directory) {
  if (spawnSync("ansible-playbook", ["--version"], { stdio: "ignore" }).status !== 0) return [];
  const hosts = fleet.nodes.map(({ name, address, port }) => `${name} ansible_host=${address} ansible_port=${port}\n`);
  writeFileSync(join(directory, "hosts"), hosts.join(""));
  const tuned = {
    ...process.env,
    HOME: directory,
    ANSIBLE_FORKS: "50",
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
    ANSIBLE_REMOTE_USER: LOGIN,
    ANSIBLE_PRIVATE_KEY_FILE: fleet.keyFile,
    ANSIBLE_SSH_ARGS: `${sshOptions(fleet).join(" ")} -o ControlMaster=auto -o ControlPersist=60s`,
  };
  const find = "import ansible_mitogen, os; print(os.path.dirname(ansible_mitogen.__file__))";
  const mitogen = spawnSync("/usr/bin/python3", ["-c", find], { encoding: "utf8" }).stdout?.trim();
  const strategy = { ANSIBLE_STRATEGY: "mitogen_linear", ANSIBLE_STRATEGY_PLUGINS: `${mitogen}/plugins/strategy` };
  const variants = [
    ...(mitogen ? [["Ansible with mitogen", { ...tuned, ...strategy }]] : []),
    ["Tuned Ansible", tuned],
  ];
  return variants.flatMap(([name, env]) =>
    [false, true].map((hasCanary) => ansibleTool(name, directory, env, hasCanary)),
  );
}
