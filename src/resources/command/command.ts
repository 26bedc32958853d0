import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { CheckQuery, UnitName } from "../../model/node/node-query.ts";
import { NO_QUERIES, unitKey } from "../../model/node/node-query.ts";
import { COMMANDS, type Code, codePart } from "../../model/node/release-record.ts";
import { secretPlaceholder } from "../../model/secret/secret-placeholder.ts";
import { isUnfinishedResult } from "../../shell/unfinished-result.ts";
import { replayPath } from "../../simulation/from-report.ts";
import { checkMessage } from "../check-message.ts";
import type {
  CompareContext,
  DeclaredResource,
  ResourceFinding,
  ResourceProblem,
  ReviewableScript,
} from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { isHealthCheck } from "../health-check.ts";
import { inlineSecretProblems } from "../key-problems.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { pathExistsOnNode } from "../paths/path-comparison.ts";
import { resourceError } from "../paths/path-problems.ts";
import type { ResourceType } from "../resource-type.ts";
import { scriptWrites } from "../script-writes.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { COMMAND_DOCS } from "./command-docs.ts";
import { missingSecrets, secretRefs } from "./command-env.ts";
import { buildCommandScript, changingStep, commandStep, executeCommandOperation } from "./command-script.ts";
import type { CommandSpec } from "./command-spec.ts";
import { commandSchema } from "./command-spec.ts";
import { hasNewSecrets, recordUsedSecrets, usedSecretsQuery } from "./used-secrets.ts";

const COMMAND_NOT_FOUND = 127;

export const command: ResourceType<CommandSpec> = {
  type: "command",
  alwaysHashed: ["idempotent"],
  templating: {
    // The default id is the start of the text, which the instances of a loop often share.
    loopId: ({ creates, run, user, cwd }, entryId) =>
      creates === undefined
        ? `${entryId.replace(/^command:.*/, "command")}-${sha256Hex(JSON.stringify([run, user, cwd])).slice(0, 8)}`
        : null,
  },
  summary: "A shell command, with the path that it creates, a check of its result, or the changes that trigger it.",
  query: "lstat of creates; the exit status of unless",
  docs: COMMAND_DOCS,
  schema: commandSchema,
  problems: ({ spec }, siblings) => [
    ...conditionProblems(spec),
    ...(spec.creates?.includes("*") ? [CREATES_PATTERN] : []),
    ...(spec.explain && spec.unless === undefined ? [NOTHING_TO_EXPLAIN] : []),
    ...triggerProblems(spec, siblings),
    ...inlineSecretProblems("env", spec.env ?? {}),
  ],
  // Only `unless` still needs the directory and the account after the command has run.
  needs: ({ unless, cwd, user }) => (unless === undefined ? {} : { paths: [cwd], accounts: [user] }),
  assets: ({ creates }) => (creates === undefined ? [] : [`created:${creates}`]),
  stands: (resource, facts) => hasRun(resource, facts) === true,
  removal: () => "stays",
  writes: ({ spec }) => scriptWrites([spec.run, spec.undo ?? "", spec.cwd ?? "", spec.creates ?? ""].join("\n")),
  queries: (spec, secrets) => {
    const resource = { role: "", spec, content: null, ...(secrets === undefined ? {} : { secrets }) };
    const check = missingSecrets(resource).length === 0 ? checkOf(resource) : null;
    return {
      ...NO_QUERIES,
      paths: spec.creates === undefined ? [] : [{ path: spec.creates, hash: false, entries: false }],
      checks: check === null ? [] : [check],
      probes: secretChecks(resource).map(usedSecretsQuery),
    };
  },
  observe: (resource, facts) => ({ has_run: hasRun(resource, facts) }),
  compare,
  actions: (resource, finding) => singleAction(finding.verb, operations(resource, finding)),
  describe: (_spec, { params }) =>
    params.unverified === true ? "unverified: neither unless nor a health check proves its result" : "",
  sideEffects: { mayCreateAnything: true, mayInstall: () => true },
  disruption: { mayRestart: ({ may_restart = [] }) => may_restart },
  triggers: {
    causedBy: (resource, other) =>
      other.role === resource.role && resource.spec.run_on?.includes(other.spec.id)
        ? { unit: triggerName(resource), how: "restart" }
        : null,
    keys: ["run_on"],
  },
  accounts: { user: ({ user }) => user },
  rollback: {
    whyIrreversible: ({ undo }, _earlier, isChanged) => (isChanged && undo === undefined ? "has no undo" : null),
    codeOf: codeOfCommand,
  },
  binding: {
    bind: (resource, { secrets }) => (resource.spec.env === undefined ? resource : { ...resource, secrets }),
    secretRefs,
  },
  scripts: {
    runs,
    auditChecks: ({ unless, env }) =>
      unless === undefined ? {} : { unless: buildCommandScript(unless, { env }, () => "hidden") },
  },
  simulation: {
    replay: (node, { creates }) => {
      if (typeof creates === "string") replayPath(node, { path: creates }, null);
    },
  },
};

