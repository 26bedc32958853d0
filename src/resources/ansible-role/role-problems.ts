import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { baseName } from "../../kit/paths.ts";
import type { DeclaredResource, ResourceProblem } from "../contract.ts";
import { resourceError } from "../paths/path-problems.ts";
import { analyzeRole, type Consents, describeTask, expressionsInValue, lookupsIn } from "./analyze-role.ts";
import type { AnsibleRoleSpec } from "./ansible-role-spec.ts";
import { lostPasswordFiles } from "./lost-passwords.ts";
import { isOversized, readSettings } from "./pack-role.ts";
import { variablesIn } from "./registered-results.ts";
import { reviewTasks, type TaskFinding, type TaskReview } from "./review-tasks.ts";
import { mapOrEmpty } from "./role-tasks.ts";
import { VERIFY_PLACEHOLDER } from "./task-entries.ts";

export function roleProblems({
  spec,
  content,
  files = [],
}: DeclaredResource<AnsibleRoleSpec>): readonly ResourceProblem[] {
  if (content === null || files.length === 0) return [];
  if (isOversized(files))
    return [
      resourceError(
        "limit-exceeded",
        "source",
        "the Ansible role has more than 64 MiB",
        "ship large files with a file or download resource",
      ),
    ];

  const review = reviewTasks(files, spec);
  const analysis = analyzeRole(review.copy);
  const settings = readSettings(content);
  const expressions = expressionsInValue([settings.vars, settings.params, settings.hosts]).join("\n");
  const consents = {
    ...analysis.consents,
    lookups: [...new Set([...analysis.consents.lookups, ...lookupsIn(expressions)])],
  };

  const variables = { ...mapOrEmpty(settings.vars), ...mapOrEmpty(settings.params) };
  const lost = lostPasswordFiles(review.copy, `${analysis.expressions}\n${expressions}`, variables);
  return [
    ...(files.some(
      ({ name }) => name.startsWith(`${spec.name}/tasks/main`) || name.startsWith(`${spec.name}/meta/main`),
    )
      ? []
      : [
          resourceError(
            "source-missing",
            "source",
            `${spec.source} has no tasks/main.yml`,
            "name the directory of an Ansible role",
          ),
        ]),
    ...taskProblems(review),
    ...placeholderProblems(spec),
    ...skippedResultProblems(review, expressions),
    ...dependencyProblems(spec, analysis.roles),
    ...lost.map(lostPasswordProblem),
    ...consentProblems(spec, consents, lost.length > 0),
    ...inventoryProblems(`${analysis.expressions}\n${expressions}`, settings),
    ...reservedParameters(settings),
  ];
}

function taskProblems({ refusedEntries, doubtfulEntries, obstacles, stops }: TaskReview): readonly ResourceProblem[] {
  return [
    ...refusedEntries.map(({ entry, message, hint }) => resourceError("ansible-entry", entry.key, message, hint)),
    ...doubtfulEntries.map(
      ({ entry, message, hint }): ResourceProblem => ({
        code: "ansible-entry",
        severity: "warning",
        key: entry.key,
        message,
        hint,
      }),
    ),
    ...obstacles.map((obstacle) =>
      resourceError("ansible-unsupported", "source", obstacle.reason, adviceFor(obstacle)),
    ),
    ...stops.map((stop): ResourceProblem => {
      const hint = `keep the condition false on every node, or ${adviceFor(stop)}`;
      return { code: "ansible-stop", severity: "warning", key: "source", message: stop.reason, hint };
    }),
  ];
}

function placeholderProblems({ verify = {} }: AnsibleRoleSpec): readonly ResourceProblem[] {
  return Object.keys(verify)
    .filter((entry) => verify[entry] === VERIFY_PLACEHOLDER)
    .map((entry) =>
      resourceError(
        "ansible-entry",
        "verify",
        `the entry ${JSON.stringify(entry)} of verify still has the placeholder ${VERIFY_PLACEHOLDER}`,
        "write a command that succeeds only if the task has had its effect, or remove the entry",
      ),
    );
}

function adviceFor({ entry, whyNoEntry }: TaskFinding): string {
  if (entry === null) {
    const why = whyNoEntry ?? "the role runs on each node alone and without a vault password";
    return `replace that part with resources or secrets: ${why}`;
  }
  const condition = entry.key === "skip" ? "if the role works without it" : "if it may run on the node instead";
  return `add ${JSON.stringify(entry.task)} to ${entry.key}, ${condition}`;
}

