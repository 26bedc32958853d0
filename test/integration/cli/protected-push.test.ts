import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { expect, it } from "vitest";
import { parseCommentCommand } from "../../../src/features/github/comments/comment-command.ts";
import { protectedPushHint } from "../../../src/features/github/protected-push.ts";
import { bareRemote, fleetCheckout } from "../../support/git-remote/bare-remote.ts";

const MAIN = resolve("dist/main.js");
const FLEET = {
  "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 1\nfleet: { id: 0123456789abcdef }\n",
  "roster/nodes/web-01.yaml": "name: web-01\nclass: web\naddress: 127.0.0.1\nport: 1\nroles: [web]\n",
  "host-roles/web.yaml":
    "role: web\nversion: 1\ndescription: Test.\nresources: [{ type: systemd_unit, name: web.service, state: started }]\n",
};

function refusedBy(error: string, words: readonly string[]): string {
  const remote = bareRemote();
  const cwd = fleetCheckout(remote, FLEET);
  const env = { ...process.env, ROLLCALL_SSH_KEY_FILE: "none" };
  if (words[0] === "rollout") spawnSync(process.execPath, [MAIN, "reconcile"], { cwd, env });
  remote.hook("pre-receive", `echo "${error}" >&2; exit 1`);
  const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...words], { cwd, env, encoding: "utf8" });
  expect(status).not.toBe(0);
  return stdout + stderr;
}

const GH013 = "error: GH013: Repository rule violations found for refs/heads/observed.";

it.each([
  [
    "freeze --by ada --reason outage --except role:web --until 2h",
    'freeze --reason "outage" --until 2h --except role:web',
  ],
  ["rollout pause role:web", "pause role:web"],
  ["apply web-01 --role web", "apply role:web web-01"],
  ["restart role:web web-01", 'restart role:web web-01 --reason "…"'],
  ["reconcile", "reconcile"],
  ["audit", "audit"],
])("%s, refused by a ruleset, prints the comment that does the same", (line, comment) => {
  expect(refusedBy(GH013, line.split(" "))).toContain(`instead: /rollcall ${comment}\n`);
});

it("no comment is offered that would do something else, or for a remote that is not GitHub", () => {
  expect(refusedBy(GH013, ["apply", "--class", "web"])).toMatch(/no comment does the same.*--admin-push/);
  expect(refusedBy("protected branch", ["reconcile"])).toContain("exempt the observed branches");
});

it("the comment keeps a reason with quotes and line breaks as one argument", () => {
  const options = new Map([["reason", ['the "new" one\nin C:\\']]]);
  const hint = protectedPushHint({ path: ["rollback"], operands: ["role:web"], options });
  expect(parseCommentCommand(hint.slice(hint.indexOf("/rollcall")))).toMatchObject({
    kind: "rollback",
    units: ["role:web"],
    reason: 'the "new" one in C:\\',
  });
});
