import { DISK_FULL } from "../../kit/disk-full.ts";
import { hasCommit } from "./git-objects.ts";
import { summarizeGitError, tryGit } from "./git-process.ts";
import { readGitSetting } from "./git-settings.ts";
import { retryDuringOutage } from "./remote-outage.ts";
import type { GitResult } from "./start-git.ts";
import { runGitWithTimeout } from "./start-git.ts";

/** The only remote that rollcall uses. If it is not configured, refs are stored in the local repository. */
export const REMOTE = "origin";

/** Timeouts in milliseconds for a remote git command. The long one allows for fetching years of observed state. */
const REMOTE_TIMEOUT_MS = 180_000;
const LONG_REMOTE_TIMEOUT_MS = 1_800_000;
const PROBE_TIMEOUT_MS = 5000;

/** A failed git operation. `code` is stable, and `message` is git's own error with credentials masked. */
export interface GitRefusal {
  readonly kind: "failed";
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}

export async function hasRemote(directory: string): Promise<boolean> {
  return (await readGitSetting(directory, `remote.${REMOTE}.url`)) !== undefined;
}

interface RemoteGitOptions {
  /** The timeout of the command, in milliseconds. */
  readonly limit?: number;
  /** git settings in the form `name=value` that apply only to this command. */
  readonly settings?: readonly string[];
}

/**
 * Runs a git command that talks to the remote, and retries it during an outage. Repeating a push is safe, because a ref that has already
 * moved is either up to date or fails its lease.
 */
export function runRemoteGit(
  directory: string,
  words: readonly string[],
  options: RemoteGitOptions = {},
): Promise<GitResult> {
  return retryDuringOutage(directory, () => runRemoteOnce(directory, words, options), outageIn);
}

/** Asks the remote once and briefly, for a command that also works during an outage. */
export function probeRemote(directory: string, words: readonly string[]): Promise<GitResult> {
  return runRemoteOnce(directory, words, { limit: PROBE_TIMEOUT_MS });
}

/** Matches errors that retrying cannot fix. A push that lost a race also says that the remote hung up. */
const PERMANENT = /atomic push failed|certificate|host key verification|returned error: 4(?!08|29)/i;

function outageIn(answer: GitResult): string | null {
  if (answer.code === 0 || PERMANENT.test(answer.err)) return null;
  const { code, message } = classifyGitFailure(answer);
  return code === "remote-unreachable" ? message : null;
}

function runRemoteOnce(
  directory: string,
  words: readonly string[],
  { limit = REMOTE_TIMEOUT_MS, settings = [] }: RemoteGitOptions,
): Promise<GitResult> {
  return runGitWithTimeout(directory, words, ["http.lowSpeedLimit=1", "http.lowSpeedTime=60", ...settings], limit);
}

/** Fetches only the given refs, without tags, submodules, FETCH_HEAD or automatic maintenance. */
export async function fetchRefs(
  directory: string,
  refspecs: readonly string[],
  options: readonly string[] = [],
  limit = REMOTE_TIMEOUT_MS,
) {
  const quiet = ["--quiet", "--no-tags", "--no-write-fetch-head", "--no-auto-maintenance", "--no-recurse-submodules"];
  const words = ["fetch", ...quiet, "--no-filter", "--refmap=", ...options, REMOTE, ...refspecs];
  return runRemoteGit(directory, words, { limit });
}

/**
 * Fetches refs whose history before `tip` is not needed. A shallow clone, as on a runner, skips that history. A full
 * clone fetches it, because `--depth` would make the user's whole repository shallow.
 */
export async function fetchTip(directory: string, refspecs: readonly string[], tip: string): Promise<GitResult> {
  const shallow = (await tryGit(directory, "rev-parse", "--is-shallow-repository")) === "true";
  return fetchRefs(
    directory,
    refspecs,
    shallow && !(await hasCommit(directory, tip)) ? ["--depth=1"] : [],
    LONG_REMOTE_TIMEOUT_MS,
  );
}

