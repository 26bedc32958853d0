import type { ChangeRequest, NodeEffect } from "../../model/node/node-effect.ts";
import type { UnitFact } from "../../model/node/node-facts.ts";
import type { UnitName } from "../../model/node/node-question.ts";
import { onManagers } from "./service-managers.ts";

/** Section of a change's answer: the invocation of each service that ran when the wait began, a line each. */
const RUNNING = "running";

/** Packages and commands start services too. */
const MAY_START = new Set<NodeEffect["do"]>([
  "change-packages",
  "install-package",
  "patch-packages",
  "reload-unit",
  "remove-package",
  "restart-unit",
  "run-command",
  "run-step",
  "start-unit",
]);

/** Services that a visit may have started: then, and only then, the node is asked which of them are new. */
export function servicesToWatch({ steps, questions, healthWait }: ChangeRequest): readonly UnitName[] {
  const effects = steps.flatMap((step) => step.effects);
  // An upgrade has watched its service already.
  if (effects.some((effect) => effect.do === "watch-service")) return [];
  if (healthWait === undefined || !effects.some((effect) => MAY_START.has(effect.do))) return [];
  return questions.units.filter(({ name }) => name.endsWith(".service"));
}

/**
 * After the steps and without the node's lock, since nothing is changed any more: waits when a service runs that did not run
 * before the visit (DESIGN §3.2). One process for each manager, and the wait.
 */
export function renderHealthWait(request: ChangeRequest): string {
  const services = servicesToWatch(request);
  if (services.length === 0 || request.healthWait === undefined) return "";
  const { ms, known } = request.healthWait;
  return `rc_started='' rc_ran=' '
rc_running() {
shift
for rc_line in $($rc_manager show --no-pager -p SubState,InvocationID -- "$@" 2>/dev/null); do
case $rc_line in
SubState=*) rc_sub=\${rc_line#*=} ;;
InvocationID=*) [ "$rc_sub" != running ] || rc_note_running "\${rc_line#*=}" ;;
esac
done
}
rc_note_running() {
rc_ran="$rc_ran$1 "
case " ${known.join(" ")} " in *" $1 "*) ;; *) rc_started=yes ;; esac
}
rc_section ${RUNNING}
${onManagers(services, "rc_running")}
printf '%s\\n' $rc_ran
${/* Fractions of a second are not POSIX's. */ ""}[ -z "$rc_started" ] || sleep ${(ms / 1000).toFixed(3)} || sleep ${Math.ceil(ms / 1000)}`;
}

/** null: nothing was watched. */
export function parseRunning(sections: ReadonlyMap<string, string>): ReadonlySet<string> | null {
  const section = sections.get(RUNNING);
  return section === undefined ? null : new Set(section.split("\n").filter((line) => line !== ""));
}

/** Has a process of its own now: neither a oneshot that is done nor a unit of another kind has one. */
export function isRunning({ subState }: UnitFact): boolean {
  return subState === "running";
}

/** The same process must still run: a service that runs now and did not when the wait began was started again. */
export function withReplaced(
  units: ReadonlyMap<string, UnitFact>,
  running: ReadonlySet<string>,
): ReadonlyMap<string, UnitFact> {
  return new Map(
    [...units].map(([key, fact]) => {
      const runs = key.endsWith(".service") && isRunning(fact);
      return [key, runs && !running.has(fact.invocation) ? { ...fact, replaced: true } : fact];
    }),
  );
}
