import { ExpectedError } from "../kit/expected-error.ts";

/** Ends `release`. Its text may appear in a public log, so it has nothing from a plan, a node or a secret. */
export class ReleaseError extends ExpectedError {}
