import { cached } from "../../kit/cached.ts";
import { compareText } from "../../kit/compare-text.ts";
import { TemplateError } from "../../templates/jinja/template-error.ts";
import type { TemplateValue } from "../../templates/jinja/value.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import { resolveNodeSelector } from "../parcels/targets.ts";
import type { NodeFile } from "../schema/node.ts";
import { TemplateRenderer } from "./renderer.ts";
import { type VariableLayer, VariableScope } from "./scope.ts";

/** Creates the variable scopes of a fleet's nodes. All scopes share one renderer. */
export class VariableScopeFactory {
  readonly renderer: TemplateRenderer;
  /** The arguments of each call of `nodes()` that has found none. */
  readonly emptySelections: (readonly string[])[] = [];
  readonly #draft: FleetDraft;
  readonly #groups: ReadonlyMap<string, VariableLayer>;
  readonly #layers: readonly VariableLayer[];
  readonly #peers = new Map<DraftEntry<NodeFile>, TemplateValue>();

  constructor(draft: FleetDraft) {
    this.#draft = draft;
    this.#groups = new Map(draft.groups.map((group) => [group.stem, group]));
    this.#layers = [draft.fleet, ...draft.groups, ...draft.nodes].filter((layer) => layer !== null);
    this.renderer = new TemplateRenderer(draft.files, (selectors) => this.#nodesOf(selectors));
  }

  /**
   * Returns a node's scope, layering the role's defaults, the fleet, the groups by priority, and the node's own
   * variables.
   */
  of(node: DraftEntry<NodeFile>, role: VariableLayer | null, isPeer = false): VariableScope {
    const groups = node.value.groups.flatMap((name) => this.#groups.get(name) ?? []);
    const layers = [role, this.#draft.fleet, ...groups, node].filter((layer) => layer !== null);
    return new VariableScope(node.value, layers, this.renderer, this.#layers, isPeer);
  }

  /** Returns a scope in which only what is the same for every node can be rendered. It knows only the names of shared variables. */
  withoutNode(): VariableScope {
    const layers = [this.#draft.fleet, ...this.#draft.groups].filter((layer) => layer !== null);
    return new VariableScope(null, layers, this.renderer, []);
  }

  #nodesOf(selectors: readonly string[]): TemplateValue {
    let { nodes } = this.#draft;
    for (const selector of selectors) {
      const { fits, problem } = resolveNodeSelector(selector, this.#draft);
      // An unknown selector is an error, because a typo could otherwise empty a load balancer's backend list.
      if (problem !== null)
        throw new TemplateError({ code: "unknown-target", message: `nodes(): ${problem.message}`, hint: problem.hint });
      const fitting = new Set(fits);
      nodes = nodes.filter((node) => fitting.has(node));
    }

    if (nodes.length === 0) this.emptySelections.push(selectors);
    return nodes
      .toSorted((a, b) => compareText(a.stem, b.stem))
      .map((node) => cached(this.#peers, node, () => this.of(node, null, true).describe()));
  }
}