/** The review sees only the role's files, but a value in the manifest can be Jinja for Ansible too. */
function skippedResultProblems({ skipped }: TaskReview, expressions: string): readonly ResourceProblem[] {
  const read = variablesIn([expressions]);
  return skipped
    .filter(({ keywords }) => typeof keywords.register === "string" && read.has(keywords.register))
    .map((task) =>
      resourceError(
        "ansible-entry",
        "skip",
        `the task ${describeTask(task)} cannot be skipped, because a variable of the resource reads its result ${task.keywords.register}`,
        "change that variable, or remove the entry",
      ),
    );
}

function dependencyProblems(
  { source, dependencies = [] }: AnsibleRoleSpec,
  used: readonly string[],
): readonly ResourceProblem[] {
  const shipped = [source, ...dependencies].map(baseName);
  const repeated = shipped.find((name, index) => shipped.indexOf(name) !== index);
  if (repeated !== undefined)
    return [resourceError("invalid-value", "dependencies", `two roles are named ${repeated}`, "list each role once")];

  return used
    .filter((name) => !shipped.includes(name))
    .map((name) =>
      resourceError(
        "source-missing",
        "source",
        `the Ansible role uses the role ${name}, which is not shipped`,
        "copy it beside the role, and list its directory under dependencies",
      ),
    );
}

const WHAT_RUNS: Readonly<Record<keyof Consents, (name: string) => string>> = {
  tasks: (name) => `the task ${JSON.stringify(name)} has check_mode: false`,
  lookups: (name) => (name === "*" ? "the role computes the name of a lookup" : `the role uses the lookup ${name}`),
  plugins: (name) => `${name} is a module or plugin`,
};

const USE_A_SECRET = "pass a secret in vars instead, or give the lookup an absolute path on the node";

function lostPasswordProblem(path: string): ResourceProblem {
  const message = `the password lookup stores its value at ${path}, inside a directory that is deleted after each run, so every run sets a new password`;
  const hint = `for ${path}, ${USE_A_SECRET}`;
  return { code: "ansible-lost-password", ...ERROR_IF_NEW, key: "source", message, hint };
}

function consentProblems(
  { allow = {} }: AnsibleRoleSpec,
  needed: Consents,
  losesPassword: boolean,
): readonly ResourceProblem[] {
  return (["tasks", "lookups", "plugins"] as const).flatMap((kind) =>
    needed[kind]
      .filter((name) => !allow[kind]?.includes(name))
      .map((name) =>
        resourceError(
          "ansible-consent",
          "source",
          `${WHAT_RUNS[kind](name)}, so every check and audit would really run it`,
          losesPassword && name === "password"
            ? USE_A_SECRET
            : `read it, and if it may run then, add ${JSON.stringify(name)} to allow.${kind}`,
        ),
      ),
  );
}

/** Returns which parts of Ansible's inventory some Jinja reads. */
export function inventoryReads(expressions: string): { readonly groups: boolean; readonly hostvars: boolean } {
  const code = expressions.replace(/"[^"\n]*"|'[^'\n]*'/g, '""');
  return {
    groups: /(?<![\w.])(groups|group_names)\b(?!\s*=[^=])/.test(code) || /\binventory_hostnames["']/.test(expressions),
    hostvars: /(?<![\w.])hostvars\b(?!\[inventory_hostname\])/.test(code),
  };
}

function inventoryProblems(
  expressions: string,
  { hosts, vars }: Readonly<Record<string, unknown>>,
): readonly ResourceProblem[] {
  const reads = inventoryReads(expressions);
  if (hosts !== undefined || !(reads.hostvars || (reads.groups && mapOrEmpty(vars).groups === undefined))) return [];
  const message = `the Ansible role reads ${reads.hostvars ? "hostvars" : "groups"}, but gets no inventory`;
  return [resourceError("missing-key", "source", message, `add hosts: "{{ nodes('all') }}"`)];
}

/** Ansible reads these keys of a role's entry as keywords, which would bypass the validation of the role's tasks. */
const ROLE_KEYWORDS =
  /^(role|name|when|tags|vars|become\w*|check_mode|connection|delegate_\w+|run_once|environment|ignore_\w+|no_log|port|remote_user|timeout|throttle|diff|debugger|collections|module_defaults|any_errors_fatal)$/;

export function isRoleKeyword(name: string): boolean {
  return ROLE_KEYWORDS.test(name);
}

function reservedParameters({ params }: Readonly<Record<string, unknown>>): readonly ResourceProblem[] {
  return Object.keys(mapOrEmpty(params))
    .filter((name) => isRoleKeyword(name))
    .map((name) =>
      resourceError(
        "invalid-key",
        `params.${name}`,
        `Ansible reads ${name} as a keyword, not as a parameter`,
        "move it to vars",
      ),
    );
}
