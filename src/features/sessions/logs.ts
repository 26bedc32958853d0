import type { DesiredState, Role } from "../../desired/desired-state.ts";
import { secretValues } from "../../engine/node/secret-values.ts";
import { abbreviateList } from "../../kit/text.ts";
import { formatCommand, recommendCommand } from "../../model/next-step.ts";
import { parseUnit, unitOfOwner } from "../../model/unit.ts";
import { type CommandResult, didYouMeanHint, EXIT, type Refusal, refused } from "../../output/result.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { Secrets } from "../../ports/secrets.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import type { LogRange } from "../../shell/logs.ts";
import { declarationOf } from "../../units/index.ts";
import { loadState } from "../../workspace/load-state.ts";
import { WHOLE_FLEET } from "../../workspace/selectors.ts";
import { renderLogLines } from "./log-lines.ts";
import { loggedServiceNames, logSources } from "./log-sources.ts";
import { type LogProblem, readNodeLogs } from "./read-log.ts";
import { type SessionPorts, selectSessionNodes } from "./session-nodes.ts";
import { logsJson } from "./sessions-json.ts";
import { type NodeLogEntry, TimeOrderedLines } from "./time-ordered-lines.ts";

/** The most lines in the JSON document, which cannot be printed in parts. */
const MAX_JSON_LINES = 50_000;

export interface LogsPorts extends SessionPorts {
  readonly secrets: Secrets;
}

export interface LogsRequest extends LogRange {
  /** A role, with or without `role:`. */
  readonly role: string;
  readonly nodes: readonly string[];
  readonly services: readonly string[];
}

/** Runs `logs`, which prints what the services and containers of a role have logged on its nodes. */
export async function runLogs(ports: LogsPorts, request: LogsRequest): Promise<CommandResult> {
  const { repository, clock, io, paint } = ports;
  if (paint === null && request.follows)
    return refused(
      { code: "usage", message: "--follow cannot be used with --json", hint: "leave one out" },
      EXIT.usage,
    );
  const state = loadState(await repository.workingTree());
  if ("exitCode" in state) return { ...state, exitCode: EXIT.refused };
  const role = findRole(state, request.role);
  if ("code" in role) return refused(role, EXIT.usage);
  const selected = selectSessionNodes(state, { ...WHOLE_FLEET, nodes: request.nodes, roles: [role.name] }, clock.now());
  if ("code" in selected) return refused(selected, EXIT.usage);
  const { nodes, skipped } = selected;
  const hasLog = (services: readonly string[]): boolean =>
    nodes.some((node) => logSources(role, node, services).length > 0);
  const unknown = request.services.find((service) => !hasLog([service]));
  if (nodes.length > 0 && (unknown !== undefined || !hasLog([])))
    return refused(noServiceRefusal(role, unknown, loggedServiceNames(role, nodes)), EXIT.usage);

  const note = (text: string): void | Promise<void> =>
    paint === null ? undefined : io.err(`${escapeUnprintable(text)}\n`);
  const unmasked = await resolveSecrets(state, unitOfOwner(role.name), ports.secrets);
  if (unmasked.length > 0) await note(describeUnmasked(unmasked));
  for (const { node, reason } of skipped) await note(`${node} is skipped: ${reason}`);
  let kept: readonly NodeLogEntry[] = [];
  let total = 0;
  const lines = new TimeOrderedLines(request.follows, (entries) => {
    if (paint !== null) return io.out(renderLogLines(entries, paint));
    total += entries.length;
    kept = [...kept, ...entries].slice(-MAX_JSON_LINES);
    return undefined;
  });
  const problems: LogProblem[] = [];
  const report = async (problem: LogProblem): Promise<void> => {
    if (problems.some(({ node, message }) => node === problem.node && message === problem.message)) return;
    problems.push(problem);
    await note(`${problem.node}: ${problem.outcome}: ${problem.message}`);
  };
  const reads = nodes.map((node) =>
    readNodeLogs(ports, { state, node, range: request, lines }, logSources(role, node, request.services), report),
  );
  await Promise.all(reads);
  await lines.flush();
  const isOk = nodes.length > 0 && problems.length === 0;
  return {
    exitCode: isOk ? EXIT.ok : EXIT.failed,
    document: logsJson({ isOk, entries: kept, omitted: total - kept.length, problems, skipped, unmasked }),
    text: () => "",
  };
}

function findRole({ roles }: DesiredState, written: string): Role | Refusal {
  const parsed = parseUnit(written);
  const role = roles.get(parsed?.kind === "role" ? parsed.name : written);
  if (role !== undefined) return role;

  const names = [...roles.keys()].map(unitOfOwner);
  const others = [
    {
      ...recommendCommand("history"),
      before: `roles here: ${abbreviateList(names, 12) || "none yet"}; what rollcall did is in `,
    },
  ];
  return { code: "unknown-role", message: `there is no role ${written}`, hint: didYouMeanHint(written, names, others) };
}

function noServiceRefusal({ name }: Role, unknown: string | undefined, names: readonly string[]): Refusal {
  const unit = unitOfOwner(name);
  const hint = [
    {
      ...recommendCommand("exec", "--all", "--sudo", "--", "journalctl", "-n", "20"),
      before: `read any other log with ${formatCommand("exec")}, as in `,
    },
  ];

  return names.length === 0
    ? { code: "unknown-service", message: `${unit} declares no service or stack on these nodes`, hint }
    : { code: "unknown-service", message: `${unit} has no service ${unknown}`, hint: `it has ${names.join(", ")}` };
}

/** Reads the secrets so that they are masked, and returns those of the unit that cannot be read. None stops the command. */
export async function resolveSecrets(state: DesiredState, unit: string, secrets: Secrets): Promise<readonly string[]> {
  const values = await secretValues(state, withoutProblems(secrets));
  const references = new Set(declarationOf(unit, state)?.resources.flatMap(secretRefsOf));
  return [...references].filter((reference) => "kind" in values || values.valueOf(reference) === null).sort();
}

export function describeUnmasked(references: readonly string[]): string {
  return `warning: these secrets cannot be read here, so they are not masked: ${abbreviateList(references)}`;
}

/** Treats a secret that cannot be read as absent. */
export function withoutProblems(secrets: Secrets): Secrets {
  return {
    ...secrets,
    async resolve(...request) {
      const resolution = await secrets.resolve(...request);
      return resolution.kind === "problem" ? { kind: "absent", why: resolution.message } : resolution;
    },
  };
}
