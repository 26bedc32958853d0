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
      if (source.startsWith("function", node.pos)) return "write name() { …; }: sh has no word function";
      return NAME.test(node.name.value) ? undefined : "use letters, digits and _ in the function's name";
    case "For":
      if (!NAME.test(node.name.value)) return "give the loop variable a name of letters, digits and _";
      return source.slice(node.pos, node.end).endsWith("}") ? "write do … done around the loop's body" : undefined;
    case "Pipeline":
      return pipelineRefusal(
        node.operators,
        node.prefixes.filter((prefix) => prefix.type === "Negation").length,
        node.commands.length,
      );
    case "CaseItem":
      return node.terminator !== undefined && node.terminator !== ";;"
        ? "end the branch with ;; since sh has no ;&"
        : undefined;
    case "Redirect":
      return node.operator.endsWith("&") && !/^(\d+|-)$|\$/.test(node.target?.text ?? "")
        ? "write >FILE 2>&1, since sh has no >&FILE"
        : undefined;
    default:
      return ABSENT[node.type];
  }
}

const ABSENT: Partial<Record<SyntaxNode["type"], string>> = {
  Select: "ask nothing: sh has no select, and nobody answers",
  Coproc: "write a pipe, since sh has no coproc",
  ArithmeticFor: "write a while loop, since sh has no for ((…))",
  ProcessSubstitution: "write a pipe or a temporary file, since sh has no <( )",
  ArrayValue: "use separate variables, since sh has no arrays",
  HereString: "write printf … | COMMAND, since sh has no <<<",
  ExtendedGlob: "put quotes around patterns such as !(a), which sh does not have",
};

function pipelineRefusal(operators: readonly string[], negations: number, commands: number): string | undefined {
  if (operators.includes("|&")) return "write 2>&1 |, since sh has no |&";
  if (negations > 1) return "write one ! only";
  return commands === 0 ? "write a command after !" : undefined;
}