function codeOfCommand({ id, run, creates, unless, cwd, env, undo }: CommandSpec): Code | null {
  if (undo !== undefined) return null;
  return { data: COMMANDS, parts: [codePart("step", id, stableJson({ run, creates, unless, cwd, env }))] };
}

function runs(spec: CommandSpec): readonly ReviewableScript[] {
  const steps = [
    ["apply", spec.run],
    ["verify", spec.unless],
    ["rollback", spec.undo],
  ] as const;
  return steps.flatMap(([step, lines]) =>
    lines === undefined
      ? []
      : { step, text: buildCommandScript(lines, spec, secretPlaceholder), as: spec.user ?? "root" },
  );
}

/** Returns the query for `unless`. Its key hashes all inputs, so that a plan expects a changed check to fail. */
function checkOf(resource: DeclaredResource<CommandSpec>): CheckQuery | null {
  const { unless, explain, user, cwd, env } = resource.spec;
  if (unless === undefined) return null;
  const key = `unless:${sha256Hex(stableJson({ unless, explain, user, cwd, env }))}`;
  return { key, step: commandStep(unless, resource), ...(explain && { isMessage: true }) };
}

function reasonsToRun(resource: DeclaredResource<CommandSpec>, facts: NodeFacts): readonly [string, ...string[]] {
  const check = checkOf(resource);
  if (check === null) return ["has-not-run"];
  const result = facts.checks.get(check.key);
  if (!check.isMessage || result?.kind !== "ran" || result.output === "") return ["unless-fails"];
  // A check that the role has yet to install has nothing to explain.
  return [0, COMMAND_NOT_FOUND].includes(result.exit) ? ["unless-fails"] : ["not-in-force", checkMessage(result)];
}

/** Returns the command's `unless` check if the command uses secrets, and otherwise an empty list. */
function secretChecks(resource: DeclaredResource<CommandSpec>): readonly CheckQuery[] {
  const check = secretRefs(resource.spec).length === 0 ? null : checkOf(resource);
  return check === null ? [] : [check];
}

/**
 * Returns the pseudo unit name under which a command's pending trigger is stored on the node, like a pending restart.
 */
function triggerName({ role, spec }: DeclaredResource): UnitName {
  return { name: `command-${sha256Hex(`${role} ${spec.id}`).slice(0, 16)}`, user: null };
}

/**
 * Returns whether a command has run, or null if the node cannot show it. A skipped check, as in a pull request's live
 * plan, counts as failed.
 */
function hasRun(resource: DeclaredResource<CommandSpec>, facts: NodeFacts): boolean | null {
  const { creates } = resource.spec;
  if (creates !== undefined && isUnfinishedResult(creates, facts)) return false;
  const path = creates === undefined ? undefined : facts.paths.get(creates);
  const check = checkOf(resource);
  if (check === null) return path === undefined ? null : path.found !== null;
  const result = facts.checks.get(check.key);
  return result?.kind === "ran" && result.exit === 0 && path?.found !== null;
}

function compare(
  resource: DeclaredResource<CommandSpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { run, creates, run_on, idempotent } = resource.spec;
  const secrets = missingSecrets(resource);
  if (secrets.length > 0) return { verb: "noop", severity: "warn", reasons: ["secret-absent"], params: { secrets } };

  const done = hasRun(resource, facts);
  const due = triggered(resource, done, facts, context);
  if (due !== null) return due;
  if (!idempotent) return notIdempotent(resource.spec, done ?? run_on !== undefined);
  if (done === null) return creates === undefined ? null : unsatisfiableFinding("not-observed");
  if (done) return null;

  const isRotation = secretChecks(resource).some((check) => hasNewSecrets(check, facts));
  return driftFinding("run", reasonsToRun(resource, facts), {
    run,
    creates,
    new_secret: isRotation || undefined,
  });
}

