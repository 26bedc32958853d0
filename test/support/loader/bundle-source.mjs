// Node needs several seconds to load the source file by file. A worker gets most of it as one bundle instead, and each import of
// a bundled file gets a module that only repeats its exports.
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { isBundled, ROOT } from "./bundle-hooks.mjs";

const root = fileURLToPath(ROOT);

/** Returns the URL that a worker passes to `--import`. `substitutes` pairs files with those that take their place. */
export async function bundleSource(substitutes = []) {
  // Packages stay outside, and are found from here.
  const cache = join(root, "node_modules/.cache/rollcall-tests");
  mkdirSync(cache, { recursive: true });
  const directory = mkdtempSync(join(cache, "bundle-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));

  const files = readdirSync(join(root, "src"), { recursive: true }).map((name) => `src/${name}`);
  const lines = files.filter(isBundled).map((file) => `export * as "${file}" from "./${file}";`);
  const outfile = join(directory, "source.mjs");
  await build({
    stdin: { contents: lines.join("\n"), resolveDir: root },
    absWorkingDir: root,
    outfile,
    bundle: true,
    format: "esm",
    platform: "node",
    packages: "external",
    loader: { ".sh": "text", ".py": "text" },
    plugins: [["src/kit/digest.ts", "src/native-digest.ts"], ...substitutes].map(substitute),
  });

  const query = new URLSearchParams({ bundle: pathToFileURL(outfile).href });
  return new URL(`register.mjs?${query}`, import.meta.url).href;
}

function substitute(pair) {
  const [real, other] = pair.map((file) => join(root, file));
  const filter = new RegExp(`/${real.split("/").at(-1)}$`);
  const find = ({ path, importer, resolveDir }) =>
    resolve(resolveDir, path) === real && importer !== other ? { path: other } : undefined;
  return { name: other, setup: ({ onResolve }) => onResolve({ filter }, find) };
}
