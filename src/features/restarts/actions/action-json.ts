import { formatAdvice } from "../../../model/next-step.ts";
import { type JsonObject, pickJsonFields } from "../../../output/json/fields.ts";
import type { ActionView } from "./render-action.ts";

export function actionJson(view: ActionView): JsonObject {
  return {
    action: view.action,
    role: view.role,
    rollout: view.rollout,
    dry_run: view.isDryRun,
    continues: view.continues && pickJsonFields(view.continues, "by", "at"),
    waves: view.waves,
    nodes: view.nodes.map((node) => ({
      ...pickJsonFields(node, "node", "state", "outcome", "message", "services", "stops", "drains"),
      drained: node.isDrained,
    })),
    left_out: view.leftOut.map((node) => pickJsonFields(node, "node", "reason")),
    detail: view.detail,
    stopped: view.stopped,
    next: view.next.map(formatAdvice),
  };
}
