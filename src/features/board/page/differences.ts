import { itemName } from "../../../model/node/resource-name.ts";
import { unitOfItem } from "../../../observed/recorded-items.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { reasonList } from "../../../output/text/reason-list.ts";
import { earliestDiscovery } from "../../../plan/status/summarize-drift-items.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import type { PageView } from "./page-view.ts";
import { formatCount, renderTime } from "./words.ts";

const MAX_ROWS = 60;

/** Renders the differences found by the last checks, grouped across nodes, with the most common first. */
export function differencesSection({ nodes, asideReason }: PageView): Html {
  const items = nodes.flatMap(({ node, items: own }) =>
    own.map((item) => {
      const why = reasonList(item).join(", ");
      const unit = unitOfItem(item);
      const aside = asideReason({ node, unit, item });
      const verb = aside === null ? item.action_to_apply.verb : `nothing (${aside})`;
      return { node, item, unit, name: itemName(item), verb, why };
    }),
  );
  if (items.length === 0) return EMPTY_HTML;

  const groups = [
    ...Map.groupBy(items, ({ unit, name, verb, why }) => JSON.stringify([unit, name, verb, why])).values(),
  ];
  const rows = groups
    .sort((a, b) => b.length - a.length)
    .slice(0, MAX_ROWS)
    .map((group) => {
      const [{ unit, name, verb, why }] = group as [(typeof group)[number]];
      const since = earliestDiscovery(group.map(({ item }) => item));
      const many = group.length > 1 ? html` <small>${formatCount(group.length)} nodes</small>` : EMPTY_HTML;
      return html`<tr class=f><th scope=row>${formatNodeNames(group.map(({ node }) => node))}${many}<td>${unit}<td><code>${name}</code><td>${why}<td>${verb}<td>${since === null ? "" : renderTime(since)}
`;
    });

  const more = groups.length - rows.length;
  return html`<section id=differences><h2>Differences when nodes were last read</h2><div class=scroll tabindex=0 role=region aria-label=Differences><table class=list><thead><tr><th scope=col>nodes<th scope=col>unit<th scope=col>resource<th scope=col>why<th scope=col>apply would<th scope=col>since</thead><tbody>${rows}</tbody></table></div>${
    more > 0 ? html`<p>and ${formatCount(more)} more: <code class=cmd>rollcall node show NODE</code></p>` : EMPTY_HTML
  }</section>
`;
}
