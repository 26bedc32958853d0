type Params = Readonly<Record<string, unknown>>;

/**
 * Adds warnings about data to the parameters of a change, beside those that it has. The run's result repeats them if
 * one `isRepeated`, as for what only the node shows, and such a warning comes first.
 */
export function withDataWarnings(
  params: Params,
  warnings: readonly (string | null | undefined)[],
  { isRepeated = false } = {},
): Params {
  const added = warnings.filter((warning) => typeof warning === "string");
  if (added.length === 0) return params;

  const known = typeof params.data_warning === "string" ? [params.data_warning] : [];
  if (!isRepeated) return { ...params, data_warning: [...known, ...added].join("; ") };
  return { ...params, data_warning: [...added, ...known].join("; "), warns_in_result: true };
}
