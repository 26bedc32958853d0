import { spawn } from "node:child_process";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import { asText, type Contexts, filled, holds, type Status } from "./expressions.ts";
import { STAND_INS, type StandIn } from "./stand-ins.ts";
import type { Step } from "./workflow-file.ts";

type Texts = Record<string, string>;

/** The state of one job on its runner. Steps modify `env`, `path`, `masks` and the log. */
export interface Place {
  readonly workspace: string;
  readonly temp: string;
  /** The environment of every step besides its own `env:`. It does not inherit this machine's variables. */
  readonly base: Readonly<Texts>;
  readonly env: Texts;
  readonly path: string[];
  readonly masks: Set<string>;
  readonly artifacts: string;
  /** The URL that actions/checkout clones, or null if the job may not check out. */
  readonly remote: string | null;
  /** The directories of actions that really run, by `owner/repo/path` without `@ref`. */
  readonly actions: Readonly<Texts>;
  log: string;
  summary: string;
  readonly times: { files: number };
}

export interface StepResult {
  readonly name: string;
  readonly outcome: "success" | "failure" | "skipped";
  readonly conclusion: "success" | "failure" | "skipped";
  readonly outputs: Texts;
  readonly log: string;
}

export interface StepsResult {
  readonly standing: Status;
  readonly steps: readonly StepResult[];
  /** The `steps` context. */
  readonly byId: Record<string, Omit<StepResult, "log" | "name">>;
}

const STEP_LIMIT_MS = 600_000;

/** Runs a job's steps in order as GitHub does. After a failure, `if:` decides which still run. */
export async function runSteps(
  steps: readonly Step[],
  contexts: Contexts,
  place: Place,
  shell?: string,
  directory?: string,
): Promise<StepsResult> {
  const results: StepResult[] = [];
  const byId: StepsResult["byId"] = {};
  let standing: Status = "success";
  for (const [index, step] of steps.entries()) {
    const here = {
      ...contexts,
      steps: byId,
      env: { ...(contexts.env as Texts), ...place.env },
      job: { status: standing },
    };
    const before = place.log.length;
    const { outcome, outputs } = holds(step.if, here, standing)
      ? await runStep(
          {
            ...(shell === undefined ? {} : { shell }),
            ...(directory === undefined ? {} : { "working-directory": directory }),
            ...step,
          },
          here,
          place,
        )
      : { outcome: "skipped" as const, outputs: {} };
    const forgiven = outcome === "failure" && filled(step["continue-on-error"], here) === true;
    const conclusion = forgiven ? "success" : outcome;
    if (conclusion === "failure") standing = "failure";
    const name = step.name ?? step.id ?? step.uses ?? `step ${index + 1}`;
    results.push({ name, outcome, conclusion, outputs, log: place.log.slice(before) });
    if (step.id !== undefined) byId[step.id] = { outcome, conclusion, outputs };
  }
  return { standing, steps: results, byId };
}

type Done = { readonly outcome: "success" | "failure"; readonly outputs: Texts };

async function runStep(step: Step, contexts: Contexts, place: Place): Promise<Done> {
  const env = { ...(contexts.env as Texts), ...texts(filled(step.env ?? {}, contexts)) };
  const here = { ...contexts, env };
  try {
    if (step.run !== undefined) return await runScript(step, asText(filled(step.run, here)), env, here, place);
    return await useAction(step, env, here, place);
  } catch (error) {
    say(place, `::error::${error instanceof Error ? error.message : String(error)}`);
    return { outcome: "failure", outputs: {} };
  }
}

async function useAction(step: Step, env: Texts, contexts: Contexts, place: Place): Promise<Done> {
  const uses = step.uses ?? "";
  const inputs = texts(filled(step.with ?? {}, contexts));
  const name = uses.replace(/@.*$/, "");
  const standIn: StandIn | undefined = STAND_INS[name];
  if (standIn !== undefined) {
    return standIn(inputs, place, contexts).then((outputs) => ({ outcome: "success", outputs }));
  }
  const directory = uses.startsWith("./") ? join(place.workspace, uses) : place.actions[name];
  if (directory === undefined) throw new Error(`there is no stand-in for ${uses}`);
  const action = parse(await readFile(join(directory, "action.yml"), "utf8")) as Action;
  if (!/^node\d+$/.test(action.runs.using)) throw new Error(`${uses} is no JavaScript action`);
  const unknown = Object.keys(inputs).filter((key) => !(key in (action.inputs ?? {})));
  if (unknown.length > 0) throw new Error(`${uses} has no input ${unknown.join(", ")}`);
  const given = Object.entries(action.inputs ?? {}).map(([key, input]) => [
    `INPUT_${key.toUpperCase()}`,
    inputs[key] ?? asText(filled(input.default ?? "", contexts)),
  ]);
  const main = join(directory, action.runs.main);
  return await runProgram(process.execPath, [main], { ...env, ...Object.fromEntries(given) }, place.workspace, place);
}

