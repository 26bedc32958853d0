import { continueExecutions, withOutput } from "../../world/evaluation.ts";
import { constantValue, NON_EMPTY_NODE_DEPENDENT_VALUE, type ShellValue } from "../../world/value.ts";
import { markHanging, type ShellExecution, withStatus } from "../../world/world.ts";
import { hasOption, innerCommandAt } from "../arguments.ts";
import {
  evaluateAsChange,
  evaluateAsQuery,
  evaluateAsUnknown,
  type ProgramBehaviour,
  type ProgramCall,
} from "../call.ts";
import { commandOptionBehaviour, evaluateNestedScript, nestedShellBehaviour } from "./shells.ts";

/** Models wrappers such as `sudo`, `env` and `timeout`, which exit with the status of their inner command. */
const wraps =
  (skipped: number): ProgramBehaviour =>
  (call) => {
    const { name, scope, world } = call;
    const command = call.words.slice(innerCommandAt(call, skipped));
    if (command.length === 0) {
      if (name === "su") return [markHanging(world, "`su` opens a shell and waits for input", "add `-c 'COMMAND'`")];
      return [withOutput(withStatus(world, 0), NON_EMPTY_NODE_DEPENDENT_VALUE)];
    }

    const inside = { ...scope, bounded: scope.bounded || name === "timeout" };
    if (name === "flock" && hasOption(call, "-n", "-w", "--nonblock", "--timeout"))
      return reached({ ...call, line: `lock ${call.operands[0]}` }, "fact", (at) =>
        scope.evaluator.subshell(at, inside, (inner) => scope.evaluator.command(command, inner, inside)),
      );

    const variables = name === "env" || name === "sudo" ? withAssignments(call, command.length) : world.variables;
    return scope.evaluator
      .subshell({ ...world, variables }, inside, (at) =>
        scope.evaluator.command(command, { ...at, functions: new Map() }, inside),
      )
      .map((after) => ({ ...after, variables: world.variables }));
  };

function withAssignments({ args, world }: ProgramCall, commandLength: number): ShellExecution["variables"] {
  const variables = new Map(world.variables);
  for (const arg of args.slice(0, args.length - commandLength)) {
    const [, name, value] = /^(\w+)=(.*)$/s.exec(arg) ?? [];
    if (name !== undefined) variables.set(name, constantValue(value ?? ""));
  }
  return variables;
}

const SSH_VALUES = "-p -i -o -l -F -J -L -R -D -W -b -c -e".split(" ");
const OTHER_MACHINE = {
  reason: "the step proves only that the other machine responds",
  hint: "test the state of this node",
};

const ssh: ProgramBehaviour = (call) => {
  const { operands, scope, world } = call;
  const command = call.words.slice(innerCommandAt({ ...call, valued: SSH_VALUES }, 1));
  if (command.length === 0) {
    if (scope.input === undefined) return evaluateAsQuery(call, "weak", OTHER_MACHINE);
    return evaluateNestedScript(scope.input, world, { ...scope, dialect: "bash", input: undefined });
  }

  const known = command.every((word) => word.text !== undefined);
  const text: ShellValue | undefined = known ? constantValue(command.map((word) => word.text).join(" ")) : undefined;
  return reached({ ...call, line: `reach ${operands[0]}`, advice: OTHER_MACHINE }, "weak", (at) =>
    evaluateNestedScript(text, at, { ...scope, dialect: "bash" }),
  );
};

/**
 * Models a command that runs in another place, such as a container: the place must be reachable, and then the command
 * runs.
 */
function reached(
  call: ProgramCall,
  kind: "fact" | "weak",
  command: (world: ShellExecution) => ShellExecution[],
): ShellExecution[] {
  const inside = command(call.world);
  // If the inner command reads the node but always succeeds, reachability must not make it look like a real check.
  if (inside.every((end) => end.status === 0 && end.read !== undefined)) return inside;
  return continueExecutions(evaluateAsQuery(call, kind), call.scope, (at) =>
    at.status === 0 ? command({ ...at, output: call.world.output }) : [at],
  );
}

const CONTAINER_VALUES =
  "-u -e -w -v -p -n -c -f --user --env --workdir --volume --name --network --publish --entrypoint --container --namespace --env-file".split(
    " ",
  );
const CONTAINER_RUNS = {
  reason: "the step proves only that the container runs",
  hint: "test the expected state inside the container",
};
const DEFAULT_COMMAND = { reason: "the container's default command is unknown", hint: "specify the command" };

/** Models `docker exec NAME COMMAND`, `kubectl exec POD -- COMMAND` and `docker run --rm IMAGE COMMAND`. */
const inContainer: ProgramBehaviour = (call) => {
  const { name, args, words, scope, world } = call;
  const verb = args.findIndex((arg) => arg === "exec" || arg === "run");
  const rest = { words: words.slice(verb + 1), args: args.slice(verb + 1), valued: CONTAINER_VALUES };
  const dashes = rest.args.indexOf("--");
  const command = dashes >= 0 ? rest.words.slice(dashes + 1) : rest.words.slice(innerCommandAt(rest, 1));
  const own = rest.args.slice(0, rest.args.length - command.length);
  const has = (letter: string, long: string) =>
    own.some((arg) => arg === long || (/^-[a-z]+$/.test(arg) && arg.includes(letter)));

  const isRun = args[verb] === "run";
  if (name !== "kubectl" && has("t", "--tty") && (!isRun || (has("i", "--interactive") && !has("d", "--detach"))))
    return [withStatus(world, 1, { reason: "a step has no terminal, so `-t` fails", hint: "remove `-t`" })];
  if (isRun && !args.includes("--rm")) return evaluateAsChange(call);
  if (command.length === 0) return evaluateAsUnknown(call, DEFAULT_COMMAND);

  const container = own.find((arg) => !arg.startsWith("-"));
  return reached({ ...call, line: `reach ${container}`, advice: CONTAINER_RUNS }, "weak", (at) =>
    scope.evaluator.subshell(at, scope, (inner) =>
      scope.evaluator.command(command, { ...inner, functions: new Map() }, scope),
    ),
  );
};

/** Models `docker compose …` by evaluating it as `docker-compose …`. */
const compose: ProgramBehaviour = (call) => {
  const at = call.args.indexOf("compose");
  return call.scope.evaluator.command(
    [constantValue("docker-compose"), ...call.words.slice(at + 1)],
    call.world,
    call.scope,
  );
};

const up: ProgramBehaviour = (call) => {
  if (hasOption(call, "-d", "--detach", "--wait") || call.scope.bounded) return evaluateAsChange(call);
  return [markHanging(call.world, "`up` stays in the foreground", "add `-d`")];
};

export const WRAPPER_BEHAVIOURS: Readonly<Record<string, ProgramBehaviour>> = {
  wraps: wraps(0),
  "wraps-after-one": wraps(1),
  shell: nestedShellBehaviour,
  "shell-option": commandOptionBehaviour,
  ssh,
  "in-container": inContainer,
  compose,
  up,
};
