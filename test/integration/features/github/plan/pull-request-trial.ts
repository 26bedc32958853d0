import { gitHistory } from "../../../../../src/adapters/git/git-history.ts";
import { gitObservedStore } from "../../../../../src/adapters/observed/git-store.ts";
import { remoteCommits } from "../../../../../src/adapters/observed/remote-commits.ts";
import { UNSIGNED } from "../../../../../src/adapters/observed/signed-branches.ts";
import { parcelVerifier } from "../../../../../src/adapters/signatures/verify-signature.ts";
import { openFleetRepository } from "../../../../../src/cli/fleet-repository.ts";
import {
  type PullRequestPorts,
  type PullRequestRequest,
  runCiPullRequest,
} from "../../../../../src/features/github/plan/pull-request.ts";
import { readWorkflowEvent } from "../../../../../src/model/github/workflow-event.ts";
import { PLAIN } from "../../../../../src/output/text/colour.ts";
import { memorySimulator } from "../../../../../src/simulation/adapters/simulator.ts";
import { type BareRemote, bareRemote, emptyDirectory } from "../../../../support/git-remote/bare-remote.ts";
import { gitEach } from "../../../../support/git-remote/git-in.ts";
import { type Files, pushedCommits } from "../../../../support/git-remote/pushed-commits.ts";
import { START, type Trial, trial } from "../../../../support/github/forge-fixture.ts";
import { WrittenRun } from "../../../../support/github/written-run.ts";

const MAIN = "refs/heads/main";

/** The initial fleet, with two classes and one role. */
const FIRST: Files = {
  "roster/fleet.yaml": "counters: written\nsignatures: required\nversion: 3\ngeneration: 1\n",
  "host-roles/edge.yaml": edge(1, "one"),
  "roster/nodes/web-01.yaml": "name: web-01\nclass: server\naddress: web-01.example.org\nroles: [edge]\n",
  "roster/nodes/web-02.yaml": "name: web-02\nclass: server\naddress: web-02.example.org\nroles: [edge]\n",
  "roster/nodes/desk-01.yaml": "name: desk-01\nclass: desk\naddress: desk-01.example.org\nroles: [edge]\n",
};

export function edge(version: number, content: string): string {
  return `role: edge\nversion: ${version}\ndescription: The edge.\nresources:\n  - { type: file, path: /etc/edge, content: "${content}\\n" }\n`;
}

/** The files of a valid change. */
export const CHANGE: Files = {
  "roster/fleet.yaml": "counters: written\nsignatures: required\nversion: 3\ngeneration: 2\n",
  "host-roles/edge.yaml": edge(2, "two"),
};

export interface Change {
  readonly head: string;
  readonly merge: string;
  readonly files: Files;
}

interface ChangeOptions {
  readonly fork?: boolean;
  readonly draft?: boolean;
}

/** A fleet on a real remote, a pull request on a fake that follows GitHub's API description, and a runner. */
export class PullRequestTrial {
  readonly remote: BareRemote = bareRemote();
  /** The commit that main points to. */
  main = "";
  readonly forge: Trial;
  readonly number: number;

  private constructor(forge: Trial) {
    this.forge = forge;
    this.number = forge.world.pull("octocat").number;
    this.commit(FIRST, "first");
  }

  static async begin(options: { permissions?: string[] } = {}): Promise<PullRequestTrial> {
    return new PullRequestTrial(await trial(options));
  }

  /** Pushes a commit directly to main. */
  commit(files: Files, message: string): void {
    const parents = this.main === "" ? [] : [this.main];
    [this.main = ""] = pushedCommits(this.remote.path, [{ ref: MAIN, message, parents, files }]);
  }

  /** Recreates the pull request's branch from main with these files. This is a force-push if the branch exists. */
  propose(files: Files, options: ChangeOptions = {}): Change {
    const commit = { ref: `refs/pull/${this.number}/head`, message: "a change", parents: [this.main], files };
    const [head = ""] = pushedCommits(this.remote.path, [commit]);
    return this.merged({ head, files }, options);
  }

