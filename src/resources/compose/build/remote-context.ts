import { formatCommand } from "../../../model/next-step.ts";
import { sourceSchema } from "../../../model/vendor-source.ts";
import type { Project } from "../project/service-inputs.ts";

/** Docker's form is `ADDRESS#REF:DIRECTORY`. It takes an https address without `.git` for an archive. */
const GIT_CONTEXT = /^(https:\/\/[^#]+\.git|(?:ssh:\/\/|git@)[^#]+)(?:#([^:]*)(?::(.+?)\/?)?)?$/;

const BUILD_IN_CI = "Let that repository's CI push an image, and name it with image: instead of build.";

/** Says how to replace a build context that is an address, whose content no review would see. */
export function adviseOnRemoteContext(context: string, service: string, { directory, files }: Project): string {
  const [, address = "", ref, subdirectory] = GIT_CONTEXT.exec(context) ?? [];
  const [first] = files;
  if (first === undefined || !sourceSchema.safeParse(address).success) return BUILD_IN_CI;

  const [path, { file }] = first;
  // Both paths end with the file's name within the stack.
  const nameLength = path.length - directory.length;
  const source = file.slice(0, -nameLength);

  const target = `vendor/${service}`;
  const options = [...(ref ? ["--ref", ref] : []), ...(subdirectory ? ["--path", subdirectory] : [])];
  const command = formatCommand("vendor add", address, ...options, "--into", `${source}/${target}`);
  return `${BUILD_IN_CI} Or make ./${target} its context, after copying that version with: ${command}`;
}
