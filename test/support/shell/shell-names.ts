import { parse } from "unbash";
import type { ShellSource } from "./shell-sources.ts";

// Names are found by pattern, and not by parsing, because much shell is quoted: in here-documents, in arguments of
// `sh -c`, and in strings that are only part of a command.

const NAME = "[a-z]\\w*";
const OWN_NAME = "rc_\\w+";

/** Each of these names a variable without a dollar sign. */
const LISTED = [`\\b(?:for|getopts \\S+) (${NAME})`, "\\bread(?: -r)? ((?:\\w+ ?)+)"];

const PATTERNS = {
  assigned: [
    `(?<![\\w$-])(${NAME})=`,
    `\\$\\{(${NAME}):?=`,
    // Go templates for docker have variables too.
    `\\$(${NAME})(?=(?:, \\$\\w+)? :=)`,
    ...LISTED,
  ],
  // `${db:Status}` is a field of dpkg-query.
  read: [`\\$(?:\\{#?)?(${NAME})\\b(?!:[A-Z])`, `ENVIRON\\[\\\\?"(${OWN_NAME})`],
  defined: [`(${OWN_NAME})\\(\\)`],
  called: [`(?<![\\w$./-]|\\$\\{#?|ENVIRON\\[\\\\?")(${OWN_NAME})(?![\\w=($])`],
};

const ARITHMETIC = /\$\(\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)\)/g;

type Names = Record<keyof typeof PATTERNS, string[]>;

export function namesIn(shell: string): Names {
  const text = shell
    .replace(/^\s*#.*$/gm, "")
    // A variable needs no dollar sign in arithmetic.
    .replace(ARITHMETIC, (sum) => sum.replace(/(?<![\w${#]|\$\()(?=rc_)/g, "$"));
  const find = (patterns: string[]) => [
    ...new Set(
      patterns.flatMap((one) =>
        [...text.matchAll(new RegExp(one, "g"))].flatMap(([, names]) => names.trim().split(" ")),
      ),
    ),
  ];
  const variables = find([...LISTED, "\\b(?:export|unset) ((?:\\w+ ?)+)"]);
  return {
    assigned: find(PATTERNS.assigned),
    read: find(PATTERNS.read),
    defined: find(PATTERNS.defined),
    called: find(PATTERNS.called).filter((name) => !variables.includes(name)),
  };
}

/** The names that have no counterpart for a reason. */
const EXCEPTIONS = [
  // These are put together at run time, from a number or from rc_pa_with.
  /^rc_(batch|check|effect|step|undo)_(\d+|INSERTED\w*)$/,
  /^rc_pa_(apt|dnf)(_files|_unneeded|_inventory|_update)?$/,
  /^rc_up(_INSERTED\w*)?$/,
  // These are variables of Perl and of dnf, and a line that separates awk's input.
  /^(patterns|text|overrides|nrconf|releasever|basearch|rc_log)$/,
  // This takes the rest of a line from `read`.
  /_rest$/,
];

function isException(name: string): boolean {
  return EXCEPTIONS.some((pattern) => pattern.test(name));
}

/** Returns the names that have no counterpart anywhere in these sources, as a mistyped one has none. */
export function unmatchedNames(sources: readonly ShellSource[]): string[] {
  const found = sources.map(({ file, text }) => ({ file, ...namesIn(text) }));
  const lacking = (kind: keyof Names) => {
    const known = new Set(found.flatMap((one) => one[kind]));
    return (name: string) => !known.has(name) && !isException(name);
  };
  const [isUnassigned, isUnread, isUndefined, isUncalled] = (["assigned", "read", "defined", "called"] as const).map(
    lacking,
  );
  return found.flatMap(({ file, assigned, read, defined, called }) => [
    ...read.filter(isUnassigned).map((name) => `${file}: $${name} is never assigned`),
    ...assigned
      .filter((name) => name.startsWith("rc_") && isUnread(name))
      .map((name) => `${file}: $${name} is never read`),
    ...called.filter(isUndefined).map((name) => `${file}: ${name} is never defined`),
    ...defined.filter(isUncalled).map((name) => `${file}: ${name} is never called`),
  ]);
}

/** Returns the names that a whole script can reach and does not have itself, as when a file of functions was not sent. */
export function missingNames(script: string): string[] {
  const bodies = new Map<string, string>();
  const outside = ownText(parse(script), 0, script.length, script, bodies);
  const reached = new Map([["the script", outside]]);
  for (const text of reached.values())
    for (const word of text.match(/\b(rc_\w+|main)\b/g) ?? [])
      if (bodies.has(word)) reached.set(word, bodies.get(word));
  const { assigned, defined } = namesIn(script);
  return [...reached].flatMap(([within, text]) => {
    // A variable with a default may be unset.
    const { read, called } = namesIn(text.replace(/\$\{\w+:?[-+]/g, ""));
    return [
      ...read.filter((name) => name.startsWith("rc_") && !assigned.includes(name)).map((name) => `$${name}`),
      ...called.filter((name) => !defined.includes(name) && !isException(name)),
    ].map((name) => `${name} in ${within}`);
  });
}

/** Returns a range of the script without the functions that are defined in it, and adds those to `bodies`. */
function ownText(node: object, from: number, to: number, script: string, bodies: Map<string, string>): string {
  let [text, at] = ["", from];
  for (const { name, body, pos, end } of functionsIn(node)) {
    bodies.set(name.text, `${bodies.get(name.text) ?? ""}\n${ownText(body, body.pos, end, script, bodies)}`);
    text += script.slice(at, pos);
    at = end;
  }
  return (text + script.slice(at, to)).replace(/^\s*#.*$/gm, "");
}

function functionsIn(node) {
  if (typeof node !== "object" || node === null) return [];
  return node.type === "Function" ? [node] : Object.values(node).flatMap(functionsIn);
}
