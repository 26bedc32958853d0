import type { NodeFacts, PathFact } from "../../model/node/node-facts.ts";
import {
  RESERVED_TMUX_SESSION,
  TERMINALS_DIRECTORY,
  TERMINALS_SERVICE,
  TERMINALS_USER,
} from "../../model/node/terminals.ts";
import type { ResourceFinding } from "../contract.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

/** Directories that only root may write to, because their files run as root or hold secrets. */
const ROOT_ONLY_DIRECTORIES = ["/etc/rollcall/agents", "/usr/local/lib/rollcall"] as const;
export const PRIVATE_DIRECTORIES: readonly string[] = ["/etc/rollcall", ...ROOT_ONLY_DIRECTORIES];

/**
 * Returns an error that blocks all agents of a node, or null. The causes are a path that another user could have
 * tampered with, and a tmux server or holder session that rollcall did not start.
 */
export function findErrorBlockingAgents(home: string, facts: NodeFacts): ResourceFinding | null {
  const unsafe = [...facts.paths].find(([path, fact]) => !isSafe(path, home, fact.found));
  if (unsafe !== undefined) return unsatisfiableFinding("unsafe-path", unsafe[0]);
  const { terminals, units } = facts;
  if (terminals === null) return unsatisfiableFinding("not-observed");
  if (terminals.server === "foreign") return unsatisfiableFinding("ownership-mismatch", "another-server");
  const holder = terminals.sessions.find(({ name }) => name === RESERVED_TMUX_SESSION);
  const isOurs = holder === undefined || holder.run === units.get(TERMINALS_SERVICE)?.invocation;
  return isOurs ? null : unsatisfiableFinding("ownership-mismatch", RESERVED_TMUX_SESSION);
}

type Found = PathFact["found"];

function isSafe(path: string, home: string, found: Found): boolean {
  if (found === null) return true;
  if (path === TERMINALS_DIRECTORY) return isPrivate(found, "directory", TERMINALS_USER);
  if (path === home || PRIVATE_DIRECTORIES.includes(path)) return isPrivate(found, "directory", "root");
  return (
    !ROOT_ONLY_DIRECTORIES.some((directory) => path.startsWith(`${directory}/`)) || isPrivate(found, "file", "root")
  );
}

/** Returns whether a path has the expected type and owner, and is not writable by its group or others. */
function isPrivate({ type, owner, mode }: NonNullable<Found>, wanted: "directory" | "file", login: string): boolean {
  return type === wanted && owner === login && (Number.parseInt(mode, 8) & 0o022) === 0;
}
