import { expect, it } from "vitest";
import { summarizeGitError } from "../../../../src/adapters/git/git-process.ts";
import { fleetCheckout } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";
import { httpRemote } from "../../../support/git-remote/http-remote.ts";
import { addLine, held, record, storeIn } from "./stores.ts";

async function runInProgress(retrySeconds: number) {
  const remote = await httpRemote();
  const directory = fleetCheckout(remote);
  gitIn(directory, "config", "rollcall.remoteRetrySeconds", String(retrySeconds));
  const store = storeIn(directory);
  const lock = await held(store, "r1");
  remote.requests.length = 0;
  return { remote, write: () => record(store, addLine("log", "once"), lock) };
}

it("a write of observed state retries while the remote returns 503, and is stored once", async () => {
  const { remote, write } = await runInProgress(60);
  remote.intercept = () => (remote.requests.length <= 3 ? 503 : undefined);
  expect((await write()).kind).toBe("recorded");
  expect(remote.file("observed", "log")).toBe("once");
});

it("after one retry period has expired, later writes to an unreachable remote fail at once", async () => {
  const { remote, write } = await runInProgress(1);
  remote.intercept = () => 503;
  expect(await write()).toMatchObject({ code: "remote-unreachable", message: expect.stringContaining("503") });
  remote.requests.length = 0;
  await write();
  expect(remote.requests).toHaveLength(1);
});

it.each([400, 403, 404])("a write of observed state is not retried after HTTP %i", async (status) => {
  const { remote, write } = await runInProgress(60);
  remote.intercept = () => status;
  expect((await write()).kind).toBe("failed");
  expect(remote.requests).toHaveLength(2);
});

it("a git error message keeps the cause that git prints on its second line", () => {
  const said = "fatal: unable to connect to 127.0.0.1:\n127.0.0.1[0: 127.0.0.1]: errno=Connection refused\n";
  expect(summarizeGitError(said)).toMatch(/unable to connect.*Connection refused/);
});
