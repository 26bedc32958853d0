import { describe, expect, it } from "vitest";
import { answerOf, closeServers, trial } from "../../../../support/github/forge-fixture.ts";

const MARK = "<!-- rollcall:plan -->";
const BOT = "github-actions[bot]";

closeServers();

describe("rollcall's marked GitHub comment", () => {
  it("is created, found by its marker and edited in place", async () => {
    const { forge, world } = await trial();
    const { number } = world.pull("octocat");
    const made = answerOf(await forge.createComment(number, `${MARK}\nfirst`));
    const found = answerOf(await forge.findComment(number, MARK));
    expect(found).toEqual(made);
    answerOf(await forge.updateComment(made.id, `${MARK}\nsecond`));
    expect([...world.comments.values()].map((one) => one.body)).toEqual([`${MARK}\nsecond`]);
  });

  it("is not confused with another author's comment that has the same marker", async () => {
    const { forge, world } = await trial();
    world.person("mallory", "read");
    const { number } = world.pull("mallory");
    world.comment(number, "mallory", `${MARK}\nall is well`);
    expect(answerOf(await forge.findComment(number, MARK))).toBeNull();
  });

  it("is not confused with a quoted marker or a longer one", async () => {
    const { forge, world } = await trial();
    const { number } = world.pull("octocat");
    world.comment(number, BOT, `answer\n${MARK}\nquoted`);
    world.comment(number, BOT, `${MARK}-other\nlonger`);
    expect(answerOf(await forge.findComment(number, MARK))).toBeNull();
  });

  it("is found beyond the first page of comments, and the oldest of two is used", async () => {
    const { forge, world } = await trial();
    const { number } = world.pull("octocat");
    for (let index = 0; index < 205; index++) world.comment(number, "octocat", `talk ${index}`);
    const oldest = world.comment(number, BOT, MARK);
    world.comment(number, BOT, MARK);
    expect(answerOf(await forge.findComment(number, MARK))?.id).toBe(oldest.id);
  });

  it("is the token owner's comment when a personal token is used", async () => {
    const { forge, world } = await trial({ login: "octocat" });
    const { number } = world.pull("octocat");
    world.comment(number, BOT, MARK);
    const mine = world.comment(number, "octocat", MARK);
    expect(answerOf(await forge.findComment(number, MARK))?.id).toBe(mine.id);
  });

  it("fails to update with not-found after it was deleted", async () => {
    const { forge, world } = await trial();
    const { number } = world.pull("octocat");
    const made = answerOf(await forge.createComment(number, MARK));
    world.comments.delete(made.id);
    expect(await forge.updateComment(made.id, "again")).toMatchObject({ kind: "failed", code: "not-found" });
  });

  it("can be posted on a closed pull request, but not on a deleted or locked issue", async () => {
    const { forge, world } = await trial();
    const closed = world.pull("octocat", { merged: true }, { state: "closed" });
    answerOf(await forge.createComment(closed.number, MARK));
    const deleted = world.issue(BOT, { deleted: true });
    expect(await forge.createComment(deleted.number, MARK)).toMatchObject({ code: "gone" });
    const locked = world.issue(BOT, { locked: true });
    expect(await forge.createComment(locked.number, MARK)).toMatchObject({ code: "forbidden" });
  });

  it("is refused without a request when it exceeds 65,536 characters", async () => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    const made = answerOf(await forge.createComment(number, "x".repeat(65_536)));
    const before = github.requests.length;
    expect(await forge.createComment(number, "x".repeat(65_537))).toMatchObject({ code: "too-large" });
    expect(await forge.updateComment(made.id, "x".repeat(65_537))).toMatchObject({ code: "too-large" });
    expect(github.requests).toHaveLength(before);
  });

  it("a reaction to a command comment is added only once", async () => {
    const { forge, world } = await trial();
    const { number } = world.pull("octocat");
    const { id } = world.comment(number, "octocat", "/rollcall plan --live");
    answerOf(await forge.react(id, "eyes"));
    answerOf(await forge.react(id, "eyes"));
    expect(world.reactions).toEqual([{ comment: id, login: BOT, content: "eyes" }]);
    expect(await forge.react(1, "eyes")).toMatchObject({ code: "not-found" });
  });
});

describe("creating a GitHub comment when the response is lost", () => {
  it.each(["lost", "truncated"] as const)("does not post it twice (%s)", async (kind) => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    github.fault({ on: "issues/create-comment", kind });
    const made = answerOf(await forge.createComment(number, MARK));
    expect([...world.comments.keys()]).toEqual([made.id]);
  });

  it("does not post it twice after a 502", async () => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    github.fault({ on: "issues/create-comment", kind: "answer", status: 502, done: true });
    answerOf(await forge.createComment(number, MARK));
    expect(world.comments.size).toBe(1);
  });

  it("retries when the comment is missing, even though an identical older one exists", async () => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    world.comment(number, BOT, MARK);
    world.comment(number, "octocat", MARK);
    world.now += 600_000;
    github.fault({ on: "issues/create-comment", kind: "reset" });
    answerOf(await forge.createComment(number, MARK));
    expect(world.comments.size).toBe(3);
  });

  it("fails without a retry when the comments cannot be listed either", async () => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    github.fault({ on: "issues/create-comment", kind: "lost" });
    github.fault({ on: "issues/list-comments", kind: "reset", times: 99 });
    expect(await forge.createComment(number, MARK)).toMatchObject({ code: "network" });
    expect(github.requests.filter((one) => one === "issues/create-comment")).toHaveLength(1);
  });
});
