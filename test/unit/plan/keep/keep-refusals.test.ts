import { expect, it } from "vitest";
import { privateGroupOf } from "../../../../src/model/node/accounts.ts";
import { refuseFile } from "../../../../src/plan/keep/keep-refusals.ts";

const PASSWD = "ops:x:1000:1000::/home/ops:/bin/sh\n";

/** Judges an edit of a file that the login and its group can write, in a home of this mode. */
function judge({ passwd = PASSWD, group = "ops:x:1000:\n", home = "0755", mode = "0664", isOfStack = false }) {
  const texts = new Map([
    ["/etc/passwd", Buffer.from(passwd)],
    ["/etc/group", Buffer.from(group)],
  ]);
  const owned = { owner: "ops", group: "ops", uid: 1000, gid: 1000, size: 1 };
  return refuseFile({
    path: "/home/ops/site.conf",
    found: { ...owned, type: "file", mode },
    declaredMode: mode,
    change: new Map([["content", "0"]]),
    directories: new Map([["/home/ops", { ...owned, type: "directory", mode: home }]]),
    login: "ops",
    privateGroup: privateGroupOf("ops", { texts }),
    isOfStack,
    writingServices: [],
  })?.code;
}

it.each([
  ["a file of the login and its own group", undefined, {}],
  ["a group with another member", "keep-untrusted", { group: "ops:x:1000:www-data\n" }],
  ["a group that is another account's primary one", "keep-untrusted", { passwd: `${PASSWD}app:x:5:1000::/:\n` }],
  ["an ordinary file in a private home", "keep-secret", { home: "0700" }],
  ["a stack's file in a private home", undefined, { home: "0700", isOfStack: true }],
  ["a stack's private file", "keep-secret", { mode: "0600", isOfStack: true }],
])("%s gives the refusal %s", (_, code, setting) => {
  expect(judge(setting)).toBe(code);
});
