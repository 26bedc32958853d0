import type { PlacedTask } from "./analyze-role.ts";
import { isLiterally, mapOrEmpty, shortModuleName } from "./role-tasks.ts";

/** A keyword or module with which a task concerns another machine. */
export interface OtherMachineUse {
  readonly name: string;
  /** Whether it only moves the task to the controller. */
  readonly isLocalhost: boolean;
}

const OTHER_MACHINE_MODULES = new Set(["fetch", "synchronize", "add_host", "reboot"]);

/** Ansible takes these names for the machine on which it runs. */
const LOCALHOST = new Set(["localhost", "127.0.0.1", "::1"]);

export function otherMachineUses(task: PlacedTask): readonly OtherMachineUse[] {
  const keywords = { ...task.keywords, ...mapOrEmpty(task.args.apply) };
  const { delegate_to: target, local_action: local, run_once: once, connection } = keywords;
  const module = shortModuleName(task);
  const isDelegated = target !== undefined && !/^\{\{\s*inventory_hostname\s*\}\}$/.test(String(target));

  return [
    ...(isDelegated ? [{ name: "delegate_to", isLocalhost: LOCALHOST.has(String(target)) }] : []),
    ...(local === undefined ? [] : [{ name: "local_action", isLocalhost: true }]),
    ...(connection === undefined
      ? []
      : [{ name: "connection", isLocalhost: /^(ansible\.builtin\.)?local$/.test(String(connection)) }]),
    ...(once === undefined || isLiterally(once, false) ? [] : [{ name: "run_once", isLocalhost: false }]),
    ...(OTHER_MACHINE_MODULES.has(module) ? [{ name: module, isLocalhost: false }] : []),
  ];
}

/** Returns why a task may not be listed under `allow.on_node`, or null if it may. */
export function whyNotOnNode(task: PlacedTask): string | null {
  const uses = otherMachineUses(task);
  if (uses.length === 0) return "it is not delegated to localhost";
  const other = uses.find(({ isLocalhost }) => !isLocalhost)?.name;
  if (other === undefined) return null;
  return other === "delegate_to" || other === "connection"
    ? `its ${other} is for another machine than localhost`
    : `it uses ${other}`;
}
