import { NO_QUERIES } from "../../model/node/node-query.ts";
import { declaredService } from "../../resources/declared-services.ts";
import { isFreeOfSecrets } from "../../resources/validate-key.ts";
import { replaceValidations, type Validations } from "../../shell/services/kept-validations.ts";
import type { Assignment } from "../../units/contract.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";

/**
 * Gives a node the `validate` commands of the roles that were just verified there, and deletes those of no role. A step
 * keeps only a command that it runs, and an edit of one runs nothing. After a lost answer, the next visit repeats this.
 */
export async function keepValidations({ work, facts }: ObservedNode, run: RunContext): Promise<void> {
  const probes = replaceValidations(validationsOf(work.roles), validationsOf(work.everyRole), facts);
  if (probes.length > 0) await run.transport.observe(work.target, { ...NO_QUERIES, probes });
}

function validationsOf(roles: readonly Assignment[]): Validations {
  const services = roles.flatMap(({ resources }) => resources.map((one) => declaredService((one.shown ?? one).spec)));
  return new Map(services.flatMap((one) => one?.validations ?? []).filter(([, text]) => isFreeOfSecrets(text)));
}
