import type { ResolvedCommandContext } from "just-bash";
import { type NodeProcess, setUmask } from "../machine/process.ts";
import { DONE, failed, type NodeCommand, printed, runProgram } from "./command.ts";
import { readOptions } from "./options.ts";

/** Supports only EXIT, because simulated nodes have no signals. */
const trap: NodeCommand = ([action, ...signals], _shell, { process }) => {
  if (signals.includes("EXIT") || signals.includes("0"))
    process.exitTrap = action === "-" || action === "" ? null : (action ?? null);
  return DONE;
};

const umask: NodeCommand = ([mask], shell, { process }) => {
  if (mask === undefined) return printed(`${process.umask.toString(8).padStart(4, "0")}\n`);
  if (!/^[0-7]{1,4}$/.test(mask)) return failed(`umask: ${mask}: invalid symbolic mode operator`);
  setUmask(process, shell.env, Number.parseInt(mask, 8));
  return DONE;
};

const ulimit: NodeCommand = () => DONE;

/** Only checks whether the process exists, as `kill -0` does. No signal is delivered. */
const kill: NodeCommand = (args, _shell, { machine }) => {
  const pids = args.filter((arg) => /^[0-9]+$/.test(arg) && arg !== "0").map(Number);
  const gone = pids.find((pid) => !machine.running.has(pid));
  return gone === undefined ? DONE : failed(`kill: (${gone}) - No such process`);
};

/**
 * Locks on lower descriptors belong to subshells. They are not held, because just-bash does not report when a subshell
 * ends.
 */
const FIRST_KEPT = 9;

/**
 * Identifies a lock by its descriptor number, because a simulated program cannot always see the file behind it. The
 * lock is released when the process ends. A shared lock is tested but not held.
 */
const flock: NodeCommand = async (args, shell, { machine, process }) => {
  const options = readOptions(args, {
    short: "+sxnuw:",
    long: ["shared", "exclusive", "nonblock", "unlock", "timeout="],
  });
  const [descriptor = ""] = options.operands;
  const { locks } = machine;
  const { pid } = process;
  if (options.has("u", "unlock")) {
    if (locks.get(descriptor) === pid) locks.delete(descriptor);
    return DONE;
  }
  const patience = options.has("n", "nonblock") ? 0 : Number(options.value("w", "timeout") ?? Number.POSITIVE_INFINITY);
  const until = Date.now() + patience * 1000;
  while (locks.has(descriptor) && locks.get(descriptor) !== pid) {
    if (Date.now() >= until || shell.signal?.aborted === true) return { stdout: "", stderr: "", exitCode: 1 };
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  if (!options.has("s", "shared") && Number(descriptor) >= FIRST_KEPT) locks.set(descriptor, pid);
  return DONE;
};

/** Starts nothing in the background, so a rollback guard never fires on a simulated node. */
const systemdRun: NodeCommand = () => DONE;

/** Runs the program and waits for it, because nothing on a simulated node outlives its session. */
const setsid: NodeCommand = (args, shell) => runProgram(readOptions(args, { short: "+fwc" }).operands, shell);

const nohup: NodeCommand = (args, shell) => runProgram(args, shell);

/** Runs the program as root. Every login on a simulated node may use sudo. */
const sudo: NodeCommand = (args, shell, { process }) => {
  const options = readOptions(args, { short: "+nHEkp:u:" });
  return runAs(options.value("u") ?? "root", options.operands, shell, process);
};

const runuser: NodeCommand = (args, shell, { node, process }) => {
  const options = readOptions(args, { short: "+u:l" });
  const user = options.value("u") ?? "";
  if (!node.users.has(user)) return failed(`runuser: user ${user} does not exist`);
  return runAs(user, options.operands, shell, process);
};

async function runAs(user: string, program: readonly string[], shell: ResolvedCommandContext, process: NodeProcess) {
  const before = process.user;
  process.user = user;
  try {
    return await runProgram(program, shell, { USER: user });
  } finally {
    process.user = before;
  }
}

/**
 * Sends the begin and progress markers of rollcall's framing (src/shell/framing.ts) at once. just-bash buffers all
 * other output until the script ends.
 */
const printf: NodeCommand = async (args, shell, { process }) => {
  const result = (await shell.origCommand?.([...args])) ?? DONE;
  if (!/^\n[0-9a-f]{32} (begin|step [0-9]+)\n$/.test(result.stdout)) return result;
  process.onProgress(result.stdout);
  return { ...result, stdout: "" };
};

export const PROCESS_COMMANDS = {
  flock,
  kill,
  nohup,
  printf,
  runuser,
  setsid,
  "systemd-run": systemdRun,
  sudo,
  trap,
  ulimit,
  umask,
};
