import { gitRepository } from "../../src/adapters/git/git-repository.ts";
import { gitObservedStore } from "../../src/adapters/observed/git-store.ts";
import { loadDesired } from "../../src/desired/load-desired.ts";
import {
  FLEET_STATE_FILE,
  HEARTBEATS_FILE,
  liveReportPath,
  nodeReportPath,
  nodeStatePath,
} from "../../src/model/observed/observed-layout.ts";
import { heartbeatsText, nodeReportText, nodeStateText, reconciledText } from "../../src/observed/stored-files.ts";
import { provedRecord } from "../support/features/plans/proved-record.ts";

/** Writes observed state in which every node has all of its roles applied, as if by a run an hour ago. */
export async function recordAsApplied(directory: string): Promise<void> {
  const repository = gitRepository(directory);
  const main = await repository.main();
  const { state } = loadDesired(await repository.workingTree());
  if (main === null || state === null) throw new Error("there is no valid fleet on main");
  const now = new Date(Date.now() - 3_600_000);
  const observedState = provedRecord(state, undefined, { at: now.toISOString(), commit: main.commit });
  const store = gitObservedStore(directory, { branch: state.fleet.observedBranch, clock: { now: () => now } });
  const states = [...observedState.states].map(([node, one]) => [nodeStatePath(node), nodeStateText(one)] as const);
  const reports = [...observedState.reports].map(([node, one]) => [node, nodeReportText(one)] as const);
  const observed = new Map([
    [FLEET_STATE_FILE, reconciledText(observedState.reconciled)],
    ...states,
    ...reports.map(([node, text]) => [nodeReportPath(node), text] as const),
  ]);
  const live = new Map([
    [HEARTBEATS_FILE, heartbeatsText(observedState.heartbeats)],
    ...reports.map(([node, text]) => [liveReportPath(node), text] as const),
  ]);
  const answers = [
    await store.record(() => observed, { message: "observe: all is applied", lock: null }),
    await store.publish(() => live),
  ];
  if (answers.some(({ kind }) => kind !== "recorded")) throw new Error("the record was not written");
}
