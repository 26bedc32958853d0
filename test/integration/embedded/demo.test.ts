import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Stage } from "../../support/embedded/demo/stage.ts";
import { type Scene, story } from "../../support/embedded/demo/story.ts";
import { asTyped, tell } from "../../support/embedded/demo/tell.ts";
import { type EmbeddedFleet, startEmbeddedFleet } from "../../support/embedded/fleet.ts";
import { isDeep } from "../../tiers.ts";
import { playDemo } from "./play-demo.ts";

describe("the npm start demo", () => {
  if (isDeep)
    it("runs the long tour with --full, and leaves no temporary files", async () => {
      const { exitCode, stdout, stderr, leftovers } = await playDemo({ flags: ["--full"] });
      expect(stderr).not.toContain("did not come out");
      expect(exitCode).toBe(0);
      expect(stdout.match(/^(\$ rollcall|root@).*$/gm)).toEqual(
        story().flatMap(({ does }) => {
          if (does.kind === "merge") return [];
          return does.kind === "rollcall"
            ? [`$ rollcall ${asTyped(does.args)}`]
            : does.lines.map((line) => `root@${does.node}:~# ${line}`);
        }),
      );
      expect(stdout.match(/^\d+ of \d+ units? applied.*$/gm)).toEqual([
        "11 of 11 units applied.",
        "0 of 1 unit applied.",
      ]);
      expect(stdout.match(/^audit of .*$/gm)).toEqual([
        "audit of 5 nodes, generation 9: 4 as declared, 1 changed on the node",
        "audit of 5 nodes, generation 9: 5 as declared",
      ]);
      expect(stderr).toMatch(/web-01 step 1 of \d+/);
      expect(leftovers).toEqual([]);
      // Piped output has no escape codes, and the demo's own lines fit on a screen.
      expect(stdout + stderr).not.toContain("\u001b");
      expect(story().flatMap(({ says }) => says.filter((line) => [...line].length > 100))).toEqual([]);
    }, 600_000);

  it("exits 1 with a clear message when git is not installed", async () => {
    const { exitCode, stdout, stderr, leftovers } = await playDemo({ environment: { PATH: "/nonexistent" } });
    expect(stderr).toContain("git is not installed here");
    expect(stdout).not.toContain("$ rollcall");
    expect(exitCode).toBe(1);
    expect(leftovers).toEqual([]);
  }, 600_000);

  it("exits 130 at once on SIGINT, and leaves no temporary files", async () => {
    const { exitCode, stdout, leftovers } = await playDemo({ interruptAt: "$ rollcall reconcile" });
    expect(exitCode).toBe(130);
    expect(stdout).not.toContain("The audit");
    expect(leftovers).toEqual([]);
  }, 600_000);
});

describe("the demo's scene runner", () => {
  let fleet: EmbeddedFleet;

  beforeAll(async () => {
    fleet = await startEmbeddedFleet([{ name: "web-01" }]);
  });
  afterAll(() => fleet.close());

  const page: string[] = [];
  const told = (scene: Scene, exit: number): Promise<string | null> => {
    const rollcall = [process.execPath, "-e", `process.exit(${exit})`, "--"];
    const stage: Stage = {
      fleet,
      rollcall,
      drafts: "/",
      repository: "/",
      keyFile: "/key",
      environment: process.env,
      strike: () => fleet.close(),
    };
    const audience = { stream: { write: (text: string) => page.push(text) }, stdio: "ignore" as const };
    return tell([scene], stage, { ...audience, signal: new AbortController().signal });
  };
  const check: Scene = { title: "Look", says: [], does: { kind: "rollcall", args: ["check"], exit: 1 } };

  it.each([
    ["a command with the expected exit code", check, 1, null],
    [
      "a command with another exit code",
      check,
      0,
      'scene 1, "Look": rollcall check ended with 0, and the story says 1',
    ],
    [
      "nodes in an unexpected state",
      { ...check, proof: async () => "web-01 sleeps" },
      1,
      'scene 1, "Look": web-01 sleeps',
    ],
    [
      "a failing manual command",
      { ...check, does: { kind: "console", node: "web-01", lines: ["echo no >&2; false"] } },
      0,
      'scene 1, "Look": on web-01, echo no >&2; false failed: no',
    ],
  ] satisfies [string, Scene, number, string | null][])(
    "reports a mismatch with the script, if there is one, for %s",
    async (_what, scene, exit, trouble) => {
      expect(await told(scene, exit)).toBe(trouble);
    },
  );
});
