import { build } from "esbuild";
import { expect, it } from "vitest";

/** The packages and source files that Node loads before `entry` runs its first line. */
async function loadedBy(entry: string): Promise<string> {
  const options = {
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    packages: "external",
    loader: { ".sh": "text", ".py": "text" },
  } as const;
  const { metafile } = await build({ ...options, entryPoints: [entry], outdir: "out", write: false, metafile: true });
  const loaded = new Set<string>();
  const load = (path: string): void => {
    if (loaded.has(path)) return;
    loaded.add(path);
    const output = metafile.outputs[path];
    for (const source of Object.keys(output?.inputs ?? {})) loaded.add(source);
    for (const { path: next, kind } of output?.imports ?? []) if (kind === "import-statement") load(next);
  };
  for (const [path, { entryPoint }] of Object.entries(metafile.outputs)) if (entryPoint === entry) load(path);
  return [...loaded].join("\n");
}

it("--help loads no heavy package, and no adapter except those for environment, output and command state", async () => {
  const loaded = await loadedBy("src/cli/program.ts");
  expect(loaded).toContain("commander");
  expect(loaded).not.toMatch(
    /^(zod|yaml|unbash|simple-git|src\/(features\/[\w-]+\/)?adapters\/(?!system\/(streams|environment|command-state)\.).*)$/m,
  );
});

it("commands that only read the repository load neither the SSH nor the GitHub code", async () => {
  const loaded = await loadedBy("src/cli/fleet.ts");
  expect(loaded).toContain("src/adapters/git/git-repository.ts");
  expect(loaded).not.toMatch(/^(ssh2|log-update|src\/(adapters\/(ssh|secrets)|features\/github\/adapters)\/.*)$/m);
});
