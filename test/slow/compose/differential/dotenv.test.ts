// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { evaluateDotenv, parseDotenv } from "../../../../src/importers/machine/projects/dotenv.ts";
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
  fc.assert(property, { numRuns });
  expect(compared).toBeGreaterThan(numRuns / 2);
});
