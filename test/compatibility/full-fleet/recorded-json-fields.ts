// A release's json-fields.txt has only the lines that it added to (`+`) or removed from (`-`) those of the release before.
import { readFileSync, writeFileSync } from "node:fs";
import { fixturePath, RELEASE_COMMITS, type ReleaseVersion } from "../releases/fixture.ts";

const VERSIONS = Object.keys(RELEASE_COMMITS) as ReleaseVersion[];

const pathOf = (version: ReleaseVersion): string => fixturePath(RELEASE_COMMITS[version], "json-fields.txt");

/** Returns all lines that `printedJsonFields` returned for a release. */
export function readJsonFields(version: ReleaseVersion): string[] {
  const fields = readEarlierFields(version);
  for (const line of readFileSync(pathOf(version), "utf8").split("\n").filter(Boolean)) {
    if (line.startsWith("-")) fields.delete(line.slice(1));
    else fields.add(line.slice(1));
  }
  return [...fields];
}

export function writeJsonFields(version: ReleaseVersion, fields: readonly string[]): void {
  const earlier = readEarlierFields(version);
  const removed = [...earlier].filter((line) => !fields.includes(line)).map((line) => `-${line}\n`);
  const added = fields.filter((line) => !earlier.has(line)).map((line) => `+${line}\n`);
  writeFileSync(pathOf(version), [...removed, ...added].join(""));
}

function readEarlierFields(version: ReleaseVersion): Set<string> {
  const earlier = VERSIONS[VERSIONS.indexOf(version) - 1];
  return new Set(earlier === undefined ? [] : readJsonFields(earlier));
}
