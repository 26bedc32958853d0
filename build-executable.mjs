// Builds one file that runs rollcall without Node.js: `node build-executable.mjs [OUTPUT]`, after `npm run build`.
// It is this Node.js with the files of the package in its virtual file system, so the program is the same as in the package.
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

const root = import.meta.dirname;
const output = resolve(process.argv[2] ?? `rollcall-${process.platform}-${process.arch}`);
const directory = mkdtempSync(join(tmpdir(), "rollcall-executable-"));

try {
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

function listFiles() {
  const { files } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const paths = globSync([...files, "package.json"], { cwd: root });
  return paths.filter((path) => statSync(join(root, path)).isFile());
}
