import { secretPlaceholder } from "../model/secret/secret-placeholder.ts";
import { textContent } from "../model/text-content.ts";
import { insertSecrets } from "../templates/jinja/functions/index.ts";
import { shownSecrets } from "../templates/jinja/secret-marks.ts";
import type { Value } from "../templates/jinja/value.ts";
import type { Binding, Declared, Finding, Observed, SecretValues } from "./contract.ts";
import { resourceType } from "./index.ts";
import { unsatisfiable } from "./unsatisfiable.ts";

/** Every secret that a resource needs: those that its type knows of, and those that a template put into its text. */
export function secretRefsOf({ spec, marked = [] }: Declared): readonly string[] {
  return [...(resourceType(spec.type).secretRefs?.(spec) ?? []), ...marked];
}

/** Fills in what only a run knows. Resource types never see a mark unless the run lacks the secret. */
export function bindResource(resource: Declared, binding: Binding): Declared {
  const filled = resource.marked === undefined ? resource : withSecretValues(resource, binding.secrets);
  return resourceType(resource.spec.type).bind?.(filled, binding) ?? filled;
}

function withSecretValues(resource: Declared, secrets: SecretValues): Declared {
  const shown = mapTexts(resource, shownSecrets);
  const isKnown = (reference: string): boolean =>
    ![null, secretPlaceholder(reference)].includes(secrets.valueOf(reference));
  if (!resource.marked?.every(isKnown)) return { ...shown, secrets, shown };
  const valueFor = (reference: string): string => secrets.valueOf(reference) ?? "";
  try {
    return { ...mapTexts(resource, (text) => insertSecrets(text, valueFor, secrets.maskAlso)), secrets, shown };
  } catch {
    // The filter's own error might quote the value.
    return { ...shown, secrets, shown, hasUnfitSecret: true };
  }
}

/** Converts every text of a resource's record, and its content. */
export function mapTexts(resource: Declared, convert: (text: string, key?: string) => string): Declared {
  const { spec, content } = resource;
  const converted = JSON.parse(JSON.stringify(spec), (key, value: Value) =>
    typeof value === "string" ? convert(value, key) : value,
  );
  return {
    ...resource,
    spec: converted,
    content: content && textContent(convert(new TextDecoder().decode(content.bytes()))),
  };
}

/** A run without a resource's secret cannot compare it. */
export function absentSecrets({ marked = [], secrets, hasUnfitSecret }: Declared): Finding | null {
  if (hasUnfitSecret) return unsatisfiable("secret-unfit");
  const absent = marked.filter((reference) => secrets?.valueOf(reference) === null);
  return absent.length === 0
    ? null
    : { verb: "noop", severity: "warn", reasons: ["secret-absent"], params: { secrets: absent } };
}

/** A hash or a size would let somebody test guesses at the secret. */
const HARMLESS = new Set(["exists", "type", "mode", "owner", "group", "secrets", "rotated", "run"]);

/** What reports may say about a resource with secrets in its text. */
export function reportable<Fields extends Observed | null>({ marked }: Declared, fields: Fields): Fields {
  return marked === undefined || fields === null
    ? fields
    : (Object.fromEntries(Object.entries(fields).filter(([key]) => HARMLESS.has(key))) as Fields);
}
