import { afterAll, beforeAll, expect, it } from "vitest";
import { type Fleet, startFleet } from "../fleet.ts";
import { factsOf, openTransport, targetOf } from "../ssh-trial.ts";

let fleet: Fleet;

beforeAll(async () => {
  fleet = await startFleet({ id: "slow-login", nodes: 1 });
  // sshd answers no keepalive while PAM opens a session, as when logind does not respond.
  const delay = "echo 'session optional pam_exec.so type=open_session /bin/sleep 45' >>/etc/pam.d/sshd";
  expect(await fleet.nodes[0].exec(delay)).toMatchObject({ code: 0 });
});
afterAll(() => fleet?.stop());

it.concurrent.for(["ssh2", "openssh"] as const)("%s waits for a slow login within connect_timeout", async (client) => {
  const transport = await openTransport(fleet);
  const target = targetOf(fleet.nodes[0], { transport: client, connectTimeoutMs: 120_000 });
  const facts = await factsOf(transport, target).finally(() => transport.close());
  expect(facts.identity.bootId).toBe((await fleet.nodes[0].exec("cat /proc/sys/kernel/random/boot_id")).stdout.trim());
});
