import { plural } from "../../kit/text.ts";
import type { CheckFact, NodeFacts } from "../../model/node/node-facts.ts";
import type { Preview } from "../../model/node/preview.ts";
import type { AnsibleRoleSpec } from "./ansible-role-spec.ts";
import { changesPathOf } from "./run-ansible.ts";
import { explainUnverifiable, isUnverifiableKind } from "./unverifiable.ts";

const MAX_NAMED_TASKS = 20;

/** One line of the runner's report. `task` has the name and the place. */
interface TaskLine {
  readonly kind: string;
  readonly task: string;
}

export function parseTaskLines(text: string): readonly TaskLine[] {
  return text.split("\n").flatMap((line) => {
    const [kind = "", task] = line.split("\t");
    return task === undefined ? [] : { kind, task };
  });
}

function listChanges(lines: readonly TaskLine[]): readonly string[] {
  return lines
    .filter(({ kind }) => kind === "task" || kind === "handler")
    .map(({ kind, task }) => (kind === "task" ? task : `the handler ${task}`));
}

/** Names the tasks and handlers that the role's last run has changed. Returns null if Ansible did not get to run. */
export function describeChangedTasks(spec: AnsibleRoleSpec, facts: NodeFacts): string | null {
  const path = changesPathOf(spec);
  const bytes = facts.texts.get(path) ?? null;
  if (bytes === null) return null;

  const changes = listChanges(parseTaskLines(new TextDecoder().decode(bytes)));
  if (changes.length === 0) return `${spec.id} ran, and no task reported a change`;

  // Handlers come last, and a restart is what an operator most needs to know.
  const omitted = changes.length - MAX_NAMED_TASKS;
  const named = changes.slice(-MAX_NAMED_TASKS).map((change) => change.slice(0, 200));
  const earlier = omitted > 0 ? `, after ${plural(omitted, "other task")} that ${path} lists` : "";
  return `${spec.id} changed ${named.join(", ")}${earlier}`;
}

export function readPreview(result: CheckFact): Preview {
  const failed = (failure: string): Preview => ({ changes: [], unknown: [], failure });
  if (result.kind !== "ran" || result.exit !== 0)
    return failed(result.kind === "ran" && result.exit === 124 ? "timed-out" : "ansible-broken");

  const count = /^previewed (\d+)$/m.exec(result.output)?.[1];
  if (count === undefined) return failed(result.output.split("\n").at(-1) || "ansible-broken");

  const lines = parseTaskLines(result.output);
  const failure = lines.findLast(({ kind }) => kind === "failure");
  const unknown = lines.flatMap(({ kind, task }) =>
    isUnverifiableKind(kind) ? explainUnverifiable({ kind, task }) : [],
  );
  const cut = Number(count) - lines.length;
  return {
    changes: listChanges(lines),
    unknown: cut > 0 ? [...unknown, `the node's answer had no room for ${plural(cut, "more task")}`] : unknown,
    failure: failure?.task ?? null,
  };
}
