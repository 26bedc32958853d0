import type { DesiredState, Node, Role } from "../../desired/desired-state.ts";
import { parseJson } from "../../kit/parse-json.ts";
import { contentText } from "../../model/text-content.ts";
import { ownerOf } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { declaredService, declaredServices } from "../../resources/declared-services.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { asSystemdUnit } from "../../resources/systemd-unit/unit-spec.ts";
import type { Unit } from "../../units/contract.ts";
import { assignmentsOf, declarationsOf } from "../../units/index.ts";

const ENGINE_UNITS = ["docker.service", "docker.socket", "containerd.service"];
const ENGINE_PACKAGE = /^package:(docker\.io|docker-ce|docker|moby-engine|containerd(\.io)?)$/;
const ENGINE_COMMAND =
  /\bsystemctl\s+(\S+-)?(restart|stop)\s+(docker|containerd)\b|\bservice\s+docker\s+(restart|stop)\b/;

/** Returns whether a unit may restart the container engine. Merely installing and starting it restarts nothing. */
export function mayRestartEngine(unit: Unit, state: DesiredState): boolean {
  const resourcesOf = (owner: string) => declarationsOf(state).get(owner)?.resources ?? [];
  if (unit.kind !== "action") return resourcesOf(ownerOf(unit.id)).some(restartsEngine);
  return unit.action === "restart" && unit.role !== null && resourcesOf(unit.role).some(isEngine);
}

function isEngine({ spec }: DeclaredResource): boolean {
  return ENGINE_UNITS.includes(declaredService(spec)?.key ?? "");
}

function restartsEngine(resource: DeclaredResource): boolean {
  const { spec } = resource;
  const type = resourceType(spec.type);
  const unit = asSystemdUnit(spec);
  if (unit !== undefined && isEngine(resource)) return unit.state === "stopped" || unit.restart_on.length > 0;
  if (type.assets(spec).some((asset) => ENGINE_PACKAGE.test(asset))) return true;
  return (
    ENGINE_UNITS.some((unit) => spec.restarts?.includes(unit) || declaredPath(resource)?.includes(`/${unit}`)) ||
    (type.scripts?.runs(spec) ?? []).some(({ text }) => ENGINE_COMMAND.test(text))
  );
}

/**
 * Returns the stacks of a role that a restart of Docker interrupts, as in `compose:shop`. Live restore keeps their
 * containers running, but the proxy of a published port ends with the engine.
 */
export function interruptedStacks(
  { resources = [] }: Pick<Role, "resources">,
  isLiveRestored: boolean,
): readonly string[] {
  return declaredServices({ resources }).flatMap(({ stack, isStarted, key }) => {
    if (stack === undefined || !isStarted) return [];
    return !isLiveRestored || stack.services.some(({ ports }) => ports.length > 0) ? key : [];
  });
}

/** Returns whether a node's containers are known to survive a restart of Docker. Only the stopping engine's setting counts. */
export function hasLiveRestore(node: Node, state: DesiredState, { states }: Pick<ObservedState, "states">): boolean {
  const markers = states.get(node.name)?.markers ?? [];
  return assignmentsOf(node, state).some(
    ({ unit, digest, resources }) =>
      markers.some((marker) => marker.unit === unit && marker.result === "converged" && marker.digest === digest) &&
      resources.some(setsLiveRestore),
  );
}

function setsLiveRestore(resource: DeclaredResource): boolean {
  if (declaredPath(resource) !== "/etc/docker/daemon.json" || resource.content === null) return false;
  const settings = parseJson(contentText(resource.content)) as Record<string, unknown> | null | undefined;
  return settings?.["live-restore"] === true;
}
