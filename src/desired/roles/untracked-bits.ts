import type { Diagnostic } from "../../kit/diagnostic.ts";
import { formatCommand } from "../../model/next-step.ts";
import { type DesiredFiles, realPathOf } from "../../ports/desired-files.ts";
import { isStackType } from "../../resources/compose/find-stack.ts";
import { readRoleEntry } from "../draft.ts";
import { changedBits, tracksExecutableBits } from "../executable-bits.ts";
import { roleOfFile } from "../layout.ts";
import { fileDiagnostic } from "../problem-at.ts";
import type { RoleFile } from "./read-role.ts";
import { roleContentDigest } from "./role-digest.ts";

/** Refuses a change of nothing but executable bits in a role that builds an image, if no run would notice it. */
export function checkUntrackedBits(base: DesiredFiles, head: DesiredFiles): readonly Diagnostic[] {
  if (tracksExecutableBits(head)) return [];

  const changed = changedBits(base, head);
  return [...new Map(changed.map((path) => [roleOfFile(path) ?? "", path]))].flatMap(([role, path]) => {
    const [before, now] = [base, head].map((files) => readRoleEntry(files, role).value?.value);
    if (!before || !now || !buildsImages(now) || roleContentDigest(before) !== roleContentDigest(now)) return [];
    return fileDiagnostic(realPathOf(head, path), {
      code: "untracked-bit",
      message: `only an executable bit of the role ${role} changed, which would not be released`,
      hint: `To have executable bits tracked, run: ${formatCommand("migrate")}`,
    });
  });
}

function buildsImages({ written }: RoleFile): boolean {
  return written.resources.some(({ type, build }) => isStackType(String(type)) && build !== undefined);
}
