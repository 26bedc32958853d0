import ts from "@typescript/typescript6";
import type { SourceFile } from "./imports.ts";

/** A call of `recommendCommand` or `formatCommand`. */
export interface RecommendedCommand {
  readonly path: string;
  /** The command's name, or null if it is not a literal. */
  readonly name: string | null;
  readonly words: readonly string[];
}

const BUILDERS = new Set(["recommendCommand", "formatCommand"]);
const BUILDERS_FILE = "src/model/next-step.ts";

/** This stands for a value that is known only at run time. It is valid as a name and as a number. */
const FILLED = "1";

/** These hold no hints. `../cli/printed-commands.test.ts` parses the commands in their text. */
const NOT_HINTS = [
  // The layout of output, and generated workflows.
  /^src\/output\/(text|nodes|markdown)\//,
  /^src\/features\/(.*\/)?(render-[\w-]+\.ts$|(report|page|terminal|overview|comment|templates|reference)\/)/,
  // The help, and the tables from which `explain` and the reference are written.
  /^src\/cli\/help\.ts$/,
  /^src\/features\/manual\/codes\/\w+-codes\.ts$/,
  /^src\/desired\/schema\/json-schemas\.ts$/,
  /^src\/plan\/waves\/(hold-table|purpose)\.ts$/,
  // The text of files that rollcall writes.
  /^src\/features\/roster\/init\/(assistant-notes|new-fleet)\.ts$/,
  /^src\/desired\/parcels\/(starter|statement)\.ts$/,
  /^src\/units\/agents\/service-files\.ts$/,
];

/** Strings in these calls, properties and constants are documentation or names. */
const NOT_HINT_PLACES = /^(describe|option|withSelection|rollback|means|title|by|about|CHECK|MIGRATION_ACTOR)$/;

/** A page of the manual is cited as text, and so is a command's bare name in backticks, or a comment in a file. */
const CITATION = /rollcall manual [a-z]|`rollcall( [a-z][a-z-]*)+`|^#.*/g;

/** Finds strings that spell one of these commands, although a hint must build it from words. */
export function spelledCommands(files: readonly SourceFile[], commands: readonly string[]): string[] {
  const spelled = new RegExp(String.raw`(?<![\w./-])rollcall (${commands.join("|")})\b|^rollcall ${FILLED}`);
  return sourcesWith(files, new RegExp(`rollcall (${commands.join("|")}|[$])`)).flatMap((file) => {
    const mayHoldHints = !NOT_HINTS.some((pattern) => pattern.test(file.path));
    return nodesOf(file).flatMap((node) => {
      const text = textOf(node);
      if (text === null || !spelled.test(text.replace(CITATION, ""))) return [];
      const place = placeOf(node);
      const isHint = /^(hint|command)$/.test(place) || (mayHoldHints && !NOT_HINT_PLACES.test(place));
      return isHint ? `${file.path}: ${text} (use a NextStep, recommendCommand or formatCommand)` : [];
    });
  });
}

/** Lists the commands that the source builds from words. A spread list counts as empty, or as one word if there is no other. */
export function recommendedCommands(files: readonly SourceFile[]): RecommendedCommand[] {
  return sourcesWith(files, /(recommend|format)Command\(/)
    .filter(({ path }) => path !== BUILDERS_FILE)
    .flatMap((file) =>
      nodesOf(file).flatMap((node) => {
        if (!ts.isCallExpression(node) || !BUILDERS.has(node.expression.getText())) return [];
        const [name, ...rest] = node.arguments;
        const given = rest.filter((word) => rest.length === 1 || !ts.isSpreadElement(word));
        const words = given.map((word) => textOf(word) ?? FILLED);
        return { path: file.path, name: name !== undefined && ts.isStringLiteral(name) ? name.text : null, words };
      }),
    );
}

function sourcesWith(files: readonly SourceFile[], pattern: RegExp): readonly SourceFile[] {
  return files.filter(({ path, text }) => /^src\/.*\.ts$/.test(path) && pattern.test(text));
}

function nodesOf({ path, text }: SourceFile): readonly ts.Node[] {
  const nodes: ts.Node[] = [];
  const walk = (node: ts.Node): void => {
    nodes.push(node);
    ts.forEachChild(node, walk);
  };
  walk(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true));
  return nodes;
}

function textOf(node: ts.Node): string | null {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (!ts.isTemplateExpression(node)) return null;
  return node.head.text + node.templateSpans.map(({ literal }) => FILLED + literal.text).join("");
}

/** Returns the name of the property, constant or function that directly receives a string. */
function placeOf({ parent }: ts.Node): string {
  if (ts.isPropertyAssignment(parent) || ts.isVariableDeclaration(parent)) return parent.name.getText();
  if (!ts.isCallExpression(parent)) return "";
  const { expression } = parent;
  return ts.isPropertyAccessExpression(expression) ? expression.name.text : expression.getText();
}
