import type { AllowedSecretSources } from "../../model/secret/secret-ref.ts";

/** The result of resolving a secret reference. Messages never contain the secret's value. */
export type SourceResolution =
  | { readonly kind: "value"; readonly value: string }
  /** The secret is not available on this machine. This is no error; resources that need it are deferred. */
  | { readonly kind: "absent"; readonly why: string }
  /** The secret exists but cannot or must not be used. */
  | {
      readonly kind: "problem";
      readonly code: SecretProblemCode;
      readonly message: string;
      /** The suggested next step for the user. */
      readonly hint: string;
    };

export type SecretProblemCode =
  /** The file is committed, so everyone who can read the repository has the secret. */
  | "secret-committed"
  /** The file is not ignored, so the next `git add` could commit it. */
  | "secret-not-ignored"
  | "outside-repository"
  | "outside-folder"
  /** The secret is not listed under `secrets` in fleet.yaml. */
  | "secret-not-listed"
  /** The value is the fleet's SSH key or another credential of the controller. */
  | "own-credential"
  | "forbidden-path"
  | "no-such-file"
  | "not-a-file"
  | "unreadable"
  | "git-failed"
  | "too-large"
  | "not-text"
  | "no-key"
  | "not-encrypted"
  | "undecryptable";

export type SourceProblem = Extract<SourceResolution, { kind: "problem" }>;

export function secretProblem(code: SecretProblemCode, message: string, hint: string): SourceProblem {
  return { kind: "problem", code, message, hint };
}

/**
 * Resolves secret references of one scheme. `target` is the part after the colon. Expected failures are returned, not
 * thrown.
 */
export type SecretSource = (
  target: string,
  reach: AllowedSecretSources,
  committed?: Uint8Array,
) => Promise<SourceResolution>;

export function secretNotAllowedProblem(what: string, hint: string): SourceProblem {
  return secretProblem("secret-not-listed", `${what} is not listed under secrets: in roster/fleet.yaml`, hint);
}
