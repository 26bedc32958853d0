// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { findMisreadVariables } from "../../../../src/features/machine-import/projects/misread-variables.ts";
import type { ReadProject } from "../../../../src/features/machine-import/projects/read-project.ts";
import { type Dotenv, evaluateDotenv, parseDotenv } from "../../../../src/resources/compose/project/dotenv.ts";
import { parseVariables, variablesQuery } from "../../../../src/shell/compose/project/read-variables.ts";
import { parseProbes, renderProbes } from "../../../../src/shell/queries/probes.ts";
import { isDeep } from "../../../tiers.ts";
import { installCondaPackages } from "../../conda-packages.ts";

const directory = mkdtempSync(join(tmpdir(), "rollcall-dotenv-"));
afterAll(() => rmSync(directory, { recursive: true }));

const PIECES = ["a", "0", " ", "#", " #", "=", ":", "é", "$", "$$", "$A", "${B}", "${U:-x}", "$word", "'", '"', "\t"];
const ESCAPES = ["\\n", "\\t", "\\\\", "\\$", "\\'", '\\"', "\\x", "\\0101", "\\0", "\\c"];
const line = fc
  .tuple(
    fc.constantFrom("A=", "B=", "C=", "export A=", "B = ", "C: ", "  A=", "# "),
    fc.constantFrom("", "'", '"'),
    fc.array(fc.constantFrom(...PIECES, ...ESCAPES), { maxLength: 5 }),
    fc.constantFrom("\n", "\n", "\r\n", " # note\n", "\n\n"),
  )
  .map(([start, quote, pieces, end]) => `${start}${quote}${pieces.join("")}${quote}${end}`);

it("an import reads the values of .env that Compose reads", async () => {
  const prefix = await installCondaPackages(["docker-compose=5.5.1"]);
  if (prefix === null) throw new Error("could not install Compose 5 from conda-forge with micromamba or conda");
  writeFileSync(`${directory}/compose.yaml`, "services: { app: { image: app, environment: [A, B, C] } }\n");
  let compared = 0;
  const numRuns = isDeep ? 1000 : 30;
  const property = fc.property(fc.array(line, { minLength: 1, maxLength: 3 }), (lines) => {
    const text = lines.join("");
    writeFileSync(`${directory}/.env`, text);
    const options = { cwd: directory, env: { HOME: "/root" }, encoding: "utf8" } as const;
    const { status, stdout } = spawnSync(
      `${prefix}/bin/docker-compose`,
      ["-p", "a", "config", "--format", "json"],
      options,
    );
    const parsed = parseDotenv(text);
    if (status !== 0 || typeof parsed === "number") return;
    const values = evaluateDotenv(text, parsed, () => undefined);
    const printed = ["A", "B", "C"].map((name) => [name, values.get(name)?.replaceAll("$", "$$$$") ?? null]);
    expect(Object.fromEntries(printed)).toEqual(JSON.parse(stdout).services.app.environment);
    compared++;
  });
  await fc.assert(property, { numRuns });
  expect(compared).toBeGreaterThan(numRuns / 2);
});

describe.each(["2.26.1", "5.5.1"])("an import asks Compose %s", (version) => {
  /** Runs the import's probe on a `.env`, and returns why the project is left, or null. */
  async function misread(text: string): Promise<string | null> {
    const prefix = await installCondaPackages([`docker-compose=${version}`]);
    const bin = mkdtempSync(join(directory, "bin-"));
    writeFileSync(`${bin}/docker`, `#!/bin/sh\nshift; exec ${prefix}/bin/docker-compose "$@"\n`, { mode: 0o755 });
    const project = join(bin, "a project");
    mkdirSync(project);
    writeFileSync(`${project}/.env`, text);
    const variables = evaluateDotenv(text, parseDotenv(text) as Dotenv, () => undefined);
    const query = variablesQuery(project, [...variables.keys()]);
    const script = `rc_section() { :; }\n${renderProbes([query])}`;
    const { stdout } = spawnSync("sh", ["-c", script], { env: { PATH: `${bin}:/usr/bin:/bin` }, encoding: "latin1" });
    const { answers } = parseProbes(new Map([["probes", stdout]]), [query]);
    const read = { running: { directory: project }, variables } as ReadProject;
    return findMisreadVariables(read, parseVariables(query, { probes: answers }))?.detail ?? null;
  }

  it("and keeps a project whose values both read alike", async () => {
    const lines = ["A='pa$$ w$rd\\n'", 'B="one\ntwo\t${A}"', "C=é<&>", "D=", "app.name=1", "COMPOSE_FILE=other.yaml"];
    expect(await misread(`${lines.join("\r\n")}\n`)).toBeNull();
  });

  it.each([
    ["a leading no-break space", "TZ=UTC\nPW=\u00a0secret\n"],
    ["a trailing U+0085", "TZ=UTC\nPW=secret\u0085\n"],
    ["a trailing U+FEFF", "TZ=UTC\nPW=secret\ufeff\n"],
  ])("and leaves a project with %s", async (_case, text) => {
    expect(await misread(text)).toMatch(/^Compose reads PW in .* differently from rollcall$/);
  });
});
