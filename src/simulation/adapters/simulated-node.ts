import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import {
  SIMULATED_VERSION,
  type SimulatedPackage,
  type SimulatedPrerequisites,
} from "../../model/node/simulated-machine.ts";
import { textContent } from "../../model/text-content.ts";
import { putDirectories, putFile } from "../files/file-operations.ts";
import { putFileWithUnknownContent } from "../from-report.ts";
import type { MemoryNode } from "../memory-node.ts";
import { type RepositoryPackage, repositoryPackage } from "../packages/package-repository.ts";
import { packageNameWithoutArchitecture } from "../packages/packages.ts";
import { enableUnit, reloadDaemon, startUnit } from "../units/unit-operations.ts";
import { debianNode } from "./debian-node.ts";

/** Creates a deterministic in-memory node that has exactly the given prerequisites. */
export function simulatedNode(needs: SimulatedPrerequisites): MemoryNode {
  const { name, users, groups, packages, managers } = needs;
  const installed = packages.filter((pkg) => pkg.installed).map((pkg) => packageNameWithoutArchitecture(pkg.name));
  const node = debianNode({ name, users, groups, repository: packages.flatMap(offered), installed });
  if (needs.machineId !== null) putFileWithUnknownContent(node, "/etc/machine-id", needs.machineId);
  for (const user of managers) node.lingering.add(user);
  for (const directory of needs.directories) putDirectories(node, directory);

  for (const path of needs.files) {
    // A unit that is to be stopped must be able to run from the file that is removed with it.
    const unit = needs.running.find(
      (candidate) => path.endsWith(`/${candidate.name}`) || path.endsWith(`/${fileName(candidate.name)}`),
    );
    if (unit === undefined) putFileWithUnknownContent(node, path);
    else putFile(node, path, unitText(unit.name));
  }

  for (const unit of needs.units) putFile(node, unitPath(node, unit), unitText(unit.name));
  for (const user of [null, ...managers]) reloadDaemon(node, user);
  for (const unit of needs.running) {
    const brought = needs.packages.find(({ units }) => units.some((other) => unitKey(other) === unitKey(unit)));
    if (brought !== undefined && !brought.installed) continue;
    enableUnit(node, unit);
    startUnit(node, unit);
  }
  return node;
}

/**
 * Lists the available versions of a package. The placeholder version comes last, so that it is installed by default.
 */
function offered({ name, versions, units }: SimulatedPackage): RepositoryPackage[] {
  const architecture = name.split(":")[1] ?? "all";
  const files = units.map(({ name: unit }) => ({
    path: `/lib/systemd/system/${fileName(unit)}`,
    content: textContent(unitText(unit)),
    mode: "0644",
    conffile: false,
  }));

  return [...versions, SIMULATED_VERSION].map((version) =>
    repositoryPackage({ name: packageNameWithoutArchitecture(name), version, architecture, files }),
  );
}

function unitPath(node: MemoryNode, { name, user }: UnitName): string {
  if (user === null) return `/lib/systemd/system/${fileName(name)}`;
  return `${node.users.get(user) ?? `/home/${user}`}/.config/systemd/user/${fileName(name)}`;
}

function fileName(unit: string): string {
  return unit.replace(/@.+(?=\.[a-z]+$)/, "@");
}

/**
 * Returns a placeholder systemd unit that supports start, reload and enable, so that any declared state can be reached.
 */
function unitText(unit: string): string {
  const service = unit.endsWith(".service") ? "[Service]\nExecStart=/bin/imagined\nExecReload=/bin/imagined\n" : "";
  return `[Unit]\nDescription=imagined\n${service}[Install]\nWantedBy=multi-user.target\n`;
}
