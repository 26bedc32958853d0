import { some } from "../../kit/text.ts";
import { judgeStep } from "../../proof/proof.ts";
import type { Declared } from "../../resources/contract.ts";
import { provides, resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { Draft } from "../draft.ts";
import { at, meetOn, nodesByRole, type Rule } from "./rule.ts";

/** `restarts` and `reloads` must name a unit that is declared started on every node that gets the resource. */
export const notifiedUnits: Rule = (draft) => {
  const nodesOf = nodeFinder(draft);
  return draft.roles.flatMap((entry) =>
    entry.value.resources.flatMap(({ index, declared }) =>
      (["restarts", "reloads"] as const).flatMap((key) =>
        (declared.record[key] ?? []).flatMap((name, place) => {
          const having = new Set(
            everyResource(draft)
              .filter((other) => startsUnit(other, name))
              .flatMap(nodesOf),
          );
          const lacking = nodesOf(declared).filter((node) => !having.has(node));
          if (lacking.length === 0 || draft.roles.some(({ value }) => !value.complete)) return [];
          return at(entry, ["resources", index, key, place], {
            code: "unknown-resource",
            message: `no role of ${some(lacking)} declares ${name} as started`,
            hint: `Add { type: systemd_unit, name: ${name}, state: started } below, or to another role of the node.`,
          });
        }),
      ),
    ),
  );
};

/** An edit of a file whose whole content is declared would be overwritten by every apply. */
export const editedFiles: Rule = (draft) => {
  const nodesOf = nodeFinder(draft);
  return draft.roles.flatMap((entry) =>
    entry.value.resources.flatMap(({ index, declared }) => {
      if (resourceType(declared.record.type).editsPath !== true) return [];
      const path = declaredPath(declared);
      const owner = everyResource(draft)
        .filter((other) => declaredPath(other) === path && ownsContent(other))
        .find((other) => {
          const nodes = new Set(nodesOf(other));
          return nodesOf(declared).some((node) => nodes.has(node));
        });
      if (owner === undefined) return [];
      return at(entry, ["resources", index, "path"], {
        code: "conflicting-resources",
        message: `the role ${owner.role} declares the whole content of ${path}`,
        hint: "Make the change there, or give that file create_only: true.",
      });
    }),
  );
};

/** Like a health check, `unless` must be able to fail and must not change the node. */
export const auditChecks: Rule = ({ roles }) =>
  roles.flatMap((entry) =>
    entry.value.resources.flatMap(({ index, declared: { record } }) =>
      Object.entries(resourceType(record.type).auditChecks?.(record) ?? {}).flatMap(([key, text]) => {
        const { provable, reason, hint } = judgeStep({ text, field: "verify", shell: "sh" });
        return provable
          ? []
          : at(entry, ["resources", index, key], {
              code: "check-unprovable",
              message: `this cannot be a check: ${reason}`,
              hint,
            });
      }),
    ),
  );

function everyResource({ roles }: Draft): readonly Declared[] {
  return roles.flatMap(({ value }) => value.resources.map(({ declared }) => declared));
}

function nodeFinder(draft: Draft): (resource: Declared) => readonly string[] {
  let byRole: ReturnType<typeof nodesByRole> | undefined;
  return (resource) => {
    byRole ??= nodesByRole(draft);
    return meetOn([resource, resource], byRole.get(resource.role) ?? [], draft).map(({ stem }) => stem);
  };
}

function startsUnit({ record }: Declared, name: string): boolean {
  return resourceType(record.type).unit?.(record).name === name && "state" in record && record.state === "started";
}

function ownsContent({ record, content }: Declared): boolean {
  const isCreatedOnly = "create_only" in record && record.create_only === true;
  return provides(record, "file") && (content !== null || "vars" in record) && !isCreatedOnly;
}
