import { formatNodeNames } from "../../../output/text/node-names.ts";
import { groupPendingUpdates } from "../../../output/text/pending-updates.ts";
import { EMPTY_HTML, type Html, html } from "./html.ts";
import type { PageView } from "./page-view.ts";
import { formatCount, renderTime } from "./words.ts";

const MAX_ROWS = 60;

/** Renders the security updates and reboots that the last audit found. They are not drift, and change no verdict. */
export function updatesSection({ updates }: PageView): Html {
  const groups = groupPendingUpdates(updates);
  if (groups.length === 0) return EMPTY_HTML;

  const rows = groups.slice(0, MAX_ROWS).map(
    ({
      nodes,
      what,
      lists,
      readAt,
    }) => html`<tr class=f><th scope=row>${formatNodeNames(nodes)}<td>${what}<td>${lists}<td>${renderTime(readAt)}
`,
  );

  const more = groups.length > MAX_ROWS ? html`and ${formatCount(groups.length - MAX_ROWS)} more: ` : EMPTY_HTML;
  return html`<section id=updates><h2>Security updates and reboots</h2><div class=scroll tabindex=0 role=region aria-label=Updates><table class=list><thead><tr><th scope=col>nodes<th scope=col>pending<th scope=col>package lists<th scope=col>audited</thead><tbody>${rows}</tbody></table></div><p>${more}<code class=cmd>rollcall ask updates</code></p></section>
`;
}
