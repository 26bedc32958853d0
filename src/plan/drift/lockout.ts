import type { NodeOperation, Step } from "../../model/node/node-operation.ts";
import type { Declared } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { writtenPaths } from "../../shell/operations/index.ts";
import { claimsOf } from "./ownership.ts";

/** Paths, services and packages that decide who gets in (DESIGN §1): sshd, network, firewall, sudo, PAM, accounts and keys. */
const CLAIMS = [
  /^path:\/etc\/(ssh|network|netplan|NetworkManager|systemd\/network|firewalld|ufw|iptables|nftables\.d|pam\.d|security|sudoers\.d)(\/|$)/,
  /^path:\/etc\/(nftables\.conf|hosts\.(allow|deny)|resolv\.conf|nsswitch\.conf|login\.defs|shells|passwd|group|shadow|sudoers)$/,
  /^path:\/etc\/systemd\/system\/(sshd?|networking|systemd-networkd|nftables)[.@]/,
  /^path:\/etc\/(sudoers-rs|sudo\.conf|nologin|default\/(ssh|ufw)|sysconfig|crypto-policies|authselect|selinux|nftables|sssd|fail2ban)(\/|$)/,
  /^path:.*\/\.ssh(\/(authorized_keys2?|rc))?$/,
  /^path:\/(root|home(\/[^/]+)?)(\/\.(bashrc|zshenv|config\/fish\/config\.fish))?$/,

  /^unit:(sshd?|networking|systemd-networkd|systemd-resolved|NetworkManager|nftables|iptables|netfilter-persistent|firewalld|ufw|sssd|fail2ban)\.(service|socket)$/,
  /^package:(openssh-server|sudo|sudo-rs|pam|NetworkManager|fail2ban|ifupdown|netplan\.io|network-manager|nftables|iptables|iptables-persistent|firewalld|ufw|libpam-[^:]*|sssd)(:|$)/,
];

/** May a change of it lock rollcall out? */
export function mayLockOut(resource: Declared): boolean {
  const { spec } = resource;
  if (spec.confirm === true || resourceType(spec.type).mayLockOut?.(spec) === true) return true;
  return [...claimsOf(resource), `path:${declaredPath(resource)}`].some(controlsAccess);
}

/** `path:/etc/ssh/sshd_config`, `unit:ssh.service`, `package:sudo`. */
function controlsAccess(claim: string): boolean {
  return CLAIMS.some((own) => own.test(claim));
}

const CHECKED = [
  ["sshd", /^\/etc\/ssh\/sshd_config(\.d\/|$)/],
  ["sudo", /^\/etc\/sudoers(\.d\/|-rs$|$)/],
  ["nft", /^\/etc\/nftables\.conf$/],
] as const;

/** What was written is checked by the program that reads it, before anything is restarted with it. */
export function checksOf(operations: readonly NodeOperation[]): readonly NodeOperation[] {
  const written = operations.flatMap((operation) => (operation.do === "remove-file" ? [] : writtenPaths(operation)));
  return written.flatMap((path) =>
    CHECKED.flatMap(([program, own]) => (own.test(path) ? [{ do: "check-config", program, path } as const] : [])),
  );
}

/** Services that decide who gets in and read these files only when told to. */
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

export function serviceLoading(path: string): string | undefined {
  return LOADED_BY.find(([, files]) => files.test(path))?.[0];
}

/**
 * Loads changed settings of sshd and firewalls after their last file. Otherwise the confirming connection would meet the
 * old settings, and the lockout would come with the next boot.
 */
export function withConfigLoads(steps: readonly Step[]): readonly Step[] {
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
 * firewalld dies of a malformed file, and systemctl returns before its rules are in force. So its files are checked and loaded before
 * such an operation, and another load after it waits for the rules.
 */
function loadsFirewalld(operation: NodeOperation): boolean {
  return (
    "unit" in operation &&
    operation.unit.name === "firewalld.service" &&
    LOADING.has(operation.do) &&
    operation.do !== "stop-unit"
  );
}

/** A reload kills a socket-activated sshd. A restart keeps open sessions too. */
function withoutSshReload(operation: NodeOperation): NodeOperation {
  const isSshReload = operation.do === "reload-unit" && /^sshd?\.service$/.test(operation.unit.name);
  return isSshReload ? { ...operation, do: "restart-unit" } : operation;
}

const LOADING: ReadonlySet<NodeOperation["do"]> = new Set(["start-unit", "restart-unit", "reload-unit", "stop-unit"]);

function unloadedBy(operation: NodeOperation): string | undefined {
  if (operation.do === "enable-unit") return LOADED_BY.find(([name]) => operation.unit.name === `${name}.service`)?.[0];
  return writtenPaths(operation).flatMap((path) => serviceLoading(path) ?? [])[0];
}
