// The law of Preservation for releases: a stack that takes requests runs the version that has written its data, and data that
// has been open goes back only by a person's command.
import { expect, it } from "vitest";
import { isDeep } from "../../tiers.ts";
import { randomNumbers } from "../laws/days.ts";
import { EVENTS, FLEETS, type History, ReleaseDays, ROLES } from "./release-days.ts";

const [GOOD, CRASHING, LATE] = ["good release", "crashing release", "release that fails once open"];
const [KILL, KEY, WITH_DATA] = ["controller is killed", "toggle the key", "rollback --with-data"];

async function play(history: History): Promise<void> {
  const days = new ReleaseDays(history);
  await days.play().catch((error) => {
    error.message += `\n${JSON.stringify(history)}\n${days.story.join("\n")}`;
    throw error;
  });
}

function generateHistory(seed: number): History {
  const random = randomNumbers(seed * 7919);
  const pick = (items: readonly string[]): string => items[Math.floor(random() * items.length)];
  const events = Array.from({ length: 7 }, () =>
    pick(random() < 0.25 ? [LATE, CRASHING, WITH_DATA] : Object.keys(EVENTS)),
  );
  return [pick(Object.keys(FLEETS)), pick(Object.keys(ROLES)), pick([GOOD, LATE]), ...events] as History;
}

it.each<[string, History]>([
  ["a failed correction", ["one node", "plain", LATE, CRASHING]],
  ["a failed pull", ["one node", "plain", LATE, "mistyped tag", CRASHING]],
  ["a failed pull and a closed stack", ["one node", "print", LATE, "mistyped tag", CRASHING]],
  ["a damaged backup", ["two nodes", "plain", "release while the backup is damaged", "retry"]],
  ["a canceled visit", ["one node", "print", LATE, "script dies at step 6", CRASHING, "cancel"]],
  ["a failure that counts twice", ["one node", "plain", LATE, GOOD, KILL, CRASHING, "night", "restore --as-is"]],
  ["an opening that no run saw", ["one node", "plain", KILL, GOOD, CRASHING]],
  ["an opening that no run saw, and a closed stack", ["one node", "print", KILL, GOOD, CRASHING]],
  ["a job that no run saw", ["one node", "plain", KEY, KILL, LATE, "night", KEY, CRASHING]],
  ["the rollback of an unfinished release", ["one node", "plain", "link is lost", GOOD, WITH_DATA]],
  ["a killed rollback", ["one node", "plain", GOOD, KILL, WITH_DATA]],
  ["a canceled hold", ["one node", "plain", GOOD, WITH_DATA, "cancel", "other setting"]],
  ["a new secret for a closed stack", ["one node", "print", CRASHING, "other secret"]],
  ["a new secret before a restore", ["one node", "plain", "freeze", "other secret", "restore the backup"]],
  ["a new secret before a rollback", ["one node", "plain", LATE, "other secret", WITH_DATA]],
])("a version runs on its own data after %s", (_, history) => play(history));

it.each<[string, History]>([
  ["a failed pull", ["one node", "plain", LATE, "mistyped tag"]],
  ["a retry", ["one node", "plain", KEY, LATE, "retry"]],
  ["a lost connection", ["one node", "plain", "link is lost", GOOD]],
  ["a failure while staging is ahead", ["stages", "plain", "release that crashes on the last node", CRASHING]],
  ["a failure in the last stage", ["stages", "plain", "release that crashes on the last node"]],
])("no downgrade is advised after %s", (_, history) => play(history));

it.each(Array.from({ length: isDeep ? 200 : 10 }, (_, index) => index + 1))(
  "history %i never runs a version on the data of another",
  (seed) => play(generateHistory(seed)),
);

it.each(Array.from({ length: isDeep ? 40 : 2 }, (_, index) => index + 1))(
  "history %i is the same with a referenced stack",
  async (seed) => {
    const copied = new ReleaseDays(generateHistory(seed));
    const referenced = new ReleaseDays(generateHistory(seed));
    referenced.desk.isReferenced = true;
    await copied.play();
    await referenced.play();
    expect(referenced.story).toEqual(copied.story);
  },
);

it("the restore of an interrupted rollback can be canceled only together with that rollback", async () => {
  const days = new ReleaseDays(["one node", "plain"]);
  await days.ship({});
  for (const event of ["good release", "script dies at step 1", "rollback --with-data"]) await EVENTS[event](days);
  const keepData = () => days.run(days.desk.restore("n1", { unit: "role:shop", isEmpty: true }));

  const dryRun = await days.run(days.desk.restore("n1", { unit: "role:shop", isEmpty: true, dryRun: true }));
  expect(dryRun).toContain("gives up the rollback");
  expect(await keepData()).toContain("gives up the rollback");
  await days.desk.signal("start", "role:shop", { reason: "it is correct" });
  await keepData();
  expect([days.fleet.tagOn("n1"), days.fleet.hasRequest("n1")], days.story.join("\n")).toEqual(["2", false]);
});
