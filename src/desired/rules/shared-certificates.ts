import type { Diagnostic } from "../../kit/diagnostic.ts";
import { abbreviateList } from "../../kit/text.ts";
import { isCertificate } from "../../resources/certificate/certificate-spec.ts";
import type { ResourceView } from "./rule.ts";
import { diagnosticAtEntry, nodesByRole } from "./rule.ts";

/** Let's Encrypt issues this many certificates a week for one set of names. */
const MAX_IDENTICAL = 5;

type Declaration = ReturnType<typeof declarationsIn>[number];

/** Warns of names for which several nodes order certificates. Those nodes may be in different views. */
export function checkSharedCertificates(views: readonly ResourceView[]): readonly Diagnostic[] {
  const declarations = views.flatMap(declarationsIn);
  const uses = declarations.flatMap((declaration) => declaration.domains.map((domain) => ({ ...declaration, domain })));
  const byDomain = new Map([...Map.groupBy(uses, ({ domain }) => domain)].map(([key, all]) => [key, nodesOf(all)]));

  const byOrder = new Map([...Map.groupBy(declarations, orderKey)].map(([key, all]) => [key, nodesOf(all)]));
  const warnings = declarations.flatMap((declaration) => {
    const { entry, index, spec, domains } = declaration;
    const shared =
      spec.webroot === undefined ? undefined : domains.find((domain) => (byDomain.get(domain)?.length ?? 0) > 1);
    const ordering = byOrder.get(orderKey(declaration)) ?? [];

    if (shared !== undefined)
      return diagnosticAtEntry(entry, ["resources", index, "webroot"], {
        code: "shared-certificate",
        severity: "warning",
        message: `${abbreviateList(byDomain.get(shared) ?? [])} each order ${shared}, but the authority's request may reach another node`,
        hint: "Use dns instead of webroot, or let the nodes forward unknown challenges to each other.",
      });
    if (ordering.length <= MAX_IDENTICAL) return [];

    return diagnosticAtEntry(entry, ["resources", index, "domains"], {
      code: "shared-certificate",
      severity: "warning",
      message: `${ordering.length} nodes order the same names, and Let's Encrypt issues them ${MAX_IDENTICAL} times a week`,
      hint: "Add each node's own name to domains.",
    });
  });
  return [...new Map(warnings.map((diagnostic) => [`${diagnostic.file} ${diagnostic.key}`, diagnostic])).values()];
}

function declarationsIn(view: ResourceView) {
  return view.roles.flatMap((entry) =>
    entry.value.resources.flatMap(({ index, declared }) => {
      const { spec } = declared;
      if (!isCertificate(spec) || spec.state === "absent") return [];
      const having = nodesByRole(view).get(entry.stem) ?? [];
      const nodes = having.map(({ stem }) => stem);
      return nodes.length === 0 ? [] : { entry, index, spec, domains: spec.domains ?? [], nodes };
    }),
  );
}

function orderKey({ spec, domains }: Declaration): string {
  return `${spec.server} ${domains.toSorted()}`;
}

function nodesOf(declarations: readonly Declaration[]): readonly string[] {
  return [...new Set(declarations.flatMap(({ nodes }) => nodes))].sort();
}
