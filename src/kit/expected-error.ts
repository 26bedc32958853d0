/**
 * Something of the machine that a run needs and that is not as it must be: no git, a file that cannot be read. Thrown
 * where it shows, told once in `main.ts` with its own code and what to do, exit 70; it is no fault of rollcall (STYLE: exceptions
 * are for bugs and broken adapters).
 */
export class Trouble extends Error {
  readonly code: string;
  readonly hint: string;

  constructor(message: string, { code, hint, cause }: { code: string; hint: string; cause?: unknown }) {
    super(message, { cause });
    this.code = code;
    this.hint = hint;
  }
}

/** Stops a command before it has changed anything, from a layer that cannot return a refusal. The exit code is 2. */
export class Refused extends Error {
  readonly refusal: { readonly code: string; readonly message: string; readonly hint: string };

  constructor(refusal: Refused["refusal"]) {
    super(refusal.message);
    this.refusal = refusal;
  }
}
