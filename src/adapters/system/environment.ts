import { closeSync, openSync, readFileSync, writeSync } from "node:fs";

/** Matches the variables that child processes inherit, such as paths, locale, proxies and the SSH agent. Under sudo, git needs `SUDO_UID` to trust the caller's clone. */
const FOR_CHILDREN =
  /^(PATH|HOME|USER|LOGNAME|SUDO_UID|SHELL|TMPDIR|TERM|TZ|LANG|LANGUAGE|LC_\w+|DISPLAY|XDG_\w+|SSH_(AUTH_SOCK|AGENT_PID|ASKPASS|ASKPASS_REQUIRE)|SSL_CERT_(FILE|DIR)|(HTTPS?|NO|ALL)_PROXY)$/i;

/** Matches the additional variables that this process and its libraries read later. */
const FOR_ITSELF =
  /^(CI|COLUMNS|LINES|COLORTERM|FORCE_COLOR|NO_COLOR|ROLLCALL_DEBUG|(NODE|GIT|VSCODE_GIT|RUNNER)_\w+|GITHUB_(?!TOKEN$)\w+)$/;

let given: NodeJS.ProcessEnv | null = null;

/**
 * Moves keys, tokens and secrets out of `process.env`, so that child processes can neither inherit them nor read them
 * from /proc. Call it once at startup.
 */
export function isolateEnvironment(): void {
  given = { ...process.env };
  const taken = new Set(Object.keys(given).filter((name) => !FOR_CHILDREN.test(name) && !FOR_ITSELF.test(name)));
  for (const name of taken) delete process.env[name];
  wipe(taken);
}

/** Returns the original environment including credentials, for code that reads keys or secrets. */
export function originalEnvironment(): NodeJS.ProcessEnv {
  return given ?? process.env;
}

export function childEnvironment(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => FOR_CHILDREN.test(name)));
}

/**
 * Erases the variables' values from /proc/self/environ, where other processes of the same user could read them. It does
 * nothing if the system does not allow that.
 */
function wipe(names: ReadonlySet<string>): void {
  try {
    const lines = readFileSync("/proc/self/environ", "latin1").split("\0");
    const status = readFileSync("/proc/self/stat", "latin1");
    // `env_start` is field 50 in proc(5), and field 3 follows the last parenthesis.
    let at = Number(status.slice(status.lastIndexOf(")") + 2).split(" ")[47]);

    const memory = openSync("/proc/self/mem", "r+");
    for (const line of lines) {
      const sign = line.indexOf("=") + 1;
      if (names.has(line.slice(0, sign - 1))) writeSync(memory, Buffer.alloc(line.length - sign), 0, null, at + sign);
      at += line.length + 1;
    }
    closeSync(memory);
  } catch {
    // Wiping is only defense in depth, because no code from the repository runs on the controller.
  }
}
