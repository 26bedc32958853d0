import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { InventoryHost } from "../inventory/groups.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import { preserveScalarTypes } from "../playbooks/manifest-text.ts";
import type { Play } from "../playbooks/plays.ts";
import { importedVariableName } from "../playbooks/task-scope.ts";
import { containsJinja, mapAnsibleTexts } from "../playbooks/values.ts";

/** Where a bridged role's variables come from, in order of increasing precedence. */
export interface VariableSources {
  readonly fleet: FleetVariables;
  readonly play: Play;
  /** The `defaults` and `vars` of all roles of the play, which Ansible shows to each of them. */
  readonly ofRoles: Readonly<Record<"defaults" | "vars", TemplateValueMap>>;
  /** The variables that the shipped roles define themselves. */
  readonly ownDefaults: ReadonlySet<string>;
  readonly ownVars: ReadonlySet<string>;
  /** The secrets that were taken out of the shipped roles' defaults. */
  readonly secretDefaults: TemplateValueMap;
  /** The role's parameters, secrets from its `vars/`, and the extra variables of the command line. */
  readonly parameters: TemplateValueMap;
}

export interface HostVariables {
  /** The names whose values in the roster are plain, and so mean the same to rollcall and to Ansible. */
  readonly inherited: readonly string[];
  /** The other values, still in Ansible's Jinja. */
  readonly vars: TemplateValueMap;
  readonly params: TemplateValueMap;
}

/** These describe the controller's connection, which a bridged role does not use. */
const CONNECTION =
  /^ansible_(connection|host|pass|password|private_key_file|(ssh_(?!user|port)|become|sudo|winrm)\w*|\w+_interpreter)$/;

/** Returns the variables that a role with these words can read on one host, including those that their values read. */
export function variablesOn(
  host: InventoryHost | null,
  words: ReadonlySet<string>,
  { fleet, play, ofRoles, ownDefaults, ownVars, secretDefaults, parameters }: VariableSources,
): HostVariables {
  const inRoster = { ...(host === null ? {} : fleet.hosts.get(host)), ...fleet.plays.get(play) };
  const ofPlay = Object.entries(play.variables).filter(([name]) => fleet.plays.get(play)?.[name] === undefined);
  const above: TemplateValueMap = { ...Object.fromEntries(ofPlay), ...ofRoles.vars };
  const { defaults } = ofRoles;
  const [inherited, vars, params] = [
    [] as string[],
    new Map<string, TemplateValue>(),
    new Map<string, TemplateValue>(),
  ];
  const names = new Set(words);
  const pass = (to: Map<string, TemplateValue>, name: string, value: TemplateValue | undefined): void => {
    to.set(name, value ?? null);
    for (const word of containsJinja(value) ? (JSON.stringify(value).replaceAll("\\n", " ").match(/\w+/g) ?? []) : [])
      names.add(word);
  };
  for (const name of names) {
    if (CONNECTION.test(name)) continue;
    if (Object.hasOwn(parameters, name)) pass(params, name, parameters[name]);
    else if (ownVars.has(name)) continue;
    else if (Object.hasOwn(above, name)) pass(vars, name, above[name]);
    else if (Object.hasOwn(inRoster, name)) {
      if (containsJinja(inRoster[name]) || importedVariableName(name) !== name) pass(vars, name, inRoster[name]);
      else inherited.push(name);
    } else if (Object.hasOwn(secretDefaults, name)) pass(vars, name, secretDefaults[name]);
    else if (Object.hasOwn(defaults, name) && !ownDefaults.has(name)) pass(vars, name, defaults[name]);
  }
  const sorted = (map: Map<string, TemplateValue>): TemplateValueMap =>
    Object.fromEntries([...map].sort(([a], [b]) => (a < b ? -1 : 1)));
  return { inherited, vars: sorted(vars), params: sorted(params) };
}

/** Writes variables so that rollcall passes them on with their types, and leaves their Jinja to Ansible. */
export function unrenderedVariables(variables: TemplateValueMap): TemplateValue | undefined {
  if (Object.keys(variables).length === 0) return undefined;
  const protect = (text: string): string => {
    if (!/\{[{%#]/.test(text)) return text;
    if (!/endraw|^\s|\r/.test(text)) return `{% raw %}${text}{% endraw %}`;
    // A raw block cannot hold these. The string is in a statement, because `{{ … }}` would not decode its escapes.
    return `{% set text = ${JSON.stringify(text)} %}{{ text }}`;
  };
  return preserveScalarTypes(mapAnsibleTexts(variables, protect));
}
