import type { Diagnostic } from "../../kit/diagnostic.ts";
import { collectFileContents, type FileContent, MAX_INLINE_BYTES } from "../../model/file-content.ts";
import { OWNED_LIMIT } from "../../model/node/owned-resource.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { isTemplate } from "../../resources/declared-content.ts";
import { resourceProvides } from "../../resources/index.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { RoleExpansion } from "../expansion/expand-roles.ts";
import { MAX_FILE_BYTES, MEMORY_LIMIT, MIB } from "../limits.ts";
import { fileDiagnostic } from "../problem-at.ts";
import { diagnosticAtEntry, nodesByRole, nodesWithBothResources, type ValidationRule } from "./rule.ts";

/** Enforces the size and count limits. This rule reads no file content, and runs before the rules that do. */
export const checkSizeLimits: ValidationRule = (draft) => [
  ...oversizedFiles(draft),
  ...draft.roles.flatMap((role) =>
    tooMuchInMemory(
      role,
      role.value.resources.flatMap(({ declared }) => unstreamed(declared)),
    ),
  ),
  ...draft.parcels.flatMap((parcel) =>
    tooMuchInMemory(
      parcel,
      collectFileContents(parcel.value).filter(({ size }) => size <= MAX_INLINE_BYTES),
    ),
  ),
  ...checkResourceCounts(draft, new Map()),
];

function oversizedFiles({ files }: FleetDraft): readonly Diagnostic[] {
  return files.paths.flatMap((path) => {
    if (!/^(host-roles|parcels)\/[^/]+\/[^/]+\//.test(path)) return [];
    const size = files.read(path)?.size ?? 0;
    const limit = /^parcels\/[^/]+\/templates\//.test(path) ? MEMORY_LIMIT : MAX_FILE_BYTES;
    if (size <= limit) return [];
    return fileDiagnostic(path, {
      code: "limit-exceeded",
      message: `the file has ${Math.ceil(size / MIB)} MiB, and the limit is ${limit / MIB} MiB`,
      hint: "Keep it outside git, and let the node download it or install it as a package.",
    });
  });
}

function unstreamed({ spec, content }: DeclaredResource): readonly FileContent[] {
  const isPlainFile = resourceProvides(spec, "file") && !isTemplate(spec);
  return content === null || (isPlainFile && content.size > MAX_INLINE_BYTES) ? [] : [content];
}

function tooMuchInMemory(entry: DraftEntry<unknown>, contents: readonly FileContent[]): readonly Diagnostic[] {
  const size = [...new Set(contents)].reduce((sum, content) => sum + content.size, 0);
  if (size <= MEMORY_LIMIT) return [];

  const message = `its templates, unit files and small files have ${Math.ceil(size / MIB)} MiB, and the limit is ${MEMORY_LIMIT / MIB} MiB`;
  return [
    diagnosticAtEntry(entry, [], {
      code: "limit-exceeded",
      message,
      hint: "Ship them as one archive, or split them up.",
    }),
  ];
}

/**
 * Reports nodes with more resources than `OWNED_LIMIT`, the most that a node can track as created by rollcall. Roles with
 * Jinja count as `variants` has expanded them.
 */
export function checkResourceCounts(draft: FleetDraft, variants: RoleExpansion["variants"]): readonly Diagnostic[] {
  const largest = (role: string): number =>
    [...(variants.get(role)?.values() ?? [])].reduce(
      (most, variant) => Math.max(most, variant.role.value.resources.length),
      0,
    );
  if (draft.roles.reduce((sum, { stem, value }) => sum + value.resources.length + largest(stem), 0) <= OWNED_LIMIT)
    return [];

  const counts = new Map<DraftEntry<unknown>, number>();
  const add = (node: DraftEntry<unknown>, count: number): unknown => counts.set(node, (counts.get(node) ?? 0) + count);
  for (const { stem, value } of draft.roles) {
    const nodes = nodesByRole(draft).get(stem) ?? [];
    const limited = value.resources.filter(({ declared }) => declared.only !== undefined);
    for (const node of nodes)
      add(
        node,
        value.resources.length -
          limited.length +
          (variants.get(stem)?.get(node.stem)?.role.value.resources.length ?? 0),
      );

    for (const { declared } of limited)
      for (const node of nodesWithBothResources([declared, declared], nodes, draft)) add(node, 1);
  }

  return [...counts].flatMap(([node, count]) => {
    if (count <= OWNED_LIMIT) return [];
    const message = `its roles declare ${count} resources, and the limit is ${OWNED_LIMIT} for one node`;
    return diagnosticAtEntry(node, [], {
      code: "limit-exceeded",
      message,
      hint: "Ship many files as one archive or package.",
    });
  });
}
