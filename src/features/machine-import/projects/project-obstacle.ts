import type { ReadObstacle } from "./node-files.ts";

/** Why a project is not imported, or its role only observes, and what to do about that. */
export interface ProjectObstacle {
  readonly reason:
    | ReadObstacle
    | "env-file"
    | "syntax"
    | "secret"
    | "invalid"
    | "build"
    | "no-key"
    | "variables-differ"
    | "differs"
    | "not-compared"
    | "updater"
    | "shared-file"
    | "blocked";
  readonly detail: string;
  readonly next: string;
}

export function isObstacle(result: object): result is ProjectObstacle {
  return "next" in result;
}

const UNREAD: Readonly<Record<ReadObstacle, readonly [problem: string, remedy: string]>> = {
  missing: ["is missing", "Restore it, or copy it there from the tool that started the project, such as Portainer"],
  link: ["is a link or is below one, and links are not followed", "Replace the link with what it points to"],
  outside: ["is outside the project's directory", "Move it there, and run docker compose up -d in that directory"],
  "odd-name": ["has a name that cannot be committed", "Rename it, with letters, digits, ., - and _"],
  "not-text": ["is not a file of UTF-8 text", "Save it as UTF-8"],
  "too-large": ["is larger than 256 KiB", "Split it"],
  limit: ["could not be read, or exceeds what one import reads", "Commit the other projects"],
};

export function unreadFileObstacle(path: string, reason: ReadObstacle): ProjectObstacle {
  const [problem, remedy] = UNREAD[reason];
  return { reason, detail: `${path} ${problem}`, next: `${remedy}. Then import again.` };
}

export function syntaxObstacle(path: string, line: number): ProjectObstacle {
  const next = "Correct that line, until docker compose config accepts it. Then import again.";
  return { reason: "syntax", detail: `line ${line} of ${path} cannot be read`, next };
}
