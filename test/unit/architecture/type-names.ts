import ts from "@typescript/typescript6";
import { RESOURCE_TYPES } from "../../../src/model/node/resource-types.ts";

/** These are also kinds of file system entries, so they count only when compared with the type of a resource. */
const ENTRY_KINDS = ["file", "directory", "link"];
const OTHER_NAMES = RESOURCE_TYPES.filter((name) => !ENTRY_KINDS.includes(name));

const TESTS_OF_A_NAME = [
  new RegExp(`\\btype [!=]== "(${OTHER_NAMES.join("|")})"`),
  /\b(spec|resource|item|fields)\.type [!=]== "/,
  /switch \((\w+\.)*(spec|resource|item|fields)\.type\)/,
  /(Set|Map)<ResourceTypeName\b/,
];

/** The playbook importer writes manifests as a user does, and rearranges what it has written. */
const IMPORTER = "src/features/ansible-import/playbooks/";
const EXEMPT = ["src/resources/", IMPORTER];

/** Finds code that decides by the name of a resource type, and would therefore miss a new one. */
export function typeNameViolations(files) {
  return files
    .filter(({ path }) => path.startsWith("src/") && !EXEMPT.some((directory) => path.startsWith(directory)))
    .flatMap(({ path, text }) =>
      text
        .split("\n")
        .filter((line) => TESTS_OF_A_NAME.some((pattern) => pattern.test(line)))
        .map((line) => `${path}: ${line.trim()} (ask a capability of the type instead)`),
    );
}

/** The names that the source gives to the declaration of a resource, and to its copy in a drift item. */
const DECLARATION = /(^|\.)spec$|\.declared$/;
const REFLECTION = /^(Object|Object\.hasOwn|Reflect\.(get|has))$/;
const UNTYPED = /^(object|unknown)\b|Record<string, unknown>/;

/**
 * Finds code that looks for a key in a resource of any type, and would therefore give a meaning to that key in a new
 * type. A type knows its own keys, so the rule also holds in its directory.
 */
export function keyTestViolations(files) {
  return files
    .filter(({ path }) => /^src\/.*\.ts$/.test(path) && !path.startsWith(IMPORTER))
    .filter(({ text }) => /spec|declared|WrittenResource/i.test(text))
    .flatMap(({ path, text }) => {
      const found = [];
      const visit = (node) => {
        if (guessesAtKey(node)) found.push(node.getText().split("\n")[0]);
        ts.forEachChild(node, visit);
      };
      visit(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true));
      return found.map((code) => `${path}: ${code} (ask a capability, or import the type that is meant)`);
    });
}

function guessesAtKey(node) {
  if (ts.isBinaryExpression(node))
    return node.operatorToken.kind === ts.SyntaxKind.InKeyword && isDeclaration(node.right);
  if (ts.isCallExpression(node)) return REFLECTION.test(node.expression.getText()) && isDeclaration(node.arguments[0]);
  if (ts.isAsExpression(node)) return isDeclaration(node.expression) && !namesOneType(node.type);
  if (ts.isParameter(node) && node.name.getText() === "spec") return UNTYPED.test(node.type?.getText() ?? "");
  if (ts.isParameter(node) && node.type?.getText() === "WrittenResource") return readsOwnKey(node);

  // Every declaration fits a type that adds only optional keys.
  if (ts.isIntersectionTypeNode(node))
    return node.types.some(isResourceSpec) && node.types.every((type) => isResourceSpec(type) || isOptional(type));
  if (ts.isInterfaceDeclaration(node)) return node.heritageClauses?.[0].types.every(isResourceSpec) && isOptional(node);
  return false;
}

const isDeclaration = (node) => node !== undefined && DECLARATION.test(node.getText());
const isResourceSpec = (node) => node.getText() === "ResourceSpec";
const isOptional = ({ members }) => members?.every((member) => member.questionToken !== undefined) === true;

/** The shapes in paths/ and edits/ are shared by several types. */
function namesOneType(type) {
  const name = type.getText();
  const shared = new RegExp(`\\b${name}\\b[^;]*from "[^"]*/(paths|edits)/`);
  return /^\w+Spec$/.test(name) && !shared.test(type.getSourceFile().text);
}

function readsOwnKey({ name, parent }) {
  if (!ts.isIdentifier(name)) return name.elements.some((element) => element.getText() !== "type");
  return new RegExp(`\\b${name.text}(\\[|\\.(?!type\\b)\\w)`).test(parent.getText());
}
