/** One node of a list, before its fields are validated. */
export interface ListEntry {
  readonly name: string;
  readonly fields: unknown;
  /** The class of a new node if the fields have none. */
  readonly defaultClass?: string;
}

export interface ListedEntries {
  readonly entries: readonly ListEntry[];
  readonly skipped: readonly string[];
  readonly ignoredVariables: readonly string[];
}

/** Converts the output of `ansible-inventory --list`. */
export type InventoryReader = (inventory: object) => ListedEntries | ListProblem;

export interface ListProblem {
  readonly message: string;
  readonly hint: string;
}

export function isJsonObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
