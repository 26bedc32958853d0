import { randomBytes } from "node:crypto";
import { HASH_KEY_SIZE } from "../../kit/masking/keyed-hash.ts";
import { type SecretReach, type SecretRef, type SecretScheme, secretRefText } from "../../model/secret/secret-ref.ts";
import type { SecretSource, SourceResolution } from "./contract.ts";
import { envSource } from "./env.ts";
import { fileSource } from "./file.ts";
import { ownCredential, ownCredentials } from "./own-credentials.ts";

/** The door to secrets (host-state §2, DESIGN §3.2). */
export interface SecretSources {
  /** Each reference is looked up once a run, so that one run sees one value of it. */
  resolve(ref: SecretRef, reach: SecretReach, committed?: Uint8Array): Promise<SourceResolution>;
  /** Every value handed out so far: what must be masked in whatever is printed, logged or recorded. */
  values(): readonly string[];
}

export interface SecretOptions {
  /** The fleet repository. */
  readonly root: string;
  readonly environment: NodeJS.ProcessEnv;
  /** Is told each value that is looked up. */
  readonly onSecret?: (value: string) => void;
}

export function openSecrets(options: SecretOptions): SecretSources {
  const known = new Map<string, Promise<SourceResolution>>();
  const values = new Set<string>();
  const sources = sourcesFor(options);
  const isOwn = ownCredentials(options.environment);
  const lookUp = async (ref: SecretRef, reach: SecretReach, committed?: Uint8Array): Promise<SourceResolution> => {
    const resolution = await sources[ref.scheme](ref.target, reach, committed);
    if (resolution.kind === "value") {
      if (await isOwn(resolution.value)) return ownCredential(secretRefText(ref));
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
  };
}

/** For `keyedHash`: another one for each run, kept nowhere. */
export function newHashKey(): Uint8Array {
  return randomBytes(HASH_KEY_SIZE);
}

/** A new scheme is one file, one line here and one in model/secret/secret-ref.ts. */
function sourcesFor(options: SecretOptions): Readonly<Record<SecretScheme, SecretSource>> {
  return {
    env: envSource(options.environment),
    file: fileSource(options),
    // Loaded when a fleet has one: the curves are the largest part of this program.
    age: async (...asked) => (await import("./age.ts")).ageSource(options)(...asked),
  };
}
