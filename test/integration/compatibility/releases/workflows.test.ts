// Each release's fleet has the workflows that this release generated.
import { cpSync, readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { ClonedFleet } from "../../../compatibility/releases/cloned-fleet.ts";
import {
  fixturePath,
  isAtLeast,
  RELEASE_COMMITS,
  type ReleaseVersion,
} from "../../../compatibility/releases/fixture.ts";

const DIRECTORY = ".github/workflows";
const ACTION = `acme/rollcall@${"b".repeat(40)}`;
const OWN_STEP = "      - run: wg-quick up fleet\n";
const VERSIONS = Object.keys(RELEASE_COMMITS) as ReleaseVersion[];

const writeWorkflows = (fleet: ClonedFleet) => fleet.rollcall("workflows", "--write", "--action", ACTION);
const withOwnStep = (text: string): string => text.replaceAll("    steps:\n", `$&${OWN_STEP}`);
const pathsIn = (fleet: ClonedFleet): string[] =>
  readdirSync(`${fleet.directory}/${DIRECTORY}`).map((file) => `${DIRECTORY}/${file}`);
const textsIn = (fleet: ClonedFleet): string[] => pathsIn(fleet).map((path) => fleet.read(path));

/** The script that saved the fleets ran each release under the version 0.0.0, so the stamps get the real one. */
function cloneFleet(version: ReleaseVersion): ClonedFleet {
  const fleet = new ClonedFleet(RELEASE_COMMITS[version]);
  for (const path of pathsIn(fleet)) fleet.edit(path, /(?<=^# Written by rollcall )\S+/, version);
  fleet.git("add", "-A");
  return fleet;
}

function addOwnStep(fleet: ClonedFleet): void {
  for (const path of pathsIn(fleet)) fleet.edit(path, /.*/s, withOwnStep(fleet.read(path)));
}

function expectRefusalThatKeepsEdits(fleet: ClonedFleet): void {
  const edited = textsIn(fleet);
  const { code, said } = writeWorkflows(fleet);
  expect([code, textsIn(fleet)]).toEqual([1, edited]);
  expect(said).toContain(`-${OWN_STEP}`);
  expect(said).toContain(`next: git rm ${DIRECTORY}/pull-request.yml`);
}

it.each(VERSIONS.filter((version) => isAtLeast(version, "0.9.0")))(
  "edited workflows of %s become today's, with the edits",
  (version) => {
    const fleet = cloneFleet(version);
    expect(writeWorkflows(fleet).code).toBe(0);
    const fresh = textsIn(fleet);
    expect(fresh).toEqual(Array(4).fill(expect.stringContaining(ACTION)));

    fleet.git("checkout", "-q", ".");
    addOwnStep(fleet);
    expect(writeWorkflows(fleet).code).toBe(0);
    expect(textsIn(fleet)).toEqual(fresh.map(withOwnStep));
  },
);

it.each(["0.2.0", "0.8.0"] as const)("the workflows of %s are replaced only if they are unedited", (version) => {
  const fleet = cloneFleet(version);
  addOwnStep(fleet);
  expectRefusalThatKeepsEdits(fleet);

  fleet.git("checkout", "-q", ".");
  expect(writeWorkflows(fleet).code).toBe(0);
  expect(textsIn(fleet)).toEqual(Array(4).fill(expect.stringContaining(ACTION)));
});

it("the first release's workflows, which have no stamp, are never overwritten", () => {
  const fleet = new ClonedFleet("c8a4ab4a");
  cpSync(fixturePath("6bb5089", "workflows"), `${fleet.directory}/${DIRECTORY}`, { recursive: true });
  addOwnStep(fleet);
  expectRefusalThatKeepsEdits(fleet);
});
