import { realpathSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { trustWorkspace } from "../../../../src/adapters/git/trust-workspace.ts";
import { emptyDirectory } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";

function settingsAdded(environment: (workspace: string) => NodeJS.ProcessEnv) {
  const workspace = realpathSync(emptyDirectory());
  gitIn(workspace, "init", "--quiet", "fleet");
  const given = environment(workspace);
  trustWorkspace(join(workspace, "fleet/infra"), given);
  const { GITHUB_ACTIONS: _actions, GITHUB_WORKSPACE: _workspace, ...settings } = given;
  return { workspace, settings };
}

it("trustWorkspace adds the enclosing checkout to safe.directory after the caller's git settings", () => {
  const { workspace, settings } = settingsAdded((GITHUB_WORKSPACE) => ({
    GITHUB_ACTIONS: "true",
    GITHUB_WORKSPACE,
    GIT_CONFIG_COUNT: "2",
  }));
  expect(settings).toEqual({
    GIT_CONFIG_COUNT: "3",
    GIT_CONFIG_KEY_2: "safe.directory",
    GIT_CONFIG_VALUE_2: join(workspace, "fleet"),
  });
});

it("trustWorkspace adds nothing outside GitHub Actions or outside the job's workspace", () => {
  expect(settingsAdded((GITHUB_WORKSPACE) => ({ GITHUB_WORKSPACE })).settings).toEqual({});
  expect(settingsAdded((path) => ({ GITHUB_ACTIONS: "true", GITHUB_WORKSPACE: `${path}/fle` })).settings).toEqual({});
});
