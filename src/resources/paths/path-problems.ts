import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { baseName } from "../../kit/paths.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import type { ResourceProblem } from "../contract.ts";

/** Virtual file systems, in which files cannot be renamed into place and reads may block forever. */
const KERNEL_DIRECTORIES = ["/proc", "/sys", "/dev"];
const NAME_LIMIT = 255;

interface RemovablePath {
  readonly path: string;
  readonly state: "present" | "absent";
}

/**
 * Reports paths that no resource may manage: `/`, kernel file systems, rollcall's state directory and overlong names.
 */
export function pathProblems(path: string): readonly ResourceProblem[] {
  const inside = (directory: string): boolean => path === directory || path.startsWith(`${directory}/`);
  const name = baseName(path);
  if (path === "/") return [resourceError("not-ours", "path", "/ is the whole machine", "name a path below it")];
  if (KERNEL_DIRECTORIES.some(inside)) {
    const hint =
      "declare a file that the system reads at boot instead, below /etc/sysctl.d, /etc/tmpfiles.d or /etc/udev";
    return [resourceError("kernel-path", "path", `${path} is made by the kernel, not kept on a disk`, hint)];
  }

  if (inside(STATE_DIRECTORY))
    return [resourceError("reserved-path", "path", `${STATE_DIRECTORY} is rollcall's own`, "choose another directory")];
  if (new TextEncoder().encode(name).length > NAME_LIMIT)
    return [
      resourceError("name-too-long", "path", `a file name has at most ${NAME_LIMIT} bytes`, "choose a shorter name"),
    ];
  return [];
}

/** Validates the path of a resource that `state: absent` deletes. A pattern would delete nothing, and count as applied. */
export function removablePathProblems({ path, state }: RemovablePath): readonly ResourceProblem[] {
  const problems = pathProblems(path);
  if (problems.length > 0 || state !== "absent" || !/[*?]/.test(path)) return problems;

  return [
    {
      code: "wildcard-path",
      ...ERROR_IF_NEW,
      key: "path",
      message: `wildcards are not expanded, so only a path that is literally named ${path} is removed`,
      hint: "declare each path separately, or set purge: true on their directory, or use a command",
    },
  ];
}

export function resourceError(code: string, key: string, message: string, hint: string): ResourceProblem {
  return { code, severity: "error", key, message, hint };
}
