const REPLACED = /\/src\/adapters\/(ssh\/transport|ssh\/terminal|system\/download)\.ts$/;

/** The adapters that reach other machines are replaced with `machines.ts`. */
export function replaceAdapters(specifier, context, next) {
  const found = next(specifier, context);
  return REPLACED.test(found.url) ? next(new URL("machines.ts", import.meta.url).href, context) : found;
}
