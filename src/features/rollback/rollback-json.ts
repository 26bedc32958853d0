import { formatAdvice, formatStep } from "../../model/next-step.ts";
import { type JsonObject, pickJsonFields } from "../../output/json/fields.ts";
import { snapshotJson } from "../backups/data-json.ts";
import type { RollbackView } from "./render-rollback.ts";

export function rollbackJson({ roles, data, isDryRun, isUnchanged, drains, stopped, next }: RollbackView): JsonObject {
  return {
    dry_run: isDryRun,
    recorded: !isDryRun,
    already_returned: isUnchanged,
    units: roles.map((role) => ({
      ...pickJsonFields(role, "unit", "stays", "irreversible"),
      held: role.hold !== null,
      undoes: role.undoes.map((change) => pickJsonFields(change, "commit", "pull_request")),
      nodes: role.nodes.map((node) => ({
        ...pickJsonFields(node, "node", "state", "message", "changes"),
        from: pickJsonFields(node.from, "version", "commit"),
        to: pickJsonFields(node.to, "version", "commit"),
      })),
    })),
    data: data.map((data) => ({
      ...pickJsonFields(data, "node", "name", "replaced", "notes"),
      snapshot: snapshotJson(data.snapshot),
      aside: data.swap.aside,
      made_room: data.swap.madeRoom,
      done: data.isDone,
      undo: data.undo && formatStep(data.undo),
    })),
    drains: drains.map((command) => pickJsonFields(command, "on", "what")),
    stopped,
    next: next.map(formatAdvice).filter(Boolean),
  };
}
