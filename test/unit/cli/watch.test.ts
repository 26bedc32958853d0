import { expect, it, vi } from "vitest";
import { watchRolloutStatus } from "../../../src/cli/rollouts/watch.ts";

it("watching a rollout prints each status change once, and ends when the rollout is applied", async () => {
  const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  try {
    const texts = ["wave 1", "wave 1", "wave 2", "applied"];
    const read = async () => {
      const text = texts.shift() ?? "";
      const status = { standing: text === "applied" ? "applied" : "due" };
      return { exitCode: 0, document: { status }, text: () => text };
    };
    expect((await watchRolloutStatus(read, 1)).text({} as never)).toBe("applied");
    expect(written.mock.calls.map(([text]) => text)).toEqual(["wave 1\n", "wave 2\n"]);
  } finally {
    written.mockRestore();
  }
});

it("watching a group goes on while a component is due, and ends when the group has stopped", async () => {
  const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  try {
    const states = [
      { exitCode: 0, standings: ["due", "waiting"] },
      { exitCode: 0, standings: ["applied", "due"] },
      { exitCode: 1, standings: ["failed", "waiting"] },
    ];
    const read = async () => {
      const { exitCode, standings } = states.shift();
      const components = standings.map((standing) => ({ status: { standing } }));
      return { exitCode, document: { components }, text: () => standings.join() };
    };
    expect((await watchRolloutStatus(read, 1)).text({} as never)).toBe("failed,waiting");
  } finally {
    written.mockRestore();
  }
});
