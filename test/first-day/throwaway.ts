import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Octokit } from "@octokit/rest";
import { MAIN } from "../fleet/command-line.ts";
import { runProcess } from "../fleet/run-process.ts";

export interface Target {
  /** `OWNER/NAME`. */
  readonly name: string;
  readonly gitUrl: string;
  readonly apiUrl: string;
  readonly token: string;
  /** The pause between two questions to GitHub. */
  readonly pollMs: number;
}

const PATIENCE_MINUTES = 15;
/** rollcall keeps GITHUB_TOKEN from the programs that it starts, so git reads a file in the private home. */
const HELPER = '!f() { echo username=x-access-token; echo "password=$(cat ~/token)"; }; f';

/** A repository on GitHub, and a temporary home with its clone in `~/fleet`. */
export class Throwaway {
  readonly home = mkdtempSync(join(tmpdir(), "rollcall-first-day-"));
  readonly target: Target;
  readonly api: Octokit;
  readonly repository: { readonly owner: string; readonly repo: string };
  /** For each awaited run, whether the list that is filtered by branch had it as completed too. */
  readonly filteredLists: boolean[] = [];

  constructor(target: Target) {
    const [owner, repo] = target.name.split("/");
    this.target = target;
    this.repository = { owner, repo };
    this.api = new Octokit({ auth: target.token, baseUrl: target.apiUrl });
    mkdirSync(join(this.home, "fleet"));
    process.once("exit", () => this.remove());
    writeFileSync(join(this.home, "token"), target.token, { mode: 0o600 });
    const identity = "[user]\nname = first-day\nemail = first-day@example.org";
    this.write("../.gitconfig", `${identity}\n[credential]\nhelper = ${JSON.stringify(HELPER)}\n`);
  }

  write(path: string, text: string): void {
    const file = join(this.home, "fleet", path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }

  /** Runs a script in the clone, and returns its output. `values` become its variables. */
  async shell(script: string, values: Record<string, string> = {}): Promise<string> {
    const { name, apiUrl, gitUrl, token } = this.target;
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([key]) => /^PATH$|_proxy$/i.test(key))),
      HOME: this.home,
      GIT_CONFIG_NOSYSTEM: "1",
      GITHUB_API_URL: apiUrl,
      GITHUB_REPOSITORY: name,
      GITHUB_TOKEN: token,
      URL: gitUrl,
      NODE: process.execPath,
      MAIN,
      ...values,
    };
    const whole = `exec </dev/null; cd ~/fleet; rollcall() { "$NODE" "$MAIN" "$@"; }\n${script}`;
    const { code, stdout, stderr } = await runProcess("bash", ["-ec", whole], { env, timeoutMs: 3_600_000 });
    if (code !== 0) throw new Error(`exit ${code}\n${stdout}${stderr}`.replaceAll(token, "***"));
    return stdout.trim();
  }

  /** Returns what a repository has that a new one lacks. */
  async listContent(): Promise<string[]> {
    const refs = await this.shell('git ls-remote -- "$URL"');
    const { data: issues } = await this.api.issues.listForRepo({ ...this.repository, state: "all" });
    return [...(refs.match(/refs\/.*/g) ?? []), ...issues.map(({ number }) => `#${number}`)];
  }

  /** Repeats a question until it has an answer. GitHub's own faults count as none. */
  async until<Value>(what: string, ask: () => Promise<Value | undefined>): Promise<Value> {
    const end = Date.now() + PATIENCE_MINUTES * 60_000;
    while (Date.now() < end) {
      const value = await ask().catch((error) => (error.status >= 500 ? undefined : Promise.reject(error)));
      if (value !== undefined) return value;
      await setTimeout(this.target.pollMs);
    }
    throw new Error(`waited ${PATIENCE_MINUTES} minutes for ${what}`);
  }

  /** Waits for a workflow's run of a commit, which must succeed. Returns the address of its page. */
  async awaitRun(file: string, branch: string, commit: string): Promise<string> {
    const find = async (filter: object) => {
      const { data } = await this.api.actions.listWorkflowRunsForRepo({
        ...this.repository,
        head_sha: commit,
        ...filter,
      });
      return data.workflow_runs.find(({ path, status }) => path.endsWith(`/${file}`) && status === "completed");
    };

    const { conclusion, html_url } = await this.until(`a run of ${file}`, () => find({}));
    this.filteredLists.push((await find({ branch })) !== undefined);
    if (conclusion !== "success") throw new Error(`${file} ended with ${conclusion}: ${html_url}`);
    return html_url;
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
