import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import type { FleetHistory } from "../../../engine/releases/fleet-history.ts";
import { findRestoredReleases } from "../../../engine/releases/restored-releases.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { findRestoredAccess } from "../../../plan/deployed/restored-access.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { GitPorts } from "./git-ports.ts";
import { withoutRestoredAccess } from "./kept-access.ts";
import type { RevertWrites } from "./revert-range.ts";
import { withReleasesUndone } from "./undone-releases.ts";

export interface GuardFindings {
  /** The rolled-back releases that the revert would have brought back. */
  readonly leftOut: readonly { readonly unit: string; readonly commit: string }[];
  /** Names the revoked access that it concerns, or is empty. */
  readonly access: string;
  readonly restoresAccess: boolean;
}

const NO_FINDINGS: GuardFindings = { leftOut: [], access: "", restoresAccess: false };

/**
 * Keeps a revert from bringing back a rolled-back release. It also keeps revoked access out, unless `isExact` says that the
 * revert undoes nothing but the change which was named.
 */
export async function guardRevert<Revert extends RevertWrites & { readonly isExact: boolean }>(
  ports: GitPorts,
  now: DesiredFiles,
  revert: Revert,
  fleet: FleetHistory | null,
): Promise<Revert & GuardFindings> {
  const stateAfter = (writes: readonly FileWrite[]) => loadDesired(overlayWrites(now, writes)).state;
  const first = stateAfter(revert.writes);
  if (fleet === null || first === null) return { ...revert, ...NO_FINDINGS };

  const restored = await findRestoredReleases({ main: fleet.state, changed: first }, fleet);
  const spans = restored.map(({ unit, release, before }) => ({
    unit,
    target: before.latest.commit,
    releases: [release.commit],
  }));
  const extended = await withReleasesUndone(ports, now, revert, spans);

  const access = abbreviateList(findRestoredAccess(fleet.state, stateAfter(extended.writes) ?? first), 10);
  const restoresAccess = access !== "" && revert.isExact && spans.length === 0;
  const mustOmitAccess = access !== "" && !restoresAccess;
  const writes = mustOmitAccess ? withoutRestoredAccess(now, fleet.state, extended.writes) : extended.writes;
  if (writes === null)
    throw new ExpectedError(`the revert would restore access that main has revoked: ${access}`, {
      code: "revert-conflict",
      hint: "nothing was written; edit the files yourself",
    });

  const leftOut = restored.map(({ unit, release }) => ({ unit, commit: release.commit }));
  return { ...revert, ...extended, writes, leftOut, access, restoresAccess };
}
