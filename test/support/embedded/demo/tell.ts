import { execFile, type StdioOptions, spawn } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import pc from "picocolors";
import { planComment } from "../../../../src/features/plans/comment/plan-comment.ts";
import { commitAll } from "../fleet-repository.ts";
import { planExcerpt } from "./plan-excerpt.ts";
import type { Stage } from "./stage.ts";
import type { AtTheConsole, MergedChange, ProposedEdit, RollcallCommand, Scene } from "./story.ts";

/** An output stream, such as a terminal, a file or a pipe. */
export interface Page {
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

/** Where the demo's output goes, and how it is interrupted. */
export interface Audience {
  readonly stream: Page;
  /** Aborts the running command. */
  readonly signal: AbortSignal;
  /** Where rollcall's own output goes. `inherit` shows it as it is printed. */
  readonly stdio: StdioOptions;
  /** Where the whole plan comment is saved. */
  readonly commentFile?: string;
}

/** The assumed terminal width. */
const WIDTH = 100;

/** Plays the scenes in order until one does not go as scripted. Returns what went wrong, or null. */
export async function tell(scenes: readonly Scene[], stage: Stage, audience: Audience): Promise<string | null> {
  for (const [index, scene] of scenes.entries()) {
    const say = narrator(audience.stream);
    say.title(`${index + 1} · ${scene.title}`);
    for (const line of scene.says) say.line(line);
    if (scene.says.length > 0) say.line();
    const trouble = (await perform(scene.does, stage, audience)) ?? (await scene.proof?.(stage.fleet)) ?? null;
    if (audience.signal.aborted) return null;
    if (trouble !== null) return `scene ${index + 1}, "${scene.title}": ${trouble}`;
  }
  return null;
}

async function perform(does: Scene["does"], stage: Stage, audience: Audience): Promise<string | null> {
  if (does.kind === "rollcall") return runRollcall(does, stage, audience);
  if (does.kind === "edit") return propose(does, stage, audience);
  if (does.kind === "function") return does.run(stage, audience);
  if (does.kind === "comment") return showComment(stage, audience);
  return does.kind === "console" ? workByHand(does, stage, audience) : merge(does, stage, audience);
}

/** Runs a command that the reader does not need to see, and returns its output. */
export function runQuietly(stage: Stage, args: readonly string[], signal: AbortSignal, exit = 0): Promise<string> {
  const [program = "", ...first] = stage.rollcall;
  return new Promise((resolve, reject) => {
    execFile(program, [...first, ...args], { env: stage.environment, signal }, (error, stdout, stderr) => {
      if ((error === null ? 0 : error.code) === exit) resolve(stdout);
      else reject(new Error(`rollcall ${asTyped(args)} did not exit with ${exit}:\n${stdout}${stderr}`));
    });
  });
}

export async function propose({ path, from, to }: ProposedEdit, stage: Stage, audience: Audience): Promise<null> {
  const file = join(stage.repository, path);
  writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
  narrator(audience.stream).line(`${path}\n  - ${from}\n  + ${to}`);
  await runQuietly(stage, ["generation", "bump"], audience.signal);
  return null;
}

async function showComment(stage: Stage, { signal, stream, commentFile }: Audience): Promise<null> {
  const plan = JSON.parse(await runQuietly(stage, ["plan", "--diff", "--json"], signal));
  const comment = planComment(
    plan,
    { mark: null, run: null, files: null, notes: [], previous: { kind: "first" } },
    65_536,
  );
  if (commentFile !== undefined) writeFileSync(commentFile, comment);
  for (const line of planExcerpt(comment)) narrator(stream).line(`  │ ${line}`);
  return null;
}

async function merge({ message, adds, edits }: MergedChange, stage: Stage, audience: Audience): Promise<string | null> {
  const say = narrator(audience.stream);
  if (adds !== undefined) {
    const directory = join(stage.repository, "parcels", adds);
    cpSync(join(stage.drafts, adds), directory, { recursive: true });
    say.line(`parcels/${adds}/parcel.yaml`);
    for (const line of readFileSync(join(directory, "parcel.yaml"), "utf8").trimEnd().split("\n"))
      say.line(`  + ${line}`);
  }
  for (const { path, from, to } of edits) {
    const file = join(stage.repository, path);
    const text = readFileSync(file, "utf8");
    if (text.split(from).length !== 2) return `${path} does not hold ${JSON.stringify(from)} once`;
    writeFileSync(file, text.replace(from, to));
    say.line(path);
    say.line(`  - ${from.trim()}`);
    for (const line of to.trim().split("\n")) say.line(`  + ${line}`);
  }
  await commitAll(stage.repository, message);
  return null;
}

async function runRollcall(
  { args, exit, mergeFirst }: RollcallCommand,
  stage: Stage,
  audience: Audience,
): Promise<string | null> {
  if (mergeFirst !== undefined) await commitAll(stage.repository, mergeFirst);
  const shown = asTyped(args);
  narrator(audience.stream).command(`$ rollcall ${shown}`);
  const [program = "", ...first] = stage.rollcall;
  const code = await new Promise<number | string>((resolve) => {
    const { stdio, signal } = audience;
    const child = spawn(program, [...first, ...args], { stdio, signal, env: stage.environment });
    child.on("error", (error) => resolve(error.message));
    child.on("close", (status, killedBy) => resolve(status ?? killedBy ?? "no status"));
  });
  return code === exit ? null : `rollcall ${shown} ended with ${code}, and the story says ${exit}`;
}

async function workByHand({ node, lines }: AtTheConsole, stage: Stage, audience: Audience): Promise<string | null> {
  for (const line of lines) {
    narrator(audience.stream).command(`root@${node}:~# ${line}`);
    const { exitCode, stderr } = await stage.fleet.node(node).shell(line);
    if (exitCode !== 0) return `on ${node}, ${line} failed: ${stderr.trim()}`;
  }
  return null;
}

export interface Narrator {
  title(text: string): void;
  line(text?: string): void;
  command(text: string): void;
  /** Prints highlighted text. */
  warning(text: string): void;
}

/** Like rollcall, the narrator uses no colour without a terminal or when NO_COLOR is set. */
export function narrator(stream: Page): Narrator {
  const wanted = process.env.FORCE_COLOR !== undefined || stream.isTTY === true;
  const { bold, cyan, dim, yellow } = pc.createColors(wanted && !process.env.NO_COLOR);
  const write = (text: string): void => void stream.write(`${text}\n`);
  return {
    title: (text) => {
      const rule = "─".repeat(WIDTH - [...text].length - 4);
      write(`\n${dim("──")} ${bold(text)} ${dim(rule)}\n`);
    },
    line: (text = "") => write(text),
    command: (text) => write(cyan(text)),
    warning: (text) => write(yellow(text)),
  };
}

/** Formats a command's arguments as they would be typed in a shell. */
export function asTyped(args: readonly string[]): string {
  return args.map((arg) => (/^[\w.:/-]+$/.test(arg) ? arg : JSON.stringify(arg))).join(" ");
}
