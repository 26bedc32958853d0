import { WORKFLOW_EVENTS } from "../../../../../support/workflows/events.ts";
import type { Job, Workflow } from "../../../../../support/workflows/workflow-file.ts";
import { type Exposure, exposures } from "./security-walk.ts";

/** The only write permissions that each job may have, for any event. */
const WRITES: Readonly<Record<string, readonly string[]>> = {
  rollcall: ["checks: write", "pull-requests: write"],
  reconcile: ["checks: write", "contents: write", "issues: write", "pull-requests: write"],
  shard: [],
  collect: ["actions: write", "checks: write", "contents: write", "issues: write", "pull-requests: write"],
  audit: ["contents: write", "issues: write"],
  pages: ["id-token: write", "pages: write"],
  command: ["actions: write", "checks: write", "contents: write", "issues: write", "pull-requests: write"],
  live: ["issues: write", "pull-requests: write"],
  fork: ["checks: write", "pull-requests: write"],
  overlapping: ["checks: write", "pull-requests: write"],
};

/** The secrets of each job, all in environments that only the default branch can use. */
const SECRETS: Readonly<Record<string, readonly string[]>> = {
  reconcile: ["ROLLCALL_PUSH_KEY", "ROLLCALL_SIGNING_KEY", "ROLLCALL_SSH_KEY"],
  shard: ["ROLLCALL_SSH_KEY"],
  collect: ["ROLLCALL_PUSH_KEY", "ROLLCALL_SIGNING_KEY"],
  audit: ["ROLLCALL_PUSH_KEY", "ROLLCALL_SIGNING_KEY", "ROLLCALL_SSH_KEY"],
  live: ["ROLLCALL_SSH_KEY"],
  command: ["ROLLCALL_PARCEL_KEY", "ROLLCALL_PUSH_KEY", "ROLLCALL_SIGNING_KEY"],
};

/** The jobs that connect to nodes. With an SSH signer, they get an OIDC token instead of a stored key. */
const REACHING = ["reconcile", "shard", "audit", "live"];

/** The jobs that get the secrets which roles reference. They run only on merged code. */
const ACTING = ["reconcile", "shard", "audit"];

/**
 * The environment with the SSH key may require reviewers. Jobs that only write observed state cannot wait for them, so
 * they use another.
 */
function environmentOf(job: string): string | undefined {
  if (job === "pages") return "github-pages";
  return REACHING.includes(job) ? "rollcall" : SECRETS[job] === undefined ? undefined : "rollcall-record";
}

/**
 * Lists a workflow's security problems over all events that can start it. No code from a pull request may run with keys
 * before it is merged. `roles` names the secrets that roles reference.
 */
export function securityProblems(workflow: Workflow, roles: readonly string[] = [], isSigned = false): string[] {
  const secretsOf = (job: string): readonly string[] => {
    const own = (SECRETS[job] ?? []).filter((name) => !isSigned || name !== "ROLLCALL_SSH_KEY");
    return ACTING.includes(job) ? [...own, ...roles].sort() : own;
  };
  const found = WORKFLOW_EVENTS.flatMap((event) => exposures(workflow, event));
  const jobs = Object.entries(workflow.jobs);
  const writesOf = (job: string): readonly string[] => [
    ...(WRITES[job] ?? []),
    ...(isSigned && REACHING.includes(job) ? ["id-token: write"] : []),
  ];
  return [
    ...("pull_request_target" in workflow.on ? ["pull_request_target gives keys to what a stranger starts"] : []),
    ...(JSON.stringify(workflow.permissions) === "{}" ? [] : ["the workflow itself gives permissions"]),
    ...jobs.flatMap(([id, job]) => jobProblems(id, job, secretsOf(id))),
    ...found.flatMap((one) => exposureProblems(one, secretsOf(one.job), writesOf(one.job))),
  ];
}

function exposureProblems(
  { job, event, secrets, writes, runs, injections, trusted }: Exposure,
  given: readonly string[],
  permitted: readonly string[],
): string[] {
  const own = secrets.filter((name) => name !== "GITHUB_TOKEN");
  const theirs = runs.includes("pull-request");
  const allowed = trusted ? permitted : [];
  return [
    ...(theirs && own.length > 0 ? ["a pull request's words run with secrets"] : []),
    ...own.filter((name) => !given.includes(name)).map((name) => `it sees ${name}`),
    ...(theirs && writes.some((one) => one !== "pull-requests: write" && one !== "checks: write")
      ? [`a pull request's words may ${writes}`]
      : []),
    ...(writes.some((one) => !allowed.includes(one)) ? [`it may ${writes.join(", ")}`] : []),
    ...runs.filter((code) => code === "unknown" || code === "unpinned-action").map((code) => `it runs ${code}`),
    ...injections.map((text) => `${text} is put into a script`),
  ].map((problem) => `${job} on ${event}: ${problem}`);
}

function jobProblems(id: string, job: Job, given: readonly string[]): string[] {
  const named = [...new Set(JSON.stringify(job).match(/(?<=secrets\.)\w+/g))].sort();
  const environment = typeof job.environment === "object" ? job.environment.name : job.environment;
  return [
    ...(job.permissions === undefined ? ["it does not say its permissions"] : []),
    ...(named.join() === given.join() ? [] : [`its secrets are ${named.join(", ") || "missing"}`]),
    ...(environmentOf(id) === environment ? [] : ["key and environment do not go together"]),
    ...localActions(job),
  ].map((problem) => `${id}: ${problem}`);
}

/** A local action comes from the last checkout of its directory, which must be of the default branch. */
function localActions({ steps }: Job): string[] {
  const refs = new Map<string, string>();
  return steps.flatMap(({ uses = "", with: inputs }) => {
    if (uses.startsWith("actions/checkout@")) refs.set(String(inputs?.path ?? "."), String(inputs?.ref ?? ""));
    if (!uses.startsWith("./")) return [];
    const directory = [...refs.keys()]
      .filter((path) => path === "." || uses.startsWith(`./${path}/`))
      .sort((a, b) => b.length - a.length)[0];
    const ref = directory === undefined ? undefined : refs.get(directory);
    return ref === `\${{ github.event.repository.default_branch }}` ? [] : [`${uses} is not the default branch's`];
  });
}
