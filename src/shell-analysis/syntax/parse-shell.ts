import { forEachChild, type ParsedScript, parse, type SyntaxNode } from "unbash";
import type { Advice } from "../world/advice.ts";
import { findBashOnlySyntax } from "./dialect.ts";

export type ShellParseResult =
  { readonly kind: "script"; readonly script: ParsedScript } | { readonly kind: "fault"; readonly fault: Advice };

/** Parses a shell script and its nested scripts as dash or bash would. */
export function parseShell(text: string, dialect: "sh" | "bash"): ShellParseResult {
  const script = parse(text);
  const fault = firstError(script);
  if (fault !== undefined) return { kind: "fault", fault };

  const refused = dialect === "sh" ? findBashOnlySyntax(script, text) : undefined;
  if (refused === undefined) return { kind: "script", script };

  return {
    kind: "fault",
    fault: {
      reason: "the step uses bash syntax, which sh cannot parse",
      hint: `${refused}; or run the step with bash`,
    },
  };
}

function firstError(node: SyntaxNode): Advice | undefined {
  if (node.type === "Script") {
    const error = (node as ParsedScript).errors?.[0];
    if (error !== undefined)
      return {
        reason: `the shell cannot parse the step: ${error.message}`,
        hint: "check quotes, brackets and keywords",
      };
  }

  // Both shells accept an unterminated here-document, so the parser reports no error, but the text is almost certainly
  // truncated.
  if (node.type === "HereDoc" && node.closing === undefined)
    return {
      reason: `the here-document <<${node.delimiter?.value ?? ""} is not terminated`,
      hint: `end the here-document with a line that contains only ${node.delimiter?.value ?? "the delimiter"}`,
    };

  let found: Advice | undefined;
  forEachChild(node, (child) => {
    found ??= firstError(child);
  });
  return found;
}
