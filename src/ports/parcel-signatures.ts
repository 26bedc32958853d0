/** Verifies the OpenSSH signatures of parcels, in the namespace `rollcall-parcel`. */
export interface SignatureVerifier {
  /** Verifies a signature against `signers`, the content of an allowed_signers file. */
  verify(statement: string, signature: Uint8Array, signers: Uint8Array): Promise<SignatureVerdict>;
}

export type SignatureVerdict =
  /** The signature is valid. `signer` is the principal listed in allowed_signers. */
  | { readonly kind: "good"; readonly signer: string }
  /** The signature is invalid. A null `hint` means that signing again is the fix. */
  | { readonly kind: "problem"; readonly detail: string; readonly hint: string | null };

export interface SignatureProblem {
  readonly kind: "problem";
  /** A one-line description without a final period. */
  readonly detail: string;
  readonly hint: string;
}

export interface ParcelSigner {
  /** Signs a statement. `keyFile` is a private key, the public half of an agent key, or null to use the default key. */
  sign(statement: string, keyFile: string | null, signers: Uint8Array): Promise<SignedResult | SignatureProblem>;
}

export interface SignedResult {
  readonly kind: "signed";
  readonly signature: string;
}
