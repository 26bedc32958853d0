import { isWithin } from "../../../kit/paths.ts";
import { MAX_TEXT_BYTES } from "../../../model/node/node-query.ts";
import { referencedPathOf } from "../../../ports/desired-files.ts";
import { SOPS_VALUE } from "../../../resources/compose/project/text-problems.ts";
import { declaredSource } from "../../../resources/declared-content.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { roleFilesDirectory } from "../../layout.ts";
import type { NodeDeclarations, StackProblem } from "./placed-service.ts";

/** Finds referenced sops files in mounts. Other tools decrypt them on the node, but so can a container, so this only warns. */
export function findEncryptedMounts({ resources, services, files }: NodeDeclarations): readonly StackProblem[] {
  return resources.flatMap((at) => {
    const { spec, content } = at.declared;
    const source = declaredSource(spec);
    if (source === undefined || content === null) return [];

    const file = referencedPathOf(files, roleFilesDirectory(at.role.stem) + source);
    if (file === undefined || content.size > MAX_TEXT_BYTES) return [];

    const path = declaredPath(at.declared) ?? "";
    const reader = services.find(({ model }) => model.mounts.some((mount) => isWithin(path, mount.source)));
    if (reader === undefined || !SOPS_VALUE.test(new TextDecoder().decode(content.bytes()))) return [];

    return {
      at,
      code: "compose-unsupported",
      message: `${file} is encrypted with sops, so ${reader.label} would get the ciphertext`,
      hint: "Unless the container decrypts it, replace it with a template that has its secrets, as in rollcall manual secrets.",
    };
  });
}
