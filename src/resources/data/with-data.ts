import { sha256Hex } from "../../kit/digest.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { declareData } from "../../shell/backup/backup-operations.ts";
import { DATA_STATUSES } from "../../shell/backup/backup-queries.ts";
import type {
  Action,
  DataCapability,
  DeclaredResource,
  ResourceFinding,
  ResourceSpec,
  ResourceType,
} from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { findAwaitedData, mayAwaitData } from "./awaited-data.ts";
import { backupFacts } from "./backup-facts.ts";
import { dataStatusOf, INSTALLED_BACKUP } from "./node-records.ts";

const DATA_LIST = "data-list";
export const RESTORE = "restore";

/** Adds what all types that hold data share: the node's copy of the declaration, waiting for data, and the state of backups. */
export function withData<R extends ResourceSpec>(
  type: ResourceType<R>,
  data: DataCapability<DeclaredResource<R>>,
): ResourceType<R> {
  /** Returns the text that the node should have instead of its own, or null. Without a backup, no node has an unwanted one. */
  const dueDeclaration = (resource: DeclaredResource<R>, facts: NodeFacts): string | null => {
    const text = data.setOf(resource)?.declaration ?? "";
    if (resource.isDataUndeclared || (text === "" && resource.data === undefined)) return null;

    const [found] = dataStatusOf(data.nameOf(resource), facts).declared ?? [];
    const wanted = text === "" ? undefined : sha256Hex(text);
    return found === wanted ? null : text;
  };

  return {
    ...type,
    data,
    queries: (spec, secrets, bound = { role: "", spec, content: null }) => {
      const own = type.queries(spec, secrets, bound);
      if (!mayAwaitData(bound) && !data.setOf(bound)?.declaration) return own;
      return { ...own, probes: [...(own.probes ?? []), DATA_STATUSES, INSTALLED_BACKUP] };
    },
    compare: (resource, facts, context) => {
      const set = mayAwaitData(resource) ? data.setOf(resource) : null;
      const finding = (set && findAwaitedData(resource, set, data, facts)) ?? type.compare(resource, facts, context);
      const isSettled = finding === null || (finding.verb === "noop" && finding.severity === "warn");
      return isSettled && dueDeclaration(resource, facts) !== null ? driftFinding("write", [DATA_LIST]) : finding;
    },
    actions: (resource, finding, facts) => {
      const text = dueDeclaration(resource, facts);
      const own = finding.reasons[0] === DATA_LIST ? [] : type.actions(resource, finding, facts);
      if (text === null) return own;

      const operations = [declareData({ name: data.nameOf(resource), text })];
      const declare: Action = { name: "declare", operations, timeoutMs: null, undo: null };
      // The preparations of a restore already need it.
      return [isRestoring(finding) ? { ...declare, isPreparation: true } : declare, ...own];
    },
    agingFacts: (resource, facts) => {
      const set = resource.data && data.setOf(resource);
      const own = type.agingFacts?.(resource, facts) ?? [];
      return set && resource.data ? [...own, ...backupFacts(set, resource.data.backup, facts)] : own;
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
