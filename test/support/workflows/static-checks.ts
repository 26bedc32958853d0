import { pathToFileURL } from "node:url";
import { validate } from "@actions/languageservice";
import { createLinter } from "actionlint";
import { TextDocument } from "vscode-languageserver-textdocument";

/** False positives for features that GitHub supports and actionlint 1.7 does not know yet. */
const WRONG = [
  /unexpected key "deployment" for "environment" section/,
  /unexpected key "queue" for "concurrency" section/,
  /^unknown permission scope "attestations"/,
  /^undefined variable "vars"/,
  /^label "ubuntu-24\.04" is unknown/,
];

/**
 * Returns the findings of GitHub's language service and actionlint for a workflow or action file, as `tool line N:
 * message`.
 */
export async function staticProblems(path: string, content: string): Promise<string[]> {
  const document = TextDocument.create(pathToFileURL(path).href, "yaml", 0, content);
  const told = await validate(document);
  const service = told.map((one) => `github line ${one.range.start.line + 1}: ${one.message}`);
  // actionlint reads workflows only.
  if (/action\.ya?ml$/.test(path)) return service;
  // One instance runs out of WebAssembly memory after a few files.
  const lint = await createLinter();
  const linted = lint(content, path).filter((one) => !WRONG.some((wrong) => wrong.test(one.message)));
  return [...service, ...linted.map((one) => `actionlint line ${one.line}: ${one.message}`)];
}
