import { forEachChild, type ParsedScript, type SyntaxNode } from "unbash";

const NAME = /^[A-Za-z_]\w*$/;

/**
 * Returns a hint for the first bash construct that dash rejects, or undefined. Constructs that dash merely misreads,
 * such as `&>` and `[[`, are found during evaluation.
 */
export function findBashOnlySyntax(node: SyntaxNode, source: string): string | undefined {
  const own = refusal(node, source);
  if (own !== undefined) return own;
  let found: string | undefined;
  // Only `forEachChild` visits the syntax tree's lazy getters.
  forEachChild(node, (child) => {
    found ??= findBashOnlySyntax(child, sourceOf(child) ?? source);
  });
  return found;
}

/** Returns the source text of a nested script. Positions inside backquotes are relative to that text. */
const sourceOf = (node: SyntaxNode): string | undefined =>
  node.type === "Script" ? (node as ParsedScript).source : undefined;

function refusal(node: SyntaxNode, source: string): string | undefined {
  switch (node.type) {
    case "Function":
      if (source.startsWith("function", node.pos)) return "use `name() { …; }`, since sh has no `function` keyword";
      return NAME.test(node.name.value) ? undefined : "use only letters, digits and underscores in the function's name";
    case "For":
      if (!NAME.test(node.name.value)) return "use only letters, digits and underscores in the loop variable's name";
      return source.slice(node.pos, node.end).endsWith("}") ? "enclose the loop's body in `do … done`" : undefined;
    case "Pipeline":
      return pipelineRefusal(
        node.operators,
        node.prefixes.filter((prefix) => prefix.type === "Negation").length,
        node.commands.length,
      );
    case "CaseItem":
      return node.terminator !== undefined && node.terminator !== ";;"
        ? "end the branch with `;;`, since sh does not support `;&`"
        : undefined;
    case "Redirect":
      return node.operator.endsWith("&") && !/^(\d+|-)$|\$/.test(node.target?.text ?? "")
        ? "use `>FILE 2>&1`, since sh does not support `>&FILE`"
        : undefined;
    default:
      return ABSENT[node.type];
  }
}

const ABSENT: Partial<Record<SyntaxNode["type"], string>> = {
  Select: "remove `select`, since sh does not support it and steps are not interactive",
  Coproc: "use a pipe, since sh does not support `coproc`",
  ArithmeticFor: "use a `while` loop, since sh does not support `for ((…))`",
  ProcessSubstitution: "use a pipe or a temporary file, since sh does not support `<( )`",
  ArrayValue: "use separate variables, since sh has no arrays",
  HereString: "use `printf … | COMMAND`, since sh does not support `<<<`",
  ExtendedGlob: "quote patterns such as `!(a)`, which sh does not support",
};

function pipelineRefusal(operators: readonly string[], negations: number, commands: number): string | undefined {
  if (operators.includes("|&")) return "use `2>&1 |`, since sh does not support `|&`";
  if (negations > 1) return "use only one `!`";
  return commands === 0 ? "add a command after `!`" : undefined;
}
