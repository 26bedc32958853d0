import type { Marker } from "../../model/observed/marker.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { Availability, type BalancedDownNode } from "../../plan/waves/availability.ts";
import type { Witness } from "../../plan/witnesses/witness.ts";
import { takeOutDownNode, undoDownDrain } from "../run/down-drains.ts";
import { commandsOfNodesThatStayOut, runDrainCommand } from "../run/drains.ts";
import { type PutBack, putBackNode } from "../run/put-back.ts";
import type { DrainContext, FinishedVisit } from "../run/rollout-run.ts";
import { DrainWitnesses } from "./drain-witnesses.ts";
import { nameWitnesses } from "./incident.ts";
import { WitnessPanel } from "./witness-panel.ts";
import { isFailing, WitnessReader } from "./witness-reader.ts";

/** Guards the nodes that leave service or return outside a wave. A node's own checks may pass although it cannot serve the site. */
export class MembershipWitnesses {
  readonly #context: () => DrainContext;
  readonly #onNode: (visit: FinishedVisit) => void;
  readonly #reader: WitnessReader;
  readonly #panel: WitnessPanel;
  #hasBaseline = false;

  constructor(context: () => DrainContext, onNode: (visit: FinishedVisit) => void) {
    this.#context = context;
    this.#onNode = onNode;
    this.#reader = new WitnessReader(context);
    this.#panel = new WitnessPanel(context, this.#reader);
  }

  /** Takes out a node that is marked down. If that breaks a check, it puts the node back. */
  async takeOut(down: BalancedDownNode): Promise<FinishedVisit> {
    if (!this.#hasBaseline) await this.#panel.read();
    this.#hasBaseline = true;

    const visit = await takeOutDownNode(down, this.#context());
    const broken = await new DrainWitnesses(this.#panel, this.#reader).findBroken([]);
    if (broken.length === 0) return visit;

    const reason = `it is marked down, but has to stay in service: its drain broke ${nameWitnesses(broken)}`;
    return undoDownDrain(down, reason, this.#context());
  }

  /** Puts a node back, and returns those attempts. If that breaks a check, it takes the node out again and reports that. */
  async putBack(node: string): Promise<readonly PutBack[]> {
    if (!this.#hasBaseline) await this.#panel.read();
    this.#hasBaseline = true;

    const markers = this.#context().recorder.observedState.states.get(node)?.markers ?? [];
    const attempts = await putBackNode(node, this.#context());
    const returned = attempts.find(({ failure }) => failure === null);
    const broken = returned === undefined ? [] : await this.#findBroken();
    if (returned === undefined || broken.length === 0) return attempts;

    const result = await this.#takeOutAgain(node, markers);
    this.#panel.dismiss(broken);
    this.#hasBaseline = false;

    const message = `its return to service broke ${nameWitnesses(broken)}, ${result}`;
    const outcome = { node, outcome: "not-converged", message, cause: { kind: "witness" } } as const;
    this.#onNode({ unit: unitOfOwner(returned.drained.servedRole), outcome, reports: [], isRepair: true });
    return [];
  }

  /** A load balancer or a cold cache may need a while, so a failing check gets its `health_timeout`, as after a wave. */
  async #findBroken(): Promise<readonly Witness[]> {
    const readings = await this.#panel.read();
    const failing = readings.filter((reading) => isFailing(reading) && this.#panel.counts(reading));
    if (failing.length === 0) return [];

    const final = await this.#reader.awaitRecovery(
      failing.map(({ witness }) => witness),
      () => false,
      (witness) => this.#panel.wasSteady(witness),
    );
    return final.filter(isFailing).map(({ witness }) => witness);
  }

  /** Restores the drains of the `earlier` markers, and says what has become of the node. */
  async #takeOutAgain(name: string, earlier: readonly Marker[]): Promise<string> {
    const context = this.#context();
    const { state, recorder, run } = context;
    for (const { unit, drained } of earlier) {
      const marker = recorder.markerOn(name, unit);
      if (marker === undefined || drained === undefined) continue;
      recorder.mark(name, { ...marker, drained: drained.map((drain) => ({ ...drain, has_failed: false })) });
    }

    const availability = new Availability(state, recorder.observedState, run.clock.now());
    const nodes = new Map(state.nodes.filter((node) => node.name === name).map((node) => [name, node]));
    const commands = commandsOfNodesThatStayOut(availability, nodes);
    const failures = await Promise.all(commands.map((command) => runDrainCommand(command, "out", context)));
    const failure = failures.find((result) => result !== null);
    return failure === undefined ? "so it was taken out again" : `and ${failure.message}`;
  }
}
