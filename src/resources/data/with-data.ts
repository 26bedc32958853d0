import { sha256Hex } from "../../kit/digest.ts";
import { RESTORE } from "../../model/data/data-status.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { declareData, endEmptyStart } from "../../shell/backup/backup-operations.ts";
import { DATA_STATUSES } from "../../shell/backup/backup-queries.ts";
import type { DataCapability } from "../capabilities/data.ts";
import type { Action, CompareContext, PlacedResource, ResourceFinding, ResourceSpec } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import type { ResourceType } from "../resource-type.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { findAwaitedData, mayAwaitData } from "./awaited-data.ts";
import { backupFacts } from "./backup-facts.ts";
import { hasRepository } from "./data-set.ts";
import { withDataWarnings } from "./data-warnings.ts";
import { FirstStart } from "./first-start.ts";
import { dataStatusOf, INSTALLED_BACKUP } from "./node-records.ts";
import { updateEmptiness } from "./update-emptiness.ts";

const DATA_LIST = "data-list";

/** Adds what all types that hold data share: the node's copy of the declaration, waiting for data, and the state of backups. */
export function withData<R extends ResourceSpec>(
  type: ResourceType<R>,
  data: DataCapability<PlacedResource<R>>,
): ResourceType<R> {
  /** Returns the text that the node should have instead of its own, or null. Without a backup, no node has an unwanted one. */
  const dueDeclaration = (resource: PlacedResource<R>, facts: NodeFacts): string | null => {
    const text = data.setOf(resource)?.declaration ?? "";
    if (resource.isDataUndeclared || (text === "" && resource.data === undefined)) return null;

    const [found] = dataStatusOf(data.nameOf(resource), facts).declared ?? [];
    const wanted = text === "" ? undefined : sha256Hex(text);
    return found === wanted ? null : text;
  };

  const dueEmptiness = (resource: PlacedResource<R>, facts: NodeFacts): readonly NodeOperation[] => {
    const set = hasRepository(resource.data?.backup) ? data.setOf(resource) : null;
    return set === null ? [] : updateEmptiness([set], facts);
  };

  /** `restore --empty` permits one start, so the step that follows it takes the permission away. */
  const endPermission = (resource: PlacedResource<R>, facts: NodeFacts): readonly Action[] => {
    const name = data.nameOf(resource);
    if (dataStatusOf(name, facts).accepted === undefined) return [];
    return [{ name: "started", operations: [endEmptyStart({ name })], timeoutMs: null, undo: null }];
  };

  /** A machine that has never run a stopped stack has none of its data, and needs none until it starts. */
  const isDeferred = (resource: PlacedResource<R>, facts: NodeFacts): boolean =>
    !data.isDeployed(resource, facts) && data.setOf(resource)?.isStopped === true;

  const refuseEmptyStart = (
    finding: ResourceFinding | null,
    resource: PlacedResource<R>,
    facts: NodeFacts,
    { siblings, everyResource = siblings }: CompareContext,
  ): ResourceFinding | null => {
    const set = finding?.severity === "error" || resource.isDataUndeclared ? null : data.setOf(resource);
    if (set === null || !new FirstStart(resource, set, data, facts).isUndecided) return finding;

    const alike = everyResource.filter((other): other is PlacedResource<R> => other.spec.type === resource.spec.type);
    const isDeclared = (name: string): boolean =>
      alike.some((other) => data.nameOf(other) === name && data.setOf(other) !== null);
    const left = data.describeLeftData(resource, facts, isDeclared);
    if (left !== null) return unsatisfiableFinding("data-would-move", left);

    const warning = data.describePossibleRename?.(resource, facts, isDeclared) ?? null;
    if (finding === null || warning === null) return finding;
    return { ...finding, params: withDataWarnings(finding.params, [warning], { isRepeated: true }) };
  };

  return {
    ...type,
    data,
    queries: (spec, secrets, bound = { role: "", spec, content: null }) => {
      const own = type.queries(spec, secrets, bound);
      const set = data.setOf(bound);
      const probes = [
        ...(set === null || set.isStopped ? [] : data.leftDataQueries(bound)),
        ...(mayAwaitData(bound) || set !== null ? [DATA_STATUSES] : []),
        ...(mayAwaitData(bound) || set?.declaration ? [INSTALLED_BACKUP] : []),
      ];
      return probes.length === 0 ? own : { ...own, probes: [...(own.probes ?? []), ...probes] };
    },
    compare: (resource, facts, context) => {
      if (isDeferred(resource, facts)) return type.compare(resource, facts, context);

      const set = mayAwaitData(resource) ? data.setOf(resource) : null;
      const finding =
        (set && findAwaitedData(resource, set, data, facts)) ??
        refuseEmptyStart(type.compare(resource, facts, context), resource, facts, context);
      const isSettled = finding === null || (finding.verb === "noop" && finding.severity === "warn");
      if (!isSettled) return finding;

      // A missing permission waits for the next change, because an earlier version has given none.
      const allowsTooMuch = set?.mayBeEmpty === false && dueEmptiness(resource, facts).length > 0;
      return allowsTooMuch || dueDeclaration(resource, facts) !== null ? driftFinding("write", [DATA_LIST]) : finding;
    },
    actions: (resource, finding, facts) => {
      const text = dueDeclaration(resource, facts);
      const change = finding.reasons[0] === DATA_LIST ? [] : type.actions(resource, finding, facts);
      const own = [...change, ...endPermission(resource, facts)];
      const operations = [
        ...(text === null ? [] : [declareData({ name: data.nameOf(resource), text })]),
        ...dueEmptiness(resource, facts),
      ];
      if (operations.length === 0) return own;

      const declare: Action = { name: "declare", operations, timeoutMs: null, undo: null };
      // The preparations of a restore already need it.
      return [isRestoring(finding) ? { ...declare, isPreparation: true } : declare, ...own];
    },
    reporting: {
      ...type.reporting,
      agingFacts: (resource, facts) => {
        const set = resource.data && data.setOf(resource);
        const own = type.reporting?.agingFacts?.(resource, facts) ?? [];
        return set && resource.data && !isDeferred(resource, facts)
          ? [...own, ...backupFacts(set, resource.data.backup, facts)]
          : own;
      },
    },
  };
}

export function isRestoring({ reasons }: Pick<ResourceFinding, "reasons">): boolean {
  return reasons.includes(RESTORE);
}

/** The reasons that both types document. */
export const DATA_REASONS = [
  { codes: [DATA_LIST], severity: "drift", means: "the node has not been told what `data` or `data_check` declares" },
  { codes: [RESTORE], severity: "drift", means: "`rollcall restore` has begun, and the next run finishes it" },
] as const;
