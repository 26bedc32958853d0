// Runs the node's rule for expired snapshots.
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

const DAY = 86_400;
const [OLD, NEW, NEXT] = ["1-aaaaaaaa", "2-bbbbbbbb", "3-cccccccc"];

/** Each snapshot is `[name, id, state, age in days]`, the newest first. The retention is three days and three backups. */
function expired(snapshots, drilled = ""): string[] {
  const now = Math.floor(Date.now() / 1000);
  const input = snapshots.map(
    ([name, id, state, days]) => `${name} compose:shop ${id} 0 ${state} ${now - days * DAY} 1\n`,
  );
  const script = `home=; values_of() { if [ $1 = keep ]; then echo 3; else echo ${3 * DAY}; fi; }
. src/shell/backup/retention.sh; select_expired ${NEW} '${drilled}'`;
  return execFileSync("sh", ["-c", script], { input: input.join(""), encoding: "utf8" })
    .split("\n")
    .filter(Boolean)
    .sort();
}

const backups = (id: string, ...ages: number[]) =>
  ages.map((days, index) => [`${id[0]}.${index}`, id, "complete", days]);

it("a backup expires when it is old, and enough later ones exist", () => {
  expect(expired(backups(NEW, 0, 1, 2, 4, 5))).toEqual(["2.3", "2.4"]);
});

it("neither a clock that has jumped nor many manual backups remove the recent ones", () => {
  expect(expired(backups(NEW, 900, 901, 902))).toEqual([]);
  expect(expired(backups(NEW, 0, 0, 0, 0, 0, 1, 2))).toEqual([]);
});

it("the newest drilled backup stays", () => {
  expect(expired(backups(NEW, 0, 1, 2, 4, 5), "2.4")).toEqual(["2.3"]);
});

it("snapshots of emptied storage push no backup out", () => {
  const emptied = [0, 1, 2, 4].map((days) => [`e${days}`, NEW, "emptied", days]);
  expect(expired([...emptied, ...backups(NEW, 5, 6, 7)])).toEqual([]);
});

it("an unfinished snapshot goes once a backup has followed it", () => {
  expect(expired([["later", NEW, "unfinished", 0], ...backups(NEW, 0), ["earlier", NEW, "unfinished", 0]])).toEqual([
    "earlier",
  ]);
});

it("an earlier ID stays until the new one has been drilled, and has lasted for the retention", () => {
  const earlier = backups(OLD, 20, 21);
  expect(expired([...backups(NEW, 0, 1), ...earlier], "2.0")).toEqual([]);
  expect(expired([...backups(NEW, 0, 1, 2, 4), ...earlier])).toEqual(["2.3"]);
  expect(expired([...backups(NEW, 0, 1, 2, 4), ...earlier], "2.0")).toEqual(["1.0", "1.1", "2.3"]);
});

it("a machine that has been replaced removes nothing", () => {
  expect(expired([...backups(NEXT, 0), ...backups(NEW, 0, 1, 2, 4, 5), ...backups(OLD, 20)], "2.0")).toEqual([]);
});
