// Builds one file that runs rollcall without Node.js: `node build-executable.mjs [OUTPUT]`, after `npm run build`.
// It is this Node.js with the files of the package in its virtual file system, so the program is the same as in the package.
import { execFileSync, spawnSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

const root = import.meta.dirname;
const output = resolve(process.argv[2] ?? `rollcall-${process.platform}-${process.arch}`);
const directory = mkdtempSync(join(tmpdir(), "rollcall-executable-"));

try {
  fillCodeCache();

  const main = join(directory, "start.mjs");
  writeFileSync(main, 'await import("./dist/main.js");\n');
  const settings = {
    main,
    mainFormat: "module",
    output,
    useVfs: true,
    disableExperimentalSEAWarning: true,
    assets: Object.fromEntries(listFiles().map((path) => [path, join(root, path)])),
  };
  writeFileSync(join(directory, "sea.json"), JSON.stringify(settings));
  execFileSync(process.execPath, ["--build-sea", join(directory, "sea.json")], { stdio: "inherit" });
} finally {
  rmSync(directory, { recursive: true });
}

/** The executable cannot store compiled code, so it gets that of the everyday commands. Their results do not matter. */
function fillCodeCache() {
  const fleet = join(directory, "fleet");
  const rollcall = (...words) => spawnSync(process.execPath, [join(root, "dist/main.js"), ...words]);

  rollcall("init", "--example", fleet);
  for (const command of ["validate", "plan", "board"]) rollcall("-C", fleet, command);
}

function listFiles() {
  const { files } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const paths = globSync([...files, "package.json", "dist/compile-cache/program"], { cwd: root });
  return paths.filter((path) => statSync(join(root, path)).isFile());
}
