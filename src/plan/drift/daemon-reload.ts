import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step } from "../../model/node/node-operation.ts";
import { isInQuadletDirectory } from "../../model/node/quadlet.ts";
import { forgetUnit, writtenPaths } from "../../shell/operations/index.ts";

const UNIT_DIRECTORIES =
  /^(\/etc|\/run|\/usr\/local\/lib|\/usr\/lib|\/lib)\/systemd\/(system|user)\/|\/\.config\/systemd\/user\//;
/** The file of one system unit, which is neither a template nor a drop-in. */
const SYSTEM_UNIT_FILE =
  /^\/(?:etc|run|usr\/local\/lib|usr\/lib|lib)\/systemd\/system\/([^/]*[^/@]\.(?:service|socket|timer|path|mount|automount|swap))$/;
const UNIT_VERBS = new Set<NodeOperation["do"]>([
  "enable-unit",
  "disable-unit",
  "start-unit",
  "stop-unit",
  "restart-unit",
  "reload-unit",
]);

/** The files from which systemd's own generators make units. */
const GENERATOR_INPUTS = /^\/etc\/(fstab$|crypttab$|init\.d\/)/;

/**
 * Inserts a `systemctl daemon-reload` before the first unit operation that follows a change to a unit's files or
 * sources. A reload that an earlier run, systemd or a resource requests is moved to the same place.
 */
export function withDaemonReloads(steps: readonly Step[], facts: NodeFacts): Step[] {
  const definesUnit = unitDefinitionMatcher(facts);
  const writesDefinition = (operation: NodeOperation): boolean => writtenPaths(operation).some(definesUnit);
  let isDue = facts.pending.size > 0 || [...facts.units.values()].some((unit) => unit.needDaemonReload);
  const managers = new Set<string | null>([null]);

  /** The managers that have been reloaded since a reload last became due. */
  const reloaded = new Set<string | null>();
  const takeReloads = (): NodeOperation[] => {
    const stale = isDue ? [...managers].filter((user) => !reloaded.has(user)) : [];
    for (const user of stale) reloaded.add(user);
    return stale.map((user) => ({ do: "reload-daemon", user }));
  };

  const result = steps.map((step): Step => {
    // Keep a step that only reloads the daemon in place, so that a failure is reported under its name.
    if (step.operations.length > 0 && step.operations.every((operation) => operation.do === "reload-daemon")) {
      for (const operation of step.operations) if (operation.do === "reload-daemon") reloaded.add(operation.user);
      return step;
    }

    const operations = step.operations.flatMap((operation): NodeOperation[] => {
      if (operation.do === "reload-daemon" || writesDefinition(operation)) {
        isDue = true;
        reloaded.clear();
      }

      if (operation.do === "reload-daemon") {
        managers.add(operation.user);
        return [];
      }
      if (!isUnitVerb(operation)) return [operation];

      managers.add(operation.unit.user);
      return [...takeReloads(), operation];
    });
    return { ...step, operations };
  });
  const last = result.at(-1);
  if (last !== undefined && steps.some((step) => step.operations.some(writesDefinition)))
    result[result.length - 1] = {
      ...last,
      operations: [...last.operations, ...takeReloads(), ...forgetRemovedUnits(steps, facts)],
    };
  return result;
}

/** A unit that had already failed is not stopped, so nothing else clears its failure when its file goes. */
function forgetRemovedUnits(steps: readonly Step[], { units }: NodeFacts): readonly NodeOperation[] {
  return steps
    .flatMap(({ operations }) => operations)
    .flatMap((operation) => (operation.do === "remove-file" ? (SYSTEM_UNIT_FILE.exec(operation.path)?.[1] ?? []) : []))
    .filter((name) => !units.has(name) || units.get(name)?.activeState === "failed")
    .map((name) => forgetUnit({ name }));
}

/** Returns a predicate for the paths that systemd or its generators read at a reload. */
function unitDefinitionMatcher({ units }: NodeFacts): (path: string) => boolean {
  const sources = new Set([...units.values()].map(({ sourcePath }) => sourcePath));
  // A unit that has not been generated yet cannot name its source.
  const isOneMissing = [...units.values()].some(({ loadState }) => loadState === "not-found");
  return (path) =>
    UNIT_DIRECTORIES.test(path) ||
    isInQuadletDirectory(path) ||
    sources.has(path) ||
    (isOneMissing && GENERATOR_INPUTS.test(path));
}

function isUnitVerb(operation: NodeOperation): operation is Extract<NodeOperation, { unit: unknown }> {
  return UNIT_VERBS.has(operation.do);
}
