import { withoutRevision } from "../model/secret/managed-secret.ts";
import { secretPlaceholder } from "../model/secret/secret-placeholder.ts";
import { textContent } from "../model/text-content.ts";
import { insertSecrets, UnfitSecretError } from "../templates/jinja/functions/index.ts";
import { displaySecretMarks } from "../templates/jinja/secret-marks.ts";
import type {
  BoundResource,
  DeclaredResource,
  ObservedResourceState,
  PlacedResource,
  ResourceBinding,
  ResourceFinding,
  SecretValues,
} from "./contract.ts";
import { resourceType } from "./index.ts";
import { unsatisfiableFinding } from "./unsatisfiable.ts";

/** Returns the references of all secrets that a resource needs, whether declared directly or inserted by a template. */
export function secretRefsOf({ spec, marked = [] }: DeclaredResource): readonly string[] {
  return [...(resourceType(spec.type).binding?.secretRefs?.(spec) ?? []), ...marked];
}

/** Returns the references of the secrets whose values a resource leaves on its node. */
export function heldSecretRefsOf(resource: DeclaredResource): readonly string[] {
  return resourceType(resource.spec.type).binding?.heldSecretRefs?.(resource.spec) ?? secretRefsOf(resource);
}

/** Fills in a resource's secrets and other run-time values before it is compared. */
export function bindResource(resource: PlacedResource, binding: ResourceBinding): BoundResource {
  const filled = resource.marked === undefined ? resource : withSecretValues(resource, binding.secrets);
  return resourceType(resource.spec.type).binding?.bind(filled, binding) ?? filled;
}

function withSecretValues(resource: PlacedResource, secrets: SecretValues): BoundResource {
  const shown = mapResourceStrings(resource, displaySecretMarks);
  const isKnown = (reference: string): boolean =>
    ![null, secretPlaceholder(reference)].includes(secrets.valueOf(reference));
  if (!resource.marked?.every(isKnown)) return { ...shown, secrets, shown };

  const valueFor = (reference: string): string => secrets.valueOf(reference) ?? "";
  try {
    return {
      ...mapResourceStrings(resource, (text) => insertSecrets(text, valueFor, secrets.maskAlso)),
      secrets,
      shown,
    };
  } catch (error) {
    const why = error instanceof UnfitSecretError ? error.message : "its value cannot be inserted";
    return { ...shown, secrets, shown, unfitSecret: `${resource.marked.map(withoutRevision).join(" or ")}: ${why}` };
  }
}

/** Applies a conversion to every string in a resource's declaration, and to its content. */
export function mapResourceStrings(
  resource: DeclaredResource,
  convert: (text: string, key?: string) => string,
): DeclaredResource {
  const { spec, content } = resource;
  return {
    ...resource,
    spec: mapStrings(spec, "", convert) as DeclaredResource["spec"],
    content: content && textContent(convert(new TextDecoder().decode(content.bytes()))),
  };
}

/** What a type has derived from its files may hold functions, which a copy through JSON would lose. */
function mapStrings(value: unknown, key: string, convert: (text: string, key: string) => string): unknown {
  if (typeof value === "string") return convert(value, key);
  if (Array.isArray(value)) return value.map((item, index) => mapStrings(item, String(index), convert));
  if (typeof value !== "object" || value === null) return value;
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== null && prototype !== Object.prototype) return value;
  const defined = Object.entries(value).filter(([, inner]) => inner !== undefined);
  return Object.fromEntries(defined.map(([name, inner]) => [name, mapStrings(inner, name, convert)]));
}

/**
 * Returns a finding if a resource cannot be compared because one of its secrets is missing or unusable, and otherwise
 * null.
 */
export function missingSecretFinding({ marked = [], secrets, unfitSecret }: BoundResource): ResourceFinding | null {
  if (unfitSecret !== undefined) return unsatisfiableFinding("secret-unfit", unfitSecret);
  const absent = marked.filter((reference) => secrets?.valueOf(reference) === null);
  return absent.length === 0
    ? null
    : { verb: "noop", severity: "warn", reasons: ["secret-absent"], params: { secrets: absent } };
}

/** The fields that reports may show for a resource with secrets. A hash or size would let someone test guesses. */
const HARMLESS = new Set(["exists", "type", "mode", "owner", "group", "secrets", "rotated", "run"]);

/** Removes the fields that could leak a secret, if templates inserted any secrets into the resource. */
export function omitSecretRevealingFields<Fields extends ObservedResourceState | null>(
  { marked }: DeclaredResource,
  fields: Fields,
): Fields {
  return marked === undefined || fields === null
    ? fields
    : (Object.fromEntries(Object.entries(fields).filter(([key]) => HARMLESS.has(key))) as Fields);
}
