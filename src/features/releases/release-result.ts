import { ExpectedError, RefusedError } from "../../kit/expected-error.ts";
import type { PullRequest } from "../../model/github/forge.ts";
import { formatCommand } from "../../model/next-step.ts";
import { ReleaseError } from "../../model/release-error.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../output/result.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";

// The application's log may be public, so a result consists of fixed sentences, the caller's own arguments and a link.

const EXIT_CODES = {
  applied: EXIT.ok,
  superseded: EXIT.ok,
  unchanged: EXIT.ok,
  waiting: EXIT.ok,
  opened: EXIT.ok,
  ready: EXIT.ok,
  failed: EXIT.failed,
  held: EXIT.failed,
  "timed-out": EXIT.failed,
  "needs-person": EXIT.refused,
  unreachable: EXIT.notObserved,
} as const;

export type ReleaseState = keyof typeof EXIT_CODES;

const REVIEW = "read the plan in the pull request, and merge it if it is right";
const READ_STATUS = "read the status in the pull request";

const ENDINGS = {
  applied: ["applied", "every node of the role has these values and files"],
  superseded: [
    "superseded",
    "a newer build has taken its place",
    "to return to an earlier release, comment /rollcall rollback on the pull request of the one that is deployed",
  ],
  unchanged: [
    "unchanged",
    "main declares a build of the same code, so this job has released nothing",
    "nothing, unless you want the same code with these values. In that case, start the workflow by hand (workflow_dispatch)",
  ],
  staged: ["waiting", "it is merged, and waits for a stage or for the hours of its rollout"],
  "stack-stopped": [
    "waiting",
    "it is merged, but edits of a stack with state: stopped wait for its start",
    "to deploy them, delete that key from the role",
  ],
  opened: ["opened", "its pull request is open", REVIEW],
  ready: ["ready", "its plan needs no review"],
  merged: ["ready", "it is already merged"],

  "plan-failed": ["failed", "its plan is blocked or has failed", "read the plan's check in the pull request"],
  "rollout-failed": [
    "failed",
    "its rollout has failed",
    "release a correction, or comment /rollcall retry on the pull request",
  ],
  drift: ["failed", "it was applied, and a node has been changed since", "see the fleet's audit"],
  "no-nodes": ["failed", "it is merged, but no node has verified the role", READ_STATUS],
  unreachable: ["unreachable", "some nodes did not answer, and later runs try them again", READ_STATUS],

  frozen: ["held", "the fleet is frozen", "run this again after the freeze"],
  stopped: [
    "held",
    "the role's rollout is stopped",
    "see the fleet's board, and run this again once the role continues",
  ],
  "earlier-change": [
    "held",
    "no run has admitted an earlier change of the role",
    "see the fleet's last merge run, and then run this again",
  ],
  "run-failed": [
    "held",
    "it is merged, but the fleet's merge run has failed before it finished the role",
    "see that run. The next one continues, and /rollcall reconcile on the pull request starts it now",
  ],
  closed: ["held", "someone has closed its pull request", "run this again to open another one"],
  reverted: ["held", "it was merged, and then reverted or edited", "release a newer commit"],
  "plan-timeout": [
    "timed-out",
    "it is not merged, because a run in the fleet has not ended",
    "check the fleet's workflows, and run this again",
  ],
  "merge-timeout": [
    "timed-out",
    "it is not merged, because GitHub still waits for a check or for the branch",
    "read GitHub's reason in the pull request, and run this again",
  ],
  "rollout-timeout": ["timed-out", "it is merged, and its rollout has not ended", "run this again to keep waiting"],

  "after-rollback": ["needs-person", "it is the first release after a rollback, and may have the same fault", REVIEW],
  "rolled-back": ["needs-person", "it contains a release that was rolled back", REVIEW],
  "rolled-back-elsewhere": [
    "needs-person",
    "it may have the fault of a build that was rolled back, and contains no reviewed correction",
    REVIEW,
  ],
  "after-release": [
    "needs-person",
    "it rebuilds code that is released, and was dispatched so soon after a release that its merge may have started this job",
    "merge the pull request if you want this rebuild. If a workflow dispatches this one after each push, give it a paths filter",
  ],
  "after-revert": ["needs-person", "a build that may have the same code was reverted or edited", REVIEW],
  "unused-value": [
    "needs-person",
    "it sets a value that changes no active service and no other resource",
    "check that the role uses the variable, and has no pinned image instead. If it is right, merge the pull request",
  ],
  "below-data": ["needs-person", "it may be older than its data", REVIEW],
  trust: ["needs-person", "it changes access or trust", REVIEW],
  storage: ["needs-person", "it changes storage", REVIEW],
  "other-role": ["needs-person", "it also changes another role", REVIEW],
  removal: ["needs-person", "it removes something", REVIEW],
  diverged: ["needs-person", "its commit does not descend from the builds that were merged before", REVIEW],
  "former-role": [
    "needs-person",
    "it is the role's first build, and earlier ones went to a role that is renamed or gone",
    REVIEW,
  ],
  edited: ["needs-person", "someone else has pushed to its pull request", REVIEW],
  "plan-approval": [
    "needs-person",
    "GitHub waits for someone to approve the workflow of its plan",
    "approve the run in the pull request, and run the application's job again",
  ],
  unsigned: [
    "needs-person",
    "the fleet requires signed commits, and a release's commit is not signed",
    "sign its commit with git commit --amend -S, push it and merge it. To merge alone, the token must bypass that rule",
  ],
  "merge-refused": [
    "needs-person",
    "GitHub has refused the merge, for the reason that the pull request's comment gives",
    `${REVIEW}. To merge without an approval, see rollcall manual releases`,
  ],
} as const satisfies Readonly<Record<string, readonly [state: ReleaseState, message: string, next?: string]>>;

