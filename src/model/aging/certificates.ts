import { formatTimestamp } from "../../kit/format-timestamp.ts";
import type { AgingKind } from "./contract.ts";

/** The issued certificates that a node serves. */
export const certificates: AgingKind<{ readonly expires_at: string }> = {
  title: "Certificates",
  noun: "certificate",
  lapse: "not renewed",
  label: "expiry",
  metric: {
    name: "rollcall_certificate_expiry_timestamp_seconds",
    help: "When a certificate that a node serves expires.",
  },
  fields: (time) => ({ expires_at: time }),
  time: ({ expires_at }) => expires_at,
  describe: ({ name, nodes, overdue, details: [first, ...others] }) => {
    const later = others.some(({ expires_at }) => expires_at !== first.expires_at) ? " or later" : "";
    const until = `certificate ${name} on ${nodes} is valid until ${formatTimestamp(first.expires_at)}${later}`;
    const advice = `, and was not renewed in time; to see why, run there: certbot renew --cert-name ${name}`;
    return overdue ? until + advice : until;
  },
};
