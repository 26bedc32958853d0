import { isActionUnit } from "../../../model/operator-action.ts";
import { parseUnit } from "../../../model/unit.ts";
import { pickJsonFields } from "../../../output/json/fields.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { notificationsOf } from "../../../plan/rollout/notifications.ts";
import { type BoardPorts, readBoard } from "../../board/read-board.ts";
import { cloudEvent } from "../../monitoring/cloud-events.ts";
import type { MainCommitPorts } from "../../revert/main-commits.ts";
import { freezeLogLine, freezeNotifications } from "../freeze/freeze-history.ts";
import { logEntries } from "./log-entries.ts";
import { releaseLines } from "./release-lines.ts";
import { readReleaseRows, releaseJson } from "./release-list.ts";
import { renderLog } from "./render-log.ts";

export interface LogOptions {
  /** The node or unit to show, or null for the whole fleet. */
  readonly about: string | null;
  /** The maximum number of entries to show. */
  readonly most: number;
}

/** Runs `history`, which lists rollout events and freezes, newest first. For a role, it starts with the releases. */
export async function runLog(ports: BoardPorts & MainCommitPorts, { about, most }: LogOptions): Promise<CommandResult> {
  const read = await readBoard(ports);
  if ("exitCode" in read) return read;

  const { state, observedState } = read;
  const unit = about !== null && (parseUnit(about) !== undefined || isActionUnit(about)) ? about : null;
  const node = unit === null ? about : null;
  const ofRollouts = logEntries(observedState.rollouts, {
    unit,
    names: node === null ? null : namesOf(node, state.nodes),
  });

  const ofFleet = about === null ? (observedState.freezes ?? []).map(freezeLogLine).toReversed() : [];
  const found = [...ofFleet, ...ofRollouts].sort((a, b) => Date.parse(b.at) - Date.parse(a.at));
  if (found.length === 0 && about !== null && unit === null && !state.nodes.some(({ name }) => name === about)) {
    const hint = [
      { do: "list-roster", after: " for the nodes" },
      { do: "show-board", after: " for the units" },
    ] as const;
    return refused(
      { code: "unknown-node", message: `there is no node ${about} in the roster or in the rollout history`, hint },
      EXIT.refused,
    );
  }

  const entries = found.slice(0, most);
  const releases = unit !== null && parseUnit(unit)?.kind === "role" ? await readReleaseRows(ports, read, unit) : null;
  return {
    exitCode: EXIT.ok,
    document: {
      ...(releases && { releases: releases.map(releaseJson) }),
      entries: entries.map((entry) => pickJsonFields(entry, "at", "rollout", "actor", "node", "event", "what")),
      more: found.length - entries.length,
    },
    text: (paint) =>
      (releases?.length
        ? [paint.bold("Releases"), ...releaseLines(releases), "", paint.bold("Events"), ""].join("\n")
        : "") + renderLog(entries, found.length - entries.length, paint),
  };
}

/** Runs `history --events`, which prints the history as the CloudEvents that the webhook receives. */
export async function runEvents(ports: BoardPorts, about: string | null): Promise<CommandResult> {
  const read = await readBoard(ports);
  if ("exitCode" in read) return read;

  const events = [...read.observedState.rollouts.values()]
    .flatMap((log) => notificationsOf(log))
    .concat(freezeNotifications(read.observedState.freezes ?? []))
    .filter(({ subject, data }) => about === null || about === subject || about === data.unit)
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time))
    .map((notification) => cloudEvent(notification, read.state.fleet));

  return {
    exitCode: EXIT.ok,
    document: events,
    text: () => events.map((event) => `${JSON.stringify(event)}\n`).join(""),
  };
}

/** Returns a node's name and aliases, because the history of a renamed node is under its former names. */
function namesOf(asked: string, nodes: readonly { readonly name: string; readonly aliases: readonly string[] }[]) {
  const node = nodes.find(({ name, aliases }) => name === asked || aliases.includes(asked));
  return new Set(node === undefined ? [asked] : [node.name, ...node.aliases]);
}
