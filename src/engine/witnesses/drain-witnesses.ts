import type { Witness } from "../../plan/witnesses/witness.ts";
import type { WitnessPanel } from "./witness-panel.ts";
import { isFailing, type WitnessReader } from "./witness-reader.ts";

const PAUSE_SECONDS = 1;

/**
 * Reads the checks while a node is out of service. A load balancer hides a backend that it cannot use, so only a drain
 * shows whether the other nodes carry the service.
 */
export class DrainWitnesses {
  readonly #panel: WitnessPanel;
  readonly #reader: WitnessReader;
  #latest: Promise<unknown> = Promise.resolve();
  /** The reading that has not begun yet. Nodes that are drained at the same time share it. */
  #next: Promise<readonly Witness[]> | null = null;

  constructor(panel: WitnessPanel, reader: WitnessReader) {
    this.#panel = panel;
    this.#reader = reader;
  }

  /** Returns the checks that count and fail, except those of the nodes that are `changing`. */
  findBroken(changing: readonly string[]): Promise<readonly Witness[]> {
    this.#next ??= this.#latest.then(() => {
      this.#next = null;
      return this.#read(changing);
    });
    this.#latest = this.#next;
    return this.#next;
  }

  async #read(changing: readonly string[]): Promise<readonly Witness[]> {
    const others = this.#panel.listCounting().filter(({ node }) => !changing.includes(node));
    // The drain waits for this reading, so one node of a stage runs each check.
    const byCheck = Map.groupBy(others, ({ unit, id, stage }) => `${unit} ${id} ${stage}`);
    const sample = [...byCheck.values()].flatMap((witnesses) => witnesses.slice(0, 1));

    // The drain may have cut a single request. More time than a second reading would lengthen the outage.
    const failing = await this.#listFailing(sample, 0);
    return this.#listFailing(failing, PAUSE_SECONDS);
  }

  async #listFailing(witnesses: readonly Witness[], pauseSeconds: number): Promise<readonly Witness[]> {
    const readings = await this.#reader.read(witnesses, pauseSeconds);
    return readings.filter((one) => isFailing(one) && this.#panel.counts(one)).map(({ witness }) => witness);
  }
}
