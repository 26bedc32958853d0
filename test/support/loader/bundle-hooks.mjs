export const ROOT = new URL("../../../", import.meta.url);

/** These need large packages, or have effects when they load. Bundled files never import them. */
const LOADED_SINGLY =
  /^src\/(cli\/|features\/(\w+-import|rehearsal|first-release|[^/]+\/adapters)\/|adapters\/(?!memory\/)|kit\/digest\.ts$|[^/]+$)/;

export function isBundled(path) {
  return path.startsWith("src/") && path.endsWith(".ts") && !LOADED_SINGLY.test(path);
}

let bundle;

export function initialize(url) {
  bundle = url;
}

export async function load(url, context, next) {
  const loaded = await next(url, context);
  const path = url.startsWith(ROOT.href) ? url.slice(ROOT.href.length) : "";
  if (!isBundled(path)) return loaded;

  const names = listExports(loaded.source).join(", ");
  return { ...loaded, source: `import { "${path}" as $ } from "${bundle}";\nexport const { ${names} } = $;` };
}

function listExports(source) {
  const declared = source.matchAll(/^export\s+(?:async function\*?|function\*?|const|class) (\w+)/gm);
  const listed = Array.from(
    source.matchAll(/^export \{([^}]*)\}/gm),
    ([, list]) => list.match(/\w+(?=\s*(,|$))/g) ?? [],
  );
  return [...Array.from(declared, ([, name]) => name), ...listed.flat()];
}
