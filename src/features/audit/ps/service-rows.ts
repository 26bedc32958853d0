import { compareText } from "../../../kit/compare-text.ts";
import { parseTimedLine } from "../../../model/data/data-status.ts";
import {
  type ContainerState,
  type ContainerStates,
  describeContainerFault,
} from "../../../model/node/container-state.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { dataStatusOf } from "../../../resources/data/node-records.ts";
import { type DeclaredService, declaredServices } from "../../../resources/declared-services.ts";
import type { Assignment } from "../../../units/contract.ts";

/** A container, a systemd unit, or a declared service that lacks a container. */
export interface ServiceRow {
  /** Such as `shop/app` or `nginx.service`. */
  readonly name: string;
  /** The role that declares it, or null. */
  readonly unit: string | null;
  /** The word of Docker or systemd, or else `missing` or `unknown`. */
  readonly state: string;
  /** What is wrong with a service that an enforced role keeps running, or null. */
  readonly fault: string | null;
  /** Why it may be down. */
  readonly exemption?: "a job" | "not declared to run" | "only observed" | undefined;
  readonly ageMs: number | null;
  readonly container?: ContainerState;
  /** Set on the first row of a stack that the node has backed up, or tried to. */
  readonly backup?: { readonly at: string | null; readonly hasFailed: boolean };
}

type OwnRow = Omit<ServiceRow, "unit">;

export const UNKNOWN_STATE = "unknown";

/** Lists the services of these roles, in declared order. */
export function listDeclaredRows(
  roles: readonly Assignment[],
  facts: NodeFacts,
  states: ContainerStates,
): readonly ServiceRow[] {
  return roles.flatMap((role) =>
    declaredServices(role).flatMap((service) => {
      const rows = service.stack
        ? withBackup(stackRows(service, states), service, facts)
        : [...unitRows(service, facts), ...jobRows(service, facts)];
      const exemption = findExemption(role, service);
      return rows
        .filter(({ state }) => service.isStarted || state !== "missing")
        .map((row) => ({ ...row, unit: role.unit, ...(exemption && { exemption, fault: null }) }));
    }),
  );
}

function findExemption({ mode }: Assignment, { isStarted }: DeclaredService): ServiceRow["exemption"] {
  if (mode !== "enforce") return "only observed";
  return isStarted ? undefined : "not declared to run";
}

/** Lists the other containers. Those that have ended are left out, because each `docker run` leaves one behind. */
export function listUndeclaredRows(
  declared: readonly ServiceRow[],
  { containers }: ContainerStates,
): readonly ServiceRow[] {
  const listed = new Set(declared.map(({ container }) => container));
  return containers
    .filter((container) => !listed.has(container) && !["exited", "created"].includes(container.status))
    .map((container) => ({ ...containerRow(container), unit: null, fault: null }))
    .sort((a, b) => compareText(a.name, b.name));
}

const WITHOUT_ENGINE = {
  missing: { state: "missing", fault: "Docker is not installed" },
  stopped: { state: "missing", fault: "Docker is stopped" },
  unreachable: { state: UNKNOWN_STATE, fault: "Docker does not answer" },
} as const;

function stackRows({ stack }: DeclaredService, { engine, containers }: ContainerStates): readonly OwnRow[] {
  return (stack?.services ?? []).flatMap(({ name: service, replicas, isJob }): readonly OwnRow[] => {
    const name = `${stack?.name}/${service}`;
    if (engine !== "running") return isJob ? [] : [{ name, ...WITHOUT_ENGINE[engine], ageMs: null }];

    const rows = containers.filter((container) => container.service === name).map(containerRow);
    if (isJob) return rows.map((row) => ({ ...row, fault: null, exemption: "a job" }));
    if (rows.length >= replicas) return rows;

    const fault = rows.length === 0 ? "has no container" : `has only ${rows.length} of ${replicas} containers`;
    return [...rows, { name, state: "missing", fault, ageMs: null }];
  });
}

function containerRow(container: ContainerState): OwnRow {
  const { service, name, status, ageMs } = container;
  return { name: service ?? name, state: status, fault: describeContainerFault(container), ageMs, container };
}

function withBackup(rows: readonly OwnRow[], { name }: DeclaredService, facts: NodeFacts): readonly OwnRow[] {
  const { saved, failure } = dataStatusOf(name.name, facts);
  if (saved === undefined && failure === undefined) return rows;

  const backup = { at: parseTimedLine(saved)?.at ?? null, hasFailed: failure !== undefined };
  return rows.map((row, index) => (index === 0 ? { ...row, backup } : row));
}

function unitRows(service: DeclaredService, facts: NodeFacts): readonly OwnRow[] {
  const { name: unit, user } = service.name;
  const name = user === null ? unit : `${unit} of ${user}`;
  const fact = facts.units.get(service.key);
  const state = service.state(facts);
  if (!fact?.reachable || state === null)
    return [{ name, state: UNKNOWN_STATE, fault: "systemd does not answer", ageMs: null }];
  if (fact.loadState === "not-found" && !state.isUp)
    return [{ name, state: "missing", fault: "is not installed", ageMs: null }];

  const row = { name, state: fact.activeState, ageMs: fact.activeForMs };
  if (state.isCrashLooping) return [{ ...row, fault: "keeps crashing" }];
  if (fact.activeState === "failed") return [{ ...row, fault: `has failed: ${fact.result}` }];
  if (state.crashed !== null) return [{ ...row, fault: `${state.crashed.name} has crashed` }];

  const isStopped = state.isInactive && !state.isJob && !fact.skipped;
  return [{ ...row, fault: isStopped ? "is stopped" : null }];
}

/** A timer stays active whatever its job does, so a job with a fault gets a row of its own. */
function jobRows(service: DeclaredService, facts: NodeFacts): readonly OwnRow[] {
  const fault = service.isStarted ? service.state(facts)?.jobFault : null;
  if (!fault) return [];

  return [{ name: fault.job.id, state: fault.job.activeState, ageMs: null, fault: JOB_FAULTS[fault.code] }];
}

const JOB_FAULTS = {
  "service-failed": "has failed",
  "timer-elapsed": "has no next time",
  "job-blocked": "has not ended, and has missed its times",
} as const;
