import type { DesiredState } from "../desired/desired-state.ts";
import type { NodeWork } from "../engine/node/node-work.ts";
import type { RunContext } from "../engine/node/run-context.ts";
import { secretValues } from "../engine/node/secret-values.ts";
import { parseUnit } from "../model/unit.ts";
import type { FleetView } from "../output/nodes/fleet-result.ts";
import { type CommandResult, EXIT, refused } from "../output/result.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { SecretValues } from "../resources/contract.ts";
import { refuseCopiedFleet } from "./copied-fleet.ts";
import { loadState } from "./load-state.ts";
import type { Ports } from "./ports.ts";
import { selectNodes } from "./select-nodes.ts";
import type { Selection } from "./selectors.ts";
import { withTrustedParcels } from "./trusted-parcels.ts";

/** The ports needed by every command that connects to nodes. */
export type NodePorts = Pick<Ports, "repository" | "open" | "signatures">;

/** Everything that a run needs to start: the loaded fleet, its secrets and the selected nodes. */
export interface SelectedFleet {
  readonly files: DesiredFiles;
  readonly state: DesiredState;
  readonly secrets: SecretValues;
  readonly works: readonly NodeWork[];
  readonly run: RunContext;
  readonly view: FleetView;
}

/**
 * Loads the fleet, resolves secrets and selects nodes, or returns a failed result. `unusable` is the exit code for
 * invalid files.
 */
export async function loadSelectedFleet(
  files: DesiredFiles,
  { repository, open, signatures }: NodePorts,
  selection: Selection,
  unusable: number,
  /** The files whose allowed signers are trusted. The default is main as last fetched. */
  merged?: DesiredFiles,
): Promise<SelectedFleet | CommandResult> {
  const loaded = loadState(files);
  if ("exitCode" in loaded) return { ...loaded, exitCode: unusable };

  const copied = await refuseCopiedFleet(loaded.fleet, repository);
  if (copied !== null) return refused(copied, EXIT.refused);

  const run = open(loaded.fleet.rollout.parallel);
  const trusted = merged ?? (loaded.parcels.size === 0 ? files : await fetchedMain(repository, files));
  const trust = {
    files,
    trusted,
    verifier: signatures,
    now: run.clock.now(),
    observedState: null,
    named: selection.unit,
  };

  const state = await withTrustedParcels(loaded, trust);
  const secrets = await secretValues(state, run.secrets);
  if ("kind" in secrets) return refused(secrets, unusable);

  const selected = selectNodes(state, selection, secrets, run.clock.now());
  if ("code" in selected) return refused(selected, EXIT.usage);

  const classes = new Map(state.nodes.map((node) => [node.name, node.class]));
  const view = { classOf: (node: string) => classes.get(node) ?? "", leftOut: selected.leftOut };
  return { files, state, secrets, works: selected.works, run, view };
}

/**
 * Returns the files of main as last fetched. It does not contact the remote, so nodes can be checked during an outage.
 */
async function fetchedMain(repository: NodePorts["repository"], otherwise: DesiredFiles): Promise<DesiredFiles> {
  const { mainBranch } = await repository.status(otherwise);
  return (mainBranch === null ? undefined : await repository.at(mainBranch)) ?? otherwise;
}

/** Loads the fleet from the working tree, selects the nodes, and runs `work` on them. */
export async function runOverNodes(
  ports: NodePorts,
  selection: Selection,
  /** The exit code to use if the repository's files are invalid. */
  unusable: number,
  work: (fleet: SelectedFleet) => Promise<CommandResult>,
): Promise<CommandResult> {
  const fleet = await loadSelectedFleet(await ports.repository.workingTree(), ports, selection, unusable);
  return "exitCode" in fleet ? fleet : work(fleet);
}

/** Refuses to check a recurring parcel, since its steps mean something only within a round. */
export function refuseRecurringUnit({ state }: SelectedFleet, { unit }: Selection): CommandResult | null {
  const parsed = parseUnit(unit ?? "");
  if (unit === null || parsed?.kind !== "parcel" || state.parcels.get(parsed.name)?.recurrence === undefined)
    return null;
  const message = `${unit} runs in rounds, and only a round verifies it`;
  return refused({ code: "usage", message, hint: [{ do: "show-status", unit }] }, EXIT.usage);
}
