import { expect, it } from "vitest";
import { classifyGitFailure } from "../../../../src/adapters/git/git-remote.ts";

const GIT_SAYS =
  "fatal: Could not read from remote repository.\n\nPlease make sure you have the correct access rights\n";

it.each([
  ["ssh: connect to host github.com port 22: Connection timed out", "remote-unreachable", "port 22"],
  ["Host key verification failed.", "remote-unreachable", "ssh-known-hosts"],
  ["git@github.com: Permission denied (publickey).", "remote-unauthorized", "deploy key"],
  ["ERROR: The key you are authenticating with has been marked as read only.", "remote-unauthorized", "write access"],
  ["ERROR: Repository not found.", "remote-missing", "check the address"],
])("the git remote error %s is passed on verbatim with the code %s", (message, code, hint) => {
  const refusal = classifyGitFailure({
    code: 128,
    out: Buffer.alloc(0),
    err: `${message}\r\n${GIT_SAYS}`,
    timedOut: false,
  });
  expect(refusal).toEqual({ kind: "failed", code, message, hint: expect.stringContaining(hint) });
});
