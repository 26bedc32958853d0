import { isWithin } from "../../kit/paths.ts";
import { MAX_TEXT_BYTES } from "../../model/node/node-query.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { asDirectory } from "../../resources/directory/directory-spec.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { defaultHome } from "../../resources/user/login.ts";
import { asUser } from "../../resources/user/user-spec.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import { listAskedAgain } from "./asked-again.ts";
import type { DriftEntry } from "./drift.ts";
import { withOrdersLast } from "./orders-last.ts";
import { blockedRoles } from "./requirements.ts";
import { findStops } from "./stops.ts";

/**
 * Returns the resources that must wait until the node is read again, or none if one pass is enough. A package or
 * command may create or overwrite anything, so a later resource that looked correct may need a step afterwards, and a path
 * that was missing may be no addition. Any step may cure an error below it.
 */
export function resourcesAfterCheckpoint(
  entries: readonly DriftEntry[],
  roles: readonly ApplicableUnit[],
): readonly DeclaredResource[] {
  const { actionable, final, unsettled } = findStops(entries, roles);
  const acted = new Set(actionable.map(({ resource }) => resource));
  const declared = roles
    .filter(({ mode, independent }) => mode === "enforce" && independent !== true)
    .flatMap((role) => role.resources.filter(({ spec }) => !isHealthCheck(spec)));
  const resources = withOrdersLast(declared, (resource) => resource);

  const awaitingFiles = new Set(
    actionable.filter(({ finding }) => finding.params.awaits_files).map(({ resource }) => resource),
  );
  const checkpoints = [
    afterSideEffects(resources, acted),
    afterPathChange(resources, acted),
    afterAttributeChange(resources, acted),
    beforeAskingAgain(resources, acted),
    resources.findIndex((resource) => awaitingFiles.has(resource)),
    ...unsettled.map(({ resource }) => resources.indexOf(resource)),
  ].filter((at) => at !== -1);
  if (checkpoints.length === 0) return [];

  // Independent units come last, and may require what is deferred.
  const independents = roles.flatMap((role) => (role.independent === true ? role.resources : []));
  const later = [...resources.slice(Math.min(...checkpoints)), ...independents];

  // The next pass does not see an error above the checkpoint, so it must not get what that error has stopped.
  const passed = final.filter(({ resource }) => !later.includes(resource));
  const stopped = new Set([
    ...passed.map(({ role }) => role.name),
    ...blockedRoles(roles, passed).map(({ role }) => role),
  ]);
  return later.filter(({ role }) => !stopped.has(role));
}

/** Returns the index after the last change above the first `unless` that is asked again, or -1. Restarts come later. */
function beforeAskingAgain(resources: readonly DeclaredResource[], acted: ReadonlySet<DeclaredResource>): number {
  const changes = [...acted].flatMap((resource) => {
    const [command] = listAskedAgain(resource, resources, (later) => acted.has(later));
    return command === undefined ? [] : { at: resources.indexOf(resource), command: resources.indexOf(command) };
  });
  if (changes.length === 0) return -1;

  const first = Math.min(...changes.map(({ command }) => command));
  return Math.max(...changes.filter(({ command }) => command === first).map(({ at }) => at)) + 1;
}

const ANY_PATH = "*";

/**
 * Returns the index of the first edit, archive or checkout whose path an earlier step changes, or -1. They preserve
 * existing attributes, so they must see the result.
 */
function afterPathChange(resources: readonly DeclaredResource[], acted: ReadonlySet<DeclaredResource>): number {
  // What is no longer declared is removed before all of them.
  const declared = new Set(resources);
  const changed = [...acted].flatMap((resource) => (declared.has(resource) ? [] : (declaredPath(resource) ?? [])));

  for (const [index, resource] of resources.entries()) {
    const path = declaredPath(resource);
    const { edits, file, provides } = resourceType(resource.spec.type);
    const dependsOnPath = edits !== undefined || file?.isFilled?.(resource.spec) === true;
    if (dependsOnPath && changed.some((earlier) => earlier === ANY_PATH || isWithin(path ?? "", earlier))) return index;
    if (edits || !acted.has(resource)) continue;
    // Creating an account also creates its home directory and changes several files in /etc.
    if (provides?.kind === "account") changed.push(ANY_PATH);
    else if (path !== null) changed.push(path);
  }
  return -1;
}

/**
 * Returns the index of the first resource whose path an earlier step may create or give other attributes, or -1.
 * The node must be read again before that resource.
 */
function afterAttributeChange(resources: readonly DeclaredResource[], acted: ReadonlySet<DeclaredResource>): number {
  const setters: DeclaredResource[] = [];
  for (const [index, resource] of resources.entries()) {
    if (!acted.has(resource)) continue;
    const { spec } = resource;
    const path = declaredPath(resource);
    if (path !== null && setters.some((earlier) => maySetAttributes(earlier, path))) return index;
    const { recurse, parents } = asDirectory(spec) ?? {};
    if (resourceType(spec.type).provides?.kind === "account" || recurse !== undefined || parents !== undefined)
      setters.push(resource);
  }
  return -1;
}

function maySetAttributes(earlier: DeclaredResource, path: string): boolean {
  const own = declaredPath(earlier);
  // An account has no path, and brings a home directory with files.
  if (own === null) return isWithin(path, defaultHome(asUser(earlier.spec) ?? { name: "" }));
  const { recurse, parents } = asDirectory(earlier.spec) ?? {};
  return (recurse !== undefined && isWithin(path, own)) || (parents !== undefined && isWithin(own, path));
}

function afterSideEffects(resources: readonly DeclaredResource[], acted: ReadonlySet<DeclaredResource>): number {
  const first = resources.findIndex(
    (resource) =>
      acted.has(resource) &&
      (resourceType(resource.spec.type).sideEffects?.mayCreateAnything === true || movesKeyFiles(resource)),
  );
  if (first === -1) return -1;

  // Keep adjacent resources of one type together, so that adjacent packages remain one transaction.
  const isInBatch = (index: number): boolean => {
    const end = resources.findIndex((resource, at) => at > index && acted.has(resource));
    return (
      end !== -1 &&
      resources
        .slice(first, end + 1)
        .every(({ spec }) => spec.type === resources[first]?.spec.type && resourceType(spec.type).scripts === undefined)
    );
  };

  return resources.findIndex(
    (resource, index) =>
      index > first &&
      (resourceType(resource.spec.type).sequence?.readsEarlier?.(resource.spec) === true ||
        declaredPath(resource) !== null ||
        (!acted.has(resource) && !isInBatch(index))),
  );
}

/**
 * Returns whether an sshd configuration sets `AuthorizedKeysFile`, which changes where later accounts need their keys.
 */
function movesKeyFiles(resource: DeclaredResource): boolean {
  const { content } = resource;
  if (content === null || content.size > MAX_TEXT_BYTES || !declaredPath(resource)?.startsWith("/etc/ssh/sshd_config"))
    return false;
  return /^\s*AuthorizedKeysFile\b/im.test(new TextDecoder().decode(content.bytes()));
}
