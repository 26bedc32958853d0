import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { z } from "zod";

export interface Departure {
  readonly id: string;
  readonly status: string;
  readonly how: string;
}

const schema = z.record(
  z.string(),
  z.partialRecord(
    z.enum(["different", "not built"]),
    z.array(z.strictObject({ rows: z.array(z.string()), how: z.string().min(1) })),
  ),
);

export function readDepartures(): readonly Departure[] {
  const documents = schema.parse(parse(readFileSync("test/conformance/departures.yaml", "utf8")));
  return Object.entries(documents).flatMap(([document, statuses]) =>
    Object.entries(statuses).flatMap(([status, entries]) =>
      entries.flatMap(({ rows, how }) => rows.map((row) => ({ id: `${document}/${row}`, status, how }))),
    ),
  );
}
