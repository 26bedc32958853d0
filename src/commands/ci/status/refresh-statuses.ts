import type { Ports } from "../../ports.ts";
import { type RolloutPorts, readRollouts } from "../../rollout/rollout-view.ts";
import { GitHubReporter } from "../github-reporter.ts";
import { MergeStatuses, type MergeStatusPorts } from "./merge-statuses.ts";

export type RefreshPorts = RolloutPorts & Pick<MergeStatusPorts, "history"> & Pick<Ports, "forge" | "run">;

/** Updates the pull requests that show these units after a command, without notifying anyone. */
export async function refreshMergeStatuses(ports: RefreshPorts, units: readonly string[]): Promise<void> {
  const main = await ports.repository.main();
  const { state, observedState, plans } = await readRollouts(ports);
  // While main is ahead of the last run, the status may show a refusal, which only a run can lift.
  if (main === null || state === null || plans === null || observedState.reconciled?.commit !== main.commit) return;
  const reporter = new GitHubReporter(ports.forge, "");
  // Observed state is stored without secrets, so there is nothing to mask.
  const statuses = new MergeStatuses({ ...ports, reporter, page: ports.run.url, redact: (text) => text });
  await statuses.followUnits(
    { ...main, state, observedState },
    units.map((unit) => unit.replace(/@.*/, "")),
  );
  await statuses.update({ ...main, state, observedState }, plans, "command");
  for (const { what, code, message } of reporter.problems())
    ports.run.annotate({ level: "warning", text: `${what}: ${code}: ${message}` });
}
