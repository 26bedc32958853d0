import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { mergeQueries, NO_QUERIES } from "../../model/node/node-query.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { quote } from "../../shell/text.ts";
import { assumeFile } from "../../simulation/assumptions.ts";
import type { TemplatingCapability } from "../capabilities/templating.ts";
import type { CompareContext, DeclaredResource, ResourceFinding, ResourceProblem } from "../contract.ts";
import { inlineSecretProblems, requiredWhenPresent } from "../key-problems.ts";
import { resourceType } from "../known-types.ts";
import { brokenFinding } from "../not-in-force.ts";
import { generatedFileWrite } from "../path-write.ts";
import { pathExistsOnNode } from "../paths/path-comparison.ts";
import { resourceError } from "../paths/path-problems.ts";
import type { RegularFile } from "../paths/regular-file.ts";
import {
  compareRegularFile,
  generatedFile,
  observePath,
  pathQueries,
  putRegularFile,
  REGULAR_FILE_REASONS,
  seedRegularFile,
} from "../paths/regular-file.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import type { CronSpec } from "./cron-spec.ts";
import { cronSchema } from "./cron-spec.ts";
import { scheduleWarnings } from "./schedule.ts";

const DAEMONS = ["/usr/sbin/cron", "/usr/sbin/crond", "/lib/systemd/system/cron.target"] as const;

/** The maximum size of a cron command in bytes. cron truncates or ignores a longer command. */
const COMMAND_BYTES = 990;

/**
 * Escapes a command for a crontab. Debian's cron collapses double backslashes and cronie does not, so such a command is
 * written with octal escapes.
 */
