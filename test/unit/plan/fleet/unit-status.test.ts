import { expect, it } from "vitest";
import { buildNodeListCommand } from "../../../../src/plan/fleet/unit-status.ts";

it("commandFor names only as many nodes as the command accepts, and uses the unit for long lists", () => {
  const many = Array.from({ length: 9 }, (_, index) => `n${index}`);
  const commands = ["rollcall apply", "rollcall node show"].map((head) =>
    buildNodeListCommand(head, ["a", "b"], "role:x"),
  );
  expect(commands).toEqual(["rollcall apply a b", "rollcall node show a"]);
  expect(buildNodeListCommand("rollcall apply", many, "role:x")).toBe("rollcall apply --unit role:x");
  expect(buildNodeListCommand("rollcall rollout retry role:x", many, "role:x")).toBe("rollcall rollout retry role:x");
});
