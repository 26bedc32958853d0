import type { NodeOperation, Step } from "../../model/node/node-operation.ts";
import { writtenPaths } from "../../shell/operations/index.ts";

const CHECKED = [
  ["sshd", /^\/etc\/ssh\/sshd_config(\.d\/|$)/],
  ["sudo", /^\/etc\/sudoers(\.d\/|-rs$|$)/],
  ["nft", /^\/etc\/nftables\.conf$/],
] as const;

/** Returns operations that validate written sshd, sudo and nftables files before any service restarts with them. */
export function configCheckOperations(operations: readonly NodeOperation[]): readonly NodeOperation[] {
  const written = operations.flatMap((operation) => (operation.do === "remove-file" ? [] : writtenPaths(operation)));
  return written.flatMap((path) =>
    CHECKED.filter(([, own]) => own.test(path)).map(([program]) => ({ do: "check-config", program, path }) as const),
  );
}

/** The services that control access and load these files only on request. */
const LOADED_BY = [
  [
    "sshd",
    /^\/etc\/(ssh\/(?!ssh_config|ssh_known_hosts)|(default|sysconfig)\/sshd?$|systemd\/system\/sshd?\.|crypto-policies\/)/,
  ],
  ["nftables", /^\/etc\/(sysconfig\/)?nftables(\.conf$|(\.d)?\/)/],
  ["ufw", /^\/etc\/(ufw\/|default\/ufw$)/],
  ["firewalld", /^\/etc\/firewalld\//],
  ["netfilter-persistent", /^\/etc\/iptables\//],
  ["iptables", /^\/etc\/sysconfig\/iptables$/],
] as const;

export function serviceForConfigFile(path: string): string | undefined {
  return LOADED_BY.find(([, files]) => files.test(path))?.[0];
}

/**
 * Adds operations that load changed sshd and firewall settings after their last file is written. Otherwise the
 * confirming connection would test the old settings, and a lockout would appear only at the next boot.
 */
export function withAccessConfigReloads(steps: readonly Step[]): readonly Step[] {
  const due = new Map<string, number>();
  for (const [index, { operations }] of steps.entries()) {
    for (const operation of operations) {
      const service = unloadedBy(operation);
      if (service !== undefined) due.set(service, index);

      // Restarting sshd's service is not enough, because its socket may have to move.
      if (
        "unit" in operation &&
        LOADING.has(operation.do) &&
        operation.unit.name !== "sshd.service" &&
        !loadsFirewalld(operation)
      )
        due.delete(operation.unit.name.replace(/\.service$/, ""));
    }
  }

  return steps.map((step, index) => {
    const loads = [...due]
      .filter(([, last]) => last === index)
      .map(([service]): NodeOperation => ({ do: "load-config", service, reverts: false }));
    if (step.operations.some(loadsFirewalld) && due.get("firewalld") !== index)
      loads.push({ do: "load-config", service: "firewalld", reverts: false });
    return { ...step, operations: [...step.operations.map(withoutSshReload), ...loads] };
  });
}

/**
 * Returns whether an operation starts or reloads firewalld. It crashes on a malformed file, and systemctl returns
 * before its rules apply, so its files are loaded before such an operation and again after it.
 */
function loadsFirewalld(operation: NodeOperation): boolean {
  return (
    "unit" in operation &&
    operation.unit.name === "firewalld.service" &&
    LOADING.has(operation.do) &&
    operation.do !== "stop-unit"
  );
}

/**
 * Replaces a reload of sshd with a restart, because a reload kills a socket-activated sshd. Open sessions survive a
 * restart.
 */
function withoutSshReload(operation: NodeOperation): NodeOperation {
  const isSshReload = operation.do === "reload-unit" && restartsInsteadOfReloading(operation.unit.name);
  return isSshReload ? { ...operation, do: "restart-unit" } : operation;
}

export function restartsInsteadOfReloading(service: string): boolean {
  return /^sshd?\.service$/.test(service);
}

const LOADING: ReadonlySet<NodeOperation["do"]> = new Set(["start-unit", "restart-unit", "reload-unit", "stop-unit"]);

function unloadedBy(operation: NodeOperation): string | undefined {
  if (operation.do === "enable-unit") return LOADED_BY.find(([name]) => operation.unit.name === `${name}.service`)?.[0];
  return writtenPaths(operation).flatMap((path) => serviceForConfigFile(path) ?? [])[0];
}