interface Action {
  readonly inputs?: Readonly<Record<string, { readonly default?: unknown }>>;
  readonly runs: { readonly using: string; readonly main: string };
}

const SHELLS: Readonly<Record<string, readonly string[]>> = {
  "": ["bash", "-e"],
  bash: ["bash", "--noprofile", "--norc", "-eo", "pipefail"],
  sh: ["sh", "-e"],
};

async function runScript(step: Step, script: string, env: Texts, contexts: Contexts, place: Place): Promise<Done> {
  const [program, ...options] = SHELLS[step.shell ?? ""] ?? [];
  if (program === undefined) throw new Error(`the runner plays no shell ${step.shell}`);
  place.times.files += 1;
  const file = join(place.temp, `script-${place.times.files}.sh`);
  await writeFile(file, script);
  const directory = join(place.workspace, asText(filled(step["working-directory"] ?? ".", contexts)));
  return await runProgram(program, [...options, file], env, directory, place);
}

/** Runs one step's process, and reads the outputs that it wrote to GitHub's files. */
async function runProgram(
  program: string,
  args: readonly string[],
  env: Texts,
  cwd: string,
  place: Place,
): Promise<Done> {
  place.times.files += 1;
  const directory = join(place.temp, `step-${place.times.files}`);
  await mkdir(directory);
  const file = (name: string) => join(directory, name);
  const files = {
    GITHUB_OUTPUT: file("output"),
    GITHUB_ENV: file("env"),
    GITHUB_PATH: file("path"),
    GITHUB_STEP_SUMMARY: file("summary"),
  };
  await Promise.all(Object.values(files).map((path) => writeFile(path, "")));
  const path = [...place.path.toReversed(), place.base.PATH ?? ""].join(":");
  const code = await spawned(program, args, { cwd, env: { ...place.base, ...env, ...files, PATH: path }, place });
  place.summary += await readFile(files.GITHUB_STEP_SUMMARY, "utf8");
  place.path.push(...(await readFile(files.GITHUB_PATH, "utf8")).split("\n").filter((line) => line !== ""));
  Object.assign(place.env, assignments(await readFile(files.GITHUB_ENV, "utf8")));
  const outputs = assignments(await readFile(files.GITHUB_OUTPUT, "utf8"));
  if (code !== 0) say(place, `##[error]Process completed with exit code ${code}.`);
  return { outcome: code === 0 ? "success" : "failure", outputs };
}

function spawned(
  program: string,
  args: readonly string[],
  options: { cwd: string; env: Texts; place: Place },
): Promise<number> {
  const { cwd, env, place } = options;
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      cwd,
      env,
      stdio: ["ignore", "pipe", "pipe"],
      timeout: STEP_LIMIT_MS,
      killSignal: "SIGKILL",
    });
    let text = "";
    const hear = (chunk: Buffer) => {
      text += chunk.toString("utf8");
    };
    child.stdout.on("data", hear);
    child.stderr.on("data", hear);
    child.on("error", reject);
    child.on("close", (code) => {
      for (const line of text.replace(/\n$/, "").split("\n")) if (text !== "") say(place, line);
      resolve(code ?? 137);
    });
  });
}

/** Appends a line to the log, masked as GitHub does. A mask applies from the line that adds it. */
function say(place: Place, line: string): void {
  const mask = /^::add-mask::(.+)$/.exec(line)?.[1];
  if (mask !== undefined) place.masks.add(mask);
  const shown = [...place.masks].reduce((text, secret) => text.replaceAll(secret, "***"), line);
  if (mask === undefined) place.log += `${shown}\n`;
}

/** Parses `name=value` and `name<<END … END`. */
function assignments(text: string): Texts {
  const found: Texts = {};
  const lines = text.split("\n");
  for (let index = 0; index < lines.length; index++) {
    const line = lines[index] ?? "";
    const [, block, end] = /^([^=<]+)<<(.+)$/.exec(line) ?? [];
    if (block !== undefined && end !== undefined) {
      const close = lines.indexOf(end, index + 1);
      if (close === -1) throw new Error(`no line ends with ${end}, which ${block} needs`);
      found[block] = lines.slice(index + 1, close).join("\n");
      index = close;
    } else if (line !== "") {
      const equals = line.indexOf("=");
      if (equals <= 0) throw new Error(`not an assignment: ${line}`);
      found[line.slice(0, equals)] = line.slice(equals + 1);
    }
  }
  return found;
}

const texts = (values: unknown): Texts =>
  Object.fromEntries(Object.entries(values as object).map(([key, one]) => [key, asText(one)]));
