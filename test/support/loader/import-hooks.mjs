// Node runs TypeScript itself. These hooks add what the build does for the source, such as imports of files as text.
import { readFileSync } from "node:fs";

/** As in the built program, Node computes the digests. Only the test that compares the two modules gets the portable one. */
function asBuilt(found, parent = "") {
  if (parent.includes("/test/unit/kit/kit.test.ts")) return found;
  return { ...found, url: found.url.replace(/\/src\/kit\/digest\.ts$/, "/src/native-digest.ts") };
}

/** What is imported as `FILE?again=WORD` is loaded again, with all that it imports. */
export function resolve(specifier, context, next) {
  // A package need not export the file that is imported as text.
  if (/^[a-z].*\?(text|base64)$/.test(specifier))
    return next(new URL(`../../../node_modules/${specifier}`, import.meta.url).href, context);

  const found = asBuilt(next(specifier, context), context.parentURL);
  const again = new URL(context.parentURL ?? "file:").searchParams.get("again");
  return again === null || !found.url.startsWith("file:") || found.url.includes("?")
    ? found
    : { ...found, url: `${found.url}?again=${again}` };
}

export function load(url, context, next) {
  const file = new URL(url);
  const isPackage = file.pathname.includes("/node_modules/");
  if (/\.(sh|py)$/.test(file.pathname) || file.search === "?text" || file.search === "?base64")
    return {
      format: "module",
      source: `export default ${JSON.stringify(readFileSync(file, file.search === "?base64" ? "base64" : "utf8"))}`,
      shortCircuit: true,
    };
  // GitHub's packages import JSON without saying so, which Node refuses.
  const isImported = context.conditions.includes("import");
  if (isPackage && isImported && file.pathname.endsWith(".json") && context.importAttributes.type === undefined)
    return { format: "module", source: `export default ${readFileSync(file, "utf8")}`, shortCircuit: true };
  return next(url, context);
}
