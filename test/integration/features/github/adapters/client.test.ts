import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { forgeFromEnvironment } from "../../../../../src/features/github/adapters/forge.ts";
import { answerOf, closeServers, trial } from "../../../../support/github/forge-fixture.ts";

closeServers();
const GET = "pulls/get";

describe("the GitHub client", () => {
  it.each([
    ["500", { kind: "answer", status: 500 } as const],
    ["a reset", { kind: "reset" } as const],
    ["half of an answer", { kind: "truncated" } as const],
  ])("retries a read until it succeeds after %s", async (_what, fault) => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    github.fault({ on: GET, times: 3, ...fault });
    expect(answerOf(await forge.pullRequest(number)).number).toBe(number);
    expect(github.requests).toHaveLength(4);
  });

  it("gives up after four attempts", async () => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    github.fault({ on: GET, times: 99, kind: "answer", status: 502 });
    expect(await forge.pullRequest(number)).toMatchObject({ kind: "failed", code: "server" });
    expect(github.requests).toHaveLength(4);
  });

  it("reports a network failure on a timeout or a closed server", async () => {
    const { forge, world, github } = await trial({ timeoutMs: 50 });
    const { number } = world.pull("octocat");
    github.fault({ on: GET, times: 99, kind: "silent" });
    expect(await forge.pullRequest(number)).toMatchObject({ code: "network" });
    await github.close();
    expect(await forge.pullRequest(number)).toMatchObject({ code: "network" });
  });

  it("joins a multi-line error message into one line", async () => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    github.fault({ on: GET, kind: "answer", status: 404, message: "no\n::add-mask::x" });
    const answer = await forge.pullRequest(number);
    expect(answer).toMatchObject({ code: "not-found", message: expect.stringContaining("404 no ::add-mask::x") });
  });
});

describe("the GitHub client at a rate limit", () => {
  const refusal = { kind: "answer", status: 403 } as const;

  it("waits for a short limit, and repeats the write that it refused", async () => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    const [on, message] = ["issues/create-comment", "You have exceeded a secondary rate limit."];
    github.fault({ ...refusal, on, message, headers: { "retry-after": "60" } });
    const reset = String(Math.ceil(Date.now() / 1000) + 60);
    github.fault({ ...refusal, on, headers: { "x-ratelimit-remaining": "0", "x-ratelimit-reset": reset } });
    answerOf(await forge.createComment(number, "x"));
    expect(world.comments.size).toBe(1);
    expect(github.requests.filter((one) => one === on)).toHaveLength(3);
  });

  it("fails with rate-limited instead of waiting for an hour", async () => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    world.now = Date.now();
    world.token("first-token");
    world.hourLimit = 1;
    answerOf(await forge.pullRequest(number));
    expect(await forge.pullRequest(number)).toMatchObject({ code: "rate-limited" });
    expect(github.requests).toHaveLength(2);
  });
});

describe("the GitHub client's token", () => {
  it("is read again once when it has expired", async () => {
    const trying = await trial();
    const { number } = trying.world.pull("octocat");
    answerOf(await trying.forge.pullRequest(number));
    trying.world.now += 3_600_000;
    trying.world.token("second-token");
    trying.tokens = ["second-token"];
    answerOf(await trying.forge.pullRequest(number));
    expect(trying.github.requests).toHaveLength(3);
  });

  it("fails with a hint when it has expired and there is no new one", async () => {
    const { forge, world, github } = await trial();
    const { number } = world.pull("octocat");
    world.now += 3_600_000;
    expect(await forge.pullRequest(number)).toMatchObject({
      code: "unauthorized",
      hint: expect.stringContaining("GITHUB_TOKEN"),
    });
    expect(github.requests).toHaveLength(1);
  });

  it("fails with forbidden, without a retry, when it lacks write permission", async () => {
    const { forge, world, github } = await trial({ permissions: ["issues:read", "pull_requests:read"] });
    const { number } = world.pull("octocat");
    expect(await forge.createComment(number, "x")).toMatchObject({ code: "forbidden" });
    expect(github.requests.filter((one) => one === "issues/create-comment")).toHaveLength(1);
  });
});

describe("forgeFromEnvironment", () => {
  const given = { GITHUB_REPOSITORY: "acme/fleet", GITHUB_TOKEN: "first-token" };

  it.each([
    ["no-repository", { ...given, GITHUB_REPOSITORY: "acme" }],
    ["no-repository", { ...given, GITHUB_REPOSITORY: "acme/../x" }],
    ["no-token", { ...given, GITHUB_TOKEN: "" }],
    ["api-url", { ...given, GITHUB_API_URL: "http://forge.example.org" }],
    ["api-url", { ...given, GITHUB_API_URL: "nonsense" }],
  ])("rejects invalid GitHub variables with %s", (code, environment) => {
    expect(forgeFromEnvironment(environment)).toMatchObject({ kind: "problem", code });
  });

  it("reads GITHUB_TOKEN_FILE again when the token expires", async () => {
    const { github, world } = await trial();
    const { number } = world.pull("octocat");
    const directory = await mkdtemp(join(tmpdir(), "token-"));
    const file = join(directory, "token");
    await writeFile(file, "first-token\n");
    const setup = forgeFromEnvironment({
      GITHUB_REPOSITORY: "acme/fleet",
      GITHUB_API_URL: github.url,
      GITHUB_TOKEN_FILE: file,
    });
    if (setup.kind === "problem") throw new Error(setup.message);
    answerOf(await setup.forge.pullRequest(number));
    world.now += 3_600_000;
    world.token("second-token");
    await writeFile(file, "second-token\n");
    answerOf(await setup.forge.pullRequest(number));
    await rm(directory, { recursive: true });
  });
});
