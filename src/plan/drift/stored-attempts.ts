import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { rollbackNote } from "../../model/node/rollback-notes.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { defineProbe } from "../../simulation/assumptions.ts";

/** The notes of one attempt at a change whose rollback is still on the node. */
export type AttemptNotes = readonly string[];

/** Reads the notes of all stored rollbacks as `UNIT NOTE…`. It uses only shell builtins, so it starts no process. */
export const STORED_ATTEMPTS: ProbeQuery = {
  key: "all",
  probe: defineProbe({
    name: "stored-attempts",
    script: `for rc_file in "$rc_state"/undo/*/[0-9]*/do; do
[ -f "$rc_file" ] && [ -f "\${rc_file%/do}/notes" ] || continue
IFS= read -r rc_line <"\${rc_file%/do}/notes"
rc_file=\${rc_file%/*/do}
rc_answer all "\${rc_file##*/} $rc_line"
done`,
    simulate: ({ undo }) => [...undo].flatMap(([unit, stack]) => stack.map(({ notes }) => [unit, ...notes].join(" "))),
  }),
};

/** Returns a unit's stored attempts, oldest first. */
export function storedAttempts(facts: NodeFacts, unit: string): readonly AttemptNotes[] {
  return probeAnswerLines(STORED_ATTEMPTS, facts).flatMap((line) => {
    const [owner, ...notes] = line.split(" ");
    return owner === unit ? [notes] : [];
  });
}

/**
 * Identifies a change by its target and by the verified state that it starts from, so that the rollback of a change
 * that has succeeded is never taken for that of an unfinished one.
 */
export function changeNote(digest: string, earlier: Pick<Marker, "proved"> | undefined): string {
  return rollbackNote("change", `${digest} ${earlier?.proved?.run_id ?? ""}`);
}
