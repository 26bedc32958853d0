import { assetsOf } from "./assets.ts";
import type { DeclaredResource } from "./contract.ts";
import { resourceType } from "./index.ts";
import { declaredPath } from "./paths/declared-path.ts";

/**
 * The paths, services and packages that control access to a node: sshd, network, firewall, sudo, PAM, accounts and
 * keys.
 */
const ASSETS = [
  /^path:\/etc\/(ssh|network|netplan|NetworkManager|systemd\/network|firewalld|ufw|iptables|nftables\.d|pam\.d|security|sudoers\.d)(\/|$)/,
  /^path:\/etc\/(nftables\.conf|hosts\.(allow|deny)|resolv\.conf|nsswitch\.conf|login\.defs|shells|passwd|group|shadow|sudoers)$/,
  /^path:\/etc\/systemd\/system\/(sshd?|networking|systemd-networkd|nftables)[.@]/,
  /^path:\/etc\/(sudoers-rs|sudo\.conf|nologin|default\/(ssh|ufw)|sysconfig|crypto-policies|authselect|selinux|nftables|sssd|fail2ban)(\/|$)/,
  /^path:.*\/\.ssh(\/(authorized_keys2?|rc))?$/,
  /^path:\/(root|home(\/[^/]+)?)(\/\.(bashrc|zshenv|config\/fish\/config\.fish))?$/,

  /^unit:(sshd?|networking|systemd-networkd|systemd-resolved|NetworkManager|nftables|iptables|netfilter-persistent|firewalld|ufw|sssd|fail2ban)\.(service|socket)$/,
  /^package:(openssh-server|sudo|sudo-rs|pam|NetworkManager|fail2ban|ifupdown|netplan\.io|network-manager|nftables|iptables|iptables-persistent|firewalld|ufw|libpam-[^:]*|sssd)(:|$)/,
];

/** Returns whether changing this resource could lock the controller out of the node. */
export function mayLockOut(resource: DeclaredResource): boolean {
  const { spec } = resource;
  if (spec.confirm === true || resourceType(spec.type).disruption?.mayLockOut?.(spec) === true) return true;
  return [...assetsOf(resource), `path:${declaredPath(resource)}`].some(controlsAccess);
}

/** Returns whether an asset such as `path:/etc/ssh/sshd_config` or `package:sudo` affects access to the node. */
function controlsAccess(asset: string): boolean {
  return ASSETS.some((own) => own.test(asset));
}
