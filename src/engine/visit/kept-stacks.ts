import { cached } from "../../kit/cached.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { isStack, presentStack } from "../../resources/compose/find-stack.ts";
import { stackOnNode } from "../../resources/compose/release/stack-state.ts";
import { isTakeover } from "../../resources/compose/release/takeover.ts";
import { askAboutTakeover, plansToKeepContainers } from "../../resources/compose/release/takeover-question.ts";
import { parsePreview } from "../../shell/compose/project/preview-project.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import type { CheckCache } from "./check-cache.ts";

/**
 * Finds the stacks whose takeover replaces no container. The answer only decides which roles share a visit, so each
 * stack is asked about once in a run.
 */
export class KeptStacks {
  readonly #checks: CheckCache;
  readonly #askedRoles = new Map<string, Set<string>>();
  readonly #kept = new Map<string, Set<string>>();

  constructor(checks: CheckCache) {
    this.#checks = checks;
  }

  /** Asks about the takeovers of these roles in one request, and returns the names of all kept stacks of the node. */
  async find(node: string, roles: readonly string[], run: RunContext): Promise<ReadonlySet<string>> {
    const kept = cached(this.#kept, node, () => new Set<string>());
    const asked = cached(this.#askedRoles, node, () => new Set<string>());
    const takingOver = this.#listTakingOver(node).filter((role) => roles.includes(role) && !asked.has(role));
    const observed = takingOver.length === 0 ? null : this.#checks.observed(node, new Set(takingOver));
    if (observed === null) return kept;

    for (const role of takingOver) asked.add(role);
    const questions = listQuestions(observed);
    if (questions.size === 0) return kept;

    const answer = await run.transport.observe(observed.work.target, {
      ...NO_QUERIES,
      probes: [...questions.values()],
    });
    if (answer.kind === "failure") return kept;

    for (const [stack, query] of questions) if (parsePreview(query, answer.facts)?.length === 0) kept.add(stack);
    return kept;
  }

  #listTakingOver(node: string): readonly string[] {
    const observation = this.#checks.observation(node);
    if (observation?.kind !== "observed") return [];

    const { work, facts } = observation.observed;
    return work.everyRole
      .filter(({ resources }) =>
        resources
          .flatMap((resource) => presentStack(resource) ?? [])
          .some(({ name }) => isTakeover(stackOnNode(name, facts))),
      )
      .map(({ name }) => name);
  }
}

function listQuestions({ entries, facts }: ObservedNode): ReadonlyMap<string, ProbeQuery> {
  const questions = new Map<string, ProbeQuery>();
  for (const { resource, finding } of entries) {
    if (!isStack(resource) || !plansToKeepContainers(resource.spec, finding, facts)) continue;

    const query = askAboutTakeover(resource.spec, entries);
    if (query !== null) questions.set(resource.spec.name, query);
  }
  return questions;
}