  /** Opens another pull request, whose commit is on no branch, as that of a fork is. */
  openOther(title: string, files: Files): void {
    const ref = `refs/pull/${this.forge.world.issues.size + 1}/head`;
    const [headSha] = pushedCommits(this.remote.path, [{ ref, message: title, parents: [this.main], files }]);
    this.forge.world.pull("octocat", { headSha }, { title });
  }

  /** Creates GitHub's test merge with the current main. */
  merged({ head, files }: Omit<Change, "merge">, options: ChangeOptions = {}): Change {
    const parents = [this.main, head];
    const commit = { ref: `refs/pull/${this.number}/merge`, message: "trial merge", parents, files };
    const [merge = ""] = pushedCommits(this.remote.path, [commit]);
    const issue = this.forge.world.issues.get(this.number);
    if (issue?.pull == null) throw new Error("there is no pull request");
    const headRepo = options.fork === true ? "mallory/fleet" : "acme/fleet";
    issue.pull = { ...issue.pull, headSha: head, baseSha: this.main, headRepo, draft: options.draft === true };
    return { head, merge, files };
  }

  payload({ head }: Pick<Change, "head">, more: ChangeOptions & { state?: "open" | "closed"; merged?: boolean } = {}) {
    const base = { sha: this.main, ref: "main", repo: { full_name: "acme/fleet" } };
    const full_name = more.fork === true ? "mallory/fleet" : "acme/fleet";
    const { draft = false, state = "open", merged = false } = more;
    const pull_request = {
      number: this.number,
      state,
      merged,
      draft,
      head: { sha: head, ref: "topic", repo: { full_name } },
      base,
    };
    return { action: "synchronize", number: this.number, pull_request };
  }

  /** Runs one job on a clean runner, with the commit checked out as actions/checkout does. */
  async job(
    event: { readonly name: string; readonly payload: unknown },
    options: {
      readonly checkout: string;
      readonly fromRun?: boolean;
      readonly rehearsal?: PullRequestRequest["rehearsal"];
      readonly actor?: string;
      readonly now?: number;
      forge?: null;
    },
  ) {
    const directory = emptyDirectory();
    const commit = options.checkout === "main" ? this.main : options.checkout;
    gitEach(
      directory,
      ["init", "--quiet"],
      ["remote", "add", "origin", `file://${this.remote.path}`],
      ["fetch", "--quiet", "origin", "refs/heads/*:refs/remotes/origin/*", commit],
      ["checkout", "--quiet", "--detach", commit],
    );
    const run = new WrittenRun(options.actor);
    const clock = { now: () => new Date(options.now ?? START) };
    const ports: PullRequestPorts = {
      event: readWorkflowEvent(event.name, event.payload),
      run,
      forge: options.forge === null ? null : this.forge.forge,
      forgeProblem: options.forge === null ? "no GitHub token is set" : "",
      repository: openFleetRepository(directory).repository,
      history: gitHistory(directory),
      store: (branch) => gitObservedStore(directory, { branch, clock }),
      simulator: memorySimulator,
      signatures: parcelVerifier,
      clock,
      commits: remoteCommits(directory, UNSIGNED),
    };
    const { fromRun = false, rehearsal } = options;
    const result = await runCiPullRequest(ports, { fromRun, scheduleMs: 3_600_000, ...(rehearsal && { rehearsal }) });
    return { exitCode: result.exitCode, text: result.text(PLAIN), run, summary: run.summaries.at(-1) ?? "" };
  }

  /** Runs the job of `pull-request.yml` for a pull request from the same repository. */
  own(change: Change, more: { draft?: boolean; state?: "open" | "closed"; merged?: boolean } = {}) {
    return this.job({ name: "pull_request", payload: this.payload(change, more) }, { checkout: change.merge });
  }

  /** Returns the bodies of all comments on the pull request. */
  comments(): string[] {
    return [...this.forge.world.comments.values()].filter((one) => one.issue === this.number).map((one) => one.body);
  }
}
