import { roleTasks } from "../../../resources/ansible-role/analyze-role.ts";
import { reviewTasks, type TaskFinding } from "../../../resources/ansible-role/review-tasks.ts";
import type { TaskEntry } from "../../../resources/ansible-role/task-entries.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import type { ImportNote } from "../playbooks/findings.ts";
import { redactSecretLines } from "../playbooks/manifest-text.ts";
import { type BridgeObstacle, BY_HAND } from "./obstacles.ts";
import type { SourcePlaces } from "./source-places.ts";
import { obviousCheck } from "./verify-entries.ts";

/** A task that check mode probably cannot read back. */
export interface UncheckedTaskReport extends ImportNote {
  /** Its key in `verify`, or null if `verify` cannot cover it. */
  readonly task: string | null;
  /** The shell that the import wrote for it, or null if the owner must. */
  readonly check: string | null;
}

/** The resource type's review of a role's tasks, at their places in the Ansible project. */
export interface TaskFindings {
  readonly obstacles: readonly BridgeObstacle[];
  /** The conditional tasks for another machine, which stop only a node that reaches them. */
  readonly stops: readonly BridgeObstacle[];
  readonly unchecked: readonly UncheckedTaskReport[];
}

const ADVICE: Readonly<Record<TaskEntry["key"], string>> = {
  skip: "With this entry the task never runs, so do its work in another way.",
  "allow.on_node": "With this entry the task runs on each node, which has none of the controller's files and accounts.",
  verify: "Give the entry a command that succeeds only if the task has had its effect.",
};

export function taskFindings(files: ShippedFiles, places: SourcePlaces): TaskFindings {
  const noteOf = (finding: TaskFinding): ImportNote => ({
    ...places.ofTask(finding),
    reason: redactSecretLines(finding.reason.replace(` (${finding.file}:${finding.line})`, "")),
    instead: finding.entry === null ? BY_HAND : ADVICE[finding.entry.key],
  });
  const obstacleOf = (finding: TaskFinding): BridgeObstacle => {
    const { entry } = finding;
    const isOffered = entry !== null && entry.key !== "verify";
    return { ...noteOf(finding), entry: isOffered ? { key: entry.key, value: printable(entry, finding) } : null };
  };

  // Which tasks still run, and so need a check, depends on the entries.
  const { obstacles, stops } = reviewTasks(files);
  const entries = obstacles.flatMap(({ entry }) => entry ?? []);
  const named = (wanted: TaskEntry["key"]): string[] =>
    entries.filter(({ key }) => key === wanted).map(({ task }) => task);
  const { unchecked } = reviewTasks(files, { skip: named("skip"), allow: { on_node: named("allow.on_node") } });

  const tasks = roleTasks(files);
  return {
    obstacles: obstacles.map(obstacleOf),
    stops: stops.map(obstacleOf),
    unchecked: unchecked.map((finding) => ({
      ...noteOf(finding),
      ...(finding.entry === null && {
        instead: "No entry of verify covers it. If it only reads, give it changed_when: false in the copy.",
      }),
      task: finding.entry === null ? null : printable(finding.entry, finding),
      check: finding.entry === null ? null : obviousCheck(finding, tasks),
    })),
  };
}

/** A name that looks like a secret is not printed, and the task's place is as good an entry. */
function printable({ task }: TaskEntry, { file, line }: TaskFinding): string {
  return redactSecretLines(task) === task ? task : `${file}:${line}`;
}
