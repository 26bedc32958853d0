import { isAbsolute, relative, resolve } from "node:path";
import type { Command } from "commander";
import type { VendorSources } from "../../features/roster/vendor/fetch-entry.ts";
import { BUILD_VERSION } from "../../kit/build-version.ts";
import type { FleetContext } from "../fleet.ts";
import { collectOption, GENERATION_OPTION } from "../options.ts";
import type { ActionWrapper } from "../output.ts";

interface VendorFlags {
  readonly role?: readonly string[];
  readonly into?: string;
  readonly path?: string;
  readonly ref?: string;
  readonly generation?: number | null;
}

export function addVendorCommands(program: Command, run: ActionWrapper): void {
  const commands = () => import("../../features/roster/vendor/vendor.ts");
  const vendor = program.command("vendor").description("copy shared roles into the repository, and update them");
  vendor
    .command("add")
    .description("copy a role of the library or of a git repository, or a tree such as an Ansible role")
    .argument("[source]", "an https or ssh address, or the path of a git repository (default: the library)")
    .option("--role <name>", "a rollcall role to copy with its files (repeatable)", collectOption)
    .option("--into <directory>", "copy the whole tree there, below host-roles/ROLE/files/")
    .option("--ref <ref>", "a tag, branch or commit (default: the default branch)")
    .option("--path <directory>", "the directory of the source to start from")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, source: string | undefined, { role = [], into, path, ref, generation = null }: VendorFlags) => {
        const options = {
          source: await recordedSource(source, fleet),
          roles: role,
          into: tidied(into),
          path: tidied(path),
          ref,
        };
        return (await commands()).runVendorAdd(await withSources(fleet), options, { generation });
      }),
    );

  vendor
    .command("update")
    .description("copy vendored roles and trees again, unless they were edited")
    .argument("[names...]", "roles or trees (default: all)")
    .option("--ref <ref>", "move to this tag, branch or commit")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, names: readonly string[], { ref, generation = null }: VendorFlags) =>
        (await commands()).runVendorUpdate(await withSources(fleet), { names, ref }, { generation }),
      ),
    );

  vendor
    .command("remove")
    .description("forget where roles or trees came from; their files stay")
    .argument("<names...>", "roles or trees")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, names: readonly string[], { generation = null }: VendorFlags) =>
        (await commands()).runVendorRemove(fleet, names, { generation }),
      ),
    );

  vendor
    .command("list")
    .description("list what is vendored, and the roles of the library")
    .action(run(async (fleet) => (await commands()).runVendorList(await withSources(fleet))));
}

async function withSources(fleet: FleetContext): Promise<FleetContext & VendorSources> {
  const { shippedLibrary } = await import("../../features/roster/vendor/library.ts");
  const { gitSourceReader } = await import("../../features/roster/adapters/read-source.ts");
  return { ...fleet, library: shippedLibrary(BUILD_VERSION), readSource: gitSourceReader(fleet.directory) };
}

/** A relative path is recorded from the fleet's root, so that an update works from any directory. */
async function recordedSource(source: string | undefined, { directory }: FleetContext): Promise<string> {
  const { LIBRARY, sourceKind } = await import("../../model/vendor-source.ts");
  if (source === undefined) return LIBRARY;
  if (sourceKind(source) !== "local" || isAbsolute(source) || /^(-|file:|$)/.test(source)) return source;
  const path = relative(directory, resolve(source));
  return path.startsWith("..") ? path : `./${path}`;
}

function tidied(directory: string | undefined): string | undefined {
  return directory?.replace(/^(\.\/)+|\/+$/g, "");
}
