import { userInfo } from "node:os";
import { readGitSetting } from "./git-settings.ts";

/**
 * Returns the user's name for the audit trail: the GitHub actor, else git's `user.name`, else the login name. The
 * result is one line of at most 200 characters.
 */
export async function actorName(directory: string, environment: NodeJS.ProcessEnv): Promise<string> {
  const names = [environment.GITHUB_ACTOR ?? "", await gitName(directory), login(environment)];
  return names.map(oneLine).find((name) => name !== "") ?? "unknown";
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is taken out
const CONTROLS = /[\u0000-\u001f\u007f]+/g;

function oneLine(name: string): string {
  return name.replace(CONTROLS, " ").trim().slice(0, 200);
}

/** Returns git's `user.name`, or an empty string if it is unset or git is missing. */
async function gitName(directory: string): Promise<string> {
  return (await readGitSetting(directory, "user.name").catch(() => undefined)) ?? "";
}

function login(environment: NodeJS.ProcessEnv): string {
  try {
    return userInfo().username;
  } catch {
    // `userInfo` throws for a UID without a name, which happens in some containers.
    return environment.USER ?? "";
  }
}
