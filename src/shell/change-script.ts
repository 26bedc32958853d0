import type { NodeFence } from "../model/node/node-facts.ts";
import type { ChangeRequest } from "../model/node/node-operation.ts";
import DISK_SPACE from "./disk-space.sh";
import { acquireFenceScript, parseFence, READ_FENCE } from "./fence.ts";
import { operationLibrary } from "./library.ts";
import { renderAddFirstListeners } from "./listeners/listeners.ts";
import { parseOutcome, READ_PROGRESS, type RunOutcome, runProgress } from "./outcome-file.ts";
import { longestStepSeconds, renderRunner } from "./runner.ts";
import { renderHealthWait, renderStartPatience } from "./services/health-wait.ts";
import { renderSettleDrains } from "./services/repeat-drains.ts";
import { quote } from "./text.ts";
import { freeReservedSpace } from "./undo/prepare-undo.ts";
import { renderStandIn } from "./undo/stand-in.ts";

/** The names of the output sections of a change script. */
const VERDICT = "verdict";
const OUTCOME = "outcome";

/** The programs that a node must have before any step is started. */
const PROGRAMS = ["flock", "timeout", "sync", "mkdir", "mv", "rm", "ls", "tail", "sleep"];

/** The node's overall result for a change request. */
export type ChangeVerdict =
  | { readonly kind: "ran"; readonly outcome: RunOutcome }
  /** No step ran, because the run `by` changed the node after it was read. */
  | { readonly kind: "stale"; readonly by: NodeFence | null }
  | { readonly kind: "fenced"; readonly by: NodeFence | null }
  | { readonly kind: "busy" }
  | { readonly kind: "missing"; readonly programs: string }
  /** The steps ran, but their result is not known to be on disk. */
  | { readonly kind: "unflushed"; readonly cause: string }
  /** No step ran, because a power cut during an installation has left these files empty. */
  | { readonly kind: "emptied"; readonly cause: string }
  | { readonly kind: "full" }
  | { readonly kind: "unwritable" };

/**
 * Renders the part of a change script that acquires the fence, waits for other runs, runs the steps, and then runs the
 * queries in `observation` again. If another run was active in between, the steps are stale and are not run.
 */
export function renderChange(request: ChangeRequest, observation: string): string {
  const seconds = Math.ceil(request.stepTimeoutMs / 1000);
  const { epoch, seen, authority } = request.fence;
  const standIn = renderStandIn(request);
  return `${READ_FENCE}
${READ_PROGRESS}
${operationLibrary(seconds)}
${renderStartPatience(request)}
${renderRunner(request)}
rc_observe() {
${observation}
}
rc_leave() { rc_section ${VERDICT}; printf '%s\\n' "$*"; rc_end 0; }
${DISK_SPACE}
rc_unwritable() { rc_disk_full "$rc_state" 64 && rc_leave full; rc_leave unwritable; }
exec 3>&1
rc_missing=''
for rc_program in ${PROGRAMS.join(" ")}; do
command -v "$rc_program" >/dev/null 2>&1 || rc_missing="$rc_missing $rc_program"
done
[ -z "$rc_missing" ] || rc_leave missing "$rc_missing"
[ -d "$rc_state" ] || (umask 077; mkdir -p "$rc_state") || rc_unwritable
${freeReservedSpace(request)}
${acquireFenceScript({ epoch, runId: request.runId }, seen, authority)}
case $rc_claim in
claimed) ;;
stale) rc_observe; rc_read_fence; rc_leave stale "$rc_fence" ;;
fenced) rc_read_fence; rc_leave fenced "$rc_fence" ;;
unwritable) rc_unwritable ;;
*) rc_leave "$rc_claim" ;;
esac
exec 9>>"$rc_state/lock"
rc_stale=''
if ! flock -n 9; then
${PRINT_ACTIVITY}
rc_activity=$(rc_print_activity)
timeout ${longestStepSeconds(request)} flock 9 || rc_leave busy
[ "$(rc_print_activity)" = "$rc_activity" ] || rc_stale=yes
fi
${compareProgress(request)}
if [ -n "$rc_stale" ]; then
${UNLOCK}
rc_observe
rc_leave stale "$rc_seen"
fi
rc_clock
rc_began=$rc_now
rc_results=$(rc_perform 2>/dev/null)
exec 9>&-
${standIn.before}
rc_section ${OUTCOME}
printf '%s\\n' "$rc_results"
case $rc_results in *'
unflushed '*) rc_leave unflushed "\${rc_results##*unflushed }" ;; *'
emptied '*) rc_leave emptied "\${rc_results#*emptied }" ;; esac
${renderSettleDrains(request)}
${renderHealthWait(request)}
${standIn.after}
${renderAddFirstListeners(request.baseline?.listeners)}
rc_observe
${request.leaves ? `${LEAVE}\n` : ""}rc_leave ran`;
}

/**
 * Defines `rc_print_activity`, whose output changes when a step or a rollback runs. A held lock alone proves neither,
 * because guards, self-checks and queries take it briefly.
 */
const PRINT_ACTIVITY = `rc_print_activity() {
rc_read_progress
printf '%s\\n' "$rc_progress"
cat "$rc_state"/undo/*/state 2>/dev/null
}`;

/**
 * Shell that releases the node's lock. Closing the descriptor is not enough, because BusyBox's `timeout` leaves a process
 * with a copy of it for up to a second, and every retry would then find the lock held by its own earlier wait.
 */
const UNLOCK = "flock -u 9; exec 9>&-";

/** Shell that removes rollcall's state directory and rollback services from a node. Applied resources are kept. */
const LEAVE = `rm -f /etc/systemd/system/rollcall-undo-*.service /etc/systemd/system/multi-user.target.wants/rollcall-undo-*.service
rm -rf -- "$rc_state"
rc_flush_disks || rc_leave unflushed "$rc_detail"`;

function compareProgress({ fence }: ChangeRequest): string {
  if (fence.lastRun === undefined) return "";
  return `rc_read_progress
[ "$rc_progress" = ${quote(runProgress(fence.lastRun))} ] || rc_stale=yes`;
}

/**
 * Parses the verdict of a change script. Returns undefined if it is missing or unrecognized, which leaves the outcome
 * unknown.
 */
export function parseVerdict(sections: ReadonlyMap<string, string>): ChangeVerdict | undefined {
  const line = (sections.get(VERDICT) ?? "").trim();
  const word = line.split(" ")[0] ?? "";
  const rest = line.slice(word.length).trim();
  switch (word) {
    case "ran":
      return { kind: "ran", outcome: parseOutcome(sections.get(OUTCOME) ?? "") };
    case "stale":
    case "fenced":
      return { kind: word, by: parseFence(rest) };
    case "missing":
      return { kind: word, programs: rest.replaceAll(" ", ", ") };
    case "unflushed":
    case "emptied":
      return { kind: word, cause: rest.replace(/[^ -~]/g, "?").slice(0, 300) };
    case "busy":
    case "full":
    case "unwritable":
      return { kind: word };
    default:
      return undefined;
  }
}
