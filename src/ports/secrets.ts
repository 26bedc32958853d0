import type { SecretReach } from "../model/secret/secret-ref.ts";

/** The door to secrets (host-state §2, DESIGN §3.2): references as written, `env:API_TOKEN`. */
export interface Secrets {
  /** Each reference is looked up once a run, so that one run sees one value of it. `reach`: what it may name. `committed`: its encrypted file in the commit that is applied. */
  resolve(reference: string, reach: SecretReach, committed?: Uint8Array): Promise<SecretResolution>;
  /** Finds the earlier values of `age:` secrets in git, and redacts them from now on. */
  recallEarlier?(): Promise<readonly string[]>;
  /** The operator allows this secret to return to an earlier value. */
  mayRestore?(reference: string): boolean;
  /** Adds a filtered form of a secret to what is redacted. */
  maskAlso?(form: string): void;
  /** What a report may say of a value; keyed anew in each run. */
  hash(value: string): string;
  /** A text of somebody else in which every value handed out so far is masked, whatever form it took. */
  redact(text: string): string;
  /** The same of an answer that rollcall wrote: names that stand in git stay in it, though one may be a secret's value too. */
  redactAnswer(text: string): string;
  /** Names of nodes and units, for {@link redactAnswer}. */
  allow(names: Iterable<string>): void;
}

/** What became of a reference. Messages name places, never values. */
export type SecretResolution =
  | { readonly kind: "value"; readonly value: string }
  /** This machine does not have it: what depends on it is deferred, and nothing is broken. */
  | { readonly kind: "absent"; readonly why: string }
  /** It is there and must not or cannot be used. */
  | { readonly kind: "problem"; readonly code: string; readonly message: string; readonly hint: string };
