/** The minimal interface of a zod schema from `model/`. */
export interface Schema<Value> {
  safeParse(
    value: unknown,
  ): { readonly success: true; readonly data: Value } | { readonly success: false; readonly error: SchemaError };
}

export interface SchemaError {
  readonly issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];
}

/** Formats the first validation error as one line, such as `markers.0.digest: Invalid string`. */
export function describeSchemaError({ issues }: SchemaError): string {
  const [first] = issues;
  if (first === undefined) return "it does not match its schema";
  const where = first.path.map(String).join(".");
  return where === "" ? first.message : `${where}: ${first.message}`;
}
