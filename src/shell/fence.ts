import type { NodeAuthority, NodeFence } from "../model/node/node-facts.ts";
import { RUN_ID } from "../model/node/state-directory.ts";
import { quote } from "./text.ts";

/**
 * A node's fence records the newest run that acquired it, so that older or orphaned runs stop changing it. It is
 * compared and swapped under a short lock. The node's fleet is stored on the same line, so both change atomically.
 */

/**
 * Defines `rc_read_fence`, which sets `rc_fence` to `EPOCH RUN` (empty if no run has acquired it) and
 * `rc_authority` to `FLEET SINCE HOME`.
 */
export const READ_FENCE = `rc_read_fence() {
rc_fence='' rc_fence_epoch='' rc_fence_run='' rc_authority=''
{ read -r rc_fence_epoch rc_fence_run rc_authority <"$rc_state/fence"; } 2>/dev/null
case $rc_fence_epoch in '' | 0?* | *[!0-9]* | ????????????????*) return ;; esac
case $rc_fence_run in '' | [!A-Za-z0-9]* | *[!A-Za-z0-9._-]*) return ;; esac
[ \${#rc_fence_run} -le 100 ] || return
rc_fence="$rc_fence_epoch $rc_fence_run"
}`;

/**
 * Returns shell that acquires the fence and sets `rc_claim` to `claimed`, or to the reason for failure: `stale` (another
 * run acquired it since it was read), `fenced` (by an equal or newer epoch), `busy` or `unwritable`. It needs
 * `rc_replace_record`.
 */
export function acquireFenceScript(own: NodeFence, seen: NodeFence | null, authority?: NodeAuthority): string {
  return `rc_run=${fenceWord(own)} rc_epoch=${own.epoch}
rc_seen=${seen === null ? "''" : quote(`${seen.epoch} ${fenceWord(seen)}`)}
rc_claim=$(
exec 8>>"$rc_state/fence-lock" || exit
flock -n 8 || timeout 20 flock 8 || { echo busy; exit; }
rc_read_fence
if [ "$rc_fence" != "$rc_seen" ]; then echo stale
elif [ -n "$rc_fence" ] && [ "$rc_fence_run" != "$rc_run" ] && [ "$rc_epoch" -le "$rc_fence_epoch" ]; then echo fenced
elif rc_replace_record fence "$rc_epoch $rc_run"${authorityWords(authority)}; then echo claimed
fi
)
rc_claim=\${rc_claim:-unwritable}`;
}

/** Parses a fence in the form `EPOCH RUN`. Returns null if the text is malformed. */
export function parseFence(words: string): NodeFence | null {
  const [, epoch, runId] = /^(0|[1-9]\d{0,14}) (\S+)$/.exec(words) ?? [];
  if (epoch === undefined || runId === undefined || !RUN_ID.test(runId)) return null;
  return { epoch: Number(epoch), runId };
}

const AUTHORITY = /^([0-9a-f]{16,64}) (\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)(?: ([\w./~+-]{1,200}))?$/;

/** Parses a node's managing fleet in the form `FLEET SINCE HOME`. Returns null if the text is malformed. */
export function parseAuthority(words: string): NodeAuthority | null {
  const [, fleet, since, home = null] = AUTHORITY.exec(words) ?? [];
  return fleet === undefined || since === undefined || Number.isNaN(Date.parse(since)) ? null : { fleet, since, home };
}

function authorityWords(authority: NodeAuthority | undefined): string {
  if (authority === undefined) return "";
  const { fleet, since, home } = authority;
  const words = [fleet, since, ...(home === null ? [] : [home])].join(" ");
  if (parseAuthority(words) === null) throw new Error(`not an authority: ${words}`);
  return quote(` ${words}`);
}

function fenceWord(fence: NodeFence): string {
  if (!RUN_ID.test(fence.runId)) throw new Error(`not a run id: ${fence.runId}`);
  if (!Number.isSafeInteger(fence.epoch) || fence.epoch < 0) throw new Error(`not an epoch: ${fence.epoch}`);
  return fence.runId;
}
