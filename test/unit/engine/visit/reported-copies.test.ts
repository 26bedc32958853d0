import { expect, it } from "vitest";
import { unreportedCopies } from "../../../../src/engine/visit/reported-copies.ts";
import { logEntries } from "../../../../src/features/rollouts/history/log-entries.ts";
import type { NodeFacts } from "../../../../src/model/node/node-facts.ts";
import { describeCopies } from "../../../../src/model/node/saved-copy.ts";
import type { Marker } from "../../../../src/model/observed/marker.ts";
import { rolloutEventSchema } from "../../../../src/model/observed/rollout-event.ts";
import { parseOutcome, runRecord } from "../../../../src/shell/outcome-file.ts";

const outcome = (...lines: string[]) => parseOutcome(["run 1 r1", ...lines, ""].join("\n"));

it.each([
  ["saved edit 0 /etc/a b", "saved the manual edit of /etc/a b as /var/lib/rollcall/saved/r1/etc/a b"],
  [
    "saved unknown 2 /etc/a",
    "saved the existing /etc/a (not written by rollcall) as /var/lib/rollcall/saved/r1/etc/a.2",
  ],
  ["saved edit too-large /a", "did not save the manual edit of /a (too large to keep, over 10 MiB)"],
  ["saved edit run-limit /a", "did not save the manual edit of /a (one run keeps at most 200 files and 50 MiB)"],
])("the node's backup record %j is described as %j", (line, text) => {
  expect(describeCopies(outcome(line).saved ?? [])).toBe(`before overwriting, ${text}`);
});

it("the log describes many file backups with long paths in full, manual edits first", () => {
  const others = Array.from({ length: 7 }, (_, index) => `saved unknown 0 /${"long/".repeat(60)}${index}`);
  const { saved = [] } = outcome(...others, "saved edit 0 /etc/b");
  const stamp = { seq: 1, at: "2030-01-01T00:00:00Z", run_id: "r1", actor: "ann" };
  const remark = { event: "remark", node: "n1", kind: "saved", message: describeCopies(saved) };
  const event = { ...stamp, ...rolloutEventSchema.parse({ ...remark, ...stamp }) };
  const [entry] = logEntries(new Map([["role:a@1", [event]]]), { unit: null, names: null });
  expect(entry?.what).toBe(describeCopies(saved));
  expect(entry?.what).toMatch(
    /^before overwriting, saved the manual edit of \/etc\/b .* 3 more in \/var\/lib\/rollcall\/saved\/r1$/,
  );
});

it.each([
  ["begun", "r1", 1],
  ["begun", "r0", 0],
  ["converged", "r1", 0],
])("with a marker that is %s by run %s, %i file backups of run r1 remain unreported", (result, run_id, count) => {
  const facts = { lastRun: runRecord(outcome("saved edit 0 /a")) } as NodeFacts;
  expect(unreportedCopies(facts, { result, run_id } as Marker)).toHaveLength(count);
});
