import { parseJson } from "../kit/parse-json.ts";
import { stableJson } from "../kit/stable-json.ts";
import { copiesSchema, type RecordCopies } from "../model/node/release-record.ts";
import { type Marker, markerId } from "../model/observed/marker.ts";
import type { NodeState } from "../model/observed/node-record.ts";

/** An unreadable file counts as empty, and the logs then take its place. */
export function parseRecordCopies(text: string | undefined): RecordCopies {
  return text === undefined ? {} : (copiesSchema.safeParse(parseJson(text)).data ?? {});
}

export function withRecordCopies(state: NodeState, copies: RecordCopies): NodeState {
  const markers = state.markers.map((marker) => {
    const record = copies[keyOf(marker)];
    return record === undefined ? marker : { ...marker, record };
  });
  return { ...state, markers };
}

export function withoutRecordCopies(state: NodeState): NodeState {
  return { ...state, markers: state.markers.map(({ record: _record, ...marker }) => marker) };
}

/** Returns null if no marker has a copy. */
export function recordCopiesText({ markers }: NodeState): string | null {
  const lines = markers
    .filter(({ record }) => record !== undefined)
    .map((marker) => `${JSON.stringify(keyOf(marker))}:${stableJson(marker.record)}`);
  return lines.length === 0 ? null : `{\n${lines.join(",\n")}\n}\n`;
}

function keyOf(marker: Marker): string {
  return `${marker.unit} ${markerId(marker)}`;
}
