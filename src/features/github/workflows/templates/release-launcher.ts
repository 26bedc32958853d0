import { githubExpression, type WorkflowSetup } from "./parts.ts";

/** Its path from .github/workflows. */
export const RELEASE_LAUNCHER = "../actions/release/action.yml";

/** Where the launcher unpacks an action that is stored in the fleet's repository. */
export const UNPACKED_ACTION = ".rollcall-action";

const INPUTS = ["token", "role", "set", "files", "stack", "merge", "timeout", "dry-run"];

// A checkout with the whole history would print every branch, and those of `down` and `keep` are named after nodes.
const FETCH_HISTORY = `
        fleet() { git -c safe.directory="$root" -C "$root" "$@"; }
        if [ "$(fleet rev-parse --is-shallow-repository)" = true ]; then
          fleet fetch --quiet --unshallow --tags origin '+refs/heads/*:refs/remotes/origin/*'
        fi`;

// A public application cannot use the action of a private repository, but the checkout of the fleet has its commit.
const UNPACK = `
        if ! fleet cat-file -e "\${action#*@}" 2>/dev/null; then
          echo "::error title=rollcall::the fleet's repository lacks the commit of the action; push its branch or tag"
          exit 1
        fi
        mkdir -p ${UNPACKED_ACTION}
        fleet archive "\${action#*@}" | tar -x -C ${UNPACKED_ACTION}`;

/** Renders the action with which an application's workflow runs the fleet's own version of `release`. */
export function releaseLauncher({ controller, directory = "", launcher }: WorkflowSetup): string {
  const pin = controller.kind === "released" ? `${controller.action} # v${controller.version}` : "";
  const isStored = launcher === "stored";

  return `name: Release with rollcall
description: Releases the application's commit to a role of this fleet. Check out the application with fetch-depth 0.
inputs:
  token:
    description: A token for the fleet's repository that may write contents and pull requests, and read actions.
    required: true
  role:
    description: The role's name.
    required: true
  set:
    description: NAME=VALUE, one on each line.
  files:
    description: The application's directory to copy into the stack's source.
  stack:
    description: The stack, if the role has several.
  merge:
    description: If true, merges the pull request unless it needs a person, and waits for the rollout.
  timeout:
    description: How long to wait. The default is 45m.
  dry-run:
    description: If true, changes nothing.
outputs:
  state:
    description: The result, such as applied, needs-person or failed.
    value: ${githubExpression("steps.release.outputs.state")}
runs:
  using: composite
  steps:
    - id: fleet
      name: Find the fleet
      shell: bash
      env:
        directory: ${JSON.stringify(directory)}${isStored ? `\n        action: ${pin}` : ""}
      run: |
        root=$(cd "$GITHUB_ACTION_PATH/../../.." && pwd -P)
        echo "directory=$root/$directory" >>"$GITHUB_OUTPUT"${FETCH_HISTORY}${isStored ? UNPACK : ""}
    - id: release
      uses: ${isStored ? `./${UNPACKED_ACTION}` : pin}
      with:
        command: release
        directory: ${githubExpression("steps.fleet.outputs.directory")}
${INPUTS.map((name) => `        ${name}: ${githubExpression(`inputs.${name}`)}`).join("\n")}
`;
}
