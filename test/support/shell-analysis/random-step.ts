import * as fc from "fast-check";

/** The simple commands of a random step. They can test for the file a, and for the file b with the content x. */
const ATOMS = [
  ...["test -f a", "[ -f a ]", "test ! -f a", "! test -f a", "cat b", "true", "false", ":", "echo x", "exit", "exit 0"],
  ...["exit 1", "exit $?", "return 0", "break", "[ $? -eq 0 ]", "r=$?", "exit $r", "v=x", "v=$(cat b)", '[ "$v" = x ]'],
  ...["[ -n $v ]", 'echo "$v"', "test -f a -a 1 = 1"],
];

const { step } = fc.letrec<{ command: string; list: string; step: string }>((tie) => {
  const one = tie("command");
  const list = tie("list");
  const written = (template: string, ...parts: fc.Arbitrary<string>[]) =>
    fc.tuple(...parts).map((texts) => texts.reduce((text, part) => text.replace("%", () => part), template));
  /** Commands with quotes or expansions are excluded, because they would change meaning inside quotes. */
  const plain = one.map((text) => (/['"$\\]/.test(text) ? "true" : text));
  return {
    command: fc.oneof(
      { maxDepth: 2, withCrossShrink: true },
      { weight: 2, arbitrary: fc.constantFrom(...ATOMS) },
      written("% && %", one, one),
      written("% || %", one, one),
      written("{ %; }", list),
      written("( % )", list),
      written("! { %; }", one),
      written("if %; then %; else %; fi", one, list, list),
      written("if %; then %; fi", one, list),
      written("for i in 1 2; do %; done", list),
      written("{ %; } | %", one, fc.constantFrom("cat", "grep -q x", "wc -l", "true")),
      written("case $( % ) in x) %;; *) %;; esac", one, one, one),
      written("v=$( % )", one),
      written('[ "$( % )" = x ]', one),
      written("set -e; %", one),
      written("sh -c '%'", plain),
      written('eval "%"', plain),
      written("trap '%' EXIT; %", plain, one),
    ),
    list: fc.array(one, { minLength: 1, maxLength: 3 }).map((commands) => commands.join("; ")),
    step: list,
  };
});

/** Random shell scripts with every kind of control flow, which depend on two files. */
export const randomStep: fc.Arbitrary<string> = step;
