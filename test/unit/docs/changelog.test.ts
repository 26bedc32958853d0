import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

it("the changelog starts with the section of the current version", () => {
  const { version } = JSON.parse(readFileSync("package.json", "utf8"));
  expect(/^## (.*)/m.exec(readFileSync("CHANGELOG.md", "utf8"))?.[1]).toBe(version);
});

it("no two entries of the changelog start with the same sentence", () => {
  const openings = readFileSync("CHANGELOG.md", "utf8").match(/^- .{60,}?\.(?= |$)/gm) ?? [];
  expect(openings.length).toBeGreaterThan(100);
  expect(openings.filter((opening, index) => openings.indexOf(opening) !== index)).toEqual([]);
});

it("every release in the changelog that follows another opens with its required actions and refusals", () => {
  const releases = readFileSync("CHANGELOG.md", "utf8").split(/^## /m).slice(1, -1);
  expect(releases.length).toBeGreaterThan(1);
  for (const release of releases)
    expect(release.match(/^### .*/gm)?.slice(0, 2), release.split("\n")[0]).toEqual([
      "### Action required",
      "### Now refused",
    ]);
});
