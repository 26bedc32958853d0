import { parcelVerifier } from "../../../../src/adapters/signatures/verify-signature.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import type { PlanPorts } from "../../../../src/features/plans/plan-document-of.ts";
import {
  FLEET_STATE_FILE,
  HEARTBEATS_FILE,
  liveReportPath,
  nodeStatePath,
} from "../../../../src/model/observed/observed-layout.ts";
import type { ObservedState } from "../../../../src/observed/observed-state.ts";
import type { DesiredFiles } from "../../../../src/ports/desired-files.ts";
import type { ObservedFiles } from "../../../../src/ports/observed-store.ts";
import type { Repository } from "../../../../src/ports/repository.ts";
import { memorySimulator } from "../../../../src/simulation/adapters/simulator.ts";
import { textFiles } from "../../desired/text-files.ts";
import { COMMIT, NOTHING_OBSERVED, provedRecord } from "./proved-record.ts";

/** The inputs of one plan. test/fixtures/scenarios/README.md describes the format. */
export interface Scenario {
  readonly now: Date;
  readonly arguments: readonly string[];
  readonly base: DesiredFiles | null;
  readonly head: DesiredFiles;
  readonly observedState: ObservedState;
}

export function readScenario(text: string): Scenario {
  const parts = text.split(/^--- (\w+)\n/m);
  const part = (name: string): string => (parts.includes(name) ? (parts[parts.indexOf(name) + 1] ?? "") : "");
  const base = filesOf(part("base"));
  const head = { ...base, ...filesOf(part("head")) };
  const lines = part("record").split("\n");
  const recorded = parts.includes("base") ? recordOf(base, lines) : NOTHING_OBSERVED;
  const [now = "", ...command] = (part("plan").trim().split("\n")[0] ?? "").split(" ");
  return {
    now: new Date(now),
    arguments: command,
    base: parts.includes("base") ? textFiles(base) : null,
    head: textFiles(Object.fromEntries(Object.entries(head).filter(([, content]) => content !== "gone\n"))),
    observedState: recorded,
  };
}

/** Parses files, each a `== path` line followed by its content. */
function filesOf(text: string): Record<string, string> {
  const [, ...parts] = text.split(/^== (.+)\n/m);
  return Object.fromEntries(
    parts.flatMap((path, index) => (index % 2 === 0 ? [[path, `${(parts[index + 1] ?? "").trimEnd()}\n`]] : [])),
  );
}

function recordOf(files: Record<string, string>, lines: readonly string[]): ObservedState {
  const { state, diagnostics } = loadDesired(textFiles(files));
  if (state === null) throw new Error(JSON.stringify(diagnostics, null, 1));
  const said = lines.map((line) => line.split(" ")).filter(([word]) => word !== undefined && word !== "");
  const unproved = new Set(said.flatMap(([word, node, role]) => (word === "unproved" ? [`${node} ${role}`] : [])));
  const observedState = provedRecord(state, (node, role) => !unproved.has(`${node} ${role}`));
  for (const [word, node = "", ...rest] of said) {
    if (word === "never") {
      for (const map of [observedState.states, observedState.reports, observedState.heartbeats]) map.delete(node);
    } else if (word === "silent") {
      const heartbeat = { ...observedState.heartbeats.get(node), outcome: "unreachable", failing_since: rest[0] };
      observedState.heartbeats.set(node, heartbeat);
    } else if (word === "saw") {
      const report = observedState.reports.get(node);
      if (report === undefined) throw new Error(`${node} was never read`);
      const item = { host: node, severity: "drift", ...JSON.parse(rest.join(" ")) };
      observedState.reports.set(node, { ...report, items: [...report.items, item] });
    } else if (word !== "unproved") throw new Error(`a record says nothing like: ${word}`);
  }
  return observedState;
}

export function doorsOf(scenario: Scenario): PlanPorts {
  const repository: Partial<Repository> = {
    workingTree: async () => scenario.head,
    at: async (ref) => (ref === "base" || ref === COMMIT ? (scenario.base ?? undefined) : undefined),
    lineage: async (_head, commit) => ({ descends: commit === COMMIT, shallow: false }),
    status: async () => ({
      git: true,
      head: HEAD,
      dirty: [],
      mainBranch: "main",
      merged: false,
      behind: null,
      unpushed: false,
    }),
  };
  return {
    repository: repository as Repository,
    history: { commit: async (ref) => (ref === "base" ? { id: COMMIT, firstParent: null } : undefined) },
    store: () => ({ read: async () => observedFiles(scenario.observedState) }),
    simulator: memorySimulator,
    signatures: parcelVerifier,
    clock: { now: () => scenario.now },
    open: null,
  };
}

const HEAD = "d".repeat(40);

/** Serializes observed state into the files of its git branches. */
export function observedFiles({ commit, reconciled, states, reports, heartbeats }: ObservedState) {
  const json = (entries: readonly (readonly [string, unknown])[]): ObservedFiles => {
    const texts = new Map(entries.map(([path, value]) => [path, JSON.stringify(value)]));
    return { commit, paths: [...texts.keys()].sort(), read: (path) => texts.get(path) };
  };
  return {
    observed: json([
      ...(reconciled === null ? [] : [[FLEET_STATE_FILE, reconciled] as const]),
      ...[...states].map(([node, state]) => [nodeStatePath(node), state] as const),
    ]),
    live: json([
      [HEARTBEATS_FILE, { v: 8, nodes: Object.fromEntries(heartbeats) }],
      ...[...reports].map(([node, report]) => [liveReportPath(node), report] as const),
    ]),
  };
}
