import { type JsonObject, pickJsonFields } from "../../../output/json/fields.ts";
import type { RunningNode } from "./running-node.ts";
import type { ServiceRow } from "./service-rows.ts";

export function runningJson(isOk: boolean, nodes: readonly RunningNode[]): JsonObject {
  const read = nodes.filter((node) => node.outcome === "read");
  const unread = nodes.filter((node) => node.outcome !== "read");
  return {
    ok: isOk,
    nodes: read.map(({ node, usage, isBusy, services, versions }) => ({
      node,
      busy: isBusy,
      uptime_seconds: toSeconds(usage.uptimeMs),
      memory_percent: usage.memoryPercent,
      disks: usage.disks.map((disk) => pickJsonFields(disk, "path", "bytes", "percent")),
      services: services.map(serviceJson),
      ...(versions && { versions }),
    })),
    unread: unread.map(({ node, outcome, message, answeredAt = null }) => ({
      node,
      outcome,
      message,
      answered_at: answeredAt,
    })),
  };
}

function serviceJson({ name, unit, state, fault, ageMs, container, backup }: ServiceRow): JsonObject {
  return {
    name,
    unit,
    state,
    fault,
    age_seconds: toSeconds(ageMs),
    container:
      container === undefined
        ? null
        : {
            ...pickJsonFields(container, "name", "image", "health", "restarts", "cause"),
            exit_code: container.exitCode,
          },
    backup: backup === undefined ? null : { at: backup.at, failed: backup.hasFailed },
  };
}

function toSeconds(milliseconds: number | null): number | null {
  return milliseconds === null ? null : Math.floor(milliseconds / 1000);
}
