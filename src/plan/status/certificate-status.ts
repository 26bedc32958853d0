import { compareText } from "../../kit/compare-text.ts";
import type { NodeReport } from "../../model/observed/node-record.ts";

export interface CertificateStatus {
  readonly node: string;
  readonly unit: string;
  readonly name: string;
  readonly expires_at: string;
  /** Whether it should have been renewed by now. */
  readonly overdue: boolean;
}

/**
 * Lists the certificates in these reports, the first to expire first. Expiry is not drift: no apply is due because of it,
 * and it cannot fail or hold a change.
 */
export function certificateStatuses(reports: Iterable<NodeReport>, now: Date): readonly CertificateStatus[] {
  return [...reports]
    .flatMap(({ node, certificates = [] }) =>
      certificates.map(({ unit, name, expires_at, overdue_at }) => ({
        node,
        unit,
        name,
        expires_at,
        overdue: Date.parse(overdue_at) <= now.getTime(),
      })),
    )
    .sort((a, b) => compareText(a.expires_at, b.expires_at) || compareText(a.node, b.node));
}