export type ReleaseEnding = keyof typeof ENDINGS;

export interface ReleaseResult extends CommandResult {
  readonly state: ReleaseState;
}

interface ReleaseSubject {
  readonly unit: string;
  readonly pull: PullRequest | null;
  /** The files that a dry run would write, or null in a real run. */
  readonly preview: readonly string[] | null;
}

export interface Verdict {
  readonly ending: ReleaseEnding;
  /** Fixed words, codes, or the names of the caller's variables. */
  readonly detail?: string | undefined;
  /** The pull request of the build that has taken its place. */
  readonly successor?: PullRequest | undefined;
}

export function describeVerdict({ ending, detail }: Verdict): {
  state: ReleaseState;
  message: string;
  next: string | null;
} {
  const [state, message, next = null] = ENDINGS[ending];
  return { state, message: detail === undefined ? message : `${message} (${detail})`, next };
}

/** A dry run has no pull request to read, and advises the real run only if that gets further. */
const DRY_RUN_HINTS: Partial<Record<ReleaseState, string>> = {
  ready: "run it without --dry-run to open the pull request",
  "needs-person": "run it without --dry-run to open a pull request for review",
  failed: `correct the build. For the whole error, make the same edit in a clone of the fleet, and run ${formatCommand("plan")}`,
};

export function releaseResult(verdict: Verdict, { unit, pull, preview }: ReleaseSubject): ReleaseResult {
  const { ending, successor } = verdict;
  const { state, message, next } = describeVerdict(verdict);
  const exitCode = EXIT_CODES[state];
  const hint = preview?.length && ending !== "unused-value" ? (DRY_RUN_HINTS[state] ?? next) : next;

  const lines = [
    ...(preview ?? []).map((path) => `would change ${path}`),
    `${unit} ${state}: ${message}`,
    ...(pull === null ? [] : [pull.url]),
    ...(successor === undefined ? [] : [`the newer build: ${successor.url}`]),
    ...(hint === null ? [] : [`next: ${hint}`]),
  ];
  return {
    state,
    exitCode,
    document: {
      ok: exitCode === EXIT.ok,
      unit,
      state,
      reason: ending,
      message,
      hint,
      pull_request: pull && { number: pull.number, url: pull.url },
      ...(successor && { superseded_by: { number: successor.number, url: successor.url } }),
      dry_run: preview !== null,
      ...(preview !== null && { changed: preview }),
    },
    text: () => `${lines.map(escapeUnprintable).join("\n")}\n`,
  };
}

export function releaseFailure(error: unknown): ReleaseResult {
  const result = refused(describeError(error), EXIT.failed);
  return { ...result, state: "failed", document: { ...(result.document as object), state: "failed" } };
}

/** Any other error may quote the fleet's files or its observed state, so only its code is shown. */
function describeError(error: unknown): Refusal {
  if (error instanceof ReleaseError) return error;

  const code = findErrorCode(error) ?? "internal-error";
  return {
    code,
    message: "the release has stopped, and the details are withheld because this log may be public",
    hint: `see ${formatCommand("explain", code)}, or repeat it in private with --dry-run and ROLLCALL_DEBUG=1`,
  };
}

function findErrorCode(error: unknown): string | undefined {
  if (error instanceof RefusedError) return error.refusal.code;
  return error instanceof ExpectedError ? error.code : undefined;
}
