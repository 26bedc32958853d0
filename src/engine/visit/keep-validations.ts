// Keeps the `validate` commands on a node in step with the versions of its roles.
import { roleOfValidationFile, serviceOfValidationFile } from "../../model/node/applied-validations.ts";
import type { Step } from "../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { ownerOf, parseUnit } from "../../model/unit.ts";
import { declaredService } from "../../resources/declared-services.ts";
import { isFreeOfSecrets } from "../../resources/validate-key.ts";
import { runsKeptValidations } from "../../shell/operations/index.ts";
import {
  keepValidation,
  keepValidationQuery,
  keptValidations,
  type ValidationEdit,
  validationChecksum,
} from "../../shell/services/kept-validations.ts";
import type { BoundAssignment } from "../../units/contract.ts";
import { appliedRoles } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";

/**
 * Stores a role's commands within its steps, so that its rollback undoes that. It happens just before the first step that
 * runs them, or else last, because a change that fails earlier may stay without the files that they need.
 */
export function withKeptValidations(steps: readonly Step[], observed: ObservedNode): readonly Step[] {
  const edits = dueEdits(observed);
  if (edits.length === 0) return steps;

  const ofRoles = steps.filter(({ role, operations }) => parseUnit(role) === undefined && operations.length > 0);
  const isReading = ({ operations }: Step): boolean => operations.some(runsKeptValidations);
  const stepOf = ({ file }: ValidationEdit): Step | undefined => {
    const own = ofRoles.filter(({ role }) => role === roleOfValidationFile(file));
    const candidates = own.length > 0 ? own : ofRoles;
    return candidates.find(isReading) ?? candidates.at(-1);
  };

  return steps.map((step) => {
    const added = edits.filter((edit) => stepOf(edit) === step).map(keepValidation);
    if (added.length === 0) return step;
    return { ...step, operations: isReading(step) ? [...added, ...step.operations] : [...step.operations, ...added] };
  });
}

/** Follows a verified visit, because an edit of `validate` alone has no step. After a lost answer, the next visit repeats this. */
export async function keepValidations(observed: ObservedNode, run: RunContext): Promise<void> {
  const probes = dueEdits(observed).map(keepValidationQuery);
  if (probes.length > 0) await run.transport.observe(observed.work.target, { ...NO_QUERIES, probes });
}

/** A role's files change only in its own visit, or when it has left. One that an earlier release has applied gets its first ones. */
function dueEdits({ work, facts }: ObservedNode): readonly ValidationEdit[] {
  const kept = keptValidations(facts);
  if (kept === null) return [];

  const keeping = new Set([...kept.keys()].map(roleOfValidationFile));
  const applied = appliedRoles(work);
  const unkept = work.everyRole.filter(({ name }) => applied?.has(name) && !keeping.has(name));
  const wanted = new Map([...unkept, ...work.roles].flatMap(validationsOf));
  const services = new Set([...wanted.keys()].map(serviceOfValidationFile));

  const isOutdated = (file: string): boolean => {
    const role = roleOfValidationFile(file);
    if (work.only?.has(role)) return true;
    if (work.everyRole.some(({ name }) => name === role)) return false;
    const isOnNode = work.markers?.some(({ unit, result }) => ownerOf(unit) === role && result !== "released");
    return isOnNode === false || services.has(serviceOfValidationFile(file));
  };

  return [
    ...[...wanted]
      .filter(([file, command]) => kept.get(file) !== validationChecksum(command))
      .map(([file, command]) => ({ file, command })),
    ...[...kept.keys()].flatMap((file) => (wanted.has(file) || !isOutdated(file) ? [] : { file, command: null })),
  ];
}

function validationsOf({ name, resources }: BoundAssignment): readonly (readonly [file: string, command: string])[] {
  return resources
    .flatMap((resource) => declaredService((resource.shown ?? resource).spec)?.validations(name) ?? [])
    .filter(([, command]) => isFreeOfSecrets(command));
}