function triggered(
  resource: DeclaredResource<CommandSpec>,
  done: boolean | null,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { run, unless, run_on } = resource.spec;
  if (run_on === undefined) return null;

  const pending = facts.pending.get(unitKey(triggerName(resource)))?.because ?? [];
  const because = [...new Set([...pending, ...run_on.filter((id) => context.changingIds.has(id))])];
  if (because.length === 0) return null;

  const isVerified = unless !== undefined || context.siblings.some(({ spec }) => isHealthCheck(spec));
  const inputs = context.siblings
    .filter(({ spec }) => because.includes(spec.id))
    .flatMap((resource) => declaredPath(resource) ?? []);
  const repeats = done ?? inputs.every((path) => pathExistsOnNode(path, facts));
  return driftFinding("run", ["run-due"], { run, because, repeats, unverified: isVerified ? undefined : true });
}

/**
 * Returns the warning for a non-idempotent command. Every report includes it, because the node's state cannot verify
 * the command.
 */
function notIdempotent({ run, creates, reason }: CommandSpec, isDone: boolean): ResourceFinding {
  const params = isDone ? { reason } : { run, creates, reason };
  return { ...driftFinding(isDone ? "noop" : "run", ["not-idempotent"], params), severity: "warn" };
}

function operations(
  resource: DeclaredResource<CommandSpec>,
  { reasons, params }: ResourceFinding,
): readonly NodeOperation[] {
  const { run, creates = null, unless, run_on, undo, user, cwd, env } = resource.spec;
  if ((unless ?? run_on ?? undo ?? user ?? cwd ?? env) === undefined) return [{ do: "run-command", run, creates }];

  const unit = triggerName(resource);
  const isTriggered = reasons.includes("run-due");
  const execution = executeCommandOperation({
    key: unit.name,
    run: changingStep(run, resource),
    creates,
    unless: checkOf(resource),
    isTriggered,
    undo: undo === undefined ? null : changingStep(undo, resource),
    // Repeating a command can undo it only once its files are restored.
    undoesAfterFiles: params.repeats === true || (isTriggered && undo?.trim() === run.trim()),
  });
  const done = [execution, ...secretChecks(resource).map(recordUsedSecrets)];
  return isTriggered ? [...done, { do: "clear-pending", unit }] : done;
}

function conditionProblems({ idempotent, creates, unless, run_on, reason }: CommandSpec): readonly ResourceProblem[] {
  if (!idempotent) return reason === undefined ? [REASON_MISSING] : [];
  return [
    ...((creates ?? unless ?? run_on) === undefined ? [CREATES_MISSING] : []),
    ...(reason === undefined ? [] : [REASON_UNUSED]),
  ];
}

function triggerProblems(
  { id, run_on = [] }: CommandSpec,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  const ids = siblings.map(({ spec }) => spec.id);
  const above = ids.slice(0, ids.lastIndexOf(id));
  return run_on.flatMap((wanted, index) => {
    if (above.includes(wanted)) return [];
    const meant = above.find((known) => known.endsWith(`:${wanted}`));
    const hint = meant === undefined ? "name the id of a resource above in this role" : `did you mean ${meant}?`;
    return resourceError(
      "unknown-resource",
      `run_on.${index}`,
      `no resource above this command has the id ${wanted}`,
      hint,
    );
  });
}

const CREATES_MISSING = resourceError(
  "creates-missing",
  "run",
  "rollcall cannot tell whether this command has run",
  "add creates: /path, unless: with a check, run_on: with what triggers it, or idempotent: false with a reason",
);
const CREATES_PATTERN: ResourceProblem = {
  code: "invalid-value",
  ...ERROR_IF_NEW,
  key: "creates",
  message: "creates is a literal path, so * is not a wildcard",
  hint: "for a pattern, write unless: ls -d PATTERN",
};

const NOTHING_TO_EXPLAIN = resourceError(
  "invalid-value",
  "explain",
  "explain shows the output of unless, which this command lacks",
  "add unless, or remove explain",
);
const REASON_MISSING = resourceError(
  "reason-missing",
  "idempotent",
  "a command that is not idempotent needs a reason",
  'add reason: "…"; every report repeats it',
);
const REASON_UNUSED = resourceError(
  "reason-unused",
  "reason",
  "only a command with idempotent: false has a reason",
  "remove it, or add idempotent: false",
);
