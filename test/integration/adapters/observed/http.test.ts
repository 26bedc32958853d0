import { describe, expect, it } from "vitest";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { clone, fleetCheckout } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";
import { httpRemote } from "../../../support/git-remote/http-remote.ts";
import { addLine, held, put, record, storeIn } from "./stores.ts";

const withToken = (url: string) => url.replace("//", "//x-access-token:hunter2-secret@");

describe("storing observed state on an HTTP git remote", () => {
  it("four concurrent writers lose no data", async () => {
    const remote = await httpRemote();
    await record(storeIn(fleetCheckout(remote)), put({ log: "begin\n" }));
    const stores = Array.from({ length: 4 }, () => storeIn(clone(remote)));
    await Promise.all(stores.map((store) => store.read()));
    const answers = await Promise.all(stores.map((store, index) => record(store, addLine("log", `line ${index}`))));
    expect(answers.map(({ kind }) => kind)).toEqual(Array(4).fill("recorded"));
    const log = remote.file("observed", "log")?.split("\n") ?? [];
    expect(log.sort()).toEqual(["begin", ...Array.from({ length: 4 }, (_, index) => `line ${index}`)].sort());
  });

  it.each([
    // On a kept-alive connection, curl retries by itself, so the remote receives the same push twice.
    ["keep-alive", 2],
    ["close", 1],
  ] as const)(
    "a push whose response was lost (connection: %s) succeeds and is stored once",
    async (connection, asked) => {
      const remote = await httpRemote();
      remote.connection = connection;
      const store = storeIn(fleetCheckout(remote));
      const lock = await held(store, "r1");
      const cuts: string[] = [];
      remote.intercept = ({ method, url }) => {
        if (method !== "POST" || !url?.endsWith("git-receive-pack") || cuts.length > 0) return undefined;
        cuts.push(url);
        return "cut";
      };
      remote.requests.length = 0;
      expect((await record(store, addLine("log", "once"), lock)).kind).toBe("recorded");
      expect(cuts).toHaveLength(1);
      expect(remote.requests.filter((request) => /^POST .*git-receive-pack$/.test(request))).toHaveLength(asked);
      expect(remote.file("observed", "log")).toBe("once");
      expect(remote.git("rev-list", "--count", "observed")).toBe("1");
      expect((await record(store, addLine("log", "twice"), lock)).kind).toBe("recorded");
      expect(remote.file("observed", "log")).toBe("once\ntwice");
      expect(remote.git("rev-list", "--count", "observed")).toBe("2");
    },
  );

  it("the lock is acquired although its push response was lost and another ref moved meanwhile", async () => {
    const remote = await httpRemote();
    remote.connection = "close";
    const store = storeIn(fleetCheckout(remote));
    await record(store, put({ a: "1" }));
    await store.publish(put({ b: "1" }));
    let landed = false;
    remote.intercept = ({ method, url }) => {
      if (landed) remote.git("update-ref", "refs/heads/observed", "main");
      if (landed || method !== "POST" || !url?.endsWith("git-receive-pack")) return undefined;
      landed = true;
      return "cut";
    };
    const lock = await held(store, "r1");
    expect([landed, await lock.confirm()]).toEqual([true, true]);
  });

  it("a push cut off by an outage fails with a hint that it may have been accepted", async () => {
    const remote = await httpRemote();
    remote.connection = "close";
    const store = storeIn(fleetCheckout(remote));
    await store.read();
    let lost = false;
    remote.intercept = ({ method, url }) => {
      if (lost) return 503;
      lost = method === "POST" && url?.endsWith("git-receive-pack") === true;
      return lost ? "cut" : undefined;
    };
    const answer = await record(store, put({ a: "1" }));
    expect(answer).toMatchObject({ kind: "failed", code: "remote-unreachable" });
    expect(answer.kind === "failed" && answer.hint).toMatch(/may have accepted the push/);
    // The push did arrive.
    expect(remote.file("observed", "a")).toBe("1");
    remote.intercept = () => undefined;
    expect((await record(store, put({ a: "1" }))).kind).toBe("unchanged");
  });

  it.each([
    [401, "remote-unauthorized"],
    [403, "remote-unauthorized"],
    [404, "remote-missing"],
    [502, "remote-unreachable"],
  ])("HTTP %i on a push is reported as %s, without the credentials", async (status, code) => {
    const remote = await httpRemote();
    const directory = fleetCheckout(remote);
    gitIn(directory, "remote", "set-url", "origin", withToken(remote.url));
    remote.intercept = (request) => (request.url?.includes("git-receive-pack") ? status : undefined);
    const answer = await record(storeIn(directory), put({ a: "1" }));
    expect(answer).toMatchObject({ kind: "failed", code });
    expect(JSON.stringify(answer)).not.toContain("hunter2");
    expect(Object.keys(remote.refs())).toEqual(["refs/heads/main"]);
  });

  it.each([
    [401, "remote-unauthorized"],
    [503, "remote-unreachable"],
  ])("HTTP %i on a fetch of observed state or main is reported as %s", async (status, code) => {
    const remote = await httpRemote();
    const directory = fleetCheckout(remote);
    gitIn(directory, "remote", "set-url", "origin", withToken(remote.url));
    remote.intercept = () => status;
    const error: unknown = await storeIn(directory)
      .read()
      .catch((caught: unknown) => caught);
    expect(error).toMatchObject({ code });
    expect(String(error)).not.toContain("hunter2");
    await expect(gitRepository(directory).main()).rejects.toMatchObject({ code });
  });

  it("a stopped server is reported as remote-unreachable", async () => {
    const remote = await httpRemote();
    const directory = fleetCheckout(remote);
    await remote.close();
    expect(await record(storeIn(directory), put({ a: "1" }))).toMatchObject({
      kind: "failed",
      code: "remote-unreachable",
    });
  });

  it("the checkout's http.extraheader is used to authenticate", async () => {
    const remote = await httpRemote();
    const directory = fleetCheckout(remote);
    const basic = Buffer.from("x-access-token:hunter2-secret").toString("base64");
    remote.intercept = (request) => (request.headers.authorization === `basic ${basic}` ? undefined : 401);
    expect(await record(storeIn(directory), put({ a: "1" }))).toMatchObject({
      code: "remote-unauthorized",
      hint: expect.stringContaining("store a login"),
    });
    const { origin } = new URL(remote.url);
    gitIn(directory, "config", "--local", `http.${origin}/.extraheader`, `AUTHORIZATION: basic ${basic}`);
    expect((await record(storeIn(directory), put({ a: "1" }))).kind).toBe("recorded");
    expect(await gitRepository(directory).main()).toMatchObject({ branch: "origin/main" });
  });

  it("reading unchanged state takes only two HTTP requests", async () => {
    const remote = await httpRemote();
    const store = storeIn(fleetCheckout(remote));
    await record(store, put({ a: "1" }));
    remote.requests.length = 0;
    await store.read();
    expect(remote.requests).toHaveLength(2);
  });
});
