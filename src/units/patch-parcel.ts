import type { DesiredState, Node } from "../desired/desired-state.ts";
import type { Parcel, Patch } from "../desired/parcels/parcel.ts";
import { stageOf } from "../desired/stage-of.ts";
import type { PatchRestart } from "../model/node/node-operation.ts";
import type { DeclaredResource } from "../resources/contract.ts";
import { declaredService } from "../resources/declared-services.ts";
import { asPackage } from "../resources/package/package-spec.ts";
import type { PatchSpec } from "../resources/patch/patch-spec.ts";
import type { Assignment, ParcelBase, PatchUnit } from "./contract.ts";
import { ROLE_KIND } from "./role.ts";

const REMOVAL_NOTES = {
  never: [],
  kernels: ["removes old kernels"],
  all: ["removes packages that are no longer needed"],
} as const satisfies Record<Patch["autoremove"], readonly string[]>;

export function patchUnit(base: ParcelBase, { onlyTested, restart, autoremove }: Patch): PatchUnit {
  return {
    ...base,
    kind: "patch",
    onlyTested,
    rollback: "none: updates are not undone; each node records the versions that changed",
    notes: [
      ...(restart === "if-needed" ? ["may restart the declared services that use replaced files"] : []),
      ...REMOVAL_NOTES[autoremove],
    ],
    onFailure: "print",
  };
}

export function patchResource(
  { id, digest, reboot }: Parcel,
  { updates, exclude, timeoutMs, onlyTested, restart, autoremove }: Patch,
  node: Node | null,
  state: DesiredState,
): Pick<DeclaredResource, "spec" | "marked"> {
  const roles = node === null ? [] : ROLE_KIND.assignments(node, state);
  const services = restart === "never" ? null : startedUnits(roles);
  const packages = declaredPackages(roles);
  // Updating a package whose version a role pins would only create drift.
  const pinned = packages.filter(({ isPinned }) => isPinned).map(({ name }) => name);

  const { stages } = state.fleet;
  const stage = node === null ? 0 : stageOf(node, stages, state.roles);
  const spec: PatchSpec = {
    type: "patch",
    id: `patch:${id}`,
    receipt: `patches/${id}-${digest.slice(0, 12)}`,
    updates,
    exclude: [...new Set([...exclude, ...pinned])],
    timeoutMs,
    services: services?.map(({ unit, validate, role }) => ({ unit, validate, role })) ?? null,
    mayReboot: reboot === "if-needed",
    ...(autoremove !== "never" && { autoremove: { scope: autoremove, declared: packages.map(({ name }) => name) } }),
    ...(onlyTested && { onlyTested: { hasEarlierStage: stage > 0, hasLaterStage: stage < stages.length - 1 } }),
  };

  const marked = services?.flatMap((service) => service.marked) ?? [];
  return { spec, ...(marked.length > 0 && { marked }) };
}

/** Returns the units that enforced roles keep running, and that run code, with the secrets in their validators. */
function startedUnits(
  roles: readonly Assignment[],
): readonly (PatchRestart & { role: string; marked: readonly string[] })[] {
  return roles
    .flatMap(({ mode, resources }) => (mode === "enforce" ? resources : []))
    .flatMap(({ spec, role, marked = [] }) => {
      const service = declaredService(spec);
      return service?.unit && service.isStarted && /\.(service|target|socket)$/.test(service.name.name)
        ? { unit: service.name, validate: service.unit.validate, role, marked }
        : [];
    });
}

function declaredPackages(roles: readonly Assignment[]): readonly { name: string; isPinned: boolean }[] {
  const packages = roles.flatMap(({ resources }) => resources.flatMap(({ spec }) => asPackage(spec) ?? []));
  return packages.map(({ name, version }) => ({ name: name.replace(/:.*/, ""), isPinned: version !== "present" }));
}
