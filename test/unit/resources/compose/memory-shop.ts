// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { expect } from "vitest";
import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { indexDesiredState } from "../../../../src/features/plans/predict/known-state.ts";
import { predictNodes } from "../../../../src/features/plans/predict/predict.ts";
import type { ObservedState } from "../../../../src/observed/observed-state.ts";
import { memorySimulator } from "../../../../src/simulation/adapters/simulator.ts";
import { simulatedImageId } from "../../../../src/simulation/stacks/memory-engine.ts";
import { World } from "../../engine/run/reconcile-world.ts";
import { PASSWORD, type StackText, service, stackFleet } from "./stack-fleet.ts";

export interface Settings extends Partial<Omit<StackText, "files">> {
  readonly env?: object;
  readonly services?: object;
  readonly conf?: string;
  readonly networks?: object;
  /** More files of the stack's source. */
  readonly more?: StackText["files"];
}

/** A fleet in memory on which each call of `change` merges a new version of one stack. */
export class Shop {
  readonly world: World;
  readonly secrets = { "env:PASSWORD": "a-long-password" };
  /** The last version. */
  state: DesiredState;
  #version = 0;
  #settings: Settings;

  constructor(settings: Settings = {}) {
    this.world = new World(settings.nodes ?? ["n1"], this.secrets);
    this.#settings = settings;
  }

  get engine() {
    return this.world.node("n1").engine;
  }

  /** Returns the outcomes, and the services whose containers were created, started or removed on n1. */
  async change(settings: Settings = {}) {
    this.#settings = { ...this.#settings, ...settings };
    const { env, services, networks, conf = "one", more, stack, role, ...rest } = this.#settings;
    const compose = {
      services: {
        db: service("postgres:${POSTGRES:-17}", { volumes: ["data:/data"] }),
        app: service("app:${TAG:-1}", { environment: ["KEY"], depends_on: ["db"] }),
        proxy: service("proxy:1", { volumes: ["./conf:/conf:ro", "/etc/proxy.key:/key:ro"] }),
        ...services,
      },
      volumes: { data: null },
      networks,
    };
    const before = this.engine.containers;
    this.state = stackFleet({
      ...rest,
      files: { "compose.yaml": compose, "conf/site": conf, ...more },
      stack: { env: { KEY: PASSWORD, ...env }, ...(compose.services.db && { holds_data: ["db"] }), ...stack },
      role: { version: ++this.#version, ...role },
    });
    const { result } = await this.world.reconcile(this.state);
    const after = this.engine.containers;
    const touched = [...before, ...after].filter((one) => before.includes(one) !== after.includes(one));
    return {
      ...result.outcomes[0],
      outcomes: result.outcomes,
      touched: [...new Set(touched.map((one) => one.service))].sort(),
    };
  }

  /** Returns the plan's items for the change from an earlier version to the last one, as a pull request would have. */
  async planFrom(before: DesiredState, observedState: ObservedState) {
    const sources = [before, this.state].map(indexDesiredState);
    const input = { head: sources[1], sources, observedState, simulator: memorySimulator, now: this.world.clock.now() };
    const predictions = await predictNodes(new Map([["n1", [{ unit: "role:shop", action: "converge" }]]]), input);
    return predictions.get("n1")?.get("role:shop") ?? [];
  }

  /** Merges a change, and returns its result with the lines of its plan. */
  async planned(settings: Settings) {
    const [before, observed] = [this.state, this.world.observedState];
    const result = await this.change(settings);
    const items = await this.planFrom(before, observed);
    return {
      ...result,
      items,
      plan: items.map((item) => `${item.verb} ${item.resource} ${item.detail ?? ""}`.trim()),
    };
  }

  crashes(image: string, afterMs = 0): void {
    this.engine.crashing.set(simulatedImageId(image), { afterMs, says: "fatal: no a-long-password" });
  }

  imageOf(name: string): string | undefined {
    return this.engine.containers.find((one) => one.service === name)?.imageId;
  }
}

export async function installed(settings?: Settings): Promise<Shop> {
  const shop = new Shop(settings);
  expect(await shop.change()).toMatchObject({ outcome: "converged" });
  return shop;
}
