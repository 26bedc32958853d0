import { sha256Hex } from "../kit/digest.ts";
import { parseJson } from "../kit/parse-json.ts";
import type { ChangeRequest, UnitRollback } from "../model/node/node-operation.ts";
import type { ProbeQuery } from "../model/node/probe.ts";
import {
  PARTLY_UNDONE,
  type RecordLine,
  type ReleaseRecord,
  recordLineSchema,
  releaseRecordSchema,
} from "../model/node/release-record.ts";
import { ownerOf } from "../model/unit.ts";
import { defineProbe } from "../simulation/assumptions.ts";
import script from "./release-record.sh";
import { asciiJson, quote } from "./text.ts";

/** Reads the records of all roles as `ROLE LINE`. It uses only shell builtins, so it starts no process. */
export const RELEASE_RECORDS: ProbeQuery = {
  key: "all",
  probe: defineProbe({
    name: "release-records",
    script: `for rc_file in "$rc_state"/release-*; do
[ -f "$rc_file" ] || continue
while IFS= read -r rc_line || [ -n "$rc_line" ]; do rc_answer all "\${rc_file##*/release-} $rc_line"; done <"$rc_file"
done`,
    simulate: ({ releases }) =>
      [...releases].flatMap(([role, lines]) => lines.map((line) => `${role} ${asciiJson(line)}`)),
  }),
};

export interface StoredRecord {
  readonly record: ReleaseRecord;
  readonly hash: string;
}

/** Returns null if these lines have no record of the role, or if any of its lines is damaged. */
export function parseStoredRecord(role: string, lines: readonly string[]): StoredRecord | null {
  const texts = lines.filter((line) => line.startsWith(`${role} `));
  const [first, ...later] = texts.map((text) => parseJson(text.slice(role.length)));
  let record = first === undefined ? undefined : releaseRecordSchema.safeParse(first).data;
  if (record === undefined) return null;

  for (const written of later) {
    const line = recordLineSchema.safeParse(written).data;
    if (line === undefined) return null;
    record = applyLine(record, line);
  }
  return { record, hash: sha256Hex(texts.join("\n")) };
}

function applyLine(record: ReleaseRecord, line: RecordLine): ReleaseRecord {
  const { present = record.present, extent = record.extent, writers = record.writers, adds } = line;
  return { present, extent, writers: adds === undefined ? writers : [...writers, adds] };
}

/** Defines `rc_record_releases_begun` and `rc_record_releases_done`. `roles` are in the order in which the runner numbers them. */
export function releaseRecordFunctions({ records = [] }: ChangeRequest, roles: readonly string[]): string {
  const begun = records.map(({ role, first }) => (first === null ? "" : call("rc_start_release_record", role, first)));
  const done = records.map(({ role, last }) =>
    last === null ? "" : `${call("rc_finish_release_record", role, last)} ${roles.indexOf(role)}`,
  );

  return `${records.length === 0 ? "" : script}
rc_record_releases_begun() {
${begun.join("\n")}
:
}
rc_record_releases_done() {
${done.join("\n")}
:
}`;
}

/** Returns the calls that must succeed before a step may run. */
export function renderWriterRecords({ records = [] }: ChangeRequest, step: number): readonly string[] {
  return records.flatMap(({ role, beforeSteps }) => {
    const line = beforeSteps.get(step);
    return line === undefined ? [] : call("rc_record_writer", role, line);
  });
}

/** Surrounds the calls of an undo script with what it has to record. */
export function withUndoneRecord(calls: string, { unit, notes }: UnitRollback, { records }: ChangeRequest): string {
  const role = ownerOf(unit);
  const before = records?.find((record) => record.role === role)?.before;
  if (before === undefined) return calls;

  const isComplete = notes !== undefined;
  const restore = call(
    "rc_restore_release_record",
    role,
    { present: before.present, extent: before.extent },
    { writers: before.writers },
  );
  return [script, call("rc_extend_release_record", role, PARTLY_UNDONE), calls, isComplete ? restore : ""].join("\n");
}

function call(name: string, role: string, ...lines: readonly RecordLine[]): string {
  return [name, quote(role), ...lines.map((line) => quote(asciiJson(line)))].join(" ");
}
