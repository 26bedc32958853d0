import type { PlacedTask } from "../../../resources/ansible-role/analyze-role.ts";
import type { UncheckedTask } from "../../../resources/ansible-role/review-tasks.ts";
import { shortModuleName } from "../../../resources/ansible-role/role-tasks.ts";

const SERVICE_MODULE = /^(service|systemd(_service)?)$/;
const LITERAL_WORD = /^[\w/][\w/@.:+-]*$/;
/** A file in these directories is a signal, which something else removes. */
const VOLATILE_PATH = /^\/(var\/)?(tmp|run|lock)\//;
const CHANGES_MEANING = ["ignore_errors", "failed_when", "module_defaults"];

/**
 * Returns the shell that reads a task's result back, if the task itself says what that is: a restarted service is
 * running, and a touched file exists. `tasks` are all tasks of the role, of which none may undo it.
 */
export function obviousCheck({ task, isConditional }: UncheckedTask, tasks: readonly PlacedTask[]): string | null {
  const subject = subjectOf(task);
  const isCertain = !isConditional && !CHANGES_MEANING.some((keyword) => keyword in task.keywords);
  if (!isCertain || !LITERAL_WORD.test(subject)) return null;

  const mayBeUndone = tasks.some((other) => {
    const isSameKind = SERVICE_MODULE.test(shortModuleName(other)) === SERVICE_MODULE.test(shortModuleName(task));
    const isSameSubject = subjectOf(other) === subject || subjectOf(other).includes("{");
    return isSameKind && isSameSubject && /^(stopped|absent)$/.test(String(other.args.state));
  });
  if (mayBeUndone) return null;

  const module = shortModuleName(task);
  const { state, scope = "system", use } = task.args;
  const isSystemService = SERVICE_MODULE.test(module) && scope === "system" && use === undefined && !task.args.user;
  if (isSystemService && (state === "restarted" || state === "reloaded"))
    return `systemctl is-active --quiet ${subject}`;

  const isLastingFile = module === "file" && subject.startsWith("/") && !VOLATILE_PATH.test(subject);
  return isLastingFile && state === "touch" ? `test -e ${subject}` : null;
}

function subjectOf(task: PlacedTask): string {
  const { name, service, unit, path, dest } = task.args;
  const module = shortModuleName(task);
  if (SERVICE_MODULE.test(module)) return String(name ?? service ?? unit ?? "").replace(/\.service$/, "");
  return module === "file" ? String(path ?? dest ?? name ?? "") : "";
}
