import { type ImportedNode, importedNodeYaml } from "../../../desired/edit/imported-node.ts";
import { nodeFile } from "../../../desired/layout.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { toValidName } from "../../../model/valid-name.ts";
import { readYaml } from "../../../model/yaml/read-yaml.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { ImportedInventory } from "../inventory/import-inventory.ts";
import { tryTranslate, Untranslatable, untranslatable } from "./findings.ts";
import type { FleetVariables } from "./fleet-variables.ts";
import { preserveScalarTypes, yamlText } from "./manifest-text.ts";
import { membershipVariables } from "./membership-variables.ts";
import type { ImportedResourceFields } from "./modules/module.ts";
import type { Play } from "./plays.ts";
import type { AnsibleProject } from "./project.ts";
import { importedVariableName, NO_VARIABLES, TaskScope } from "./task-scope.ts";
import { ansibleMap, availableName, isSameJson } from "./values.ts";

/** The base priority of the groups created for plays, so that they override all inventory groups. */
const PLAY_PRIORITY = 1000;

/** Returns the roster files of an import: one for each node, and one for each non-empty group and play. */
export function rosterFiles(
  project: AnsibleProject,
  fleet: FleetVariables,
  nodes: readonly ImportedNode[],
  roles: ReadonlyMap<Play, readonly string[]>,
): readonly FileWrite[] {
  const { nodeNames } = fleet.inventory;
  const groupNames = new Set<string>();
  const groupFile = (
    wanted: string,
    keys: ImportedResourceFields,
    variables: TemplateValueMap,
    translated: TemplateValueMap = {},
  ): FileWrite => {
    const name = availableName(toValidName(wanted), (candidate) => !groupNames.has(candidate));
    groupNames.add(name);
    const path = `roster/groups/${name}.yaml`;
    return { path, text: yamlText(keys) + variablesText(project, fleet, variables, path, translated) };
  };

  const selector = (group: string): TemplateValue => [group === "all" ? group : `label:${toValidName(group)}=yes`];
  const groups = [...fleet.groups]
    .filter(([name]) => nodes.some(({ labels }) => name === "all" || labels.has(toValidName(name))))
    .map(([name, variables], index) =>
      groupFile(
        name,
        { match: selector(name), priority: Object.keys(variables).length === 0 ? undefined : index || undefined },
        variables,
        name === "all" ? membershipVariables(fleet) : {},
      ),
    );

  const plays = [...fleet.plays].filter(([play]) => play.hosts.length > 0);
  const playGroups = plays.map(([play, variables], index) => {
    const members = fleet.groups.has(play.pattern)
      ? { match: selector(play.pattern) }
      : { nodes: play.hosts.map(({ name }) => nodeNames.get(name) ?? name) };
    const description = `The play at ${play.file}:${play.line}.`;
    return groupFile(
      play.name,
      { description, ...members, priority: Math.max(PLAY_PRIORITY, groups.length) + index, roles: roles.get(play) },
      variables,
    );
  });

  const byName = new Map(nodes.map((node) => [node.name, node]));
  const nodeFiles = [...fleet.hosts].flatMap(([host, variables]) => {
    const node = byName.get(nodeNames.get(host.name) ?? "");
    if (node === undefined) return [];

    // Ansible has more precedence levels than rollcall, so the node sets each variable that its groups would resolve
    // differently.
    const inherited = ansibleMap(["all", ...host.groups].map((group) => fleet.groups.get(group) ?? {}));
    const ofPlays = ansibleMap(plays.filter(([play]) => play.hosts.includes(host)).map(([, own]) => own));
    const own = Object.entries(variables).filter(
      ([name, value]) => !(Object.hasOwn(ofPlays, name) || isSameJson(inherited[name], value)),
    );
    const path = nodeFile(node.name);

    return {
      path,
      text:
        importedNodeYaml({ ...node, vars: new Map() }) + variablesText(project, fleet, Object.fromEntries(own), path),
    };
  });
  return [...groups, ...playGroups, ...nodeFiles];
}

function variablesText(
  project: AnsibleProject,
  fleet: FleetVariables,
  variables: TemplateValueMap,
  file: string,
  translated: TemplateValueMap = {},
): string {
  const scope = new TaskScope(
    { project, fleet, play: null, directories: [], roleVariables: new Map(), reads: new Set(), missing: new Set() },
    NO_VARIABLES,
  );

  const entries = Object.entries(variables)
    .filter(([name]) => fleet.isWritten(name))
    .flatMap(([name, written]) => {
      const value = tryTranslate(() =>
        /^[A-Za-z_]\w*$/.test(name)
          ? scope.value(written)
          : untranslatable("templates cannot use this name", "Rename it."),
      );
      if (!(value instanceof Untranslatable)) return [[importedVariableName(name), value]];

      // Each role that reads the notice of ansible.cfg then has its own copy.
      if (name === "ansible_managed" && written === project.managedNotice) return [];

      project.note(
        { file, line: 1 },
        { reason: `the variable ${name} is left out: ${value.reason}`, instead: value.instead },
      );
      return [];
    });
  const vars = { ...translated, ...Object.fromEntries(entries) };
  return Object.keys(vars).length === 0 ? "" : yamlText({ vars: preserveScalarTypes(vars) });
}

/** A node's file that exists is left as it is, although its labels decide to which groups the node belongs. */
export function noteMissingLabels(project: AnsibleProject, { nodes }: ImportedInventory, files: DesiredFiles): void {
  for (const { name, labels } of nodes) {
    const file = nodeFile(name);
    const content = files.read(file);
    if (content === undefined) continue;

    const written = ansibleMap(readYaml(file, content).source?.value.labels);
    const missing = [...labels.keys()].filter((label) => written[label] !== "yes");
    if (missing.length === 0) continue;

    const command = formatCommand("node set", name, ...missing.map((label) => `labels.${label}=yes`));
    const reason = `this node exists, and lacks the labels of its groups ${missing.join(", ")}`;
    project.note({ file, line: 1 }, { reason, instead: `Add them: ${command}` });
  }
}
