import type { RunContext } from "../../../../engine/node/run-context.ts";
import { type DrainCommand, drainNode, drainsOfCommands } from "../../../../engine/run/drains.ts";
import { Visits } from "../../../../engine/visit/visits.ts";
import { type Drain, mergeDrains, withoutDrain } from "../../../../model/observed/drain.ts";
import { unitOfOwner } from "../../../../model/unit.ts";
import { Availability } from "../../../../plan/waves/availability.ts";
import type { RestoreFleet } from "../restore-run.ts";

/** Takes the old node of a move out of service for the roles that leave it, so that it finishes its requests before it stops. */
export class SourceDrain {
  readonly #commands: readonly DrainCommand[];
  readonly #fleet: RestoreFleet;
  readonly #run: RunContext;

  constructor(names: readonly string[], roles: ReadonlySet<string>, fleet: RestoreFleet, run: RunContext) {
    const { state, recorder } = fleet;
    const availability = new Availability(state, recorder.observedState, run.clock.now());
    const node = state.nodes.find(({ name }) => names.includes(name));

    this.#fleet = fleet;
    this.#run = run;
    this.#commands = [...roles].flatMap((name) => {
      if (node === undefined || availability.versions.markerOf(name, node.name)?.result === "released") return [];
      const role = availability.versions.running(name, node.name);
      return role?.drain ? availability.hosts(role, node.name).map((host) => ({ role, host, node })) : [];
    });
  }

  get isNeeded(): boolean {
    return this.#commands.length > 0;
  }

  /** Notes the drain, so that a run puts the node back if it keeps its data. */
  record(): void {
    this.#editMarkers((drained, own) => mergeDrains([...drained, ...own]));
  }

  /** Returns why the drain has failed, or null. */
  async takeOut(): Promise<string | null> {
    const { state, secrets, recorder } = this.#fleet;
    const visits = new Visits({ state, secrets, observedState: recorder.observedState, now: this.#run.clock.now() });
    const failure = await drainNode(this.#commands, { state, visits, recorder, run: this.#run });
    return failure?.message ?? null;
  }

  /** A node that has handed its data over stays out, and must hold no other drain back. */
  forget(): void {
    this.#editMarkers((drained, own) => own.reduce(withoutDrain, drained));
  }

  #editMarkers(edit: (drained: Drain[], own: readonly Drain[]) => Drain[]): void {
    const { recorder } = this.#fleet;
    for (const command of this.#commands) {
      const found = recorder.markerOn(command.node.name, unitOfOwner(command.role.name));
      if (found === undefined) continue;

      const { drained: before = [], ...marker } = found;
      const drained = edit(before, drainsOfCommands([command]));
      recorder.mark(command.node.name, drained.length === 0 ? marker : { ...marker, drained });
    }
  }
}
