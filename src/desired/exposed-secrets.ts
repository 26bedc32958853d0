import type { Diagnostic } from "../kit/diagnostic.ts";
import { firstBytesOf } from "../model/file-content.ts";
import { formatCommand } from "../model/next-step.ts";
import { MAX_TEXT_BYTES } from "../model/node/node-query.ts";
import { withoutPrivateKeys } from "../model/secret/private-keys.ts";
import { secretReason } from "../model/secret/secret.ts";
import type { YamlPath } from "../model/yaml/place.ts";
import { hasJinja } from "../templates/jinja/template.ts";
import type { TemplateValue } from "../templates/jinja/value.ts";
import { isList, isMap } from "../templates/jinja/value.ts";
import type { DraftEntry, FleetDraft } from "./draft.ts";
import { fileDiagnostic } from "./problem-at.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rules/rule.ts";

interface ExposedValue {
  readonly entry: DraftEntry<unknown>;
  readonly path: YamlPath;
  readonly value: string;
  readonly reason: string;
  /** A role may come from elsewhere, and its default may be a placeholder. */
  readonly isInRoster: boolean;
}

/** Finds variables that look like secrets and are stored in plaintext. */
export function findPlaintextSecrets({ fleet, roles, groups, nodes }: FleetDraft): readonly ExposedValue[] {
  const search = (entry: DraftEntry<unknown>, value: TemplateValue, path: YamlPath): ExposedValue[] => {
    if (isList(value)) return value.flatMap((item, index) => search(entry, item, [...path, index]));
    if (isMap(value))
      return Object.entries(value).flatMap(([key, item]) =>
        key === "secret_ref" ? [] : search(entry, item, [...path, key]),
      );
    const text = typeof value === "number" ? String(value) : value;
    if (typeof text !== "string" || hasJinja(text)) return [];
    const reason = secretReason(toEnvironmentName(String(path.findLast((step) => typeof step === "string"))), text);
    return reason === null
      ? []
      : [{ entry, path, value: text, reason, isInRoster: !roles.some((role) => role === entry) }];
  };
  return [...(fleet === null ? [] : [fleet]), ...roles, ...groups, ...nodes].flatMap((entry) =>
    search(entry, entry.value.vars, ["vars"]),
  );
}

/** Spells `dbPassword`, `db-password`, `dbpassword` and `db_pw` as `DB_PASSWORD`. */
function toEnvironmentName(name: string): string {
  return name
    .replace(/(?<=[a-z\d])(?=[A-Z])|[-.]/g, "_")
    .replace(/(?<=[a-z])(?=passw(or)?d$)|(?<=db|admin|root|user|smtp)(?=pass$|pw$)/i, "_")
    .replace(/(?<=^|_)pw$/i, "password")
    .toUpperCase();
}

const WARNING = {
  code: "inline-secret",
  severity: "warning",
  hint: `Store it with ${formatCommand("secret set", "NAME")} and write { secret_ref: "age:NAME" }. Rotate it if it was pushed.`,
} as const;

export const checkPlaintextSecrets: ValidationRule = (draft) => {
  const keys = draft.files.paths.filter((path) => {
    const content = path.startsWith("host-roles/") && path.includes("/files/") ? draft.files.read(path) : undefined;
    const text =
      content === undefined || content.size > MAX_TEXT_BYTES
        ? ""
        : new TextDecoder().decode(firstBytesOf(content, content.size));
    return withoutPrivateKeys(text) !== text;
  });
  return [
    ...findPlaintextSecrets(draft).map(({ entry, path, reason, isInRoster }) => {
      const problem = { ...WARNING, message: `${path.join(".")} looks like a secret: ${reason}` };
      const refusal = isInRoster && ({ isErrorIfNew: true, about: path.join(".") } as const);
      return diagnosticAtEntry(entry, path, { ...problem, ...refusal });
    }),
    ...keys.map((path) => fileDiagnostic(path, { ...WARNING, message: "this file contains a private key" })),
  ];
};

export function isPlaintextVariable({ code, isErrorIfNew }: Diagnostic): boolean {
  return code === WARNING.code && isErrorIfNew === true;
}
