import type { Marker } from "../../model/observed/marker.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import type { RunContext } from "../node/run-context.ts";
import { withSlowChecksOf } from "../node/slow-checks.ts";
import type { CheckCache } from "./check-cache.ts";
import { applySteps } from "./converge-node.ts";
import { outputFilter } from "./determine-node-outcome.ts";
import { errorSummary } from "./service-failures.ts";

const NO_ROLES: ReadonlySet<string> = new Set();

export interface CommandFailure {
  readonly message: string;
  /** False if the node could not be read beforehand, so that the command cannot have had an effect. */
  readonly wasSent: boolean;
}

/** Runs a command that belongs to no resource. Returns why it failed, or null if it succeeded. */
export async function runNodeCommand(
  name: string,
  { what, text }: { readonly what: string; readonly text: string },
  cache: CheckCache,
  run: RunContext,
): Promise<CommandFailure | null> {
  cache.forget([name]);
  const [check] = await cache.check([name], run, NO_ROLES);
  const observed = cache.observed(name, NO_ROLES);
  if (observed === null || check?.outcome)
    return { message: check?.outcome?.message ?? "it could not be read", wasSent: false };

  // The command may be the `in` that ends one of those drains.
  const { drainsOn: _drainsOn, ...withoutDrains } = run;
  const done = await applySteps(
    { ...observed, work: withSlowChecksOf(observed.work, NO_ROLES) },
    [{ role: what, resource: what, needs: [], operations: [{ do: "run-command", run: text, creates: null }] }],
    withoutDrains,
  );
  if (done.kind === "failure") return { message: done.message, wasSent: true };

  cache.keep(done.after, run);
  const failed = done.results.find(({ state }) => state !== "done");
  if (failed === undefined) return null;

  const message = errorSummary([failed.detail], outputFilter(observed, run.secrets.redact)) || "it failed";
  return { message, wasSent: true };
}

export interface ServedRole {
  readonly role: string;
  readonly marker: Marker | undefined;
  /** Whether every resource of the role must match, and not only its services and health checks. */
  readonly isExact: boolean;
}

/**
 * Returns whether a node can take traffic for the role: the machine has had it, no change is running, the health checks
 * pass, and no service is down.
 */
export async function isServing(
  name: string,
  { role, marker, isExact }: ServedRole,
  cache: CheckCache,
  run: RunContext,
): Promise<boolean> {
  await cache.check([name], run, NO_ROLES);
  const observed = cache.observed(name, new Set([role]));
  if (observed === null || observed.facts.busy) return false;
  if (marker !== undefined && marker.machine_id !== observed.facts.identity.machineId) return false;

  // After a rollback the node lacks what only the new version has, checks included.
  const applied = (marker?.proved?.resources ?? []).filter(({ id }) => !cache.awaitingCure.get(name)?.has(id));
  return !observed.entries.some(
    ({ resource: { spec }, item }) =>
      applied.some(({ id }) => id === spec.id) &&
      (isHealthCheck(spec) || item.observed?.active === false || (isExact && item.severity !== "warn")),
  );
}
