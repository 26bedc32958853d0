import { abbreviateList } from "../../kit/text.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { managedSecret } from "../../model/secret/managed-secret.ts";
import { isStack } from "../../resources/compose/find-stack.ts";
import { compareStackInPlace } from "../../resources/compose/release/compare-stack.ts";
import type {
  BoundResource,
  CompareContext,
  DeclaredResource,
  PlacedResource,
  ResourceFinding,
} from "../../resources/contract.ts";
import { isRestoreDue } from "../../resources/data/awaited-data.ts";
import { resourceType } from "../../resources/index.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { unsatisfiableFinding } from "../../resources/unsatisfiable.ts";
import type { ApplicableUnit } from "../../units/contract.ts";

/** The drift reason of a resource that a repair leaves to the waiting change. */
export const WITHHELD = "waits-for-change";

/**
 * Turns a finding into a warning if repairing an earlier version must not act on it. That version never gets back what
 * main has revoked, and never delivers a secret's new value ahead of its stage.
 */
export function withheldFromRepair(
  finding: ResourceFinding | null,
  resource: PlacedResource,
  role: ApplicableUnit,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  if (finding === null || role.isPinned !== true) return finding;

  // A restore creates every container again, and no run has the earlier value of a secret from the environment.
  const absent = absentSecrets(resource);
  const isComplete = resource.isWithheld !== true && absent.length === 0;
  if (awaitsRestore(resource, facts)) {
    const needed = absent.length === 0 ? "a secret that main has removed; merge it back" : abbreviateList(absent);
    return isComplete ? finding : unsatisfiableFinding("secret-absent", `the restore needs ${needed}`);
  }

  const isRestored = isComplete && context.siblings.some((resource) => awaitsRestore(resource, facts));
  return isRestored ? finding : withholdAccess(finding, resource, role, facts, context);
}

function absentSecrets(resource: BoundResource): readonly string[] {
  return secretRefsOf(resource).filter((reference) => resource.secrets?.valueOf(reference) === null);
}

function withholdAccess(
  finding: ResourceFinding,
  resource: PlacedResource,
  { returnsFrom = [] }: ApplicableUnit,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding {
  const absent = absentSecrets(resource);
  // A resource with only a warning is as declared, so there is nothing to withhold.
  if (finding.verb === "noop" && finding.severity === "warn" && absent.length === 0) return finding;

  const isRotated = finding.params.new_secret === true || finding.reasons.includes("secret-rotated");
  if (resource.isWithheld !== true && !isRotated && absent.length === 0) return finding;
  if (resource.returning === "changed" && resource.isWithheld !== true) {
    // A secret that the release has dropped waits for no stage, and an encrypted one was chosen by its revision.
    const deployed = new Set(returnsFrom.flatMap(secretRefsOf));
    const mayBeEarly = secretRefsOf(resource).some(
      (reference) => deployed.has(reference) && managedSecret(reference) === null,
    );
    return absent.length === 0 && !mayBeEarly
      ? finding
      : unsatisfiableFinding("secret-absent", "going back needs the values of its secrets that the node has");
  }

  // A repair of a stack can still work with the secrets that are on the node.
  const inPlace = finding.severity !== "error" && isStack(resource) && compareStackInPlace(resource, facts, context);
  if (inPlace) return inPlace;

  return {
    verb: "noop",
    severity: "warn",
    reasons: [...new Set([WITHHELD, ...(absent.length === 0 ? finding.reasons : ["secret-absent"])])],
    params: absent.length === 0 ? finding.params : { secrets: absent },
  };
}

function awaitsRestore(resource: DeclaredResource, facts: NodeFacts): boolean {
  const name = resourceType(resource.spec.type).data?.nameOf(resource);
  return name !== undefined && isRestoreDue(resource, name, facts);
}
