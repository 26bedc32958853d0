export interface TemplatePlace {
  /** Path in the repository. Empty for a template that is written inside a YAML value. */
  readonly file: string;
  readonly line: number;
}

/** Ends a compilation or a rendering. The caller turns it into a diagnostic. */
export class TemplateError extends Error {
  readonly code: string;
  readonly hint: string;
  place: TemplatePlace | undefined;
  /** The expression that has no value, for `undefined-variable`. */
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

export function typeError(message: string, hint = "Check the values with `rollcall vars NODE`."): TemplateError {
  return new TemplateError({ code: "template-type", message, hint });
}

export function limitError(what: string): TemplateError {
  return new TemplateError({
    code: "template-limit",
    message: `the template ${what}`,
    hint: "Look for a loop, a recursion or a regular expression that grows without bound.",
  });
}
