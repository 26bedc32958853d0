import { formatCommand } from "../../model/next-step.ts";

export interface TemplatePlace {
  /** The template's path in the repository, or an empty string for a template inside a YAML value. */
  readonly file: string;
  readonly line: number;
}

/** Thrown when a template fails to compile or render. The caller converts it to a diagnostic. */
export class TemplateError extends Error {
  readonly code: string;
  readonly hint: string;
  place: TemplatePlace | undefined;
  /** For `undefined-variable`, the expression that is undefined. */
  subject: string | undefined;

  constructor({ code, message, hint }: { code: string; message: string; hint: string }, place?: TemplatePlace) {
    super(message);
    this.code = code;
    this.hint = hint;
    this.place = place;
  }
}

export function syntaxError(
  message: string,
  place: TemplatePlace,
  hint = "Fix the template, or put text that is not Jinja between {% raw %} and {% endraw %}.",
): TemplateError {
  return new TemplateError({ code: "template-syntax", message, hint }, place);
}

export function typeError(
  message: string,
  hint = `Check the values with \`${formatCommand("vars", "NODE")}\`.`,
): TemplateError {
  return new TemplateError({ code: "template-type", message, hint });
}

export function limitError(what: string): TemplateError {
  return new TemplateError({
    code: "template-limit",
    message: `the template ${what}`,
    hint: "Look for a loop, a recursion or a regular expression that grows without bound.",
  });
}
