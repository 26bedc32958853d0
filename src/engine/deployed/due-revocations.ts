import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { UnitStatusCode } from "../../model/document/unit-status-code.ts";
import { ownerOf } from "../../model/unit.ts";
import { isRevocation } from "../../plan/deployed/restored-access.ts";
import { concernsAccess } from "../../plan/deployed/revoked-resources.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { currentPlan } from "../../plan/fleet/unit-status.ts";
import { auditFindings } from "../../plan/status/audit-findings.ts";
import { isMarkedDown } from "../../plan/status/down-verdict.ts";
import { findRevokedAccess, type RevokedAccess } from "../../plan/status/revoked-access.ts";
import { NO_PROGRESS } from "../../ports/progress.ts";
import type { SecretValues } from "../../resources/contract.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { buildNodeReport, withMarkerIds } from "../node/node-report.ts";
import { nodeWork } from "../node/node-work.ts";
import { observeFleet } from "../node/observe-fleet.ts";
import type { RunContext } from "../node/run-context.ts";
import type { ReconcileResult } from "../run/reconcile-result.ts";
import type { RunRecorder } from "../run/run-recorder.ts";
import { auditDeployedVersions } from "./audit-deployed.ts";
import { loadDeployedFleet } from "./deployed-fleet.ts";
import type { EarlierCommits } from "./earlier-commits.ts";

interface EndedRun {
  readonly state: DesiredState;
  readonly secrets: SecretValues;
  readonly commits: EarlierCommits;
  readonly recorder: RunRecorder;
  /** The nodes that the run was limited to. */
  readonly nodes?: readonly string[];
}

/** A stage or a schedule delays a change on purpose, and the audit names what that keeps from the nodes. */
const STUCK: ReadonlySet<UnitStatusCode> = new Set(["failed", "waiting"]);

/**
 * Returns the revocations that failed and waiting roles have not brought to their nodes, as an audit would find them. Such a
 * role may have had no visit, so its nodes are read, but only if its change concerns access. Nothing is recorded.
 */
export async function findDueRevocations(
  { units, stopped }: Pick<ReconcileResult, "units" | "stopped">,
  ended: EndedRun,
  run: RunContext,
): Promise<readonly RevokedAccess[]> {
  const stuck = new Set(units.filter(({ standing }) => STUCK.has(standing)).map(({ unit }) => unit));
  if (stuck.size === 0 || stopped !== null) return [];

  const { state, secrets, commits, recorder } = ended;
  const { observedState } = recorder;
  const now = run.clock.now();
  const plans = currentPlan(state, observedState, now).units.filter(
    ({ unit }) => unit.kind === "role" && stuck.has(unit.id),
  );
  const only = new Set(plans.map(({ unit }) => ownerOf(unit.id)));
  const works = (await selectNodesToRead(plans, ended, now)).map((node) => ({
    ...nodeWork(state, node, only, secrets),
    markers: observedState.states.get(node.name)?.markers ?? [],
  }));
  if (works.length === 0) return [];

  const observations = await observeFleet(works, { ...run, progress: NO_PROGRESS });
  const checked = observations.flatMap((observation) => (observation.kind === "observed" ? observation.observed : []));
  const reports = new Map(
    checked.map((node) => [
      node.work.node.name,
      withMarkerIds(buildNodeReport(node, run.secrets), observedState).report,
    ]),
  );
  const deployed = await auditDeployedVersions({ state, secrets, commits, observedState, only, reports }, run);
  const { intentional } = auditFindings(state, observedState, reports, now, deployed);
  return findRevokedAccess(checked, intentional, deployed.outdatedGrants).filter(({ unit }) => stuck.has(unit));
}

async function selectNodesToRead(
  plans: readonly UnitPlan[],
  { state, commits, recorder, nodes }: EndedRun,
  now: Date,
): Promise<readonly Node[]> {
  const reachable = state.nodes
    .filter(({ name }) => (nodes?.includes(name) ?? true) && recorder.mayAnswer([name]))
    .filter((node) => !isMarkedDown(node, recorder.observedState, now));
  const { loaded } = await loadDeployedFleet(state, plans, new Set(reachable.map(({ name }) => name)), commits);
  const deployed = new Map(
    loaded.map(({ waiting, version, assignment }) => [`${waiting} ${version.node}`, assignment]),
  );

  const changing = new Set(
    plans.flatMap(({ unit, cells }) =>
      cells
        .filter((cell) => cell.state !== "applied")
        .map(({ node }) => node)
        .filter(
          (node) => accessOf(deployed.get(`${unit.id} ${node}`)) !== accessOf(assignmentIn(state, unit.id, node)),
        ),
    ),
  );
  return reachable.filter(({ name }) => changing.has(name));
}

/** Returns a text that is equal for versions that declare the same access. */
function accessOf(assignment: Assignment | undefined): string {
  const resources = (assignment?.resources ?? []).filter(
    (resource) => concernsAccess(resource) || isRevocation(resource),
  );
  return stableJson(resources.map(({ spec, content }) => [spec, content?.sha256 ?? null]));
}
