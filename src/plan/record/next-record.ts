import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";
import {
  COMMANDS,
  type PresentRelease,
  type RecordChange,
  type RecordCopy,
  type RecordLine,
  type Writer,
} from "../../model/node/release-record.ts";
import type { Assignment } from "../../units/contract.ts";
import { releaseOn, updateCopy, withoutBegunVisit } from "./release-on.ts";
import { canConvert, codeOfResource, convertAlike, withoutParts } from "./role-code.ts";
import { commitOfWriter, listWriters, type RecordedFleet, type RoleCode } from "./writers.ts";

/** A release that a visit is about to apply. */
export interface ArrivingRelease extends RoleCode, Pick<Writer, "generation"> {
  readonly present: PresentRelease;
}

/** Returns the record from which a visit starts, with what it is going to record. */
export function beginRecord(arriving: ArrivingRelease, fleet: RecordedFleet, facts?: NodeFacts): RecordCopy {
  const { node, unit, present, generation } = arriving;
  const writers = [...listWriters(arriving, fleet, facts)];
  const onMain = writers.filter((writer) => commitOfWriter(writer, fleet.state) !== null);

  // Unchanged code keeps the commit that brought it.
  const converting = arriving.code.filter(({ parts }) => parts.some(canConvert));
  const declared = converting.map((code) => {
    const writer = { unit, commit: present.commit, generation, code };
    return { ...(onMain.find((known) => isSameWriter(known, writer)) ?? writer), code };
  });

  // The data of a stack outlives its declaration.
  const undeclared = writers.filter(
    ({ code }) => code !== null && code.data !== COMMANDS && !arriving.code.some(({ data }) => data === code.data),
  );
  return {
    ...releaseOn(node, unit, fleet.observedState, facts),
    writers,
    begun: { present, writers: [...undeclared, ...declared] },
  };
}

function isSameWriter({ code }: Writer, { code: other }: Writer): boolean {
  return code !== null && code.data === other?.data && convertAlike(code.parts, other.parts);
}

export interface RecordedPass {
  readonly steps: readonly Step[];
  readonly isFirst: boolean;
  /** Whether the role has its whole release once these steps have run. */
  readonly isLast: boolean;
  /** The node before the visit's first pass. */
  readonly facts: NodeFacts;
}

/** Plans what the node records about a role during one request. Returns null if the visit applies no release. */
export function planRecordChange(
  copy: RecordCopy | undefined,
  role: Assignment,
  pass: RecordedPass,
): RecordChange | null {
  if (copy?.begun === undefined) return null;
  const { begun } = copy;
  // An orphaned run may have gone on since the copy was made.
  const { present, extent, writers, seen } = updateCopy(withoutBegunVisit(copy), role.unit, pass.facts);

  const beforeSteps = new Map<number, RecordLine>();
  for (const writer of begun.writers.filter((next) => !writers.some((known) => isSameWriter(known, next)))) {
    const index = findFirstWritingStep(writer, writers, role, pass.steps);
    if (index >= 0) beforeSteps.set(index, { adds: writer });
  }

  return {
    role: role.name,
    first: pass.isFirst ? { present: begun.present, extent: "partial", writers, follows: seen } : null,
    beforeSteps,
    last: pass.isLast ? { extent: "whole", writers: begun.writers } : null,
    before: { present, extent, writers },
  };
}

/** Running an unchanged command again changes nothing, and neither does a pull. */
function findFirstWritingStep(
  writer: Writer,
  known: readonly Writer[],
  role: Assignment,
  steps: readonly Step[],
): number {
  const commands = known.flatMap(({ code }) => (code?.data === COMMANDS ? code.parts : []));
  const writing = role.resources.filter((resource) => {
    const code = codeOfResource(resource);
    return code !== null && code.data === writer.code?.data && withoutParts(code.parts, commands).length > 0;
  });

  const ids = new Set(writing.map(({ spec }) => spec.id));
  return steps.findIndex((step) => step.role === role.name && ids.has(step.resource) && !step.isPreparation);
}

/** Returns the record that a visit has left. `copy` is from {@link beginRecord}. */
export function finishRecord(
  copy: RecordCopy,
  unit: string,
  end: "verified" | "failed" | "untouched",
  facts: NodeFacts,
): RecordCopy {
  const current = updateCopy(end === "failed" ? copy : withoutBegunVisit(copy), unit, facts);
  // A node that needed no step has recorded nothing.
  return end === "verified" ? { ...current, ...copy.begun, extent: "whole" } : current;
}
