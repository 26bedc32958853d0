import { untranslatable } from "./findings.ts";
import { splitFirstKeyAccess } from "./rewrite-names.ts";
import { escapePattern } from "./values.ts";

/** Maps Ansible's facts to equivalent Jinja expressions, in which `@` is a placeholder for the node's facts. */
const FACTS: ReadonlyMap<string, string> = new Map([
  ["os_family", "(@os_family | capitalize | replace('hat', 'Hat'))"],
  [
    "distribution",
    "{ 'rhel': 'RedHat', 'centos': 'CentOS', 'almalinux': 'AlmaLinux' }.get(@distribution, @distribution | capitalize)",
  ],
  ["distribution_release", "@codename"],
  ["distribution_version", "@release"],
  ["distribution_major_version", "@release.split('.')[0]"],
  ["lsb.codename", "@codename"],
  ["lsb.release", "@release"],
  ["lsb.major_release", "@release.split('.')[0]"],
  ["architecture", "@architecture"],
  ["machine", "@architecture"],
  ["hostname", "@hostname"],
  ["fqdn", "@fqdn"],
  ["domain", "(@fqdn.split('.')[1:] | join('.'))"],
  ["default_ipv4.address", "@ipv4"],
  ["default_ipv6.address", "@ipv6"],
  ["processor_vcpus", "@cpus"],
  ["processor_nproc", "@cpus"],
  ["memtotal_mb", "@memory_mb"],
  ["pkg_mgr", "{ 'debian': 'apt', 'redhat': 'dnf', 'suse': 'zypper' }[@os_family]"],
  ["service_mgr", "'systemd'"],
  ["system", "'Linux'"],
  ["check_mode", "false"],
]);

const OF_THE_RUN =
  /^(lookup|query|q|now|vars|role_path|role_names|playbook_dir|inventory_dir|inventory_file|play_hosts|getent_\w+|template_(host|uid|mtime|path|fullpath|destpath|run_date))$/;

/**
 * Returns the expression equivalent to a built-in Ansible variable, or undefined if the name is not built in. `node` is
 * the expression for the node.
 */
export function builtinVariable(name: string, keys: string, node = "node"): string | undefined {
  if (name === "omit") return "none";
  if (name === "inventory_hostname") return `${node}.name${keys}`;
  if (name === "inventory_hostname_short") return `${node}.name.split('.')[0]${keys}`;
  if (name === "group_names") return `(${node}.labels | list | sort)${keys}`;
  if (name === "ansible_host" || name === "ansible_ssh_host") return `${node}.address${keys}`;

  if (OF_THE_RUN.test(name))
    untranslatable(`${name} depends on the controller or the run`, "Put the value into a variable or a secret.");
  if (!name.startsWith("ansible_")) return undefined;

  const { key, rest } = splitFirstKeyAccess(keys);
  if (name === "ansible_facts" && key !== undefined) return builtinVariable(`ansible_${key}`, rest, node);

  const fact = name.slice("ansible_".length);
  const nested = FACTS.get(`${fact}.${key}`);
  const expression =
    nested ??
    FACTS.get(fact) ??
    untranslatable(`rollcall has no equivalent of ${name}`, "Put the value into a variable of the node.");

  return (
    expression.replaceAll("@", node === "node" ? "facts." : `${node}.facts.`) + (nested === undefined ? keys : rest)
  );
}

/**
 * Simplifies comparisons with `ansible_os_family` and `ansible_distribution`, whose values rollcall spells in lower
 * case.
 */
export function simplifyFacts(text: string): string {
  return ["os_family", "distribution"].reduce((result, fact) => {
    if (!result.includes(`facts.${fact}`)) return result;
    const long = escapePattern(builtinVariable(`ansible_${fact}`, "") ?? "");
    const name = `["'](?:Debian|Ubuntu|Fedora|CentOS|Rocky|AlmaLinux${fact === "os_family" ? "|RedHat|Suse" : ""})["']`;
    const comparison = new RegExp(
      String.raw`${long}(\s*[=!]=\s*${name}| (?:not )?in [[(](?:\s*${name}\s*,?)+[\])])`,
      "g",
    );
    return result.replace(comparison, (_whole, rest: string) => `facts.${fact}${rest.toLowerCase()}`);
  }, text);
}
