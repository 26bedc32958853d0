import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { actorName } from "../../../../src/adapters/git/actor.ts";
import { networkRecheck } from "../../../../src/adapters/system/recheck.ts";
import { gitFleet } from "../../../support/desired/git-fleet.ts";

/** The server responds with the status in the path, and never responds to `/silent`. */
let server: Server;
let port: number;
const { run } = networkRecheck({ timeLimit: 60_000 });

beforeAll(async () => {
  server = createServer(({ url = "" }, response) => {
    if (url !== "/silent") response.writeHead(Number(url.slice(1)), { location: "/500" }).end("body");
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  port = (server.address() as AddressInfo).port;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

// rollout-model/6.down-recheck
describe("the recheck probe of a node marked down", () => {
  it("passes for a TCP port only when something listens on it", async () => {
    expect(await run(`tcp:${port}`, "127.0.0.1")).toEqual({ passed: true, message: `port ${port} is open` });
    expect(await run("tcp:1", "127.0.0.1")).toMatchObject({
      passed: false,
      message: expect.stringContaining("REFUSED"),
    });
  });

  it.each([
    ["200", true, "HTTP 200"],
    ["302", true, "HTTP 302"],
    ["404", false, "HTTP 404"],
    ["503", false, "HTTP 503"],
  ])("passes for a URL only on a 2xx or 3xx response: %s", async (path, passed, message) => {
    expect(await run(`http://127.0.0.1:${port}/${path}`, "")).toEqual({ passed, message });
  });

  it("fails for a URL that does not respond in time", async () => {
    const result = await networkRecheck({ timeLimit: 300 }).run(`http://127.0.0.1:${port}/silent`, "");
    expect(result).toEqual({ passed: false, message: "no answer within 0.3 s" });
  });

  it("fails with a message for a URL that has no server", async () => {
    expect(await run("http://127.0.0.1:1/", "")).toMatchObject({ passed: false, message: expect.stringMatching(/\S/) });
  });
});

describe("actorName", () => {
  it("returns GITHUB_ACTOR, else git's user.name on one line, else the login name", async () => {
    const fleet = gitFleet();
    expect(await actorName(fleet.root, { ...process.env, GITHUB_ACTOR: "octocat" })).toBe("octocat");
    fleet.git("config", "user.name", "Ada  of\tHere");
    const { GITHUB_ACTOR: _actor, ...environment } = process.env;
    expect(await actorName(fleet.root, environment)).toBe("Ada  of Here");
    const plain = { PATH: process.env.PATH, GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_SYSTEM: "/dev/null" };
    expect(await actorName("/", plain)).not.toBe("");
  });
});
