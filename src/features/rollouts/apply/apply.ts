import { isActive } from "../../../engine/node/node-work.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import { withTrail } from "../../../model/combine-advice.ts";
import { REASON_FLAG, recommendCommand } from "../../../model/next-step.ts";
import { NO_QUERIES } from "../../../model/node/node-query.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import type { ShownOverride } from "../../../output/text/overrides.ts";
import type { ObservedStore } from "../../../ports/observed-store.ts";
import type { SignatureVerifier } from "../../../ports/parcel-signatures.ts";
import type { Repository, RepositoryStatus } from "../../../ports/repository.ts";
import { catchUpCommand, commitCommand, howToReachMainHint } from "../../../workspace/next-step-to-main.ts";
import type { RunFactory } from "../../../workspace/ports.ts";
import { runOverNodes, type SelectedFleet } from "../../../workspace/selected-fleet.ts";
import type { Selection } from "../../../workspace/selectors.ts";
import type { AppliedFiles } from "../locked-run.ts";
import { runApplyDryRun } from "./apply-dry-run.ts";
import { applyUnderLock } from "./apply-under-lock.ts";

export interface ApplyOptions extends Selection {
  readonly dryRun: boolean;
  /** True to show changes to file content. It is valid only with a dry run. */
  readonly diff: boolean;
  /** True to apply changes that are not on main. This override requires a reason. */
  readonly allowUnmerged: boolean;
  /** True to apply without recording observed state on the remote. This override requires a reason. */
  readonly allowUnrecorded?: boolean;
  readonly reason: string | null;
  /** How long to wait for unreachable nodes, in milliseconds. By default there is no wait. */
  readonly waitMs?: number | null;
}

/** The dependencies that `apply` needs to record observed state. */
export interface ApplyRecording {
  /** Opens the observed-state store on the given branch. */
  readonly store: (branch: string) => ObservedStore;
  readonly signatures: SignatureVerifier;
  readonly actor: string;
}

/**
 * Runs `apply`, which changes nodes in waves under the fleet lock and then verifies them. It exits with 1 if a node
 * failed, still differs or was held back, and with 2 if refused.
 */
export async function runApply(
  repository: Repository,
  open: RunFactory,
  options: ApplyOptions,
  record: ApplyRecording,
): Promise<CommandResult> {
  const { allowUnmerged, allowUnrecorded = false, reason } = options;
  if ((allowUnmerged || allowUnrecorded) && (reason ?? "").trim() === "")
    return refused(reasonMissing(allowUnmerged ? "--allow-unmerged" : "--allow-unrecorded"), EXIT.usage);
  if (options.diff && !options.dryRun) return refused(DIFF_OF_APPLY, EXIT.usage);

  const ports = { repository, open, signatures: record.signatures };
  return runOverNodes(ports, options, EXIT.refused, async (fleet) => {
    const repositoryStatus = await repository.status(fleet.files);
    const objection = refuseUnmergedCheckout(repositoryStatus);
    const refusal = allowUnmerged && repositoryStatus.head !== null ? null : objection;
    if (options.dryRun) {
      const source = refusal === null ? filesToApply(fleet, repositoryStatus, objection === null) : null;
      return runApplyDryRun({ repository, ...record, fleet, selection: options, source });
    }
    if (refusal !== null) return refused(refusal, EXIT.refused);

    const listEscapes = async (): Promise<readonly ShownOverride[]> => {
      const isBehind = objection !== null && (await repository.status(fleet.files)).behind !== null;
      const gates = [objection?.code ?? [], isBehind ? "behind-main" : [], allowUnrecorded ? "unrecorded" : []].flat();
      return [...new Set(gates)].map((gate) => ({ gate, reason: reason ?? "" }));
    };
    if (options.waitMs) await waitForNodes(fleet, options.waitMs);

    const apply = { repository, open, fleet, selection: options, listEscapes, isMerged: objection === null, ...record };
    return suggestingUnrecorded(() => applyUnderLock(apply));
  });
}

