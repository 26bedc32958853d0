import type { Diagnostic } from "../../kit/diagnostic.ts";
import { collectFileContents, type FileContent, MAX_INLINE_BYTES } from "../../model/file-content.ts";
import { OWNED_LIMIT } from "../../model/node/owned-resource.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceProvides } from "../../resources/index.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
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
  ...crowdedNodes(draft),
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
  const isPlainFile = resourceProvides(spec, "file") && !("template" in spec && spec.template === true);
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

/** Reports nodes with more resources than `OWNED_LIMIT`, the most that a node can track as created by rollcall. */
function crowdedNodes(draft: FleetDraft): readonly Diagnostic[] {
  if (draft.roles.reduce((sum, role) => sum + role.value.resources.length, 0) <= OWNED_LIMIT) return [];
  const counts = new Map<DraftEntry<unknown>, number>();
  for (const role of draft.roles)
    for (const { declared } of role.value.resources)
      for (const node of nodesWithBothResources([declared, declared], nodesByRole(draft).get(role.stem) ?? [], draft))
        counts.set(node, (counts.get(node) ?? 0) + 1);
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
