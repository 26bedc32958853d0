import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { parseDocument } from "yaml";
import type { Throwaway } from "./throwaway.ts";

export interface Options {
  /** Whether the repository is private on GitHub's free plan, which has no environments or rulesets. */
  readonly isFreePlan: boolean;
  /** Where a job reaches its node, where that listens, and the program that runs a command there as root. */
  readonly node: { readonly address: string; readonly listen: string; readonly asRoot: string };
}

const NODE_BRANCH = "first-day-node";
const NODE_PORT = "2222";

const ROLE = `role: site
vars: { edition: first }
resources:
  - { type: file, path: /etc/edition, template: true, content: "{{ edition }}" }
`;

/** The steps of a fleet's first day. Each returns what shows that it has worked, or throws. */
export class FirstDay {
  readonly #github: Throwaway;
  readonly #options: Options;
  readonly #main: string;
  #pull: { number: number; sha: string };
  #merged: string;
  #loginKey: string;
  /** Whether the workflows load the action from a commit of the repository itself. */
  hasOwnAction = false;

  constructor(github: Throwaway, options: Options, main: string) {
    this.#github = github;
    this.#options = options;
    this.#main = main;
  }

  async setup(): Promise<string> {
    const github = this.#github;
    await github.shell('git init -qb "$BRANCH"; git remote add origin "$URL"; rollcall init', { BRANCH: this.#main });
    github.write("node/runner-node.sh", readFileSync(new URL("runner-node.sh", import.meta.url), "utf8"));
    github.write("node/machine-id", `${randomUUID().replaceAll("-", "")}\n`);
    await github.shell(`ssh-keygen -q -t ed25519 -N "" -C node -f node/host_key
touch node/login_key.pub
git add -A; git commit -qm "Start the fleet"; git push -qu origin HEAD
rollcall workflows --write`);

    for (const job of ["reconcile", "audit"]) this.#addNodeTo(job);
    await github.shell('git add -A; git commit -qm "Add the workflows [skip ci]"');

    // The node exists only within a job, so the pull request that adds it also gives it CI's key.
    const flags = this.#options.isFreePlan ? "--free-plan" : "--approvals 0";
    const report = JSON.parse(await github.shell(`rollcall github bootstrap ${flags} --apply --json`));
    this.#loginKey = report.public_key;

    // Its findings are for the owner to read. The next steps show whether they matter.
    const findings = await github.shell("rollcall doctor --repo || true");
    return `github bootstrap has run ${report.done} steps, and doctor --repo says\n${findings.replace(/^fine .*\n( .*\n)*/gm, "")}`;
  }

  #addNodeTo(job: string): void {
    const { listen, asRoot } = this.#options.node;
    const path = `.github/workflows/${job}.yml`;
    const text = readFileSync(`${this.#github.home}/fleet/${path}`, "utf8");
    this.hasOwnAction = text.toLowerCase().includes(`uses: ${this.#github.target.name.toLowerCase()}@`);

    const workflow = parseDocument(text);
    const env = { NODE_BRANCH, NODE_LISTEN: `${listen}:${NODE_PORT}`, AS_ROOT: asRoot };
    const step = (verb: string, more: object) =>
      workflow.createNode({ ...more, env, run: `bash node/runner-node.sh ${verb}` });
    const { items } = workflow.getIn(["jobs", job, "steps"]);
    items.splice(1, 0, step("start", { id: "node" }));
    if (job === "reconcile") items.push(step("save", { if: "always() && steps.node.outcome == 'success'" }));
    this.#github.write(path, workflow.toString({ lineWidth: 0, flowCollectionPadding: false }));
  }

  async plan(): Promise<string> {
    const github = this.#github;
    const { api, repository } = github;
    github.write("host-roles/site.yaml", ROLE);
    github.write("node/login_key.pub", `${this.#loginKey}\n`);
    await github.shell(
      `echo "[$ADDRESS]:$PORT $(cat node/host_key.pub)" >>roster/known_hosts
rollcall node add runner --class server --address "$ADDRESS" --port "$PORT" user=root become=none roles=site
git switch -qc site; git add -A; git commit -qm "Add a node"; git push -q origin site; git switch -q -`,
      { ADDRESS: this.#options.node.address, PORT: NODE_PORT },
    );

    const request = { head: "site", base: this.#main, title: "Add a node", body: "The node is the job's runner." };
    const { data: pull } = await api.pulls.create({ ...repository, ...request });
    this.#pull = { number: pull.number, sha: pull.head.sha };
    await github.awaitRun("pull-request.yml", "site", pull.head.sha);

    return github.until("the plan's comment", async () => {
      const { data: comments } = await api.issues.listComments({ ...repository, issue_number: pull.number });
      return comments.find(({ body }) => body.includes("/etc/edition"))?.html_url;
    });
  }

  async merge(): Promise<string> {
    const github = this.#github;
    const { number, sha } = this.#pull;
    const message = { commit_title: `Add a node (#${number})`, commit_message: "" };
    const { data } = await github.api.pulls.merge({
      ...github.repository,
      ...message,
      pull_number: number,
      sha,
      merge_method: "squash",
    });
    this.#merged = data.sha;

    const page = await github.awaitRun("reconcile.yml", this.#main, data.sha);
    return `${await this.#awaitEdition("first")}; ${page}`;
  }

  async audit(): Promise<string> {
    const github = this.#github;
    await github.api.actions.createWorkflowDispatch({
      ...github.repository,
      workflow_id: "audit.yml",
      ref: this.#main,
      inputs: {},
    });
    return github.awaitRun("audit.yml", this.#main, this.#merged);
  }

  /** The application exists only here. A job of its own would need the owner's token as a secret. */
  async release(): Promise<string> {
    const result = await this.#github.shell(`git pull -q; git init -qb main ~/application; cd ~/application
git remote add origin ~/first-day/application.git; git commit -qm "Write the second edition" --allow-empty
rollcall -C ~/fleet release role:site --set edition=second --merge --timeout 15m`);
    return `${await this.#awaitEdition("second")}\n${result}`;
  }

  async rollback(): Promise<string> {
    const github = this.#github;
    const { api, repository } = github;
    const { data: pulls } = await api.pulls.list({ ...repository, state: "closed" });
    const release = Math.max(...pulls.map(({ number }) => number));

    const body = '/rollcall rollback --reason "the first day ends"';
    const { data: comment } = await api.issues.createComment({ ...repository, issue_number: release, body });
    return `${await this.#awaitEdition("first")}; ${comment.html_url}`;
  }

  #awaitEdition(edition: string): Promise<string> {
    const state = `the node has the ${edition} edition`;
    return this.#github.until(`a run after which ${state}`, async () => {
      const found = await this.#github.shell(
        `git fetch -q origin ${NODE_BRANCH}; git cat-file blob FETCH_HEAD:edition`,
      );
      return found === edition ? state : undefined;
    });
  }
}
