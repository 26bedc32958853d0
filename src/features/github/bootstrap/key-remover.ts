import type { NodeWork } from "../../../engine/node/node-work.ts";
import { observeNode } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { DriftEntry } from "../../../plan/drift/drift.ts";
import { analyzeRole } from "../../../resources/ansible-role/analyze-role.ts";
import { asAnsibleRole } from "../../../resources/ansible-role/ansible-role-spec.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { readKeyFiles } from "../../roster/access/rotate-node-key.ts";

/**
 * Checks a node that has just got CI's key, and returns the resource whose repair may remove it again. The manifests cannot tell
 * that of a `purge`, a pattern or an Ansible role.
 */
export async function findKeyRemover(work: NodeWork, run: RunContext): Promise<DeclaredResource | undefined> {
  const files = await readKeyFiles(work, run);
  const keyFile = typeof files === "string" ? undefined : files.login.own[0]?.path;
  if (keyFile === undefined) return undefined;

  const observation = await observeNode(work, run);
  if (observation.kind === "left") return undefined;

  const enforced = work.everyRole.flatMap(({ mode, resources }) => (mode === "enforce" ? resources : []));
  return observation.observed.entries
    .filter((entry) => mayRemoveKey(entry, keyFile))
    .map(({ resource }) => resource)
    .find((resource) => enforced.some(({ role }) => role === resource.role));
}

function mayRemoveKey({ resource, finding }: DriftEntry, keyFile: string): boolean {
  if (finding.severity !== "drift") return false;
  if (asAnsibleRole(resource.spec) !== undefined)
    return analyzeRole(resource.files ?? []).taskText.includes("authorized_key");

  const path = declaredPath(resource);
  if (path === keyFile) return finding.verb !== "chmod" && finding.verb !== "chown";
  return finding.reasons.includes("undeclared-entries") && keyFile.startsWith(`${path}/`);
}
