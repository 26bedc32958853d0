import type { DesiredState } from "../../../desired/desired-state.ts";
import { roleNamesOf } from "../../../desired/roles/roles-of.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanFinding, PlannedItem, PlannedWork } from "../../../model/document/plan-document.ts";
import { unitId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { findStaleAnswers } from "../../../plan/leftovers/open-leftovers.ts";
import type { Question } from "../../../plan/leftovers/questions.ts";
import {
  answeringCommands,
  LEFTOVER,
  offersRemoval,
  QUESTIONS,
  questionIn,
} from "../../../plan/leftovers/questions.ts";
import { nodeIn } from "../../../units/assignment-in.ts";

interface Asked {
  readonly node: string;
  readonly role: string;
  readonly id: string;
  readonly name: string;
  readonly question: Question;
  /** Whether the whole role leaves the node. */
  readonly isLeaving: boolean;
}

/** Asks each question that this change raises once, for all its nodes. One that a node has already reported fails only audits and runs. */
export function leftoverBlocks(
  works: readonly PlannedWork[],
  { state, observedState }: { readonly state: DesiredState; readonly observedState: ObservedState },
): readonly PlanFinding[] {
  const isReported = ({ node, id }: Asked): boolean =>
    observedState.reports.get(node)?.items.some(({ resource, code }) => code === LEFTOVER && resource.id === id) ===
    true;

  const asked = works
    .filter(({ part }) => part === "this-change")
    .flatMap(({ items, nodes }) => items.flatMap((item) => nodes.flatMap((node) => askedBy(item, node, state) ?? [])))
    .filter((one) => !isReported(one));

  // One answer covers a whole role or list.
  const groups = Map.groupBy(asked, ({ role, id, question, isLeaving }) =>
    isLeaving || question === "emptied-list" ? `${role} ${isLeaving}` : `${role} ${id} ${question}`,
  );
  return [...[...groups.values()].flatMap((those) => blockOf(those) ?? []), ...staleAnswerBlocks(state)];
}

function staleAnswerBlocks(state: DesiredState): readonly PlanFinding[] {
  return [...Map.groupBy(findStaleAnswers(state), ({ detail }) => detail)].map(([detail, those]) => ({
    code: LEFTOVER,
    message: `on ${abbreviateList(those.map(({ node }) => node))}, ${detail}`,
    hint: "Otherwise it would decide the next removal too.",
    file: null,
    line: null,
  }));
}

function askedBy({ role, resource, params }: PlannedItem, name: string, state: DesiredState): Asked | null {
  const question = questionIn(params);
  const node = nodeIn(state, name);
  if (question === undefined || node === undefined) return null;

  const isLeaving = !roleNamesOf(node, state.roles).includes(role);
  return { node: name, role, id: String(params.id), name: resource, question, isLeaving };
}

function blockOf(asked: readonly Asked[]): PlanFinding | null {
  const [first] = asked;
  if (first === undefined) return null;

  const nodes = [...new Set(asked.map(({ node }) => node))].sort();
  const reasons = [...Map.groupBy(asked, ({ question }) => question)].map(
    ([question, those]) => `${abbreviateList([...new Set(those.map(({ name }) => name))])} (${QUESTIONS[question]})`,
  );

  const isOneResource = !first.isLeaving && asked.every(({ id }) => id === first.id);
  const canRemove = asked.some(({ question }) => offersRemoval(question));
  const [keep, remove] = answeringCommands(nodes, first.role, isOneResource ? first.id : null, canRemove);

  return {
    code: LEFTOVER,
    message: `${unitId("role", first.role)} no longer declares ${reasons.join("; ")} on ${abbreviateList(nodes)}`,
    hint: `To keep it: ${keep}; ${remove === undefined ? "to change it, declare the text that you want" : `to remove it: ${remove}`}`,
    file: null,
    line: null,
  };
}
