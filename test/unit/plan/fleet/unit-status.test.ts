import { expect, it } from "vitest";
import { commandFor } from "../../../../src/plan/fleet/unit-status.ts";

it("one command is for as many nodes as its verb takes", () => {
  const many = Array.from({ length: 9 }, (_, index) => `n${index}`);
  const commands = ["rollcall apply", "rollcall node show"].map((head) => commandFor(head, ["a", "b"], "role:x"));
  expect(commands).toEqual(["rollcall apply a b", "rollcall node show a"]);
  expect(commandFor("rollcall apply", many, "role:x")).toBe("rollcall apply --unit role:x");
  expect(commandFor("rollcall rollout retry role:x", many, "role:x")).toBe("rollcall rollout retry role:x");
});
