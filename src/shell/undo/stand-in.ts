import type { ChangeRequest } from "../../model/node/node-operation.ts";
import { quoteWords } from "../text.ts";
import { armGuard } from "./guard-script.ts";
import { undoDirectoryShellPath } from "./undo-directory.ts";

/**
 * Returns the shell that goes before and after a change's health wait, so that a failed service does not depend on the
 * run to be rolled back. It starts the guard only if the connection breaks or a service has failed, so a change that
 * goes well leaves nothing to confirm.
 */
export function renderStandIn({ rollbacks = [] }: ChangeRequest): { readonly before: string; readonly after: string } {
  const [rollback, ...others] = rollbacks;
  if (rollback?.standIn === undefined || !rollback.onFailure || rollback.guard !== null || others.length > 0)
    return { before: "", after: "" };

  const { services, waitMs } = rollback.standIn;
  const hasFailed = `systemctl show -p SubState -- ${quoteWords(...services)} 2>/dev/null | grep -qE '=(failed|auto-restart)'`;
  return {
    before: `rc_stand_in() {
case $rc_results in *'
undo '*) return ;; esac
rc_stack=${undoDirectoryShellPath(rollback.unit)}
rc_read_fence
[ "$rc_fence_run" = "$rc_run" ] && ls "$rc_stack"/[0-9]*-"$rc_run"/do || return
${armGuard(rollback.unit, { until: "confirm", waitMs }, hasFailed)}
}
trap '(rc_stand_in) >/dev/null 2>&1' EXIT
trap 'exit 1' HUP PIPE`,
    after: `! ${hasFailed} || (rc_stand_in) >/dev/null 2>&1\ntrap - EXIT`,
  };
}
