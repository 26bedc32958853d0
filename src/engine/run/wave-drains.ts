import type { Node } from "../../desired/desired-state.ts";
import type { Drain } from "../../model/observed/drain.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { Availability } from "../../plan/waves/availability.ts";
import { hasDrainRecord, readDrainRecords } from "../../plan/waves/drain-record.ts";
import type { Unit } from "../../units/contract.ts";
import {
  commandsOfNodesThatStayOut,
  type DrainCommand,
  drainCommands,
  drainNode,
  drainsOfCommands,
  runDrainCommand,
  type UndoneDrain,
  undoDrain,
} from "./drains.ts";
import { putBackNode, putBackReturnedNode, putBackVisit } from "./put-back.ts";
import type { DrainContext, FinishedVisit } from "./rollout-run.ts";

/** Runs the drain commands around the visits of one wave. */
export class WaveDrains {
  readonly #unit: Unit;
  readonly #context: DrainContext;
  readonly #onNode: (visit: FinishedVisit) => void;
  /** The commands that take each node out of service, as they were determined before its marker changed. */
  readonly #commands = new Map<string, readonly DrainCommand[]>();
  /** The commands to repeat on a load balancer after it has been changed. */
  #stayingOut: readonly DrainCommand[] | undefined;
  #hasNodeLeftOut = false;

  constructor(unit: Unit, context: DrainContext, onNode: (visit: FinishedVisit) => void) {
    this.#unit = unit;
    this.#context = context;
    this.#onNode = onNode;
  }

  /** Whether a node of the wave is still out of service. Only the planner decides whether another may follow it. */
  get hasNodeLeftOut(): boolean {
    return this.#hasNodeLeftOut;
  }

  /** Determines the commands for the nodes that are about to be marked as begun. */
  plan(names: readonly string[], nodes: ReadonlyMap<string, Node>): void {
    const { state, recorder, run } = this.#context;
    const availability = new Availability(state, recorder.observedState, run.clock.now());
    this.#stayingOut ??= commandsOfNodesThatStayOut(availability, nodes);
    for (const node of names.flatMap((name) => nodes.get(name) ?? []))
      this.#commands.set(node.name, drainCommands(this.#unit, node, availability));
  }

  /** Returns what the node's marker must record before its drain, which is nothing if it needs none. */
  plannedDrains(node: string): readonly Drain[] {
    return drainsOfCommands(this.#commands.get(node) ?? []);
  }

  takeOut(node: string): ReturnType<typeof drainNode> {
    return drainNode(this.#commands.get(node) ?? [], this.#context);
  }

  undo(node: string, reason: string): Promise<UndoneDrain> {
    return undoDrain(this.#commands.get(node) ?? [], reason, this.#context);
  }

  /** Returns whether each role that the node is drained for has a node in its stage that is not `changing`. */
  hasSubstitute(node: string, changing: readonly string[]): boolean {
    const { state, recorder, run } = this.#context;
    const availability = new Availability(state, recorder.observedState, run.clock.now());
    const commands = this.#commands.get(node) ?? [];
    return commands.every(({ role }) => availability.pool(role.name, node).some((other) => !changing.includes(other)));
  }

  /** Puts the node back after its visit. `wasVisited` is false if its preparation or its drain has failed. */
  async finish(node: string, earlier: Marker | undefined, wasVisited: boolean): Promise<void> {
    const { recorder, owner } = this.#context;
    const { id } = this.#unit;
    if (wasVisited && this.#commands.has(node)) await this.#repeatDrainsOn(node);
    if (earlier?.result === "released" && recorder.markerOn(node, id)?.result === "converged")
      for (const visit of await putBackReturnedNode(id, node, this.#context)) this.#onNode(visit);
    // A companion or an earlier run may have drained the node too, and this version may correct the command.
    if (!hasDrainRecord(recorder.observedState, node) || owner.keepsOut(node, id)) return;

    const attempts = wasVisited ? await putBackNode(node, this.#context) : [];
    // Only a failure is reported for a node that this run took out itself.
    const reported = attempts.filter((result) => result.failure !== null || owner.versionsAtStart.has(node));
    for (const result of reported) this.#onNode(putBackVisit(result, () => id));

    const records = readDrainRecords(recorder.observedState.states.get(node)?.markers ?? []);
    this.#hasNodeLeftOut ||=
      this.plannedDrains(node).length > 0 && records.some(({ isOut, wasDown }) => isOut && !wasDown);
  }

  /** The load balancer has repeated these commands by itself, but only this run of them reports a failure. */
  async #repeatDrainsOn(host: string): Promise<void> {
    for (const command of this.#stayingOut ?? []) {
      const { name: node } = command.node;
      if (command.host !== host || !hasDrainRecord(this.#context.recorder.observedState, node)) continue;

      const failure = await runDrainCommand(command, "out", this.#context);
      if (failure === null) continue;

      const message = `${failure.message}; it may get requests again, although it is not healthy`;
      this.#onNode({
        unit: unitOfOwner(command.role.name),
        outcome: { node, outcome: "failed", message, cause: failure.cause },
        reports: [],
      });
    }
  }
}
