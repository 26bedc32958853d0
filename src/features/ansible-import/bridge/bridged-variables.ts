import { expressionsInValue } from "../../../resources/ansible-role/analyze-role.ts";
import { listReadableNames } from "../../../resources/ansible-role/read-variables.ts";
import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { InventoryHost } from "../inventory/groups.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import { preserveScalarTypes } from "../playbooks/manifest-text.ts";
import type { Play } from "../playbooks/plays.ts";
import { type AnsibleVariableLayers, importedVariableName } from "../playbooks/task-scope.ts";
import { ansibleMap, containsJinja, isSameJson, mapAnsibleTexts } from "../playbooks/values.ts";

/** Where a bridged role's variables come from, in order of increasing precedence. */
export interface VariableSources {
  readonly fleet: FleetVariables;
  readonly play: Play;
  /** The settings of ansible.cfg that travel as variables. */
  readonly ofSettings: TemplateValueMap;
  /** The variables of the play, with the `defaults` and `vars` of its roles, which Ansible shows to each of them. */
  readonly ofPlay: Pick<AnsibleVariableLayers, "defaults" | "variables">;
  /** The `vars` of the role's entry in the play, which override the role's own. */
  readonly ofEntry: TemplateValueMap;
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
  /** Those of `vars` that an inventory would override. */
  readonly defaults: TemplateValueMap;
}

/** Lists the variables that a computed name can reach. */
export function listDefinedNames({
  fleet,
  ofPlay,
  ofEntry,
  parameters,
  secretDefaults,
}: VariableSources): readonly string[] {
  const ofRun = { ...ofPlay.defaults, ...ofPlay.variables, ...ofEntry, ...secretDefaults, ...parameters };
  return [...fleet.names, ...Object.keys(ofRun)];
}

/** Returns the variables that a role with these words can read on one host, including those that their values read. */
export function variablesOn(
  host: InventoryHost | null,
  words: ReadonlySet<string>,
  sources: VariableSources,
): HostVariables {
  const { fleet, play } = sources;
  const inRoster = { ...(host === null ? {} : fleet.hosts.get(host)), ...fleet.plays.get(play) };
  const found: (readonly [name: string, key: keyof HostVariables, value: TemplateValue])[] = [];

  const names = new Set(words);
  for (const name of names) {
    const [key, layer] = placeOf(name, inRoster, sources) ?? [];
    if (key === undefined) continue;
    const value = layer?.[name] ?? null;
    found.push([name, key, value]);
    if (containsJinja(value))
      for (const word of listReadableNames(expressionsInValue(value).join("\n"), () => listDefinedNames(sources)))
        names.add(word);
  }
  found.sort(([one], [other]) => (one < other ? -1 : 1));

  const under = (...wanted: readonly (keyof HostVariables)[]): TemplateValueMap =>
    Object.fromEntries(found.flatMap(([name, key, value]) => (wanted.includes(key) ? [[name, value]] : [])));
  return {
    inherited: Object.keys(under("inherited")),
    vars: under("vars", "defaults"),
    params: under("params"),
    defaults: under("defaults"),
  };
}

/** Returns how a variable is passed and the layer that has its value, or null if the role's own files decide. */
function placeOf(
  name: string,
  inRoster: TemplateValueMap,
  { ofSettings, ofPlay, ofEntry, ownDefaults, ownVars, secretDefaults, parameters }: VariableSources,
): readonly [keyof HostVariables, TemplateValueMap] | null {
  if (Object.hasOwn(parameters, name)) return ["params", parameters];
  if (Object.hasOwn(ofEntry, name)) return [ownVars.has(name) ? "params" : "vars", ofEntry];
  if (ownVars.has(name)) return null;
  if (Object.hasOwn(ofPlay.variables, name)) return ["vars", ofPlay.variables];
  if (Object.hasOwn(ofSettings, name) && inRoster[name] !== ofSettings[name]) return ["vars", ofSettings];
  if (Object.hasOwn(inRoster, name))
    return [containsJinja(inRoster[name]) || importedVariableName(name) !== name ? "vars" : "inherited", inRoster];
  if (Object.hasOwn(secretDefaults, name)) return ["defaults", secretDefaults];
  return Object.hasOwn(ofPlay.defaults, name) && !ownDefaults.has(name) ? ["defaults", ofPlay.defaults] : null;
}

/** Returns the defaults that all these hosts agree on. They become the role's `vars`, so that the roster can override them. */
export function findSharedDefaults(hosts: readonly HostVariables[]): TemplateValueMap {
  const agrees = ({ inherited, vars, params, defaults }: HostVariables, name: string, value: TemplateValue): boolean =>
    Object.hasOwn(defaults, name)
      ? isSameJson(defaults[name], value)
      : inherited.includes(name) || Object.hasOwn(vars, name) || Object.hasOwn(params, name);

  const shared = Object.entries(ansibleMap(hosts.map(({ defaults }) => defaults))).filter(
    ([name, value]) => importedVariableName(name) === name && hosts.every((host) => agrees(host, name, value)),
  );
  return Object.fromEntries(shared);
}

export function withoutDefaults(host: HostVariables, shared: TemplateValueMap): HostVariables {
  const isShared = (name: string): boolean => Object.hasOwn(shared, name) && Object.hasOwn(host.defaults, name);
  return { ...host, vars: Object.fromEntries(Object.entries(host.vars).filter(([name]) => !isShared(name))) };
}

/** Writes variables so that rollcall passes them on with their types, and leaves their Jinja to Ansible. */
export function unrenderedVariables(variables: TemplateValueMap): TemplateValue | undefined {
  if (Object.keys(variables).length === 0) return undefined;
  return preserveScalarTypes(mapAnsibleTexts(variables, unrenderedText));
}

/** Writes a text so that a manifest's Jinja gives it back as it is. */
export function unrenderedText(text: string): string {
  if (!/\{[{%#]/.test(text)) return text;
  if (!/endraw|^\s|\r/.test(text)) return `{% raw %}${text}{% endraw %}`;
  // A raw block cannot hold these. The string is in a statement, because `{{ … }}` would not decode its escapes.
  return `{% set text = ${JSON.stringify(text)} %}{{ text }}`;
}
