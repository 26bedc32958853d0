import { roleManifestPath } from "../../desired/layout.ts";
import type { OmittedItemReason, OmittedMachineItem, ProposedResource } from "../../importers/machine/proposed-role.ts";
import { groupBy } from "../../kit/group-by.ts";
import { formatStep } from "../../model/next-step.ts";
import type { Paint } from "../text/colour.ts";
import { nextSteps } from "../text/next-steps.ts";
import { escapeUnprintable } from "../text/printable.ts";
import { fittedColumns } from "../text/wrap.ts";

interface ImportedNodeAnswer {
  readonly generation: number | null;
  readonly name: string;
  readonly role: string;
  /** True if the role already existed and the machine was only compared with it. */
  readonly isShared: boolean;
  /** True if another fleet manages the machine. */
  readonly isForeign: boolean;
  readonly changed: readonly string[];
  readonly resources: readonly ProposedResource[];
  readonly missed: readonly OmittedMachineItem[];
}

const WHY: Readonly<Record<OmittedItemReason, string>> = {
  secret: "looks like a secret; write it as env or template with a secret_ref",
  private: "not world-readable, so it may hold a secret; copy it yourself if it does not",
  local: "made or edited on the machine; declare it if it matters",
  unreadable: "larger than 256 KiB, or cannot be read",
  "no-dpkg": "neither dpkg nor dnf lists any that were installed on request; declare them yourself",
  failing: "this service has failed on the machine",
  differs: "changes by itself, or cannot be declared as it is",
};

/** The human-readable plural name of each resource type. */
const NAMES: Readonly<Record<string, string>> = {
  package: "packages",
  directory: "folders",
  file: "files",
  systemd_unit: "units",
  user: "accounts",
};

/** Renders the result of `node import`: what was written and what could not be imported. */
export function renderImportedNode(answer: ImportedNodeAnswer, paint: Paint): string {
  const { generation, role, isShared, changed, missed } = answer;
  const rows = missed.map(({ what, reason, detail }) => {
    const why = isShared ? [] : [WHY[reason]];
    return [what, [...why, ...(detail === "" ? [] : [isShared ? detail : `(${detail})`])].join(" ")].map(
      escapeUnprintable,
    );
  });
  const heading = isShared ? `differs from the role ${role}, which stays as it is:` : "not taken over:";
  const told = isShared && rows.length === 0 ? [`It is as the role ${role} says.`] : isShared ? [] : taken(answer);
  return [
    `generation ${paint.bold(String(generation))}`,
    ...changed.map((path) => `  ${paint.green("wrote")} ${path}`),
    "",
    ...told,
    ...(rows.length === 0 ? [] : [...(told.length === 0 ? [] : [""]), heading, ...fittedColumns(rows, "  ").flat()]),
    "",
    ...nextSteps(stepsFor(answer), paint),
    "",
  ].join("\n");
}

function taken({ role, resources }: ImportedNodeAnswer): readonly string[] {
  const types = groupBy(resources, ({ id }) => id.slice(0, id.indexOf(":")));
  const counted = [...types].map(([type, of]) => `${NAMES[type] ?? type}: ${of.length}`).join(" · ");
  const observes = `The role ${role} only observes: nothing on the machine is changed.`;
  return [counted === "" ? "nothing was made by hand there" : counted, observes];
}

function stepsFor({ name, role, isForeign }: ImportedNodeAnswer): readonly string[] {
  return [
    ...(isForeign
      ? [`${formatStep({ do: "adopt", node: name })}   # another fleet manages it: the next run takes it over`]
      : []),
    `rollcall check ${name} --diff`,
    `rollcall node import ADDRESS --role ${role}   # another machine of this kind: what differs from this one`,
    `rollcall plan   # mode: enforce in ${roleManifestPath(role)} when it says what you mean`,
  ];
}
