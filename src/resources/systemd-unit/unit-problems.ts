import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { quadletAt } from "../../model/node/quadlet.ts";
import type { DeclaredResource, ResourceProblem, ResourceSpec } from "../contract.ts";
import { declaredPath, isDeclaredPresent, wholeFileContent } from "../paths/declared-path.ts";
import { resourceError } from "../paths/path-problems.ts";
import { declaredTriggerFor } from "../unit-notices.ts";
import { readUnitSettings } from "../unit-settings.ts";
import { isOwnUnitFile } from "./own-unit-files.ts";
import { type TriggeredUnit, triggerInAnyOrder } from "./unit-triggers.ts";

type UnitDeclaration = ResourceSpec & TriggeredUnit & { readonly enabled?: boolean | undefined };

/** The [Install] settings of which a unit needs at least one to be enabled. */
const INSTALL = ["WantedBy", "RequiredBy", "UpheldBy", "Alias", "Also"].map((key) => `Install.${key}`);

/** Validates what the `systemd_unit` schema cannot express, such as its triggers and its position in the role. */
export function unitProblems(
  resource: DeclaredResource<UnitDeclaration>,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  const place = siblings.findIndex((sibling) => sibling.spec.id === resource.spec.id);
  const earlier = place === -1 ? siblings : siblings.slice(0, place);
  const later = place === -1 ? [] : siblings.slice(place + 1);
  return [
    ...nameProblems(resource.spec),
    ...listProblems(resource.spec, siblings),
    ...orderProblems(resource, siblings, later),
    ...unitFileProblems(resource.spec, earlier),
    ...installProblems(resource.spec, siblings),
  ];
}

function nameProblems(spec: UnitDeclaration): readonly ResourceProblem[] {
  const problems: ResourceProblem[] = [];
  if (/@\.[a-z]+$/.test(spec.name)) {
    const hint = `name an instance, such as ${spec.name.replace("@", "@main")}`;
    problems.push(resourceError("template-unit", "name", `${spec.name} is a template, which cannot run itself`, hint));
  }

  if (spec.state === undefined && spec.enabled === undefined) {
    const hint = "write state: started or stopped, enabled: true or false, or both";
    problems.push(resourceError("nothing-declared", "", `${spec.name} declares neither state nor enabled`, hint));
  }

  return problems;
}

function listProblems(spec: UnitDeclaration, siblings: readonly DeclaredResource[]): readonly ResourceProblem[] {
  const ids = new Set(siblings.map((sibling) => sibling.spec.id));
  return (["restart_on", "reload_on"] as const).flatMap((list) => {
    if (spec[list].length > 0 && spec.state !== "started") {
      const message = `${list} needs state: started, because rollcall restarts only units that must run`;
      return [resourceError("trigger-without-start", list, message, `write state: started, or remove ${list}`)];
    }
    return spec[list].flatMap((id, index) => {
      if (ids.has(id) && id !== spec.id) return [];
      const message = id === spec.id ? "a unit cannot restart itself" : `no resource of this role has the id ${id}`;
      const meant = [...ids].find((known) => known.endsWith(`:${id}`));
      const hint = meant === undefined ? "name the id of a resource above in this role" : `did you mean ${meant}?`;
      return [resourceError("unknown-resource", `${list}.${index}`, message, hint)];
    });
  });
}

/** Reports triggers that are declared after the unit, because their change would need a second restart. */
function orderProblems(
  resource: DeclaredResource<UnitDeclaration>,
  siblings: readonly DeclaredResource[],
  later: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  const { spec, role } = resource;
  return later
    .filter((other) => triggerInAnyOrder(spec, role, other, undefined, siblings) !== null)
    .map((other) => {
      const { id } = other.spec;
      const message = `${id} comes after ${spec.name}, which needs it at start`;
      const problem = resourceError("trigger-after-unit", "name", message, `move ${spec.id} below ${id}`);
      const isNamed =
        spec.restart_on.includes(id) ||
        spec.reload_on.includes(id) ||
        declaredTriggerFor(spec.name, other.spec) !== null;
      return isNamed ? problem : { ...problem, ...ERROR_IF_NEW };
    });
}

/**
 * Checks that `unit_file` is declared earlier in the role, or could come from an earlier package, download or checkout.
 */
function unitFileProblems(spec: UnitDeclaration, earlier: readonly DeclaredResource[]): readonly ResourceProblem[] {
  if (spec.unit_file === undefined) return [];

  const present = earlier.filter(isDeclaredPresent);
  const known = present.some(
    (other) => ["package", "download", "git"].includes(other.spec.type) || declaredPath(other) === spec.unit_file,
  );
  if (known) return [];

  const message = `${spec.unit_file} is neither a file above in this role nor shipped by a package above`;
  return [
    resourceError(
      "broken-unit-file",
      "unit_file",
      message,
      "declare the file, or the package that ships it, above the unit",
    ),
  ];
}

/**
 * Reports `enabled: true` for a unit whose declared file has no [Install] section, because enabling it would have no
 * effect.
 */
function installProblems(spec: UnitDeclaration, siblings: readonly DeclaredResource[]): readonly ResourceProblem[] {
  if (spec.enabled !== true) return [];

  const fragment = siblings.find((sibling) => {
    const path = declaredPath(sibling);
    return (
      wholeFileContent(sibling) !== null &&
      path !== null &&
      !path.endsWith(".conf") &&
      isOwnUnitFile(path, spec, undefined)
    );
  });
  if (fragment === undefined || fragment.content === null) return [];

  if (isQuadlet(fragment)) {
    const message = `${spec.name} is generated from ${fragment.spec.id}, so systemd cannot enable it`;
    const hint = "remove enabled, and give the quadlet an [Install] section with WantedBy=";
    return [{ ...resourceError("not-installable", "enabled", message, hint), ...ERROR_IF_NEW }];
  }

  const settings = readUnitSettings(fragment.content);
  if (INSTALL.some((key) => (settings.get(key) ?? []).length > 0)) return [];

  const hint = "add an [Install] section with WantedBy=, or remove enabled";
  return [resourceError("not-installable", "enabled", `${fragment.spec.id} has no [Install] section to enable`, hint)];
}

function isQuadlet(resource: DeclaredResource): boolean {
  return quadletAt(declaredPath(resource) ?? "") !== null;
}
