// Counts what becomes of the roles of Ansible projects, with and without the entries that the import prints.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { BENCH_TIMEOUT_MS } from "./measured-fleet.ts";

const PROGRAM = resolve("dist/main.js");
const PROJECTS = process.env.BENCH_ANSIBLE_PROJECTS;

/** Imports a project into an empty fleet, and saves the report at `saved`. */
function outcomesOf(words: readonly string[], saved: string) {
  const fleet = mkdtempSync(join(tmpdir(), "rollcall-import-"));
  const rollcall = (...given: string[]) =>
    execFileSync(process.execPath, [PROGRAM, ...given], { cwd: fleet, encoding: "utf8", maxBuffer: 2 ** 30 });
  try {
    rollcall("init", ".");
    const report = rollcall("import", "ansible", ...words, "--bridge", "--json");
    writeFileSync(saved, report);
    return JSON.parse(report).role_outcomes;
  } finally {
    rmSync(fleet, { recursive: true });
  }
}

const needsSkip = ({ obstacles }) => obstacles.some(({ entry }) => entry?.key === "skip");

/** A role that needs `skip` does less than before, so it stays left over. */
function statusWithEntries(outcome) {
  if (!outcome.awaits_entries || needsSkip(outcome)) return outcome.status;
  return outcome.unchecked.every(({ check }) => check !== null) ? "bridged-verified" : "bridged-claimed";
}

const STATUSES = ["translated", "bridged-verified", "bridged-claimed", "left-over"];
const sharesOf = (statuses: readonly string[]) =>
  STATUSES.map((wanted) => (100 * statuses.filter((status) => status === wanted).length) / statuses.length);

function measure(file: string) {
  const words = readFileSync(file, "utf8").split("\n").filter(Boolean);
  const plain = outcomesOf(words, file.replace(/args$/, "plain.json"));

  const entries = plain.flatMap(({ obstacles }) => obstacles.flatMap(({ entry }) => entry ?? []));
  const places = new Set<string>(entries.filter(({ key }) => key === "--not-secret").map(({ value }) => value));
  const flags = [...places].flatMap((place) => ["--not-secret", place]);
  const settled = flags.length === 0 ? plain : outcomesOf([...words, ...flags], file.replace(/args$/, "settled.json"));

  expect(plain.length).toBeGreaterThan(0);
  return {
    roles: plain.length,
    without: sharesOf(plain.map(({ status }) => status)),
    accepted: sharesOf(settled.map(statusWithEntries)),
  };
}

const cells = (shares: readonly number[]) => shares.map((share) => `${share.toFixed(1)} %`).join(" | ");

test.runIf(PROJECTS)("outcomes of the roles of Ansible projects", { timeout: BENCH_TIMEOUT_MS }, () => {
  const names = readdirSync(PROJECTS).filter((name) => name.endsWith(".args"));
  const results = names.map((name) => {
    const result = measure(join(PROJECTS, name));
    console.log(`| ${name} (${result.roles}) | ${cells(result.without)} | ${cells(result.accepted)} |`);
    return result;
  });

  const mean = (key: "without" | "accepted") =>
    STATUSES.map((_, index) => results.reduce((sum, result) => sum + result[key][index], 0) / results.length);
  console.log(`| Without any entry | ${cells(mean("without"))} |`);
  console.log(`| With the printed entries | ${cells(mean("accepted"))} |`);
});
