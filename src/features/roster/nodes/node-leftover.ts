import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { answerLeftovers } from "../../../desired/edit/node-edits.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { selectorMatchesNode } from "../../../desired/selectors.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { resourceName } from "../../../model/node/resource-name.ts";
import { unitId } from "../../../model/unit.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import type { CommandResult, Refusal } from "../../../output/result.ts";
import { EXIT, refused } from "../../../output/result.ts";
import { classifyOwnedResources } from "../../../plan/leftovers/classify-entries.ts";
import { findRefusal } from "../../../plan/leftovers/judge-leftover.ts";
import { listUnsettledEntries } from "../../../plan/leftovers/open-leftovers.ts";
import type { Question } from "../../../plan/leftovers/questions.ts";
import { LEFTOVER, offersRemoval, QUESTIONS, questionIn } from "../../../plan/leftovers/questions.ts";
import { declaredEntries } from "../../../plan/leftovers/recorded-entry.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { comparedAssignmentsOf } from "../../../units/index.ts";
import { runEdit } from "../../../workspace/edit-result.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { validationResult } from "../../../workspace/validate.ts";

export interface LeftoverRequest {
  readonly selector: string;
  readonly role: string;
  /** Without an id, the answer covers all that the role has stopped declaring. */
  readonly id: string | undefined;
  readonly keep: boolean;
  readonly remove: boolean;
  readonly generation: number | null;
}

type LeftoverPorts = Pick<Ports, "editor" | "repository" | "store">;

/** A resource that a role had on a node, and no longer declares there. */
interface Candidate {
  readonly node: Node;
  readonly id: string;
  readonly name: string;
  readonly question?: Question | undefined;
}

const ANSWER_MISSING: Refusal = {
  code: "usage",
  message: "give either --keep or --remove",
  hint: "--keep leaves the resource on the node for good, and --remove deletes or stops it",
};

/** Runs `node leftover`, which writes one answer for each resource, so that it covers nothing that leaves later. */
export async function runNodeLeftover(ports: LeftoverPorts, request: LeftoverRequest): Promise<CommandResult> {
  if (request.keep === request.remove) return refused(ANSWER_MISSING, EXIT.usage);
  const answer = request.keep ? "keep" : "remove";
  const role = request.role.replace(/^role:/, "");

  const { state, diagnostics } = loadDesired(await ports.repository.workingTree());
  if (state === null) return validationResult(null, diagnostics);

  const selectors = request.selector.split(",");
  const selects = (selector: string, node: Node): boolean => selectorMatchesNode(selector, node, state.roles);
  const unknown = selectors.find((selector) => !state.nodes.some((node) => selects(selector, node)));
  if (unknown !== undefined) return refused(noNodeSelected(unknown), EXIT.usage);

  const nodes = state.nodes.filter((node) => selectors.some((selector) => selects(selector, node)));
  const all = await listCandidates(ports, nodes, state, role);
  const named = all.filter(({ id, name }) => request.id === undefined || [id, name].includes(request.id));
  if (named.length === 0) return refused(unknownLeftover(request, all), EXIT.usage);

  // Several sources may know one resource, and the one that knows a reason against its removal counts.
  const refusing = named.filter(({ question }) => request.remove && question !== undefined && !offersRemoval(question));
  const answered = named.filter(({ node, id }) => !refusing.some((other) => other.node === node && other.id === id));
  if (answered.length === 0) return refused(notRemovable(refusing), EXIT.refused);

  return runEdit(ports.editor, { generation: request.generation }, (files) => {
    const edits = [...Map.groupBy(answered, ({ node }) => node)].map(([node, own]) =>
      answerLeftovers(
        node,
        own.map(({ id }) => ({ role, id })),
        answer,
      )(files),
    );
    return (
      edits.find((edit) => "diagnostics" in edit) ?? {
        writes: edits.flatMap((edit) => ("writes" in edit ? edit.writes : [])),
      }
    );
  });
}

/** Collects what the nodes' reports, their markers and main know of the role. Any of them may be ahead of the others. */
async function listCandidates(
  { store, repository }: LeftoverPorts,
  nodes: readonly Node[],
  state: DesiredState,
  role: string,
): Promise<readonly Candidate[]> {
  const { observed, live } = await store(state.fleet.observedBranch).read();
  const { states, reports } = readObservedState(observed, live);
  const main = await repository.main({ isOptional: true });
  const mainFiles = main === null ? undefined : await repository.at(main.commit);
  const merged = mainFiles && loadDesired(mainFiles).state;
  const unit = unitId("role", role);

  return nodes.flatMap((node) => {
    const report = reports.get(node.name);
    const marker = states.get(node.name)?.markers.find((one) => one.unit === unit && one.result !== "released");
    const onMain = merged ? assignmentIn(merged, unit, node.name) : undefined;
    const known = [
      ...listUnsettledEntries(report).filter((entry) => entry.role === role),
      ...(marker?.proved?.resources ?? []).map(({ type, id, removal, origin }) => ({
        role,
        type,
        id,
        removal,
        origin,
      })),
      ...[...(onMain ? declaredEntries(onMain).values() : [])].map((entry) => ({ ...entry, origin: "added" as const })),
    ];

    const { released } = classifyOwnedResources(known, comparedAssignmentsOf(node, state));
    return released
      .filter(({ gone }) => gone !== null)
      .map(({ owned }) => {
        const item = report?.items.find((candidate) => candidate.role === role && candidate.resource.id === owned.id);
        return {
          node,
          id: owned.id,
          name: resourceName(owned, owned.removal),
          question: questionIn(item?.action_to_apply.params) ?? findRefusal(owned),
        };
      });
  });
}

function noNodeSelected(selector: string): Refusal {
  return {
    code: "nothing-selected",
    message: `${selector} selects no node`,
    hint: "Give names, all, or a selector such as class:web.",
  };
}

function unknownLeftover({ selector, role, id }: LeftoverRequest, known: readonly Candidate[]): Refusal {
  const ids = [...new Set(known.map((candidate) => candidate.id))];
  return {
    code: "unknown-leftover",
    message: `role ${role} has no leftover ${id === undefined ? "" : `${id} `}on ${selector}`,
    hint:
      ids.length === 0
        ? "First delete the resource from its role, or take the role off the node."
        : `Its leftovers are ${abbreviateList(ids, 10)}.`,
  };
}

function notRemovable([first]: readonly Candidate[]): Refusal {
  return {
    code: LEFTOVER,
    message: `${first?.name} is not removed, because ${QUESTIONS[first?.question ?? "found"]}`,
    hint: "Declare the text that you want, or answer with --keep.",
  };
}
