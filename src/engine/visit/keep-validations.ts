import { roleOfValidationFile } from "../../model/node/applied-validations.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { ownerOf } from "../../model/unit.ts";
import { declaredService } from "../../resources/declared-services.ts";
import { isFreeOfSecrets } from "../../resources/validate-key.ts";
import {
  keepValidation,
  keptValidations,
  undoKeepValidation,
  validationChecksum,
} from "../../shell/services/kept-validations.ts";
import type { Assignment } from "../../units/contract.ts";
import { appliedRoles, type NodeWork } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";

/** Keeps the `validate` commands on nodes in step with their roles. A step keeps only one that it runs, and an edit runs none. */
export class ValidationKeeper {
  /** The files that this run has written or deleted on each node. */
  readonly #edited = new Map<string, { readonly target: NodeTarget; readonly files: readonly string[] }>();

  /** Takes the observation that has verified a visit. After a lost answer, the role's next visit repeats this. */
  async keep({ work, facts }: ObservedNode, run: RunContext): Promise<void> {
    const kept = keptValidations(facts);
    const edits = kept === null ? [] : dueEdits(work, kept);
    if (edits.length === 0) return;
    const files = [...(this.#edited.get(work.node.name)?.files ?? []), ...edits.map(([file]) => file)];
    this.#edited.set(work.node.name, { target: work.target, files });
    await send(
      work.target,
      edits.map(([file, command]) => keepValidation(file, command)),
      run,
    );
  }

  /** Follows the rollback of a visit that had been verified. */
  async undo(node: string, unit: string, run: RunContext): Promise<void> {
    const edited = this.#edited.get(node);
    const files = edited?.files.filter((file) => roleOfValidationFile(file) === ownerOf(unit)) ?? [];
    if (edited && files.length > 0) await send(edited.target, files.map(undoKeepValidation), run);
  }
}

/** A role's files change only when it is verified, or has left. One that an earlier release has applied gets its first ones. */
function dueEdits(work: NodeWork, kept: ReadonlyMap<string, string>): readonly (readonly [string, string | null])[] {
  const keeping = new Set([...kept.keys()].map(roleOfValidationFile));
  const applied = appliedRoles(work);
  const unkept = work.everyRole.filter(({ name }) => applied?.has(name) && !keeping.has(name));
  const wanted = new Map([...unkept, ...work.roles].flatMap(validationsOf));
  const hasLeft = (role: string): boolean =>
    !work.everyRole.some(({ name }) => name === role) &&
    work.markers?.some(({ unit, result }) => ownerOf(unit) === role && result !== "released") === false;
  const outdated = [...kept.keys()].filter((file) => {
    const role = roleOfValidationFile(file);
    return !wanted.has(file) && (work.only?.has(role) || hasLeft(role));
  });
  return [
    ...[...wanted].filter(([file, command]) => kept.get(file) !== validationChecksum(command)),
    ...outdated.map((file) => [file, null] as const),
  ];
}

function validationsOf({ name, resources }: Assignment): readonly (readonly [file: string, command: string])[] {
  return resources
    .flatMap((one) => declaredService((one.shown ?? one).spec)?.validations(name) ?? [])
    .filter(([, command]) => isFreeOfSecrets(command));
}

async function send(target: NodeTarget, probes: readonly ProbeQuery[], run: RunContext): Promise<void> {
  await run.transport.observe(target, { ...NO_QUERIES, probes });
}
