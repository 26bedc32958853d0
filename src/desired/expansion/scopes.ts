import { cached } from "../../kit/cached.ts";
import { compareText } from "../../kit/compare-text.ts";
import { TemplateError } from "../../templates/jinja/template-error.ts";
import type { Value } from "../../templates/jinja/value.ts";
import type { Draft, DraftEntry } from "../draft.ts";
import { resolve } from "../parcels/targets.ts";
import type { NodeFile } from "../schema/node.ts";
import { Renderer } from "./renderer.ts";
import { type Layer, Scope } from "./scope.ts";

/** Creates the variable scopes of a fleet's nodes. All scopes share one renderer. */
export class Scopes {
  readonly renderer: Renderer;
  readonly #draft: Draft;
  readonly #groups: ReadonlyMap<string, Layer>;
  readonly #peers = new Map<DraftEntry<NodeFile>, Value>();

  constructor(draft: Draft) {
    this.#draft = draft;
    this.#groups = new Map(draft.groups.map((group) => [group.stem, group]));
    this.renderer = new Renderer(draft.files, (selectors) => this.#nodesOf(selectors));
  }

  /**
   * Returns a node's scope, layering the role's defaults, the fleet, the groups by priority, and the node's own
   * variables.
   */
  of(node: DraftEntry<NodeFile>, role: Layer | null, isPeer = false): Scope {
    const groups = node.value.groups.flatMap((name) => this.#groups.get(name) ?? []);
    const layers = [role, this.#draft.fleet, ...groups, node].filter((layer) => layer !== null);
    return new Scope(node.value, layers, this.renderer, isPeer);
  }

  #nodesOf(selectors: readonly string[]): Value {
    let { nodes } = this.#draft;
    for (const selector of selectors) {
      const { fits, problem } = resolve(selector, this.#draft);
      // An unknown selector is an error, because a typo could otherwise empty a load balancer's backend list.
      if (problem !== null)
        throw new TemplateError({ code: "unknown-target", message: `nodes(): ${problem.message}`, hint: problem.hint });
      const fitting = new Set(fits);
      nodes = nodes.filter((node) => fitting.has(node));
    }
    return nodes
      .toSorted((a, b) => compareText(a.stem, b.stem))
      .map((node) => cached(this.#peers, node, () => this.of(node, null, true).describe()));
  }
}
