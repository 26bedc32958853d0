import { parse } from "unbash";

// Shell variables have dynamic scope. A function that forgets `local` overwrites its caller's variable, and one that reads
// a name which it has not declared works only for some callers. So a name without a prefix must be declared where it is used.

/** These belong to the shell or the environment, or are global on purpose. */
const GLOBAL = /^(rc_|[A-Z]|[^a-z])/;

interface Names {
  readonly declared: Set<string>;
  readonly read: Set<string>;
  readonly written: Set<string>;
  readonly problems: string[];
}

/** Returns what is wrong with the local variables of a script's functions. A script that runs by itself lists its `globals`. */
export function scopeProblems(script: string, globals: readonly string[] = []): string[] {
  const problems: string[] = [];
  const visitFunction = (name: string, body: object): void => {
    const names: Names = { declared: new Set(), read: new Set(), written: new Set(), problems: [] };
    walk(body, (node) => {
      if (node.type === "Function") visitFunction(node.name.text, node.body);
      else collect(node, names);
      return node.type !== "Function";
    });
    const { declared, read, written } = names;
    const undeclared = [...new Set([...read, ...written])].filter(
      (one) => !GLOBAL.test(one) && !declared.has(one) && !globals.includes(one),
    );
    const all = [
      ...names.problems,
      ...undeclared.map((one) => `${one} is not declared local`),
      ...[...declared]
        .filter((one) => !GLOBAL.test(one) && !read.has(one) && !globals.includes(one))
        .map((one) => `${one} is never read`),
      ...[...declared]
        .filter((one) => !written.has(one) && !globals.includes(one))
        .map((one) => `${one} is never assigned`),
    ];
    problems.push(...all.map((one) => `${name}: ${one}`));
  };
  visitFunction("outside of functions", parse(script));
  return problems;
}

function collect(node, names: Names): void {
  const { read, written } = names;
  if (node.type === "SimpleExpansion") read.add(node.text.slice(1));
  if (node.type === "ParameterExpansion") read.add(node.parameter);
  if (node.type === "ArithmeticWord") read.add(node.value.replace(/^\$/, ""));
  if (node.type === "Assignment") written.add(node.name);
  if (node.type === "For") written.add(node.name.text);
  if (node.type !== "Command") return;
  if (node.name?.text === "read") for (const { text } of node.args) written.add(text);
  if (node.name?.text === "local") for (const argument of node.args) declare(argument.text, names);
}

function declare(text: string, { declared, written, problems }: Names): void {
  const [, name, value] = /^(\w+)(?:=(.*))?$/s.exec(text);
  declared.add(name);
  if (value === undefined) return;
  written.add(name);
  if (/\$\((?!\()/.test(value)) problems.push(`local ${name} hides the status of a command`);
  // Before version 0.5.11, dash splits the value into words.
  else if (!/^(".*"|'.*'|[\w./=-]*)$/s.test(value)) problems.push(`local ${name} needs quotes`);
}

/** Visits a node and those below it. The parser computes some children only when they are asked for. */
function walk(node, visit: (node) => boolean): void {
  if (typeof node !== "object" || node === null || (!Array.isArray(node) && !visit(node))) return;
  const children = new Set([...Object.values(node), node.parts, node.script, node.expression, node.value, node.body]);
  for (const child of children) walk(child, visit);
}