/** Classifies error messages from git, curl, ssh and GitHub. The first matching pattern wins. */
const KINDS: readonly { readonly code: string; readonly says: RegExp; readonly hint: string }[] = [
  {
    code: "disk-full",
    says: DISK_FULL,
    hint: "free disk space for this repository, or on the remote if the error comes from there",
  },
  {
    code: "push-protected",
    says: /\bGH0(06|13)\b|protected branch|repository rule violations|protected ref/i,
    hint: "exempt the observed branches from rules that refuse these pushes",
  },
  {
    code: "push-declined",
    says: /hook declined|aborted by hook|remote rejected|pre-receive|deny (updating|non-fast)|prohibited by/i,
    hint: "a rule or a hook of the remote repository rejected the push; ask its administrator",
  },
  {
    code: "remote-unreachable",
    says: /host key verification failed/i,
    hint: "verify the git server's host key and add it to ~/.ssh/known_hosts; in GitHub Actions, pass it to the checkout step as `ssh-known-hosts`",
  },
  {
    code: "remote-unauthorized",
    says: /permission denied \((publickey|password|keyboard|gssapi)|marked as read only|denied to deploy key/i,
    hint: "the git server refused the SSH key; in GitHub Actions, ROLLCALL_PUSH_KEY must be a deploy key of this repository with write access",
  },
  {
    code: "remote-unauthorized",
    says: /could not read (username|password)/i,
    hint: "git has no valid credentials for this remote, and rollcall does not pass it GITHUB_TOKEN or GH_TOKEN; store a login, such as with `gh auth login`, or in GitHub Actions check the token of the checkout step",
  },
  {
    code: "remote-unauthorized",
    says: /authentication failed|returned error: 40[13]|permission .*denied|access denied|write access/i,
    hint: "these git credentials cannot write; store a login, such as with `gh auth setup-git`, or in GitHub Actions give the job `permissions: contents: write`",
  },
  {
    code: "remote-missing",
    says: /repository .*not found|returned error: 404|does not appear to be a git repository|no such remote/i,
    hint: "check the address (`git remote get-url origin`) and that this machine can read it",
  },
  {
    code: "remote-unreachable",
    says: /^ssh: connect to host /m,
    hint: "try again when the remote can be reached; a firewall must allow outbound SSH to it, usually on port 22",
  },
  {
    code: "remote-unreachable",
    says: /could not (resolve|connect|read from remote)|couldn't connect|(failed|unable) to connect|unable to look up|connection (refused|reset|timed out|closed)|unable to access|timed out|returned error: [45]\d\d|RPC failed|hung up|early EOF|no route to host/i,
    hint: "try again when the remote can be reached",
  },
];

/** Classifies a failed remote git command into an error code, a message and a hint. */
export function classifyGitFailure({ code, err, timedOut }: GitResult, extraOutput = ""): GitRefusal {
  const output = `${extraOutput}\n${err}`;
  const kind = timedOut
    ? KINDS.findLast((each) => each.code === "remote-unreachable")
    : KINDS.find(({ says }) => says.test(output));
  const silence = timedOut ? "the remote did not answer in time" : `git ended with ${code}`;

  return {
    kind: "failed",
    code: kind?.code ?? "git-failed",
    message: summarizeGitError(err) || summarizeGitError(extraOutput) || silence,
    hint: kind?.hint ?? "run git fetch and fix what it reports",
  };
}

/** Returns a function that fetches the history which a shallow clone lacks before a commit, and tries each commit once. */
export function deepenOnce(directory: string): (commit: string) => Promise<boolean> {
  const tried = new Set<string>();
  return async (commit) => {
    if (tried.has(commit) || !(await hasRemote(directory))) return false;
    tried.add(commit);
    return (await fetchRefs(directory, [commit], ["--unshallow"])).code === 0;
  };
}
