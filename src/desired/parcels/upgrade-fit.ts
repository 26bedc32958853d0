import { type Diagnostic, ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { baseName } from "../../kit/paths.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import type { ResourceSpec } from "../../resources/contract.ts";
import { providedName, resourceType } from "../../resources/index.ts";
import {
  asFirstVersion,
  declaredAttributes,
  declaredPath,
  isCreatedOnly,
  isDeclaredPresent,
} from "../../resources/paths/declared-path.ts";
import { runtimeOf } from "../../resources/upgrade/runtimes/index.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { RoleExpansion } from "../expansion/expand-roles.ts";
import { expandedOn } from "../expansion/expanded-role.ts";
import { parcelDirectory, profileFile } from "../layout.ts";
import { fileDiagnostic, type ProblemText } from "../problem-at.ts";
import type { RoleFile } from "../roles/read-role.ts";
import { diagnosticAtEntry, excuseUnchecked, nodesByRole } from "../rules/rule.ts";
import type { NodeFile } from "../schema/node.ts";
import { type Profile, upgradeTargetOf } from "../schema/profile.ts";
import { checkGroupComponents } from "./group-fit.ts";
import type { Parcel, Upgrade } from "./parcel.ts";
import { compareRegistrations } from "./registration-order.ts";
import { renderConfig } from "./render-config.ts";

/**
 * Validates the newest registered upgrade of each profile. The upgrade is immutable, so changes to profiles, roles or
 * nodes that conflict with it are errors.
 */
export function checkRegisteredUpgrades(draft: FleetDraft, expansion: RoleExpansion): readonly Diagnostic[] {
  const withdrawn = new Set(draft.fleet?.value.withdrawn.map(({ parcel }) => parcel));
  const newest = new Map<string, DraftEntry<Parcel>>();
  for (const entry of draft.parcels) {
    const { change, registration } = entry.value;
    if (change.kind !== "upgrade" || registration === null || withdrawn.has(entry.stem)) continue;
    const other = newest.get(change.profile)?.value;
    if (other === undefined || compareRegistrations(entry.value, other) >= 0) newest.set(change.profile, entry);
  }

  const upgrades = [...newest].flatMap(([profile, entry]) =>
    draft.names.profiles.has(profile)
      ? checkUpgradeAgainstFleet(entry, draft, expansion)
      : diagnosticAtEntry(entry, ["profile"], unknownProfile(profile)),
  );
  const groups = draft.parcels.filter(({ stem, value }) => value.registration !== null && !withdrawn.has(stem));
  return [...upgrades, ...groups.flatMap((entry) => checkGroupComponents(entry, draft))];
}

function unknownProfile(name: string): ProblemText {
  const hint = `Restore ${profileFile(name)}, or withdraw the upgrade.`;
  return { code: "unknown-profile", message: `there is no profile ${name}`, hint };
}

/** Validates an upgrade against its profile, its target nodes and their roles. */
export function checkUpgradeAgainstFleet(
  entry: DraftEntry<Parcel>,
  draft: FleetDraft,
  expansion: RoleExpansion,
): readonly Diagnostic[] {
  const { change } = entry.value;
  if (change.kind !== "upgrade") return [];

  const profile = draft.profiles.find(({ stem }) => stem === change.profile)?.value;
  if (profile === undefined) return [];

  const nodes = draft.nodes.filter(({ value }) => value.profiles.includes(change.profile));
  return [
    ...program(change, profile).map((problem) => diagnosticAtEntry(entry, ["binary_name"], problem)),
    ...addresses(change, profile).map((problem) => diagnosticAtEntry(entry, ["target_url"], problem)),
    ...change.configs.flatMap((_config, index) => templates(entry, change, index, profile, nodes)),
    ...owners(change, profile, nodes, draft, expansion).map(({ role, path, problem }) =>
      excuseUnchecked(role, diagnosticAtEntry(entry, path, problem)),
    ),
  ];
}

function program({ program: name }: Upgrade, profile: Profile): ProblemText[] {
  const target = upgradeTargetOf(profile);
  const own = baseName(target);
  if (own === name) return [];
  const message = `binary_name is ${name}, but the profile ${profile.profile} runs ${target}`;
  return [{ code: "unknown-program", message, hint: `Set \`binary_name: ${own}\`, or specify another profile.` }];
}

function addresses({ artifacts }: Upgrade, { runtime }: Profile): ProblemText[] {
  return artifacts.flatMap(({ url }) => {
    const problem = runtimeOf(runtime).addressProblem(url);
    return problem === null ? [] : [{ code: "artifact-address", ...problem }];
  });
}

/**
 * Renders a config template for every target, so that a missing variable is reported at validation instead of during
 * the rollout.
 */
function templates(
  { stem, value: parcel }: DraftEntry<Parcel>,
  { configs }: Upgrade,
  index: number,
  profile: Profile,
  nodes: readonly DraftEntry<NodeFile>[],
): readonly Diagnostic[] {
  const { template, overrides } = configs[index] ?? { template: "", overrides: {} };
  const file = parcel.files.find(({ name }) => name === template);
  if (file === undefined) return [];

  const found = new Map<string, { readonly problem: Diagnostic; readonly nodes: string[] }>();
  for (const node of nodes) {
    const rendered = renderConfig(parcel, file.content, node.value, profile, overrides);
    for (const { line, column, ...text } of "problems" in rendered ? rendered.problems : []) {
      const known = found.get(`${line}:${column}`);
      const problem = { ...fileDiagnostic(`${parcelDirectory(stem)}templates/${template}`, text), line, column };
      if (known === undefined) found.set(`${line}:${column}`, { problem, nodes: [node.stem] });
      else known.nodes.push(node.stem);
    }
  }

  return [...found.values()].map(({ problem, nodes: lacking }) => ({
    ...problem,
    message: `${problem.message} for ${abbreviateList(lacking)}`,
  }));
}

interface Disputed {
  readonly role: RoleFile;
  readonly path: YamlPath;
  readonly problem: ProblemText;
}

/** Reports roles that manage a path which the upgrade also writes, because the role would restore the old file. */
function owners(
  change: Upgrade,
  profile: Profile,
  nodes: readonly DraftEntry<NodeFile>[],
  draft: FleetDraft,
  expansion: RoleExpansion,
): Disputed[] {
  const own = [
    ...(change.artifacts.length === 0 ? [] : [{ path: ["binary_name"], file: upgradeTargetOf(profile) }]),
    ...change.configs.map(({ path: file }, index) => ({ path: ["config_changes", index, "path"], file })),
  ];

  const names = new Set(nodes.map(({ stem }) => stem));
  const having = nodesByRole(draft);
  return draft.roles.flatMap((role) => {
    const shared = (having.get(role.stem) ?? []).filter(({ stem }) => names.has(stem)).map(({ stem }) => stem);
    const declared = shared.flatMap((node) =>
      (expandedOn(expansion.roles.get(role.stem), node)?.value.resources ?? []).map(({ declared }) => ({
        node,
        spec: declared.spec,
      })),
    );

    return [...Map.groupBy(declared, ({ spec }) => spec)].flatMap(([spec, uses]) =>
      own.flatMap(({ path, file }): Disputed[] => {
        const whose = `the role ${role.stem} (${spec.id}) of ${abbreviateList(uses.map(({ node }) => node))}`;
        const problem = ownershipConflict(
          spec,
          { file, isProgram: path[0] === "binary_name" },
          whose,
          `In host-roles/${role.stem}.yaml`,
        );
        return problem === null ? [] : [{ role: role.value, path, problem }];
      }),
    );
  });
}

/**
 * Returns the conflict between a role's resource and a file of the upgrade, or null. `place` is the opening phrase of
 * the hint.
 */
function ownershipConflict(
  spec: ResourceSpec,
  { file, isProgram }: { readonly file: string; readonly isProgram: boolean },
  whose: string,
  place: string,
): ProblemText | null {
  const why = openDirectory(spec, file);
  if (why !== null) {
    const message = `no upgrade replaces ${file}: its directory ${why}, as ${whose} declares`;
    const hint = `${place}, make the directory writable only by root, and give the service a separate directory for its data.`;
    return { code: "unsafe-path", message, hint };
  }

  if (resourceType(spec.type).edits && declaredPath({ spec }) === file) {
    const hint = `${place}, remove ${spec.id}, and put its text into the upgrade's template.`;
    const message = `${file} is edited by ${whose}, and each would undo the other`;
    return { code: "two-owners", ...ERROR_IF_NEW, about: file, message, hint };
  }

  const replaced = isProgram ? { programs: [file], configs: [] } : { programs: [], configs: [file] };
  if (isCreatedOnly(spec) || asFirstVersion(spec, replaced) !== null) return null;
  if (!resourceType(spec.type).assets(spec).includes(`path:${file}`)) return null;

  const hint =
    providedName(spec, "file") !== undefined && isDeclaredPresent({ spec })
      ? `${place}, set \`create_only: true\` so that the role installs only the first version, or remove the resource.`
      : `${place}, remove ${spec.id}, or install the first version with a file or a download.`;
  return { code: "two-owners", message: `${file} is declared by ${whose}, too`, hint };
}

/**
 * Returns why a declared parent directory of `file` is unsafe, or null if it is safe. The node makes the same check
 * during the upgrade.
 */
function openDirectory(spec: ResourceSpec, file: string): string | null {
  const isFilled = resourceType(spec.type).file?.isFilled?.(spec) === true && isDeclaredPresent({ spec });
  const path = isFilled ? declaredPath({ spec }) : (providedName(spec, "directory") ?? null);
  if (path === null || !file.startsWith(`${path}/`)) return null;
  if (!isDeclaredPresent({ spec })) return "is to be removed";

  const { owner = "root", mode = "0" } = declaredAttributes(spec);
  if (owner !== "root" && owner !== "0") return `belongs to ${owner}`;
  return (Number.parseInt(mode, 8) & 0o022) === 0 ? null : "is writable by users other than root";
}
