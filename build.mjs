// Bundles the command line and the demo of `npm start` into dist/, or into the folder named on the command line (tests
// do that). `npm ci` runs it as `prepare`. With `--action` it makes action/ instead: all that a release puts on the branch of the
// JavaScript action.
import { chmod, copyFile, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const { version } = JSON.parse(await readFile(new URL("package.json", import.meta.url), "utf8"));
const root = fileURLToPath(new URL(".", import.meta.url));
const action = process.argv[2] === "--action";
const outdir = resolve(root, process.argv[action ? 3 : 2] ?? (action ? "action" : "dist"));
// The growth benchmark builds a program whose nodes are simulated. It keeps the names of functions, for profiles.
const simulatedTransport = process.env.BENCH_TRANSPORT;
const shared = {
  metafile: true,
  absWorkingDir: root,
  outdir,
  bundle: true,
  format: "esm",
  platform: "node",
  // GitHub runs the action on Node.js 24, the newest that its runners offer.
  target: "node24",
  legalComments: "none",
  loader: { ".sh": "text", ".py": "text" },
  // Half of what a short verb takes is reading its own code.
  minify: simulatedTransport === undefined,
  logLevel: "warning",
  define: {
    __ROLLCALL_VERSION__: JSON.stringify(version),
    // The action of this version, `OWNER/rollcall@COMMIT`: a release knows it, and builds the package after it.
    __ROLLCALL_ACTION__: JSON.stringify(process.env.ROLLCALL_ACTION ?? ""),
    // The example's draft parcel is left out, because a pull request cannot add a draft.
    __ROLLCALL_EXAMPLE__: JSON.stringify({ ...(await textFiles("host-roles")), ...(await textFiles("roster")) }),
    __ROLLCALL_LIBRARY__: JSON.stringify(await textFiles("library", "host-roles")),
    // yaml looks for its debugging switches at every token; a look at the environment is slow.
    "process.env.LOG_TOKENS": "undefined",
    "process.env.LOG_STREAM": "undefined",
  },
  plugins: [
    insteadOf(/\/digest\.ts$/, "src/native-digest.ts"),
    embeddedFiles(),
    ...(simulatedTransport === undefined ? [] : [insteadOf(/\/ssh\/transport\.ts$/, simulatedTransport)]),
  ],
  // ssh2 tries its optional native helpers inside try/catch and works without them; just-bash is for the demo only.
  external: ["*.node", "cpu-features", "just-bash"],
  // CommonJS packages within ask for these (ssh2 for the folder of its Windows helper).
  banner: {
    js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url); const __dirname = import.meta.dirname;",
  },
};
/** `main.js` and `action.mjs` import the program from a file of its own, so that Node.js can cache its compiled code. */
function buildCommandLine() {
  const asModule = { outExtension: { ".js": ".mjs" } };
  const launcher = { plugins: [...shared.plugins, programBeside] };
  return Promise.all([
    buildPart({ entryPoints: ["src/cli/program.ts"], ...asModule }),
    buildPart({ entryPoints: ["src/main.ts"], ...launcher }),
    // `workflows --write` can push action.mjs and program.mjs to a fleet's repository as its action.
    buildPart({ entryPoints: ["src/action.ts"], ...launcher, ...asModule }),
    buildPart({ entryPoints: ["test/support/embedded/demo.ts"] }),
  ]);
}
const programBeside = {
  name: "program beside the launcher",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/cli\/program\.ts$/ }, () => ({ path: "./program.mjs", external: true })),
};
/** In what is built `file` stands for the modules that `filter` finds. */
function insteadOf(filter, file) {
  const setup = ({ onResolve }) => onResolve({ filter }, () => ({ path: join(root, file) }));
  return { name: file, setup };
}
/** `PACKAGE/FILE?text` and `PACKAGE/FILE?base64` import a package's file as a string, even one that it does not export. */
function embeddedFiles() {
  const setup = ({ onResolve, onLoad }) => {
    onResolve({ filter: /\?(text|base64)$/ }, ({ path }) => {
      const [file, loader] = path.split("?");
      return { path: join(root, "node_modules", file), suffix: `?${loader}` };
    });
    onLoad({ filter: /minijinja/ }, async ({ path, suffix }) => ({
      contents: await readFile(path),
      loader: suffix.slice(1),
    }));
  };
  return { name: "embedded files", setup };
}
const buildPart = (part) => build({ ...shared, ...part });
await rm(outdir, { recursive: true, force: true });
const built = action
  ? [await buildPart({ entryPoints: { main: "src/action.ts" }, outExtension: { ".js": ".mjs" } })]
  : await buildCommandLine();
const inputs = built.flatMap(({ metafile }) => Object.keys(metafile.inputs));
await writeFile(join(outdir, "licenses.txt"), await licenses(inputs));
await copyFile(join(root, ".github/action/action.yml"), join(outdir, "action.yml"));
if (!action) await chmod(join(outdir, "main.js"), 0o755);

/** The files of a directory, by the paths that they get in a fleet. */
async function textFiles(directory, inFleet = directory) {
  const files = {};
  for (const name of (await readdir(join(root, directory), { recursive: true })).sort()) {
    const path = `/${name.replaceAll("\\", "/")}`;
    const file = join(root, directory, name);
    if (/\/(\.|__pycache__)/.test(path) || !(await stat(file)).isFile()) continue;
    files[inFleet + path] = (await readFile(file, "utf8")).replaceAll("\r\n", "\n");
  }
  return files;
}

/** Returns the license texts of the bundled packages, which must be distributed with them. */
async function licenses(inputs) {
  const folders = inputs.flatMap((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []);
  const texts = [...new Set(folders)].sort().map(async (folder) => {
    const manifest = JSON.parse(await readFile(join(root, folder, "package.json"), "utf8"));
    const file = (await readdir(join(root, folder))).find((one) => /^(licen[cs]e|copying)/i.test(one));
    const text =
      file === undefined ? await standardLicense(manifest) : await readFile(join(root, folder, file), "utf8");
    // ssh2 names its license in npm's deprecated list.
    const license = manifest.license ?? manifest.licenses?.map(({ type }) => type).join(" OR ");
    return `${manifest.name} ${manifest.version} (${license})\n\n${text.trim()}\n`;
  });
  return (await Promise.all(texts)).join(`\n${"-".repeat(80)}\n`);
}

/** Returns the text for a package that only names its license. Those licenses' terms are the same in every copy. */
async function standardLicense({ name, license, author }) {
  if (license === "Apache-2.0") return readFile(join(root, "LICENSE"), "utf8");
  if (license !== "MIT") throw new Error(`${name} has no license file, and build.mjs has no text for ${license}`);

  const copy = await readFile(join(root, "node_modules/zod/LICENSE"), "utf8");
  return `Copyright (c) ${author.name ?? author}\n\n${copy.slice(copy.indexOf("Permission is hereby granted"))}`;
}
