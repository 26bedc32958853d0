import { once } from "../../kit/cached.ts";
import { parseJson } from "../../kit/parse-json.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { secretHistoryPath } from "../../plan/drift/secret-history.ts";
import { defineProbe } from "../../simulation/assumptions.ts";

/** The hashes of the values that a resource has received for one secret, even if no role declares it now. */
export interface SecretHistory {
  /** The path of the history file on the node. */
  readonly file: string;
  readonly resource: string;
  readonly reference: string;
  /** The resource's path, or its id if it has no path. Null if neither can be determined. */
  readonly subject: string | null;
  /** The hashes of the values, oldest first. */
  readonly hashes: readonly string[];
}

/** Reads all secret history files on a node. It uses only shell builtins, so it starts no process. */
export const SECRET_HISTORIES: ProbeQuery = {
  key: "all",
  probe: defineProbe({
    name: "secret-histories",
    script: `for rc_file in ${STATE_DIRECTORY}/secrets-*; do
if [ -f "$rc_file" ] && IFS= read -r rc_line <"$rc_file"; then rc_answer all "$rc_file $rc_line"; fi
done`,
    simulate: ({ files }) =>
      files.list(STATE_DIRECTORY).flatMap((name) => {
        const path = `${STATE_DIRECTORY}/${name}`;
        const entry = name.startsWith("secrets-") ? files.get(path) : undefined;
        return entry?.type === "file" ? `${path} ${new TextDecoder().decode(entry.content.bytes()).trim()}` : [];
      }),
  }),
};

/**
 * Parses a node's secret histories. Each file is named after a hash of its subject, so the subject is recovered by
 * trying parts of the resource id, and then `subjects`.
 */
export function secretHistories(facts: NodeFacts, subjects: () => readonly string[]): readonly SecretHistory[] {
  const byFile = once(() => new Map(subjects().map((subject) => [secretHistoryPath(subject), subject])));

  return probeAnswerLines(SECRET_HISTORIES, facts).flatMap((line) => {
    const [, file = "", json = ""] = /^([\w/-]{1,100}) (.*)$/s.exec(line) ?? [];
    const { values } = Object(parseJson(json)) as { readonly values?: unknown };
    return Object.entries(Object(values)).flatMap(([key, hashes]) => {
      const [, resource, reference] = /^(.+) ((?:env|file|age):.+)$/s.exec(key.slice(0, 5000)) ?? [];
      if (resource === undefined || reference === undefined || !Array.isArray(hashes)) return [];
      const subject =
        subjectsIn(resource).find((candidate) => secretHistoryPath(candidate) === file) ?? byFile().get(file) ?? null;
      return { file, resource, reference, subject, hashes: hashes.map(String) };
    });
  });
}

/**
 * Lists the subjects that a resource id may contain. A default id is `TYPE:PATH`, or `TYPE:PATH NAME` for a file edit.
 */
function subjectsIn(id: string): readonly string[] {
  const words = id.slice(id.indexOf(":") + 1).split(" ", 20);
  return [id, ...words.map((_word, index) => words.slice(0, index + 1).join(" "))];
}
