import * as z from "zod";
import { label, storedTime } from "../recorded-scalar.ts";
import { unitIdSchema } from "../scalar.ts";

/** When a certificate that a node serves expires, stored in the node's report. */
export const certificateExpirySchema = z.strictObject({
  unit: unitIdSchema,
  name: label,
  expires_at: storedTime,
  /** The time from which a certificate that has not been renewed fails the audit. */
  overdue_at: storedTime,
});
export type CertificateExpiry = z.output<typeof certificateExpirySchema>;
