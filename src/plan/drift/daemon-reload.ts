import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step } from "../../model/node/node-operation.ts";
import { writtenPaths } from "../../shell/operations/index.ts";

const UNIT_DIRECTORIES =
  /^(\/etc|\/run|\/usr\/local\/lib|\/usr\/lib|\/lib)\/systemd\/(system|user)\/|\/\.config\/systemd\/user\//;
const UNIT_VERBS = new Set<NodeOperation["do"]>([
  "enable-unit",
  "disable-unit",
  "start-unit",
  "stop-unit",
  "restart-unit",
  "reload-unit",
]);

/**
 * Inserts a `systemctl daemon-reload` before the first unit operation that follows a change to unit files. A reload
 * that an earlier run, systemd or a resource requests is moved to the same place.
 */
export function withDaemonReloads(steps: readonly Step[], facts: NodeFacts): Step[] {
  let due = facts.pending.size > 0 || [...facts.units.values()].some((unit) => unit.needDaemonReload);
  const users = new Set<string | null>([null]);
  const reloads = (): NodeOperation[] => [...users].map((user) => ({ do: "reload-daemon", user }) as const);
  const result = steps.map((step): Step => {
    // Keep a step that only reloads the daemon in place, so that a failure is reported under its name.
    if (step.operations.length > 0 && step.operations.every((operation) => operation.do === "reload-daemon")) {
      due = false;
      return step;
    }
    const operations = step.operations.flatMap((operation): NodeOperation[] => {
      if (writesUnitFile(operation)) due = true;
      if (operation.do === "reload-daemon") {
        due = true;
        users.add(operation.user);
        return [];
      }
      if (!isUnitVerb(operation)) return [operation];
      users.add(operation.unit.user);
      if (!due) return [operation];
      due = false;
      return [...reloads(), operation];
    });
    return { ...step, operations };
  });
  const last = result.at(-1);
  const wroteLate = due && steps.some((step) => step.operations.some(writesUnitFile));
  if (last !== undefined && wroteLate)
    result[result.length - 1] = { ...last, operations: [...last.operations, ...reloads()] };
  return result;
}

function writesUnitFile(operation: NodeOperation): boolean {
  return writtenPaths(operation).some((path) => UNIT_DIRECTORIES.test(path));
}

function isUnitVerb(operation: NodeOperation): operation is Extract<NodeOperation, { unit: unknown }> {
  return UNIT_VERBS.has(operation.do);
}
