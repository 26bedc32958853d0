import { stableJson } from "../../../kit/stable-json.ts";
import { FREEZES_FILE } from "../../../model/observed/observed-layout.ts";
import { markFreezesNotified } from "../../../observed/freeze-log.ts";
import { filesWithWrites } from "../../../observed/overlaid-files.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";
import { convertEvent } from "./convert-event.ts";
import { readLastRun } from "./last-run.ts";
import { type Loose, parseLoose, raiseEventFormat } from "./older-document.ts";
import { causesPath, FREEZES_NOTIFIED_FILE } from "./older-files.ts";

export function convertSegments(files: ObservedFiles, paths: readonly string[]): ReadonlyMap<string, string> {
  const lastRun = readLastRun(files);
  return new Map(
    paths.map((path) => {
      const context = {
        causes: parseLoose(files.read(causesPath(path))),
        reconciled: lastRun?.commit ?? null,
        upgradeBaseline: lastRun?.upgradeBaseline ?? 0,
      };
      return [path, convertLines(files.read(path) ?? "", (event) => convertEvent(event, context))];
    }),
  );
}

export function convertFreezeLog(files: ObservedFiles): ReadonlyMap<string, string | null> {
  const text = files.read(FREEZES_FILE);
  if (text === undefined) return new Map();

  const raised = new Map([[FREEZES_FILE, convertLines(text, (event) => event)]]);
  const notified = Math.max(0, Number.parseInt(files.read(FREEZES_NOTIFIED_FILE) ?? "", 10) || 0);
  return new Map([...raised, ...markFreezesNotified(filesWithWrites(files, raised), notified)]);
}

/** A line that is current, newer or unreadable keeps its text and its place. */
function convertLines(text: string, convert: (event: Loose) => Loose | null): string {
  const lines = text.split("\n").flatMap((line) => {
    const older = raiseEventFormat(line);
    if (older === null) return line;

    const event = convert(older);
    return event === null ? [] : stableJson(event);
  });
  return lines.join("\n");
}
