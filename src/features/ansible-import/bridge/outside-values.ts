import { inventoryReads } from "../../../resources/ansible-role/role-problems.ts";
import type { TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import { remoteUser } from "../playbooks/logins.ts";
import type { Play } from "../playbooks/plays.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { isAnsibleTrue } from "../playbooks/values.ts";
import { cannotBridge, hasSecretReference } from "./bridged-files.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";

export interface ImportedFleet {
  readonly project: AnsibleProject;
  readonly fleet: FleetVariables;
  readonly extraVariables: TemplateValueMap;
}

const CONTROLLER_VALUE =
  /\b(inventory_dir|inventory_file|(ansible_)?play_hosts\w*|ansible_play_(batch|name)|(ansible_(play_|dependent_)?)?role_names|ansible_config_file|ansible_inventory_sources)\b/;
const ENV_LOOKUP = /\b(lookup|query|q)\s*\(\s*["'](ansible\.builtin\.)?env["']/;
/** Ansible tests a path on the controller. The role's own files are on the node too. */
const PATH_TEST = /^(?!.*role_path).*\bis\s+(not\s+)?(exists|file|directory)\b/m;
const ACCOUNT_FACT = /\bansible_(facts\W+)?(user_(id|uid|gid|dir|shell|gecos)|env\W+(HOME|USER|LOGNAME))\b/;

/** Refuses Jinja that reads the controller, the login or other hosts, where the node would answer differently. */
export function refuseOutsideValues(code: string, { play }: RoleOccurrence, context: ImportedFleet): void {
  const ofController =
    CONTROLLER_VALUE.exec(code)?.[0] ??
    (ENV_LOOKUP.test(code) ? "the lookup env" : undefined) ??
    (PATH_TEST.test(code) ? "the state of a path" : undefined);
  if (ofController !== undefined)
    cannotBridge(
      `it reads ${ofController}, which belongs to the controller`,
      "Put the value into a variable or a secret, and import again.",
    );

  const ofLogin = /\bSUDO_(USER|UID|GID)\b/.exec(code) ?? (runsAsRoot(play, context) ? null : ACCOUNT_FACT.exec(code));
  if (ofLogin !== null)
    cannotBridge(
      `it reads ${ofLogin[0].replace(/\W+/g, ".")}, which would describe root instead of Ansible's account`,
      "Name the account in a variable, and import again.",
    );

  const ofOthers = inventoryReads(code).hostvars ? missingOfOtherHosts(code, context.fleet) : undefined;
  if (ofOthers !== undefined)
    cannotBridge(
      `it reads ${ofOthers} from hostvars, which has only the addresses and plain variables of other nodes`,
      "Put the value into the inventory, and import again.",
    );

  const user = [...context.fleet.definitions("ansible_become_user", play)]
    .map((user) => user ?? (play.written.become_user ? undefined : context.project.source.settings.get("become_user")))
    .find((user) => user !== undefined && user !== "root");
  if (user !== undefined)
    cannotBridge("the inventory or ansible.cfg sets its become_user", "Set become_user in the play, and import again.");
}

export function logsInAsRoot(play: Play, { project, fleet }: ImportedFleet): boolean {
  return [...fleet.definitions("ansible_user", play)].every((user) => (user ?? remoteUser(project, play)) === "root");
}

/** Returns whether the inventory or ansible.cfg turns on `become` for a play. */
export function becomesByDefault(play: Play, { project, fleet }: ImportedFleet): boolean {
  return (
    isAnsibleTrue(project.source.settings.get("become")) ||
    [...fleet.definitions("ansible_become", play)].every(isAnsibleTrue)
  );
}

/** Returns whether Ansible gathers the play's facts as root. A role without a play is assumed to. */
function runsAsRoot(play: Play, context: ImportedFleet): boolean {
  const { become, become_user: user = "root" } = play.written;
  const becomes = isAnsibleTrue(become ?? becomesByDefault(play, context));
  return play.pattern === "" || (becomes ? user === "root" : logsInAsRoot(play, context));
}

const SUBSCRIPT = String.raw`\[(?:[^[\]]|\[(?:[^[\]]|\[[^[\]]*\])*\])*\]`;
/** Captures the keys after `hostvars[HOST]`, or the last argument of `extract(hostvars, KEYS)`. */
const HOST_KEYS = new RegExp(
  String.raw`\bhostvars(?!\[inventory_hostname\])(?:(?:${SUBSCRIPT}|\.\w+)((?:${SUBSCRIPT}|\.\w+)+)|\s*,([^)]*))`,
  "g",
);
const KNOWN_OF_OTHERS = /^ansible_((ssh_)?(host|user|port)|hostname|fqdn|default_ipv[46](\.address)?|facts)$/;

/** Returns the first fact, result or secret of another host that Jinja reads, and that the roster cannot supply. */
function missingOfOtherHosts(code: string, fleet: FleetVariables): string | undefined {
  return [...code.matchAll(HOST_KEYS)]
    .map(([, keys, extracted]) => {
      const written = [...(keys ?? extracted ?? "").matchAll(/[."'](\w+)/g)].map(([, key = ""]) => key);
      const [first = "", second] =
        written[0] === "ansible_facts" ? [`ansible_${written[1] ?? "facts"}`, written[2]] : written;
      return /^ansible_default_ipv[46]$/.test(first) && second !== undefined ? `${first}.${second}` : first;
    })
    .find((name) =>
      fleet.names.has(name)
        ? [...fleet.hosts.values()].some((variables) => hasSecretReference(variables[name]))
        : fleet.assignedNames.has(name) || (name.startsWith("ansible_") && !KNOWN_OF_OTHERS.test(name)),
    );
}
