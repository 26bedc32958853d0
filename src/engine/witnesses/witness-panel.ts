import { chooseWitnessNodes, listWitnesses, type Witness, witnessKey } from "../../plan/witnesses/witness.ts";
import type { Reading, WitnessContext, WitnessReader } from "./witness-reader.ts";

/** Chooses the witnesses of each reading, and knows which of them count because they have passed in this run. */
export class WitnessPanel {
  readonly #context: () => WitnessContext;
  readonly #reader: WitnessReader;
  readonly #counting = new Set<string>();
  /** Those of them that have passed every run of a reading. The others count only if they fail every run. */
  readonly #steady = new Set<string>();
  /** The checks that have failed a reading without hanging, and have not passed since. */
  readonly #failed = new Set<string>();
  /** The checks that have hung, or whose node was silent. Each further reading would wait for them again. */
  readonly #unusable = new Set<string>();
  readonly #chosen = new Set<string>();

  constructor(context: () => WitnessContext, reader: WitnessReader) {
    this.#context = context;
    this.#reader = reader;
  }

  /** Lists the witnesses that the nodes have now. */
  list(): readonly Witness[] {
    const { state, recorder, run } = this.#context();
    return listWitnesses(state, recorder.observedState, run.clock.now());
  }

  listCounting(): readonly Witness[] {
    return this.list().filter((witness) => this.#counting.has(witnessKey(witness)));
  }

  wasSteady(witness: Witness): boolean {
    return this.#steady.has(witnessKey(witness));
  }

  hasFailed(witness: Witness): boolean {
    return this.#failed.has(witnessKey(witness));
  }

  count(witnesses: readonly Witness[]): void {
    for (const witness of witnesses) {
      this.#counting.add(witnessKey(witness));
      this.#steady.add(witnessKey(witness));
      this.#chosen.add(witness.node);
    }
  }

  /** The checks count again once they pass. */
  dismiss(witnesses: readonly Witness[]): void {
    for (const witness of witnesses) {
      this.#counting.delete(witnessKey(witness));
      this.#steady.delete(witnessKey(witness));
    }
  }

  /** Reads the witnesses, and returns the readings of all that do not pass, whether they count or not. */
  async read(): Promise<readonly Reading[]> {
    const first = await this.#readMore(new Set());
    // A role whose chosen node has turned out to be broken is covered by another.
    const isUncovering = first.some(({ result }) => result !== "passes");
    const second = isUncovering ? await this.#readMore(new Set(first.map(({ witness }) => witness.node))) : [];
    return [...first, ...second].filter(({ result }) => result !== "passes");
  }

  counts({ witness, result }: Reading): boolean {
    return (result === "unsteady" ? this.#steady : this.#counting).has(witnessKey(witness));
  }

  async #readMore(done: ReadonlySet<string>): Promise<readonly Reading[]> {
    const { run } = this.#context();
    const usable = this.list().filter((witness) => {
      const key = witnessKey(witness);
      return this.#counting.has(key) || !this.#unusable.has(key);
    });

    const promising = usable.filter((witness) => !this.#failed.has(witnessKey(witness)));
    for (const node of chooseWitnessNodes(promising, this.#chosen, run.parallel)) this.#chosen.add(node);

    const asked = usable.filter(({ node }) => this.#chosen.has(node) && !done.has(node));
    const readings = await this.#reader.read(asked);
    for (const { witness, result } of readings) this.#note(witnessKey(witness), result);
    return readings;
  }

  #note(key: string, result: Reading["result"]): void {
    if (result === "passes") this.#steady.add(key);
    if (result === "passes" || result === "unsteady") {
      this.#counting.add(key);
      this.#failed.delete(key);
      this.#unusable.delete(key);
    } else if (result === "fails") this.#failed.add(key);
    else this.#unusable.add(key);
  }
}
