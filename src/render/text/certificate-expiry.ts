import { formatTimestamp } from "../../kit/format-timestamp.ts";
import { groupBy } from "../../kit/group-by.ts";
import type { CertificateStatus } from "../../plan/status/certificate-status.ts";
import { formatNodeNames } from "./node-names.ts";

type Listed = Omit<CertificateStatus, "unit">;

export interface CertificateLine {
  readonly overdue: boolean;
  readonly text: string;
}

/** Describes each certificate once for the nodes on which it is overdue, and once for the others. */
export function certificateLines(certificates: readonly Listed[]): readonly CertificateLine[] {
  return [...groupBy(certificates, ({ name, overdue }) => `${overdue} ${name}`).values()].flatMap((alike) => {
    const [first] = alike;
    if (first === undefined) return [];
    const later = alike.some(({ expires_at }) => expires_at !== first.expires_at) ? " or later" : "";
    const nodes = formatNodeNames([...new Set(alike.map(({ node }) => node))]);
    const until = `certificate ${first.name} on ${nodes} is valid until ${formatTimestamp(first.expires_at)}${later}`;
    const advice = `, and was not renewed in time; to see why, run there: certbot renew --cert-name ${first.name}`;
    return { overdue: first.overdue, text: first.overdue ? until + advice : until };
  });
}
