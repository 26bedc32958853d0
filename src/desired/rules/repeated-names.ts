import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { DraftEntry } from "../draft.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** Reports duplicates in lists of names, which usually result from a bad merge. */
export const checkDuplicateNames: ValidationRule = ({ nodes, roles }) => [
  ...nodes.flatMap((entry) => [
    ...repeated(entry, "roles", entry.value.roles),
    ...repeated(entry, "aliases", entry.value.aliases),
  ]),
  ...roles.flatMap((entry) => [
    ...repeated(entry, "requires", entry.value.requires),
    ...repeated(entry, "mutually_exclusive", entry.value.mutually_exclusive),
  ]),
];

function repeated(entry: DraftEntry<unknown>, key: string, names: readonly string[]): Diagnostic[] {
  if (names.length < 2 || new Set(names).size === names.length) return [];
  return names.flatMap((name, index) =>
    names.indexOf(name) === index
      ? []
      : diagnosticAtEntry(entry, [key, index], {
          code: "repeated-name",
          message: `${name} is already in this list`,
          hint: "Remove one of the two.",
        }),
  );
}
