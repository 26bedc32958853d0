import type { Diagnostic } from "../../kit/diagnostic.ts";
import { collectFileContents, type FileContent, MAX_INLINE_BYTES } from "../../model/file-content.ts";
import { OWNED_LIMIT } from "../../model/node/owned-resource.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceProvides } from "../../resources/index.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { RoleExpansion } from "../expansion/expand-roles.ts";
import { expandedForms, expandedOn } from "../expansion/expanded-role.ts";
import { MAX_FILE_BYTES, MEMORY_LIMIT, MIB } from "../limits.ts";
import { fileDiagnostic } from "../problem-at.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import { diagnosticAtEntry, excuseUnchecked, type ValidationRule } from "./rule.ts";

/** Enforces the size limits. This rule reads no file content, and runs before the rules that do. */
export const checkSizeLimits: ValidationRule = (draft) => [
  ...oversizedFiles(draft),
  ...draft.parcels.flatMap((parcel) =>
    tooMuchInMemory(
      parcel,
      collectFileContents(parcel.value).filter(({ size }) => size <= MAX_INLINE_BYTES),
    ),
  ),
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
  return content === null || (resourceProvides(spec, "file") && content.size > MAX_INLINE_BYTES) ? [] : [content];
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

/** Enforces the limits on expanded roles, before the rules that compare their resources. */
export function checkExpandedLimits(draft: FleetDraft, expansion: RoleExpansion): readonly Diagnostic[] {
  return [...checkRoleMemory(draft, expansion), ...checkResourceCounts(draft, expansion)];
}

function checkRoleMemory({ roles }: FleetDraft, expansion: RoleExpansion): readonly Diagnostic[] {
  return roles.flatMap((role) => {
    const rendered = expansion.roles.get(role.stem);
    const [first] = (rendered === undefined ? [] : expandedForms(rendered)).flatMap(({ value }) =>
      tooMuchInMemory(
        role,
        value.resources.flatMap(({ declared }) => unstreamed(declared)),
      ),
    );
    return first === undefined ? [] : excuseUnchecked(role.value, first);
  });
}

/** Reports nodes with more resources than `OWNED_LIMIT`, the most that a node can track as created by rollcall. */
function checkResourceCounts({ nodes, names }: FleetDraft, { roles }: RoleExpansion): readonly Diagnostic[] {
  return nodes.flatMap((node) => {
    const own = roleNamesOf(node.value, names.roles).flatMap((name) => expandedOn(roles.get(name), node.stem) ?? []);
    const count = own.reduce((sum, { value }) => sum + value.resources.length, 0);
    if (count <= OWNED_LIMIT) return [];

    return diagnosticAtEntry(node, [], {
      code: "limit-exceeded",
      message: `its roles declare ${count} resources, and the limit is ${OWNED_LIMIT} for one node`,
      hint: "Ship many files as one archive or package.",
    });
  });
}
