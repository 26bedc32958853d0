import { expect, it } from "vitest";
import { nameChanges } from "../../../src/plan/rollback/role-rollback.ts";

const changes = (...numbers: (number | null)[]) =>
  numbers.map((pull_request, index) => ({ commit: String(index).repeat(40), pull_request }));

it("names every pull request, and sums up a long run of direct commits", () => {
  expect(nameChanges(changes(5, 6, 7, null))).toBe("#5, #6, #7, commit 333333333333");
  expect(nameChanges(changes(null, null, null, null))).toBe("4 commits up to 333333333333");
});
