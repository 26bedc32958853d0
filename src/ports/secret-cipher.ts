/** Encrypts the secrets of the repository. Each method throws `Refused` for what the user can correct. */
export interface SecretCipher {
  /** Writes a new private key to a file outside the repository, and returns that file and the public key. */
  generateKey(file: string | null): Promise<{ readonly file: string; readonly recipient: string }>;
  encrypt(value: string, recipients: readonly string[]): Promise<string>;
  decrypt(name: string): Promise<string>;
}