function cronCommand(run: string): string {
  const shell = run.replace(/\\[\\%]/g, (pair) => (pair === "\\%" ? "%" : pair));
  if (!shell.includes("\\\\")) return shell.replaceAll("%", "\\%");
  const octal = shell.replace(/[\\%']/g, (sign) => `\\${sign.charCodeAt(0).toString(8).padStart(3, "0")}`);
  return `eval "$(printf '${octal}')"`;
}

function problems(spec: CronSpec): readonly ResourceProblem[] {
  const size = new TextEncoder().encode(cronCommand(spec.run ?? "")).length;
  const message = `the escaped command has ${size} bytes, and cron's limit is ${COMMAND_BYTES}`;
  return [
    ...requiredWhenPresent(spec, "schedule", "run"),
    ...scheduleWarnings(spec.schedule ?? ""),
    ...(size > COMMAND_BYTES
      ? [resourceError("invalid-value", "run", message, "put it in a script, and run that")]
      : []),
    ...Object.entries(spec.env ?? {}).flatMap(([name, value]) => [
      ...unexpandedVariable(name, value),
      ...overlongVariable(name, value),
    ]),
    ...inlineSecretProblems("env", spec.env ?? {}).map((problem) => ({
      ...problem,
      hint: "every user can read a cron job: keep the secret in a file that the job reads, and rotate it",
    })),
  ];
}

function unexpandedVariable(name: string, value: string): readonly ResourceProblem[] {
  const [reference] = /\$(\{[A-Za-z_]\w*\}|[A-Za-z_]\w*)/.exec(value) ?? [];
  if (reference === undefined) return [];
  const message = `cron does not expand ${reference}, so the job gets it literally`;
  const hint = `write the whole value, or set it in run: export ${name}=…; COMMAND`;
  return [{ code: "invalid-value", ...ERROR_IF_NEW, key: `env.${name}`, message, hint }];
}

/** Reports a variable that is too long, for which Debian's cron ignores the whole file. */
function overlongVariable(name: string, value: string): readonly ResourceProblem[] {
  const size = new TextEncoder().encode(`${name}="${value}"`).length;
  if (size <= COMMAND_BYTES) return [];
  const message = `${name} has ${size} bytes, and cron ignores a job with a line of more than ${COMMAND_BYTES}`;
  const hint = `set ${name} in a script, and run that`;
  return [{ code: "invalid-value", ...ERROR_IF_NEW, key: `env.${name}`, message, hint }];
}

/** Reports `\%` in a value that a template inserted into `run`, where it means `%` as in a crontab. */
const misreadInsertion: TemplatingCapability["misreadInsertion"] = (written, rendered) => {
  const escapes = (run: unknown): number =>
    (String(run).match(/\\[\\%]/g) ?? []).filter((pair) => pair === "\\%").length;
  // A variable may hold a whole line of a crontab, in which the escape is meant.
  if (!/\bquote\b/.test(String(written.run)) || escapes(rendered.run) <= escapes(written.run)) return null;
  return {
    key: "run",
    message: "a quoted value contains \\%, which loses its backslash in a cron job",
    hint: "Pass the value in env, and use that variable in run.",
  };
};

function fileOf({ name, schedule, run = "", user, env = {}, state }: CronSpec): RegularFile {
  const variables = Object.entries(env)
    .map(([key, value]) => `${key}="${value}"\n`)
    .sort();
  const text = `${variables.join("")}${schedule} ${user} ${cronCommand(run)}\n`;
  return generatedFile(`/etc/cron.d/rollcall-${name}`, state === "absent" ? null : text);
}

/** Fails if the job's user does not exist, because cron would silently ignore the job. */
const requireUser = defineOperation<{ readonly user: string }>("require-user", {
  shell: ({ user }) => `id -u -- ${quote(user)} || rc_fail no-such-owner ${quote(`there is no user ${user}`)}`,
  simulate: () => null,
  inverse: () => [],
  flush: "itself",
});

/** The answer is empty unless systemd knows a daemon's unit, and none is running. */
const STOPPED_DAEMON: ProbeQuery = {
  key: "-",
  probe: {
    name: "stopped-cron",
    script: `systemctl show -p LoadState,ActiveState cron.service crond.service cron.target 2>/dev/null |
awk '/^LoadState=/ && !/=not-found/ { is_known = 1 } /^ActiveState=(activ|reload)/ { is_running = 1 } END { exit !is_known || is_running }' &&
rc_answer - stopped || true`,
  },
};

function stoppedDaemonFinding({ name, state }: CronSpec, facts: NodeFacts): ResourceFinding | null {
  if (state === "absent" || probeAnswerLines(STOPPED_DAEMON, facts).length === 0) return null;
  const cure = "declare cron.service or crond.service as started and enabled";
  return brokenFinding("cron-stopped", `the job ${name} does not run, because cron is stopped; ${cure}`);
}

function compareJob(spec: CronSpec, facts: NodeFacts, context: CompareContext): ResourceFinding | null {
  const finding = compareRegularFile(fileOf(spec), facts, context) ?? stoppedDaemonFinding(spec, facts);
  if (spec.state === "absent" || DAEMONS.some((path) => pathExistsOnNode(path, facts))) return finding;
  if (!mayBringDaemon(context)) return unsatisfiableFinding("no-cron");

  // The node is read again before the job's turn, so that the role stops there if no daemon has come.
  return finding && { ...finding, params: { ...finding.params, awaits_files: true } };
}

function mayBringDaemon({ changing, changingIds, siblings }: CompareContext): boolean {
  const mayCreate = ({ spec }: DeclaredResource): boolean =>
    changingIds.has(spec.id) && resourceType(spec.type).sideEffects?.mayCreateAnything === true;
  const isBringing = (asset: string): boolean =>
    asset.startsWith("package:") || DAEMONS.some((path) => asset === `path:${path}` || asset === `created:${path}`);
  return siblings.some(mayCreate) || [...changing].some(isBringing);
}

export const cron: ResourceType<CronSpec> = {
  type: "cron",
  summary: "A cron job, in its own file in /etc/cron.d.",
  query: "lstat and sha256sum of the files; lstat and state of the cron daemon",
  docs: {
    requiredUnlessAbsent: ["schedule", "run"],
    example:
      '- type: cron\n  name: backup\n  schedule: "30 2 * * *"\n  user: postgres\n  run: pg_dumpall >/var/backups/db/$(date +%F).sql',
    verbs: [
      {
        verb: "write",
        does: "writes the job's file; to keep the daemon running, declare its `systemd_unit`",
        params: {},
      },
      { verb: "remove", does: "removes the job's file", params: {} },
    ],
    reasons: [
      {
        codes: ["no-cron"],
        severity: "error",
        means: "no cron daemon is installed; declare the package cron or cronie above",
      },
      {
        codes: ["cron-stopped"],
        severity: "warn",
        means: "the cron daemon is not running, so the job does not run; audits fail",
      },
      {
        codes: ["not-in-force"],
        severity: "drift",
        means: "the job's user cannot start its first program in cron's environment, or write to its output file",
      },
      ...REGULAR_FILE_REASONS,
    ],
  },
  schema: cronSchema,
  state: ({ state }) => state,
  shownKeys: ["schedule"],
  problems: ({ spec }) => problems(spec),
  templating: { misreadInsertion },
  needs: ({ user }) => ({ accounts: [user] }),
  assets: (spec) => [`path:${fileOf(spec).path}`],
  stands: ({ spec }, facts) => pathExistsOnNode(fileOf(spec).path, facts),
  leftover: { runsOn: () => ["unit:cron.service", "unit:crond.service", "package:cron", "package:cronie"] },
  removal: ({ name, state }) => (state === "absent" ? null : { name, state: "absent" }),
  writes: ({ spec }) => [generatedFileWrite(fileOf(spec))],
  queries: (spec) =>
    mergeQueries([
      pathQueries(fileOf(spec).path, { hash: true }),
      ...DAEMONS.map((path) => pathQueries(path)),
      { ...NO_QUERIES, probes: [STOPPED_DAEMON] },
    ]),
  observe: ({ spec }, facts) => observePath(fileOf(spec).path, facts),
  compare: ({ spec }, facts, context) => compareJob(spec, facts, context),
  actions: ({ spec }, { verb }) =>
    singleAction(verb, [
      ...(verb === "remove" ? [] : [requireUser({ user: spec.user })]),
      putRegularFile(fileOf(spec)),
    ]),
  describe: ({ schedule = "" }) => schedule,
  accounts: { user: ({ user }) => user },
  sideEffects: { mayInstall: ({ run }) => run !== undefined },
  diff: { path: (spec) => fileOf(spec).path, content: ({ spec }) => fileOf(spec).content },
  scripts: {
    runs: ({ run, user, state }) =>
      run === undefined || state === "absent" ? [] : [{ step: "apply", text: run, as: user }],
  },
  simulation: {
    seed: (node, spec, isLeaving) => {
      assumeFile(node, DAEMONS[0], "");
      seedRegularFile(node, fileOf(spec).path, isLeaving);
    },
  },
};
