import { roleFilesDirectory, roleManifestPath } from "../../../desired/layout.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { groupBy } from "../../../kit/group-by.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import {
  analyzeRole,
  expressionsInValue,
  lookupsIn,
  roleTasks,
  textOf,
} from "../../../resources/ansible-role/analyze-role.ts";
import { levelsAbove } from "../../../resources/ansible-role/ansible-role-spec.ts";
import { inventoryReads, isRoleKeyword } from "../../../resources/ansible-role/role-problems.ts";
import { describeUnverifiable } from "../../../resources/ansible-role/unverifiable.ts";
import type { TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { ImportNote } from "../playbooks/findings.ts";
import type { FleetVariables } from "../playbooks/fleet-variables.ts";
import { yamlText } from "../playbooks/manifest-text.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { ansibleMap } from "../playbooks/values.ts";
import { cannotBridge } from "./bridged-files.ts";
import { type BridgedRun, bridgedRun } from "./bridged-run.ts";
import { type HostVariables, readableNames, unrenderedVariables, variablesOn } from "./bridged-variables.ts";
import { needsCollections } from "./builtin-modules.ts";
import { differencesOf, numberedMaps } from "./differences.ts";
import { referencesInText } from "./file-references.ts";
import { refuseOutsideValues } from "./outside-values.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";

export interface BridgeContext {
  readonly project: AnsibleProject;
  readonly fleet: FleetVariables;
  readonly extraVariables: TemplateValueMap;
  readonly occurrences: readonly RoleOccurrence[];
  readonly requires: ReadonlyMap<string, readonly string[]>;
}

export interface BridgedManifest {
  readonly writes: readonly FileWrite[];
  /** Why check mode probably cannot verify the role, or null. */
  readonly doubt: string | null;
  /** What the manifest allows check mode to really run. */
  readonly consents: readonly string[];
  /** The variables that the roster must have. */
  readonly inherited: readonly string[];
  readonly reboots: boolean;
  /** What the role does differently than in its play. */
  readonly differences: readonly ImportNote[];
}

/** One run of a role with one set of variables, on these nodes. */
interface Variant {
  readonly run: BridgedRun;
  readonly filesKey: string;
  readonly variables: HostVariables;
  readonly nodes: readonly string[];
}

/** Writes an imported role as `ansible_role` resources, or throws `Untranslatable` if it cannot be bridged. */
export function bridgedManifest(name: string, origin: string, context: BridgeContext): BridgedManifest {
  const all = context.occurrences.filter(({ role }) => role === name);
  // `only` cannot select a play without nodes, so such a play counts only if there is no other.
  const withNodes = all.filter(({ play }) => play.hosts.length > 0);
  const occurrences = withNodes.length > 0 ? withNodes : all.slice(0, 1);
  const found = occurrences.flatMap((occurrence) => variantsOf(occurrence, context));
  const variants = [
    ...groupBy(found, ({ filesKey, variables: { vars, params } }) => JSON.stringify([filesKey, vars, params])).values(),
  ];

  const fileSets = [...new Map(found.map(({ filesKey, run }) => [filesKey, run]))];
  const prefixOf = (key: string): string =>
    fileSets.length === 1 ? "" : `${fileSets.findIndex(([setKey]) => setKey === key) + 1}/`;
  const resources = variants.flatMap((same, index) => {
    const [first] = same;
    if (first === undefined) return [];

    const inherited = [...new Set(same.flatMap(({ variables }) => variables.inherited))].sort();
    const place =
      variants.length === 1
        ? {}
        : { id: `${name}-${index + 1}`, only: [...new Set(same.flatMap(({ nodes }) => nodes))] };

    return {
      type: "ansible_role",
      ...place,
      ...resourceKeys(first.run, { ...first.variables, inherited }, prefixOf(first.filesKey)),
    };
  });

  const needsAll = occurrences.some(({ section }) =>
    needsCollections(section.steps, fileSets.map(([, { files }]) => analyzeRole(files).expressions).join("\n")),
  );
  const requires = context.requires.get(name) ?? [];
  const withheld = fileSets.flatMap(([, { files }]) => files.filter(({ isWithheld }) => isWithheld));

  const reboots = fileSets.some(([, run]) => run.reboots);
  const head = yamlText({
    role: name,
    version: 1,
    description: `Runs ${origin} with Ansible.`,
    syntax: "jinja",
    mode: "observe",
    requires: requires.length === 0 ? undefined : requires,
    reboot: reboots ? "if-needed" : undefined,
    vars: withheld.length === 0 ? undefined : ansibleMap(withheld.map(({ secrets = {} }) => secrets)),
    resources: [{ type: "package", name: needsAll ? "ansible" : "ansible-core" }, ...resources],
  });

  const text = head
    .replace(
      /^mode: observe$/m,
      "# Nothing runs until you change this to enforce. A plan cannot list what the Ansible role then does.\n$&",
    )
    .replace(
      /^( +)allow:$/gm,
      "$1# These really run in every check and audit. Read them before you enforce the role.\n$&",
    );

  const shipped = fileSets.flatMap(([key, run]) =>
    run.files
      .filter(({ isWithheld }) => !isWithheld)
      .map(({ name: file, content }) => ({
        path: `${roleFilesDirectory(name)}${prefixOf(key)}${storedName(file, run)}`,
        text: content.bytes(),
      })),
  );

  const doubts = fileSets.flatMap(([, { files }]) => analyzeRole(files).unverifiable);
  return {
    writes: [{ path: roleManifestPath(name), text }, ...shipped],
    doubt: doubts.length === 0 ? null : describeUnverifiable(doubts, doubts.length),
    consents: [...new Set(resources.flatMap(({ allow = {} }) => Object.values(allow).flat()))],
    inherited: found.flatMap(({ variables }) => variables.inherited),
    reboots,
    differences: [
      ...occurrences.flatMap((occurrence) => differencesOf(occurrence, context)),
      ...found.flatMap(({ variables }) => numberedMaps(name, variables, context.fleet)),
    ],
  };
}

const PLAYBOOK_FILES = "beside-playbook";

/** Returns where a file is stored, below the role's `files/`. */
function storedName(name: string, { playbookPath }: BridgedRun): string {
  if (!name.startsWith("./")) return name;
  const parts = name.split("/").slice(1);
  const levels = levelsAbove(name);
  return [PLAYBOOK_FILES, ...playbookPath.slice(0, playbookPath.length - levels), ...parts.slice(levels)].join("/");
}

/** Variables can read files, which can read further variables. */
function variantsOf(occurrence: RoleOccurrence, context: BridgeContext): readonly Variant[] {
  const lookups = new Set<string>();
  for (;;) {
    const known = lookups.size;
    const variants = variantsOfRun(
      bridgedRun(context.project, context.fleet, occurrence, [...lookups].join("\n")),
      occurrence,
      context,
    );
    const expressions = expressionsInValue(variants.map(({ variables }) => [variables.vars, variables.params]));
    for (const lookup of expressions) if (referencesInText(lookup, "").length > 0) lookups.add(lookup);
    if (lookups.size > known) continue;

    const inFiles = variants.slice(0, 1).map(({ run }) => analyzeRole(run.files).expressions);
    refuseOutsideValues([...inFiles, ...new Set(expressions)].join("\n"), occurrence, context);
    return variants;
  }
}

function variantsOfRun(
  run: BridgedRun,
  { play, section }: RoleOccurrence,
  { project, fleet, extraVariables }: BridgeContext,
): readonly Variant[] {
  const filesKey = sha256Hex(run.files.map(({ name, content }) => `${content.sha256} ${name}`).join("\n"));
  const { expressions } = analyzeRole(run.files);
  const loops = roleTasks(run.files).flatMap(({ keywords }) =>
    Object.entries(keywords).flatMap(([key, value]) =>
      key.startsWith("with_") && typeof value === "string" ? value : [],
    ),
  );

  const ofEntry = typeof section.source === "string" ? {} : ansibleMap(section.source.keywords.vars);
  const parameters = { ...run.parameters, ...extraVariables };

  // Ansible formats this setting itself, so it gets the text of ansible.cfg and not the roster's template.
  const notice = project.source.settings.get("ansible_managed");
  const ofSettings: TemplateValueMap = notice === undefined ? {} : { ansible_managed: notice };
  const sources = { ...run, ofSettings, ofPlay: section.start, ofEntry, fleet, play, parameters };
  const words = new Set(["inventory_hostname", ...readableNames([expressions, ...loops].join("\n"), sources)]);
  if (!run.files.some((file) => textOf(file).includes("ansible_managed"))) words.delete("ansible_managed");

  return (play.hosts.length === 0 ? [null] : play.hosts).map((host) => ({
    run,
    filesKey,
    variables: variablesOn(host, words, sources),
    nodes: host === null ? [] : [fleet.inventory.nodeNames.get(host.name) ?? host.name],
  }));
}

function resourceKeys(
  { roles: [source, ...dependencies], files, playbookPath }: BridgedRun,
  { inherited, vars, params }: HostVariables,
  prefix: string,
) {
  const analysis = analyzeRole(files);
  const inValues = expressionsInValue([vars, params]).join("\n");
  const lookups = [...new Set([...analysis.consents.lookups, ...lookupsIn(inValues)])];
  if (lookups.length > 0 && lookups.some((name) => /pipe|lines|password/.test(name)))
    cannotBridge(
      `it uses the lookup ${lookups.join(", ")}, which would run on the node instead of the controller`,
      "If that is fine, write the ansible_role resource yourself, with allow.lookups.",
    );

  const allowed = Object.entries({ ...analysis.consents, lookups }).filter(([, names]) => names.length > 0);
  const reads = inventoryReads(`${analysis.expressions}\n${inValues}`);
  const asVariables = Object.entries(params).filter(([name]) => isRoleKeyword(name));
  const withheld = files.filter(({ isWithheld }) => isWithheld);
  const hasFilesBeside = files.some(({ name, isWithheld }) => name.startsWith("./") && !isWithheld);

  return {
    source: `${prefix}${source}`,
    dependencies: dependencies.length === 0 ? undefined : dependencies.map((name) => prefix + name),
    project_dir: hasFilesBeside && playbookPath.length > 0 ? prefix + PLAYBOOK_FILES : undefined,
    playbook_dir: hasFilesBeside ? [prefix + PLAYBOOK_FILES, ...playbookPath].join("/") : undefined,
    secret_files:
      withheld.length === 0 ? undefined : Object.fromEntries(withheld.map((file) => [file.name, textOf(file)])),
    inherit_vars: inherited.length === 0 ? undefined : inherited,
    vars: unrenderedVariables({ ...vars, ...Object.fromEntries(asVariables) }),
    params: unrenderedVariables(Object.fromEntries(Object.entries(params).filter(([name]) => !isRoleKeyword(name)))),
    hosts: reads.hostvars || (reads.groups && !inherited.includes("groups")) ? "{{ nodes('all') }}" : undefined,
    allow: allowed.length === 0 ? undefined : Object.fromEntries(allowed),
  };
}
