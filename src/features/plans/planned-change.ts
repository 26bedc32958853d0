import type { FleetDraft, SkippedRoles } from "../../desired/draft.ts";
import type { RenderedRoles } from "../../model/observed/rendered-roles.ts";
import { EMPTY_OBSERVED_STATE, type ObservedState } from "../../observed/observed-state.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { NO_FILES } from "../../ports/no-files.ts";
import type { ObservedFiles, ObservedStore } from "../../ports/observed-store.ts";
import type { RepositoryStatus } from "../../ports/repository.ts";
import type { Ports } from "../../workspace/ports.ts";
import { findSkippedRoles, readRenderedRoles } from "./document/skipped-roles.ts";

/** What a plan reads from the repository. */
export interface PlannedChange {
  readonly draft: FleetDraft;
  readonly repositoryStatus: RepositoryStatus;
  /** The files that the change will be merged into, or undefined if there is nothing to merge. */
  readonly baseFiles: DesiredFiles | undefined;
  /** Reads the observed branches on its first call. */
  readonly readStored: (branch: string) => Promise<FetchedObservedState>;
}

export interface FetchedObservedState {
  readonly observed: ObservedFiles;
  readonly live: ObservedFiles;
  readonly observedState: ObservedState;
}

/** `store` is null in a repository without commits. */
export async function readStoredState(store: Pick<ObservedStore, "read"> | null): Promise<FetchedObservedState> {
  if (store === null) return { observed: NO_FILES, live: NO_FILES, observedState: EMPTY_OBSERVED_STATE };
  const { observed, live } = await store.read();
  return { observed, live, observedState: readObservedState(observed, live) };
}

/** Returns the files that nodes are assumed to have: those of the requested base, or of the last reconciled commit. */
export async function filesOnNodes(
  { repository }: Pick<Ports, "repository">,
  request: { readonly base: string | null },
  { baseFiles }: PlannedChange,
  { reconciled }: ObservedState,
): Promise<DesiredFiles | undefined> {
  if (request.base !== null) return baseFiles;
  return reconciled === null ? undefined : repository.at(reconciled.commit);
}

export interface PlanShortcut {
  readonly stored: RenderedRoles;
  readonly skipped: SkippedRoles;
}

/** Returns the roles that the plan need not render, or null if there are none. */
export async function findUnaffectedRoles(
  ports: Pick<Ports, "repository" | "clock">,
  request: { readonly base: string | null },
  change: PlannedChange,
): Promise<PlanShortcut | null> {
  const { draft } = change;
  if (draft.fleet === null) return null;
  const { observed, observedState } = await change.readStored(draft.fleet.value.observedBranch);
  const stored = readRenderedRoles(observed);
  if (stored === undefined) return null;
  const base = await filesOnNodes(ports, request, change, observedState);
  if (base === undefined) return null;
  const skipped = findSkippedRoles({ draft, base, stored, observedState, now: ports.clock.now() });
  return skipped.size === 0 ? null : { stored, skipped };
}
