import { keyedHash } from "../../kit/masking/keyed-hash.ts";
import { redactor } from "../../kit/masking/redact.ts";
import { secretRef } from "../../model/secret/secret-ref.ts";
import type { Secrets } from "../../ports/secrets.ts";
import { earlierAgeValues, readAgeRevisions } from "./age-history.ts";
import { newHashKey, openSecrets, type SecretOptions } from "./index.ts";

/**
 * Creates the secret resolver for one run, with a temporary hash key. The history of `commits` is searched for earlier
 * values.
 */
export function createRunSecrets(options: SecretOptions, commits: () => readonly string[] = () => ["HEAD"]): Secrets {
  const sources = openSecrets(options);
  const key = newHashKey();
  let knownCount = 0;
  let mask = redactor([]);
  const forms = new Set<string>();
  const restorable = (options.environment.ROLLCALL_RESTORE_SECRETS ?? "").split(/[\s,]+/);
  const names = new Set<string>();
  let earlier: Promise<readonly string[]> | undefined;

  const redact = (text: string, open?: ReadonlySet<string>): string => {
    if (sources.countValues() + forms.size !== knownCount) {
      const values = [...sources.values(), ...forms];
      knownCount = values.length;
      mask = redactor(values);
    }
    return mask(text, open);
  };

  return {
    resolve: (reference, reach, committed) => sources.resolve(secretRef.parse(reference), reach, committed),
    async recallEarlier() {
      earlier ??= earlierAgeValues(options, commits());
      const values = await earlier;
      for (const value of values) forms.add(value);
      return values;
    },
    recallRevisions: (revisions) => readAgeRevisions(options, commits(), revisions),
    mayRestore: (reference) => restorable.includes(reference),
    maskAlso(form) {
      if (!forms.has(form)) options.onSecret?.(form);
      forms.add(form);
    },
    hash: (value) => keyedHash(key, value),
    redact: (text) => redact(text),
    redactAnswer: (text) => redact(text, names),
    allow: (more) => {
      for (const name of more) names.add(name);
    },
  };
}
