import { type NodeFacts, OUTPUT_LIMIT } from "../model/node/node-facts.ts";
import type { ChangeRequest } from "../model/node/node-operation.ts";
import { type NodeQueries, TEXT_LIMIT } from "../model/node/node-query.ts";
import type { ConfirmedVisit } from "../model/node/undone.ts";
import { renderChange } from "./change-script.ts";
import { WORDS_KEPT } from "./library.ts";
import { operationFunctions } from "./operations/index.ts";
import { parseIdentity, renderIdentity } from "./queries/identity.ts";
import { parseQueries, renderQueries } from "./queries/index.ts";
import { type ScriptSetting, wholeScript } from "./script.ts";
import { parseRunning, withRestartedServices } from "./services/health-wait.ts";
import { renderConfirm } from "./undo/guard-script.ts";

/** The script that asks (DESIGN §3.2: all observers of a node travel in one round trip). Read-only. */
export function observeScript(queries: NodeQueries, setting: ScriptSetting): string {
  return wholeScript(observation(queries), setting);
}

/** The script that claims the node, runs the steps and asks again (DESIGN §3.2: one more round trip). */
export function changeScript(request: ChangeRequest, setting: ScriptSetting): string {
  const functions = operationFunctions(request.steps.flatMap((step) => step.operations));
  const change = renderChange(request, observation(request.queries));
  return wholeScript(`${functions}\n${change}`, setting);
}

/** The script that keeps what a visit did (DESIGN §1). */
export function confirmScript(visit: ConfirmedVisit, setting: ScriptSetting): string {
  return wholeScript(renderConfirm(visit), setting);
}

/** The facts in a complete answer to either. */
export function factsFrom(sections: ReadonlyMap<string, string>, queries: NodeQueries): NodeFacts {
  const answered = parseQueries(sections, queries);
  const running = parseRunning(sections);
  const units = running === null ? answered.units : withRestartedServices(answered.units, running);
  return { ...parseIdentity(sections), ...answered, units };
}

function observation(queries: NodeQueries): string {
  return `${renderIdentity()}\n${renderQueries(queries)}`;
}

/** Noise of a login shell, what earlier runs left, and all packages that provide something. */
const ALWAYS = 2 * 1024 * 1024;
/** What is said of one name beside the name itself; of a failed unit also what it logged. */
const OF_ONE = 1024;
const OF_UNIT = 32 * 1024;
/** A name is printed up to four times, and each of its bytes may be escaped as four. */
const OF_NAME = 4 * 4 * 4;

/** Bytes of the longest honest answer to these questions, after so many steps. */
export function longestAnswer({ packages, paths, units, texts, checks, probes = [] }: NodeQueries, steps = 0): number {
  const names = [...packages, ...paths.map(({ path }) => path), ...units.map(({ name }) => name), ...texts];
  return (
    ALWAYS +
    names.reduce((sum, name) => sum + name.length * OF_NAME + OF_ONE, 0) +
    units.length * OF_UNIT +
    (texts.length + probes.length) * TEXT_LIMIT +
    checks.length * (2 * OUTPUT_LIMIT + OF_ONE) +
    steps * (WORDS_KEPT * 2 + OF_ONE)
  );
}
