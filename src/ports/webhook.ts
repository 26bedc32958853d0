import type { CloudEvent } from "../model/document/cloud-event.ts";

/** Posts an event to a URL. Returns null on success, or the reason for the failure. */
export type Webhook = (url: string, event: CloudEvent) => Promise<string | null>;
