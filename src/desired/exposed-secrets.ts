import { headOf } from "../model/file-content.ts";
import { TEXT_LIMIT } from "../model/node/node-query.ts";
import { withoutPrivateKeys } from "../model/secret/private-keys.ts";
import { secretReason } from "../model/secret/secret.ts";
import { hasJinja } from "../templates/jinja/template.ts";
import type { Value } from "../templates/jinja/value.ts";
import { isList, isMap } from "../templates/jinja/value.ts";
import type { Draft, DraftEntry } from "./draft.ts";
import { problemOf } from "./problem-at.ts";
import { at, type Rule } from "./rules/rule.ts";
import type { YamlPath } from "./yaml/place.ts";

interface ExposedValue {
  readonly entry: DraftEntry<unknown>;
  readonly path: YamlPath;
  readonly value: string;
  readonly reason: string;
}

/** Finds variables that look like secrets and are stored in plaintext. */
export function exposedValues({ fleet, roles, groups, nodes }: Draft): readonly ExposedValue[] {
  const search = (entry: DraftEntry<unknown>, value: Value, path: YamlPath): ExposedValue[] => {
    if (isList(value)) return value.flatMap((item, index) => search(entry, item, [...path, index]));
    if (isMap(value))
      return Object.entries(value).flatMap(([key, item]) =>
        key === "secret_ref" ? [] : search(entry, item, [...path, key]),
      );
    if (typeof value !== "string" || hasJinja(value)) return [];
    const reason = secretReason(String(path.findLast((step) => typeof step === "string")).toUpperCase(), value);
    return reason === null ? [] : [{ entry, path, value, reason }];
  };
  return [...(fleet === null ? [] : [fleet]), ...roles, ...groups, ...nodes].flatMap((entry) =>
    search(entry, entry.value.vars, ["vars"]),
  );
}

const WARNING = {
  code: "inline-secret",
  severity: "warning",
  hint: 'Store it with rollcall secret set NAME and write { secret_ref: "age:NAME" }. Rotate it if it was pushed.',
} as const;

export const exposedSecrets: Rule = (draft) => {
  const keys = draft.files.paths.filter((path) => {
    const content = path.startsWith("host-roles/") && path.includes("/files/") ? draft.files.read(path) : undefined;
    const text =
      content === undefined || content.size > TEXT_LIMIT ? "" : new TextDecoder().decode(headOf(content, content.size));
    return withoutPrivateKeys(text) !== text;
  });
  return [
    ...exposedValues(draft).map(({ entry, path, reason }) =>
      at(entry, path, { ...WARNING, message: `${path.join(".")} looks like a secret: ${reason}` }),
    ),
    ...keys.map((path) => problemOf(path, { ...WARNING, message: "this file contains a private key" })),
  ];
};
