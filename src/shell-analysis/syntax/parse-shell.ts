import { forEachChild, type ParsedScript, parse, type SyntaxNode } from "unbash";
import type { Advice } from "../world/advice.ts";
import { findBashOnlySyntax } from "./dialect.ts";

export type ShellParseResult =
  | { readonly kind: "script"; readonly script: ParsedScript }
  | { readonly kind: "fault"; readonly fault: Advice };

/** Parses a shell script and its nested scripts as dash or bash would. */
export function parseShell(text: string, dialect: "sh" | "bash"): ShellParseResult {
  const script = parse(text);
  const fault = firstError(script);
  if (fault !== undefined) return { kind: "fault", fault };
  const refused = dialect === "sh" ? findBashOnlySyntax(script, text) : undefined;
  if (refused === undefined) return { kind: "script", script };
  return {
    kind: "fault",
    fault: { reason: "this is bash, and sh cannot read it", hint: `${refused}; or run it with bash` },
  };
}

function firstError(node: SyntaxNode): Advice | undefined {
  if (node.type === "Script") {
    const error = (node as ParsedScript).errors?.[0];
    if (error !== undefined)
      return { reason: `the shell cannot read it: ${error.message}`, hint: "check quotes, brackets and keywords" };
  }
  // Both shells accept an unterminated here-document, so the parser reports no error, but the text is almost certainly
  // truncated.
  if (node.type === "HereDoc" && node.closing === undefined)
    return {
      reason: `the text after <<${node.delimiter?.value ?? ""} has no end`,
      hint: `end it with a line that holds ${node.delimiter?.value ?? "the end word"} alone`,
    };
  let found: Advice | undefined;
  forEachChild(node, (child) => {
    found ??= firstError(child);
  });
  return found;
}
