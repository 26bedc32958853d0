import type { AllowedSecretSources } from "../model/secret/secret-ref.ts";

/** Resolves secret references such as `env:API_TOKEN`, and redacts their values from output. */
export interface Secrets {
  /**
   * Resolves a reference once per run. `reach` limits what it may refer to, and `committed` is its encrypted file in
   * the commit being applied.
   */
  resolve(reference: string, reach: AllowedSecretSources, committed?: Uint8Array): Promise<SecretResolution>;
  /** Finds the earlier values of `age:` secrets in git, and redacts them from now on. */
  recallEarlier?(): Promise<readonly string[]>;
  /** Returns the values of these earlier revisions of `age:` secrets, without those that git lacks or no key opens. */
  recallRevisions?(revisions: ReadonlySet<string>): Promise<ReadonlyMap<string, string>>;
  /** Returns true if the operator has allowed this secret to return to an earlier value. */
  mayRestore?(reference: string): boolean;
  /** Adds a transformed form of a secret, such as a template filter's output, to the redacted values. */
  maskAlso?(form: string): void;
  /** Returns a keyed hash of a secret that is safe to show in reports. The key changes with each run. */
  hash(value: string): string;
  /** Masks every resolved secret, in any known encoding, in text from an external source. */
  redact(text: string): string;
  /** Like `redact`, but for rollcall's own output. Names from the repository are kept even if they equal a secret. */
  redactAnswer(text: string): string;
  /** Registers node and unit names that {@link redactAnswer} must not mask. */
  allow(names: Iterable<string>): void;
}

/** The result of resolving a secret reference. Messages never contain the secret's value. */
export type SecretResolution =
  | { readonly kind: "value"; readonly value: string }
  /** The secret is not available on this machine. This is no error; resources that need it are deferred. */
  | { readonly kind: "absent"; readonly why: string }
  /** The secret exists but cannot or must not be used. */
  | { readonly kind: "problem"; readonly code: string; readonly message: string; readonly hint: string };
