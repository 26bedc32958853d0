/**
 * An expected problem with the controller's environment, such as a missing git. It is printed with its code and hint
 * instead of as a bug, and the exit code is 70.
 */
export class ExpectedError extends Error {
  readonly code: string;
  readonly hint: string;

  constructor(message: string, { code, hint, cause }: { code: string; hint: string; cause?: unknown }) {
    super(message, { cause });
    this.code = code;
    this.hint = hint;
  }
}

/** Stops a command before it has changed anything, from a layer that cannot return a refusal. The exit code is 2. */
export class RefusedError extends Error {
  readonly refusal: { readonly code: string; readonly message: string; readonly hint: string };

  constructor(refusal: RefusedError["refusal"]) {
    super(refusal.message);
    this.refusal = refusal;
  }
}
