import { childEnvironment } from "../system/environment.ts";

/**
 * What git may know of the caller's environment. GIT_DIR, GIT_INDEX_FILE and their kind are set inside hooks and would
 * turn every question to another repository than the folder that was named; GIT_CONFIG… is how containers and tests
 * configure git, and stays.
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
 * These variables say how a remote is reached. With a deploy key, actions/checkout writes a `core.sshCommand` that finds the key and the
 * known hosts through `$RUNNER_TEMP`.
 */
const WAY_TO_REMOTES = /^(GIT_(SSH|ASKPASS|SSL|HTTP|PROXY)|RUNNER_TEMP$)/;

/** For git itself: it speaks English, whatever the caller's language (what it says is read), and never asks a person. */
export function gitProcessEnvironment(): NodeJS.ProcessEnv {
  const signals = Object.entries(process.env).filter(([name]) => WAY_TO_REMOTES.test(name));
  return {
    ...gitEnvironment(process.env),
    ...Object.fromEntries(signals),
    LC_ALL: "C",
    GIT_TERMINAL_PROMPT: "0",
    // glibc gives memory back to the kernel after each object that git packs, which is half of the time of a large record.
    MALLOC_TRIM_THRESHOLD_: "16777216",
  };
}
