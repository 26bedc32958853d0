import { isWithin } from "../../kit/paths.ts";
import { TEXT_LIMIT } from "../../model/node/node-query.ts";
import type { Declared } from "../../resources/contract.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { Conduct } from "../../units/contract.ts";
import type { DriftEntry } from "./drift.ts";
import { actedOn } from "./steps.ts";

/**
 * A package or command may create or overwrite anything. A later resource that needed no step when the node was read
 * may need one afterwards, so the node is read again before it. Returns that resource and all that follow it, or
 * nothing if one pass is enough.
 */
export function afterCheckpoint(entries: readonly DriftEntry[], roles: readonly Conduct[]): readonly Declared[] {
  const acted = new Set(actedOn(entries, roles).map(({ resource }) => resource));
  const resources = roles
    .filter(({ mode, independent }) => mode === "enforce" && independent !== true)
    .flatMap((role) => role.resources.filter(({ spec }) => !isHealthCheck(spec)));
  const checkpoints = [afterSideEffects(resources, acted), afterPathChange(resources, acted)].filter((at) => at !== -1);
  // Independent units come last, and may require what is deferred.
  const independents = roles.flatMap((role) => (role.independent === true ? role.resources : []));
  return checkpoints.length === 0 ? [] : [...resources.slice(Math.min(...checkpoints)), ...independents];
}

const ANY_PATH = "*";

/** Edits, archives and checkouts keep the attributes that they find, so they must see what was done to their path. */
function afterPathChange(resources: readonly Declared[], acted: ReadonlySet<Declared>): number {
  const changed: string[] = [];

  for (const [index, resource] of resources.entries()) {
    const path = declaredPath(resource);
    const { editsPath, fillsPath, provides } = resourceType(resource.spec.type);
    const dependsOnPath = editsPath === true || fillsPath?.(resource.spec) === true;
    if (dependsOnPath && changed.some((earlier) => earlier === ANY_PATH || isWithin(path ?? "", earlier))) return index;
    if (editsPath || !acted.has(resource)) continue;
    // An account brings its home directory, and entries in several files of /etc.
    if (provides === "account") changed.push(ANY_PATH);
    else if (path !== null) changed.push(path);
  }
  return -1;
}

function afterSideEffects(resources: readonly Declared[], acted: ReadonlySet<Declared>): number {
  const first = resources.findIndex(
    (one) => acted.has(one) && (resourceType(one.spec.type).hasSideEffects === true || movesKeyFiles(one)),
  );
  if (first === -1) return -1;
  // Neighbours of one type stay together, so that adjacent packages remain one transaction.
  const isInBatch = (index: number): boolean => {
    const end = resources.findIndex((one, at) => at > index && acted.has(one));
    return (
      end !== -1 &&
      resources
        .slice(first, end + 1)
        .every(({ spec }) => spec.type === resources[first]?.spec.type && resourceType(spec.type).runs === undefined)
    );
  };
  return resources.findIndex(
    (one, index) =>
      index > first &&
      (resourceType(one.spec.type).readsEarlier?.(one.spec) === true || (!acted.has(one) && !isInBatch(index))),
  );
}

/** Later accounts get their keys where the new settings of sshd look for them. */
function movesKeyFiles(resource: Declared): boolean {
  const { content } = resource;
  if (content === null || content.size > TEXT_LIMIT || !declaredPath(resource)?.startsWith("/etc/ssh/sshd_config"))
    return false;
  return /^\s*AuthorizedKeysFile\b/im.test(new TextDecoder().decode(content.bytes()));
}
