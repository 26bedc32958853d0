import {
  type DesiredState,
  type Fleet,
  isRendered,
  type Node,
  type RenderedRole,
  type Role,
} from "../../../desired/desired-state.ts";
import { readDraft } from "../../../desired/draft.ts";
import { type LoadedDesired, validateDraft } from "../../../desired/load-desired.ts";
import { checkRestartTargets } from "../../../desired/rules/resource-references.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { withLocalRepository } from "../../../resources/backup/backup-parts.ts";
import { resourceType } from "../../../resources/index.ts";

const MAX_HEALTH_WAIT_MS = 1000;
const MAX_CONFIRM_WAIT_MS = 40_000;

/** All machines share the processors of one host, so their steps may take longer than on real nodes. */
const MIN_CONNECT_TIMEOUT_MS = 30_000;
const MIN_STEP_TIMEOUT_MS = 900_000;
const MIN_VISIT_TIMEOUT_MS = 1_800_000;

/** Loads the fleet with the variable `rehearsal`, by which a role can skip what a container cannot do. */
export function loadForRehearsal(files: DesiredFiles): LoadedDesired {
  const draft = readDraft(files);
  if (draft.fleet === null) return validateDraft(draft);
  const { value } = draft.fleet;
  const fleet = { ...draft.fleet, value: { ...value, vars: { ...value.vars, rehearsal: true } } };
  // A resource may restart a service that its role skips. The fleet is also validated as real nodes get it.
  return validateDraft({ ...draft, fleet }, [checkRestartTargets]);
}

/**
 * Narrows a fleet to the booted nodes, and removes whatever waits for a person or for the clock. Templates are already
 * rendered, so they still list every node.
 */
export function rehearsedState(state: DesiredState, booted: ReadonlySet<string>): DesiredState {
  return {
    ...state,
    fleet: rehearsedFleet(state.fleet),
    nodes: state.nodes.filter(({ name }) => booted.has(name)).map((node) => rehearsedNode(node, booted)),
    roles: mapRoles(state.roles, rehearsedRole),
  };
}

/** Lets all stages start at once, for runs in which their order is not under test. */
export function withoutStages(state: DesiredState): DesiredState {
  return { ...state, fleet: { ...state.fleet, stages: [] } };
}

/** Changes each role together with its renderings for single nodes. */
export function mapRoles(
  roles: DesiredState["roles"],
  change: (role: RenderedRole) => RenderedRole,
): DesiredState["roles"] {
  const changeAll = (role: Role): Role => {
    if (!isRendered(role)) return role;
    if (role.byNode === undefined) return change(role);
    const variants = new Map([...new Set(role.byNode.values())].map((variant) => [variant, changeAll(variant)]));
    const byNode = new Map([...role.byNode].map(([node, variant]) => [node, variants.get(variant) ?? variant]));
    return { ...change(role), byNode };
  };
  return new Map([...roles].map(([name, role]) => [name, changeAll(role)]));
}

function rehearsedFleet(fleet: Fleet): Fleet {
  const { defaults, rollout } = fleet;
  return {
    ...fleet,
    identity: null,
    notify: null,
    sshSigner: null,
    shardSize: null,
    stages: fleet.stages.map((stage) => ({ ...stage, soakMs: 0, needsApproval: false })),
    rollout: { ...rollout, hours: null, healthWaitMs: Math.min(rollout.healthWaitMs, MAX_HEALTH_WAIT_MS) },
    defaults: {
      ...defaults,
      confirmWaitMs: Math.min(defaults.confirmWaitMs, MAX_CONFIRM_WAIT_MS),
      connectTimeoutMs: Math.max(defaults.connectTimeoutMs, MIN_CONNECT_TIMEOUT_MS),
      stepTimeoutMs: Math.max(defaults.stepTimeoutMs, MIN_STEP_TIMEOUT_MS),
      visitTimeoutMs: Math.max(defaults.visitTimeoutMs, MIN_VISIT_TIMEOUT_MS),
    },
  };
}

/** Nobody has applied anything by hand to a new machine, so the node's claims do not hold for it. */
function rehearsedNode(node: Node, booted: ReadonlySet<string>): Node {
  const jump = node.jump !== null && booted.has(node.jump) ? node.jump : null;
  return { ...node, jump, machineId: null, down: null, adopt: null, claims: [], agents: [] };
}

/** Every machine differs from the others, so none of them is a canary for another. */
function rehearsedRole(role: RenderedRole): RenderedRole {
  const { canary: _canary, hours: _hours, ...rollout } = role.rollout;
  const healthWaitMs = Math.min(rollout.healthWaitMs ?? MAX_HEALTH_WAIT_MS, MAX_HEALTH_WAIT_MS);
  const resources = role.resources
    .filter(({ spec }) => resourceType(spec.type).order === undefined)
    .map(withLocalRepository);
  return { ...role, resources, risk: "safe", rollout: { ...rollout, healthWaitMs } };
}