/** Waits for nodes that may still be booting. Failures are ignored here, because the apply reports them. */
async function waitForNodes({ works, run }: SelectedFleet, withinMs: number): Promise<void> {
  run.progress.event({ kind: "begin", task: "wait", nodes: works.map(({ target }) => target.name) });
  await inParallel(works.filter(isActive), run.parallel, async ({ target }) => {
    await run.transport.observe(target, NO_QUERIES, { until: "answered", withinMs });
  });
}

/** Runs `work`, and suggests `--allow-unrecorded` if it fails because the git remote is unreachable. */
async function suggestingUnrecorded(work: () => Promise<CommandResult>): Promise<CommandResult> {
  try {
    const result = await work();
    const { error } = result.document as { readonly error?: Refusal };
    return error?.code === UNREACHABLE ? refused(withUnrecordedHint(error), result.exitCode) : result;
  } catch (error) {
    if (!(error instanceof ExpectedError) || error.code !== UNREACHABLE) throw error;
    return refused(withUnrecordedHint(error), EXIT.refused);
  }
}

const UNREACHABLE = "remote-unreachable";

const withUnrecordedHint = ({ code, message, hint }: Refusal): Refusal => ({
  code,
  message,
  hint: withTrail(hint, `; or go on without it: --allow-unrecorded ${REASON_FLAG}`),
});

function filesToApply({ state, files }: SelectedFleet, status: RepositoryStatus, isMerged: boolean): AppliedFiles {
  const { mainBranch: branch, head: commit } = status;
  if (!isMerged || branch === null || commit === null) return { state, files, branch: null, commit: null };
  return { state, files, branch, commit };
}

const reasonMissing = (flag: string): Refusal => ({
  code: "reason-missing",
  message: `${flag} needs --reason`,
  hint: `give the reason: ${flag} --reason "…"`,
});

const DIFF_OF_APPLY: Refusal = {
  code: "diff-of-apply",
  message: "--diff works only with --dry-run",
  hint: [{ ...recommendCommand("apply", "--dry-run", "--diff"), before: "run " }, recommendCommand("check", "--diff")],
};

/** Returns a refusal unless the working tree is clean and HEAD is merged and up to date with main. */
export function refuseUnmergedCheckout(repositoryStatus: RepositoryStatus): Refusal | null {
  const way = 'or pass --allow-unmerged --reason "…"';
  if (!repositoryStatus.git || repositoryStatus.head === null) {
    const message = "this directory has no git history, so nothing in it was reviewed";
    return {
      code: "unmerged",
      message,
      hint: "commit it to the main branch: git init -b main && git add -A && git commit",
    };
  }

  if (repositoryStatus.dirty.length > 0) {
    const [first] = repositoryStatus.dirty;
    const more = repositoryStatus.dirty.length > 1 ? ` and ${repositoryStatus.dirty.length - 1} more` : "";
    return {
      code: "dirty-tree",
      message: `uncommitted changes: ${first}${more}`,
      hint: `${commitCommand(repositoryStatus)}, or git stash, ${way}`,
    };
  }

  if (repositoryStatus.mainBranch === null) {
    const message = "no main branch was found, so HEAD cannot be checked against it";
    return { code: "unmerged", message, hint: `create the branch main or fetch origin, ${way}` };
  }
  if (!repositoryStatus.merged) {
    const message = `HEAD ${repositoryStatus.head.slice(0, 12)} is not on ${repositoryStatus.mainBranch}`;
    return { code: "unmerged", message, hint: `${howToReachMainHint(repositoryStatus)}, ${way}` };
  }

  if (repositoryStatus.behind) {
    const message = `HEAD ${repositoryStatus.head.slice(0, 12)} is behind ${repositoryStatus.mainBranch}, which changed the fleet since`;
    return {
      code: "behind-main",
      message,
      hint: `${catchUpCommand(repositoryStatus)}, or revert what should be undone, ${way}`,
    };
  }
  return null;
}
