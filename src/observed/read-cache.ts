/**
 * A cache of parsed files, keyed by path. Pass the same map to each read, so that only changed files are parsed again.
 * The cached values are shared and must not be modified.
 */
export type ParseCache = Map<string, { readonly text: string | undefined; readonly made: unknown }>;

/**
 * Parses a file with `make`, or returns the cached result if its text is unchanged. A path must always use the same
 * parser. Pass null to disable caching.
 */
export function parseCached<Made>(
  before: ParseCache | null,
  path: string,
  text: string | undefined,
  make: (text: string | undefined) => Made,
): Made {
  const known = before?.get(path);
  if (known !== undefined && known.text === text) return known.made as Made;
  const made = make(text);
  before?.set(path, { text, made });
  return made;
}
