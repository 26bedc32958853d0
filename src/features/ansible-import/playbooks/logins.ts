import type { ImportedNode } from "../../../desired/edit/imported-node.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { account, port } from "../../../model/scalar.ts";
import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import { type FleetVariables, roleVariables } from "./fleet-variables.ts";
import { type Play, substituteKnownVariables } from "./plays.ts";
import type { AnsibleProject } from "./project.ts";
import { containsJinja, isAnsibleTrue } from "./values.ts";

type Setting = "user" | "port";

const SCHEMAS = { user: account, port };
const CONFIGURATION = { file: "ansible.cfg", line: 1 };

/** Returns the user that a play logs in as when no variable overrides it. */
export function remoteUser({ source }: AnsibleProject, play: Play | undefined): TemplateValue | undefined {
  return play?.written.remote_user ?? play?.written.user ?? source.settings.get("remote_user");
}

/** Tasks see `remote_user` as `ansible_user`, unless a variable of that name overrides it. */
export function loginVariable(user: TemplateValue | undefined): TemplateValueMap {
  return user === undefined || /\bansible_user\b/.test(String(user)) ? {} : { ansible_user: user };
}

/** Resolves the SSH user or port. A variable overrides the play's keyword, which overrides ansible.cfg. */
function settingOf(
  key: Setting,
  project: AnsibleProject,
  play: Play | undefined,
  variables: TemplateValueMap,
): string | undefined {
  const keyword =
    key === "user" ? remoteUser(project, play) : (play?.written.port ?? project.source.settings.get("remote_port"));
  const value = variables[`ansible_ssh_${key}`] ?? variables[`ansible_${key}`] ?? keyword;
  if (value === undefined) return undefined;
  let text = String(value);
  for (let depth = 0; depth < 10 && containsJinja(text); depth++) text = substituteKnownVariables(text, variables);
  return text;
}

/** The nodes of the inventory, each with the user and port that its plays connect with. */
export function nodesWithLogins(
  project: AnsibleProject,
  fleet: FleetVariables,
  extraVariables: TemplateValueMap,
): readonly ImportedNode[] {
  const { nodes, nodeNames, defaults } = fleet.inventory;
  const byName = new Map(nodes.map((node) => [node.name, node]));
  const plays = [...fleet.plays.keys()].map((play) => ({
    play,
    hosts: new Set(play.hosts),
    below: roleVariables(project, play, "defaults"),
    above: { ...play.variables, ...roleVariables(project, play, "vars") },
  }));

  return [...fleet.hosts].flatMap(([host, own]) => {
    const node = byName.get(nodeNames.get(host.name) ?? "");
    if (node === undefined) return [];

    const uses = plays
      .filter(({ hosts }) => hosts.has(host))
      .map(({ play, below, above }) => ({
        play,
        variables: { inventory_hostname: host.name, ...below, ...own, ...above, ...extraVariables },
      }));
    for (const { play, variables } of uses) noteMissingBecome(project, play, variables);

    const choose = (key: Setting): string | null => {
      const value = lastSetting(key, project, uses.length > 0 ? uses : [{ variables: { ...own, ...extraVariables } }]);
      return value === String(defaults[key]) ? null : (value ?? node[key]);
    };
    const user = choose("user");

    return {
      ...node,
      user,
      port: choose("port"),
      become: user === "root" && defaults.become !== "none" ? "none" : null,
    };
  });
}

/**
 * Returns the SSH user or port of a host's last play, because the first play often logs in as root only to create that
 * account.
 */
function lastSetting(
  key: Setting,
  project: AnsibleProject,
  uses: readonly { readonly play?: Play; readonly variables: TemplateValueMap }[],
): string | undefined {
  const instead = `Check it, and correct it with: ${formatCommand("node set", "NODE", `${key}=VALUE`)}`;
  const values = uses.map(({ play, variables }) => settingOf(key, project, play, variables));
  const isValid = (value: string | undefined): boolean => SCHEMAS[key].safeParse(value).success;
  const chosen = isValid(values.at(-1)) ? values.at(-1) : undefined;

  for (const [index, value] of values.entries()) {
    if (value === undefined || value === chosen) continue;
    const reason = isValid(value)
      ? `this play connects with ${key} ${value}, but a node gets the ${key} of its last play`
      : `the SSH ${key} is encrypted, computed at run time or invalid`;
    project.note(uses[index]?.play ?? CONFIGURATION, { reason, instead });
  }
  return chosen;
}

/**
 * Adds a note if a play does not become root. Its tasks are still imported as root's, because it may rely
 * on a flag that the import was not given.
 */
function noteMissingBecome(project: AnsibleProject, play: Play, variables: TemplateValueMap): void {
  const become = variables.ansible_become ?? play.written.become ?? project.source.settings.get("become");
  if (isAnsibleTrue(become) || play.written.become === false || settingOf("user", project, play, variables) === "root")
    return;
  project.note(play, {
    reason: "this play does not become root, but its resources are applied as root",
    instead:
      "If you run Ansible with --become, import with it too. Otherwise set owner or user wherever a task relied on the login account, or add become: false and import again.",
  });
}
