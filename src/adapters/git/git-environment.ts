import { childEnvironment } from "../system/environment.ts";

/**
 * Returns the GIT_* variables that are passed on to git. Hooks set GIT_DIR and GIT_INDEX_FILE, which would redirect git
 * to another repository. GIT_CONFIG* is kept because containers and tests configure git with it.
 */
function allowedGitVariables(environment: NodeJS.ProcessEnv): string[] {
  return Object.keys(environment).filter((name) =>
    /^GIT_(CONFIG|CEILING_DIRECTORIES|TRACE|TERMINAL_PROMPT)/.test(name),
  );
}

export function gitEnvironment(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const allowed = allowedGitVariables(environment).map((name) => [name, environment[name]]);
  return { ...childEnvironment(environment), ...Object.fromEntries(allowed) };
}

/**
 * Matches the variables that configure git's connection to a remote. `RUNNER_TEMP` is included because
 * actions/checkout's `core.sshCommand` uses it to find the deploy key. The `GIT_ASKPASS` of VS Code's terminal needs that
 * editor's own variables.
 */
const TRANSPORT_VARIABLES = /^(GIT_(SSH|ASKPASS|SSL|HTTP|PROXY)|VSCODE_GIT_|RUNNER_TEMP$)/;

/** Returns the environment for git processes. It disables prompts and forces English, because the output is parsed. */
export function gitProcessEnvironment(): NodeJS.ProcessEnv {
  const transportVariables = Object.entries(process.env).filter(([name]) => TRANSPORT_VARIABLES.test(name));
  return {
    ...gitEnvironment(process.env),
    ...Object.fromEntries(transportVariables),
    LC_ALL: "C",
    GIT_TERMINAL_PROMPT: "0",
    // By default git writes to a pipe once for each commit that it lists.
    GIT_FLUSH: "0",
    // By default glibc releases memory after each object that git packs, which doubles the time for a large observed
    // state.
    MALLOC_TRIM_THRESHOLD_: "16777216",
  };
}
