export const ROOT = new URL("../../../", import.meta.url);

/** These need large packages, or have effects when they load. Bundled files never import them. */
const LOADED_SINGLY =
  /^src\/(cli\/|features\/(\w+-import|rehearsal|migration\/first-layout|[^/]+\/adapters)\/|adapters\/|kit\/digest\.ts$|[^/]+$)/;

export function isBundled(path) {
  return path.startsWith("src/") && path.endsWith(".ts") && !LOADED_SINGLY.test(path);
}

/** Returns the hooks that replace each bundled file with a module that repeats its exports from the bundle. */
export function createBundleHooks(bundle) {
  function load(url, context, next) {
    const loaded = next(url, context);
    const path = url.startsWith(ROOT.href) ? url.slice(ROOT.href.length) : "";
    if (!isBundled(path)) return loaded;

    const names = listExports(String(loaded.source)).join(", ");
    const source = `import { "${path}" as $ } from "${bundle}";\nexport const { ${names} } = $;`;
    return { format: "module", source };
  }
  return { load };
}

function listExports(source) {
  const declared = source.matchAll(/^export\s+(?:async function\*?|function\*?|const|class) (\w+)/gm);
  const listed = Array.from(
    source.matchAll(/^export \{([^}]*)\}/gm),
    ([, list]) => list.match(/\w+(?=\s*(,|$))/g) ?? [],
  );
  return [...Array.from(declared, ([, name]) => name), ...listed.flat()];
}
