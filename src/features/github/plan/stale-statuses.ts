import { readFleet } from "../../../desired/draft.ts";
import { roleOfFile } from "../../../desired/layout.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { cached, once } from "../../../kit/cached.ts";
import { isInDesiredDirectory } from "../../../model/desired-paths.ts";
import type { PullRequest } from "../../../model/github/forge.ts";
import { unitId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import type { Forge } from "../../../ports/forge.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import { unitsOf } from "../../../units/index.ts";
import { PLAN_COMMENT_MARKER, type PlanMark, readPlanMark } from "../../plans/comment/plan-mark.ts";
import type { MainTip } from "../comments/comment-scope.ts";
import type { PullRequestPorts } from "./pull-request.ts";
import { isSameLogin } from "./unattended-status.ts";
import { describeVerdictInputs, findOrderedUnits } from "./verdict-inputs.ts";

/**
 * Returns a test for the pull requests of `github.unattended` whose status may have changed since their plan, or null
 * if the fleet lists no author. A status is current if only unrelated roles have changed, on main and on the nodes.
 */
export async function createStaleTest(
  ports: PullRequestPorts & { readonly forge: Forge },
  main: MainTip,
): Promise<((pull: PullRequest) => Promise<boolean>) | null> {
  const { repository, store, forge, commits } = ports;
  const files = await repository.at(main.commit);
  const fleet = files && readFleet(files).value?.value;
  const authors = fleet?.github?.unattended ?? [];
  if (files === undefined || fleet === undefined || authors.length === 0) return null;

  const { observed } = await store(fleet.observedBranch).read();
  const readPresent = once(() => readObservedState(observed, NO_FILES));
  const loadMain = once(() => loadDesired(files).state);
  const earlierStates = new Map<string, Promise<ObservedState | undefined>>();
  const readEarlier = async (commit: string): Promise<ObservedState | undefined> => {
    const stored = await commits.observed(commit);
    return stored && readObservedState(stored, NO_FILES);
  };

  async function isCurrent({ base, head, observed: planned }: PlanMark): Promise<boolean> {
    if (base === null || planned === null || !(await commits.fetch(head))) return false;

    const own = await listChangedRoles(ports, base, head);
    const merged = await listChangedRoles(ports, base, main.commit);
    const state = loadMain();
    if (own === null || merged === null || state === null) return false;

    const units = findOrderedUnits(own, unitsOf(state, readPresent()));
    if (merged.some((unit) => units.has(unit))) return false;

    const earlier = await cached(earlierStates, planned, () => readEarlier(planned));
    return (
      earlier !== undefined && describeVerdictInputs(earlier, units) === describeVerdictInputs(readPresent(), units)
    );
  }

  return async (pull) => {
    if (!authors.some((author) => isSameLogin(author, pull.author))) return false;

    const comment = await forge.findComment(pull.number, PLAN_COMMENT_MARKER);
    const mark = comment.kind === "ok" ? readPlanMark(comment.value?.body ?? "") : undefined;
    if (mark === undefined) return true;

    // Each run records the commit that it reconciles, so the same observed state also means the same fleet.
    return mark.observed !== observed.commit && !(mark.head === pull.headSha && (await isCurrent(mark)));
  };
}

/** Returns null if git fails, or if the roster, a setting or a parcel changes, which may concern every role. */
async function listChangedRoles(
  { history }: PullRequestPorts,
  since: string,
  head: string,
): Promise<readonly string[] | null> {
  const paths = (await history.changedPaths(since, head))?.filter(isInDesiredDirectory);
  const roles = paths?.map(roleOfFile).filter((role) => typeof role === "string");
  return roles !== undefined && roles.length === paths?.length ? roles.map((role) => unitId("role", role)) : null;
}
