import { randomBytes } from "node:crypto";
import { HASH_KEY_SIZE } from "../../kit/masking/keyed-hash.ts";
import {
  type AllowedSecretSources,
  type SecretRef,
  type SecretScheme,
  secretRefText,
} from "../../model/secret/secret-ref.ts";
import type { SecretSource, SourceResolution } from "./contract.ts";
import { envSource } from "./env.ts";
import { fileSource } from "./file.ts";
import { ownCredentialDetector, ownCredentialProblem } from "./own-credentials.ts";

/** Resolves secret references of every scheme. */
export interface SecretSources {
  /** Resolves a reference. The result is cached, so that a run sees only one value for each secret. */
  resolve(ref: SecretRef, reach: AllowedSecretSources, committed?: Uint8Array): Promise<SourceResolution>;
  /** Returns every secret value resolved so far, so that callers can mask them in all output. */
  values(): readonly string[];
  countValues(): number;
}

export interface SecretOptions {
  /** The root directory of the fleet repository. */
  readonly root: string;
  readonly environment: NodeJS.ProcessEnv;
  /** Called with each secret value as it is resolved. */
  readonly onSecret?: (value: string) => void;
}

export function openSecrets(options: SecretOptions): SecretSources {
  const known = new Map<string, Promise<SourceResolution>>();
  const values = new Set<string>();
  const sources = sourcesFor(options);

  const isOwn = ownCredentialDetector(options.environment);
  const lookUp = async (
    ref: SecretRef,
    reach: AllowedSecretSources,
    committed?: Uint8Array,
  ): Promise<SourceResolution> => {
    const resolution = await sources[ref.scheme](ref.target, reach, committed);
    if (resolution.kind === "value") {
      if (await isOwn(resolution.value)) return ownCredentialProblem(secretRefText(ref));
      values.add(resolution.value);
      options.onSecret?.(resolution.value);
    }
    return resolution;
  };

  return {
    resolve(ref, reach, committed) {
      const text = secretRefText(ref);
      const resolution = known.get(text) ?? lookUp(ref, reach, committed);
      known.set(text, resolution);
      return resolution;
    },
    values: () => [...values],
    countValues: () => values.size,
  };
}

/** Generates the key for `keyedHash`. Each run has its own key, which is never stored. */
export function newHashKey(): Uint8Array {
  return randomBytes(HASH_KEY_SIZE);
}

/** Returns the source for each secret scheme. A new scheme must also be added in model/secret/secret-ref.ts. */
function sourcesFor(options: SecretOptions): Readonly<Record<SecretScheme, SecretSource>> {
  return {
    env: envSource(options.environment),
    file: fileSource(options),
    // The age module is loaded on demand because its cryptography is the largest part of the bundle.
    age: async (...asked) => (await import("./age.ts")).ageSource(options)(...asked),
  };
}
