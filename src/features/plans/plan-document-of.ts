import { storedFiles } from "../../desired/current-files.ts";
import type { DesiredState } from "../../desired/desired-state.ts";
import { readDraft, type SkippedRoles } from "../../desired/draft.ts";
import { formerNames } from "../../desired/former-names.ts";
import { generationOf } from "../../desired/generation-fence.ts";
import { loadDesired, validateDraft } from "../../desired/load-desired.ts";
import { checkMissingHostKeys } from "../../desired/missing-host-keys.ts";
import { refuseNewWarnings } from "../../desired/refuse-new-warnings.ts";
import { checkChangedReaders } from "../../desired/secret-readers.ts";
import type { EarlierCommits } from "../../engine/deployed/earlier-commits.ts";
import { secretValues } from "../../engine/node/secret-values.ts";
import { withHistory } from "../../engine/releases/with-history.ts";
import { selectJointPlans } from "../../engine/run/joint-waves.ts";
import { type Diagnostic, sortDiagnostics } from "../../kit/diagnostic.ts";
import type { PlanCause, PlanDocument, PlanFinding } from "../../model/document/plan-document.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { damageHint } from "../../observed/damage.ts";
import { type ObservedState, withCurrentNodeNames } from "../../observed/observed-state.ts";
import { EXIT, type Refusal } from "../../output/result.ts";
import type { FleetPlan, UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { planFleet } from "../../plan/fleet/planner.ts";
import { withDueRounds } from "../../plan/rounds/due-rounds.ts";
import { withRecordedRounds } from "../../plan/rounds/recorded-rounds.ts";
import { type TrustSource, trustChanges } from "../../plan/trust/trust-changes.ts";
import { judgeUnattended } from "../../plan/unattended/unattended-verdict.ts";
import { withUpgradePaths, withWholePaths } from "../../plan/upgrades/recorded-paths.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { History } from "../../ports/history.ts";
import type { ObservedFiles, ObservedStore } from "../../ports/observed-store.ts";
import type { SignatureVerifier } from "../../ports/parcel-signatures.ts";
import type { RepositoryStatus } from "../../ports/repository.ts";
import { listSecretReferences } from "../../units/secret-references.ts";
import { checkImmutableContent, isExemptFromImmutability } from "../../workspace/check-merge-fence.ts";
import { checkBehindMain, findComparisonBase } from "../../workspace/compared-base.ts";
import { refuseCopiedFleet } from "../../workspace/copied-fleet.ts";
import { createAncestorReader } from "../../workspace/earlier-commits.ts";
import type { Ports, RunFactory } from "../../workspace/ports.ts";
import { validateAgainstBase } from "../../workspace/validate-against-base.ts";
import { assemblePlan, blockedPlan } from "./document/assemble-plan.ts";
import { withReturnsBelowData } from "./document/below-data.ts";
import { withLibraryRoles } from "./document/library-roles.ts";
import { markOlderWarnings } from "./document/older-warnings.ts";
import { planCauses } from "./document/plan-causes.ts";
import { plannedDrafts } from "./document/planned-drafts.ts";
import { isUnaffectedBySkipping } from "./document/skipped-roles.ts";
import { predictChange } from "./parts/predict-change.ts";
import { PASSING_HOLDS } from "./parts/tip-timings.ts";
import {
  type FetchedObservedState,
  filesOnNodes,
  findUnaffectedRoles,
  type PlannedChange,
  type PlanShortcut,
  readStoredState,
} from "./planned-change.ts";
import { alternativeItems, withAlternativeRemovals } from "./predict/alternative-items.ts";
import { indexDesiredState, withoutMachineData } from "./predict/known-state.ts";
import { expectedVisitsByNode, findOlderAppliedCommits, planItems } from "./predict/plan-items.ts";
import { isInDoubt, withWorstCaseItems } from "./predict/possible-items.ts";
import { predictNodes } from "./predict/predict.ts";
import { predictRepairs } from "./predict/predict-repairs.ts";
import type { PredictionInput } from "./predict/prediction.ts";
import { rekeyWarnings, withRekeyedSecrets } from "./predict/rekeyed-state.ts";
import { earlierDeclaredState } from "./predict/renamed-nodes.ts";
import { findUnseenMachines } from "./unseen-machines.ts";
import { withRollbacks } from "./with-rollbacks.ts";

/** The ports needed to compute a plan. `open` connects to nodes for `--live`, and is null otherwise. */
export type PlanPorts = Pick<Ports, "repository" | "simulator" | "clock"> & {
  readonly history: Pick<History, "commit">;
  readonly store: (branch: string) => Pick<ObservedStore, "read">;
  /** The signature verifier, or null if an earlier plan has already verified the signatures. */
  readonly signatures: SignatureVerifier | null;
  readonly open: RunFactory | null;
};

export interface PlanRequest {
  /** The commit to compare with and to assume on the nodes, or null to use main and the last reconciled commit. */
  readonly base: string | null;
  /** The interval between scheduled runs in milliseconds, or null if it is unknown. */
  readonly scheduleMs: number | null;
  /** Set if the caller uses the desired state in `made`, which may otherwise lack the resources of unrelated roles. */
  readonly needsAllRoles?: boolean;
}

/**
 * A plan and its inputs. `made` is null if the desired state could not be loaded, in which case the plan is blocked.
 */
export interface PlanWithInputs {
  readonly document: PlanDocument;
  readonly made: PlanSources | null;
}

interface PlanSources {
  readonly state: DesiredState;
  readonly input: PredictionInput & { readonly commits: EarlierCommits };
  readonly observed: ObservedFiles;
  readonly live: ObservedFiles;
  readonly repositoryStatus: RepositoryStatus;
  readonly files: DesiredFiles;
}

export type PlanOrRefusal = PlanWithInputs | { readonly refusal: Refusal; readonly exitCode: number };

/** The maximum number of older commits to load. Nodes on a version that none of them has are shown as unknown. */
const MAX_COMMITS = 8;

/**
 * Computes the `plan.v1` document for the working tree from git and the observed state, or from live nodes if
 * `ports.open` is set. Invalid files and a stale generation are reported in `blocks`.
 */
export async function planDocumentOf(ports: PlanPorts, request: PlanRequest): Promise<PlanOrRefusal> {
  const { repository } = ports;
  const headFiles = await repository.workingTree();
  const draft = readDraft(headFiles);
  const repositoryStatus = await repository.status(headFiles);
  const baseFiles = await findComparisonBase(repository, request.base, async () => repositoryStatus);
  if (baseFiles !== undefined && "refusal" in baseFiles) return baseFiles;

  let stored: Promise<FetchedObservedState> | undefined;
  const readStored = (branch: string): Promise<FetchedObservedState> =>
    (stored ??= readStoredState(repositoryStatus.head === null ? null : ports.store(branch)));
  const change = { draft, repositoryStatus, baseFiles, readStored };
  const shortcut =
    ports.open === null && !request.needsAllRoles ? await findUnaffectedRoles(ports, request, change) : null;
  return planChange(ports, request, change, shortcut);
}

async function planChange(
  ports: PlanPorts,
  request: PlanRequest,
  change: PlannedChange,
  shortcut: PlanShortcut | null,
): Promise<PlanOrRefusal> {
  const { repository } = ports;
  const { draft, repositoryStatus, baseFiles } = change;
  const headFiles = storedFiles(draft.files);

  const skipped = shortcut?.skipped ?? new Map();
  const judged = validateDraft({ ...draft, skipped });
  const against =
    baseFiles === undefined
      ? []
      : await validateAgainstBase(repository, baseFiles, { draft, state: judged.state }, ports.signatures);

  const behind = request.base === null ? checkBehindMain(repositoryStatus) : [];
  const own = baseFiles === undefined ? judged.diagnostics : refuseNewWarnings(baseFiles, judged.diagnostics);
  const diagnostics = sortDiagnostics([...behind, ...own, ...against]);

  const head = {
    commit: repositoryStatus.dirty.length === 0 ? repositoryStatus.head : null,
    generation: judged.generation,
    ...(headFiles.counters?.provisional && { provisional: true as const }),
  };

  const { state } = judged;
  if (state === null) {
    if (shortcut !== null) return planChange(ports, request, change, null);
    const { blocks, warnings } = findingsOf(diagnostics);
    return { document: blockedPlan(head, blocks, warnings), made: null };
  }

  const copied = ports.open === null ? null : await refuseCopiedFleet(state.fleet, repository);
  if (copied !== null) return { refusal: copied, exitCode: EXIT.refused };

  const { observed, live, observedState } = await change.readStored(state.fleet.observedBranch);
  const base = await baseOf(
    ports,
    request.base,
    await filesOnNodes(ports, request, change, observedState),
    observedState,
    skipped,
  );

  const checked = await checkImmutableContent(repository, headFiles, observedState, diagnostics);
  const hasNewFinding = checked.some((diagnostic) => !diagnostics.includes(diagnostic));
  const isExempt = hasNewFinding && (await isExemptFromImmutability(repository, repositoryStatus, observedState));
  const readers = checkReadersOnMain(change, state, base.side);
  const { blocks, warnings } = findingsOf([...(isExempt ? diagnostics : checked), ...readers]);

  const keyless = findingsOf(checkMissingHostKeys({ state, files: headFiles }, base.side)).warnings;
  const source = {
    blocks,
    warnings: [
      ...markOlderWarnings(warnings, base.diagnostics),
      ...damageWarnings(observedState, state),
      ...keyless,
      ...rekeyWarnings(base.side?.state, state),
    ],
    head,
    scheduleMs: request.scheduleMs,
  };
  const trust = trustChanges(base.side, { state, files: headFiles });
  const found = { trust, warnings: judged.diagnostics };
  if (shortcut !== null && !(base.side && isUnaffectedBySkipping(shortcut.stored, found, [base.side.state, state])))
    return planChange(ports, request, change, null);

  const main = { commit: repositoryStatus.head, files: headFiles };
  const commits = createAncestorReader(repository, main, null, ports.clock.now());
  const tip = tipOf(base, baseFiles);
  const causes = planCauses(tip, { state, files: headFiles });
  const replaced = await findUnseenMachines(repository, { trust, state, files: headFiles, observedState });
  const inputs = { state, observedState, commits, base, replaced, tip: tip?.state ?? null };
  const answer = await planned(ports, { ...inputs, source: { ...source, trust, causes } });
  if ("refusal" in answer) return answer;

  const fleet = { state, observedState, commits };
  const document = await withRollbacks(
    withLibraryRoles(answer.document, tip, { state, files: headFiles }),
    base.side?.state,
    fleet,
  );
  const unattended = base.side && judgeUnattended(base.side, { state, files: headFiles }, document, observedState);
  return {
    document: { ...document, ...plannedDrafts(draft, tip?.state), ...(unattended && { unattended }) },
    made: { state: answer.state, input: answer.input, observed, live, repositoryStatus, files: headFiles },
  };
}

interface Base {
  readonly told: PlanDocument["base"];
  /** The base's files and state, or null if there is no base or it is invalid. */
  readonly side: TrustSource | null;
  readonly diagnostics: readonly Diagnostic[];
}

async function baseOf(
  { history }: PlanPorts,
  asked: string | null,
  files: DesiredFiles | undefined,
  { reconciled }: ObservedState,
  skipped: SkippedRoles,
): Promise<Base> {
  const loaded = files === undefined ? null : validateDraft({ ...readDraft(files), skipped });
  const side = files === undefined || !loaded?.state ? null : { files, state: loaded.state };
  const diagnostics = loaded?.diagnostics ?? [];
  if (asked === null) {
    const told = reconciled === null ? null : { commit: reconciled.commit, generation: reconciled.generation };
    return { told: told === null ? null : { ...told, source: "reconciled" }, side, diagnostics };
  }
  const commit = (await history.commit(asked))?.id ?? null;
  const generation = loaded?.generation ?? null;
  return { told: generation === null ? null : { commit, generation, source: "asked" }, side, diagnostics };
}

/** Returns what the change is merged into. That is the base, unless main has commits that no run has reconciled yet. */
function tipOf({ side, told }: Base, main: DesiredFiles | undefined): TrustSource | null {
  const isAhead = told !== null && main !== undefined && (generationOf(main)?.generation ?? 0) > told.generation;
  const state = isAhead ? loadDesired(main).state : null;
  return main === undefined || state === null ? side : { files: main, state };
}

interface PlanInputs {
  readonly tip: DesiredState | null;
  /** The nodes whose observed state describes the machine that they were before. */
  readonly replaced: ReadonlySet<string>;
  readonly state: DesiredState;
  readonly observedState: ObservedState;
  readonly commits: EarlierCommits;
  readonly base: Base;
  readonly source: {
    readonly blocks: readonly PlanFinding[];
    readonly warnings: readonly PlanFinding[];
    readonly trust: PlanDocument["trust"];
    readonly causes: readonly PlanCause[];
    readonly head: PlanDocument["head"];
    readonly scheduleMs: number | null;
  };
}

async function planned(
  { repository, simulator, clock, open }: PlanPorts,
  { state: declared, observedState: before, commits, base, tip, replaced, source }: PlanInputs,
): Promise<
  | { readonly document: PlanDocument; readonly input: PlanSources["input"]; readonly state: DesiredState }
  | { readonly refusal: Refusal; readonly exitCode: number }
> {
  const now = clock.now();
  const started = withDueRounds(declared, before, now);
  const withRules = await withHistory(declared, before, commits, "thorough");

  const observedState = withoutMachineData(withAllSecrets(started), replaced);
  const state = withUpgradePaths(withRecordedRounds(withRules, started), observedState);
  const plan = planAsRun(state, observedState, now);
  const visits = expectedVisitsByNode(plan);
  const former = formerNames(state.nodes, (name) => observedState.states.has(name));
  const known = withoutMachineData(withCurrentNodeNames(observedState, state.nodes), replaced);

  const head = indexDesiredState(withWholePaths(state));
  const sources = [
    ...(base.side === null ? [] : [earlierDeclaredState(withRekeyedSecrets(base.side.state, state), former)]),
    head,
  ];
  for (const commit of findOlderAppliedCommits(visits, sources, known).slice(0, MAX_COMMITS)) {
    const files = await repository.at(commit);
    const older = files === undefined ? null : loadDesired(files).state;
    if (older !== null) sources.push(earlierDeclaredState(withRekeyedSecrets(older, state), former));
  }

  const run = open?.(state.fleet.rollout.parallel) ?? null;
  const secrets = run === null ? null : await secretValues(state, run.secrets);
  if (secrets !== null && "kind" in secrets) return { refusal: secrets, exitCode: EXIT.refused };

  const live = run === null || secrets === null ? null : { run, secrets };
  const input = { head, commits, sources, observedState: known, simulator, now };
  const { items: expected, asked } = await planItems(visits, input, live);
  const unasked = [...visits].filter(([node]) => !asked.has(node));
  const onFormerMachines = await predictNodes(new Map(unasked.filter(([node]) => replaced.has(node))), {
    ...input,
    observedState: withCurrentNodeNames(started, state.nodes),
  });
  const { repairs, afterRepairs } = await predictRepairs(plan, visits, input, commits);
  const alternatives = alternativeItems(onFormerMachines, afterRepairs);
  const items = withAlternativeRemovals(await withWorstCaseItems(expected, new Map(unasked), input), alternatives);

  // The base gets the same rounds, or every round would look like a part of this change.
  const baseState = base.side === null ? null : withRecordedRounds(base.side.state, started);
  const predicted = await predictChange({
    plan,
    state,
    tip: tip === base.side?.state ? baseState : tip && withRecordedRounds(tip, started),
    isProposal: base.told?.source !== "reconciled" || base.told.generation !== source.head.generation,
    observedAtTip: withAllSecrets(started),
    input,
  });

  const document = assemblePlan({
    ...source,
    warnings: [...source.warnings, ...missingSecretWarnings(plan, before)],
    plan,
    state,
    observedState: known,
    now,
    base: base.told,
    baseState,
    replaced,
    alternatives,
    predicted,
    isInDoubt: (node, unit) => !asked.has(node) && isInDoubt(node, unit, input),
    earlierStates: sources.map((state) => state.state),
    items,
    repairs,
    asked: live === null ? null : asked,
  });
  return { document: withReturnsBelowData(document, { state, observedState: known }), input, state: withRules };
}

function damageWarnings({ damaged }: ObservedState, { fleet }: DesiredState): readonly PlanFinding[] {
  return damaged.map(({ path, message }) => ({
    code: "damaged-record",
    message: `${path}: ${message}`,
    hint: damageHint(path, fleet.observedBranch),
    file: null,
    line: null,
  }));
}

/** The next run may have the secrets that the last one lacked, so the plan shows what it would do then. */
function withAllSecrets(observedState: ObservedState): ObservedState {
  return observedState.reconciled === null
    ? observedState
    : { ...observedState, reconciled: { ...observedState.reconciled, missing_secrets: [] } };
}

function missingSecretWarnings({ units }: FleetPlan, { reconciled }: ObservedState): readonly PlanFinding[] {
  return units.flatMap(({ unit, next }) => {
    const missing = unit.secrets.filter((secret) => reconciled?.missing_secrets?.includes(secret));
    if (missing.length === 0 || next.kind !== "start") return [];
    const message = `the secret ${missing.join(", ")} was not set in the last run, and ${unit.id} waits until it is`;
    const hint = missing.some((secret) => secret.startsWith("age:"))
      ? "Give the next run its key in ROLLCALL_AGE_KEY or ROLLCALL_AGE_KEY_FILE."
      : "Set it for the next run.";
    return [{ code: "waits-for-secret", message, hint, file: null, line: null }];
  });
}

/**
 * Plans the fleet as a real run would. A run checks nodes before it picks canaries and prefers those that responded,
 * which matters for nodes that were never contacted.
 */
function planAsRun(state: DesiredState, observedState: ObservedState, now: Date): FleetPlan {
  // These holds end without another review, or with this one, so reviewers must see what follows them.
  const options = {
    heal: state.fleet.drift.heal,
    ignoredHolds: [...PASSING_HOLDS, "unreviewed-plan"],
    trustsUnreadRoles: true,
  } as const;
  const plan = planFleet(state, observedState, now, options);
  const unread = new Set(plan.units.flatMap((unit) => unit.unread));
  if ([...unread].every((name) => observedState.heartbeats.has(name))) return plan;

  const after = (readFirst: ReadonlySet<string>) =>
    planFleet(state, observedState, now, { ...options, readFirst }).units;
  const units = after(unread);
  const later = after(new Set(state.nodes.map(({ name }) => name)));
  const first = units.findIndex(({ next }) => next.kind === "start");

  const markerOn = (node: string, id: string): Marker | undefined =>
    observedState.states.get(node)?.markers.find(({ unit }) => unit === id);
  const withFirst = new Set<UnitPlan>(selectJointPlans(units, { markerOn }));
  return {
    ...plan,
    units: units.map((unit, index) => (index > first && !withFirst.has(unit) ? (later[index] ?? unit) : unit)),
  };
}

function findingsOf(diagnostics: readonly Diagnostic[]) {
  const of = (wanted: Diagnostic["severity"]) =>
    diagnostics.filter(({ severity }) => severity === wanted).map(findingOf);
  return { blocks: of("error"), warnings: of("warning") };
}

function findingOf({ code, message, hint, file, line }: Diagnostic): PlanFinding {
  return { code, message, hint, file, line };
}

/** A plan of main has no base to validate against, so it compares with what was last reconciled. */
function checkReadersOnMain(
  { draft, baseFiles }: PlannedChange,
  state: DesiredState,
  reconciled: { readonly files: DesiredFiles } | null | undefined,
): readonly Diagnostic[] {
  if (baseFiles !== undefined || !reconciled) return [];
  return checkChangedReaders(reconciled.files, storedFiles(draft.files), () => listSecretReferences(state));
}
