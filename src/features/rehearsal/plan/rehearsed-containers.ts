import type { DesiredState, RenderedRole } from "../../../desired/desired-state.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { RehearsalSettings } from "../../../model/rehearsal/settings.ts";
import { withoutRevision } from "../../../model/secret/managed-secret.ts";
import { unitId } from "../../../model/unit.ts";
import { declaredContainers } from "../../../resources/compose/container-settings.ts";
import { isStackType } from "../../../resources/compose/find-stack.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { declaredService } from "../../../resources/declared-services.ts";
import { isHealthCheck } from "../../../resources/health-check.ts";
import { type FleetChange, resourcesOf } from "./node-versions.ts";
import { mapRoles } from "./rehearsed-state.ts";

const CONTAINER_ENGINE = /^(package|systemd_unit):(docker|containerd|podman|moby-engine|k3s)([.-]|$)/;

/** The fleet without the containers that cannot start on the machines. */
export interface RehearsedContainers extends FleetChange {
  /** The roles that may fail only because their containers are inside a container, or were skipped. */
  readonly containerRoles: ReadonlySet<string>;
  /** What was skipped and why, one sentence each. */
  readonly skipped: readonly string[];
}

export function usesContainers(change: FleetChange): boolean {
  return resourcesIn(change).some((resource) => isStack(resource) || isEngine(resource));
}

/**
 * Removes the stacks that cannot start, from both versions alike, and with them the health checks of their roles. Their
 * files are still written. `isAllowed` says whether the engine lets a machine run containers.
 */
export function rehearsedContainers(
  change: FleetChange,
  settings: RehearsalSettings,
  isAllowed: boolean,
): RehearsedContainers {
  const resources = resourcesIn(change);
  const reasons = new Map(
    resources.flatMap((one) =>
      (whySkipped(one, settings, isAllowed) ?? []).map((why) => [keyOf(one), { one, why }] as const),
    ),
  );

  const isSkipped = (resource: DeclaredResource): boolean => reasons.has(keyOf(resource));
  const without = (state: DesiredState): DesiredState =>
    reasons.size === 0 ? state : { ...state, roles: mapRoles(state.roles, (role) => withoutSkipped(role, isSkipped)) };
  const base = change.base && without(change.base);

  // Once the base has run a stack, the machines are known to work.
  const isProved = base !== null && resourcesOf(base, null).some(isStack);
  const doubtful = resources.filter((resource) =>
    isProved ? isSkipped(resource) : isStack(resource) || isEngine(resource),
  );

  const all = [...reasons.values()];
  const skipped = [...new Set(all.map(({ why }) => why))].map((reason) => {
    const those = all.flatMap(({ one, why }) => (why === reason ? one : []));
    const checked = resources.filter(
      ({ spec, role }) => isHealthCheck(spec) && those.some((resource) => resource.role === role && isStack(resource)),
    );
    const names = [
      ...those.map(({ spec }) => spec.id),
      ...checked.map(({ role }) => `the health checks of ${unitId("role", role)}`),
    ];
    return `The machines skip ${abbreviateList([...new Set(names)], 8)}, because ${reason}.`;
  });

  return {
    base,
    head: without(change.head),
    containerRoles: new Set(doubtful.map(({ role }) => unitId("role", role))),
    skipped,
  };
}

function whySkipped(
  resource: DeclaredResource,
  { secrets }: RehearsalSettings,
  isAllowed: boolean,
): readonly [string] | null {
  const { spec } = resource;
  if (!isAllowed) {
    const isEngineService = isEngine(resource) && declaredService(spec) !== null;
    return isStack(resource) || isEngineService ? ["this engine lets no container start inside a machine"] : null;
  }
  const locked = declaredContainers(spec)
    .flatMap(({ registries }) => registries)
    .find(({ password }) => password !== null && typeof secrets[withoutRevision(password)] !== "object");
  return locked === undefined ? null : [`${locked.host} would refuse a dummy password`];
}

function withoutSkipped(role: RenderedRole, isSkipped: (resource: DeclaredResource) => boolean): RenderedRole {
  const lacksStack = role.resources.some((resource) => isSkipped(resource) && isStack(resource));
  return {
    ...role,
    resources: role.resources.filter(
      (resource) => !isSkipped(resource) && !(lacksStack && isHealthCheck(resource.spec)),
    ),
  };
}

function resourcesIn({ base, head }: FleetChange): readonly DeclaredResource[] {
  return [base, head].flatMap((state) => (state === null ? [] : resourcesOf(state, null)));
}

function keyOf({ role, spec }: DeclaredResource): string {
  return `${role} ${spec.id}`;
}

function isStack({ spec }: DeclaredResource): boolean {
  return isStackType(spec.type);
}

function isEngine({ spec }: DeclaredResource): boolean {
  return CONTAINER_ENGINE.test(spec.id);
}
