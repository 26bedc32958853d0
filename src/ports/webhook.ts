/** Posts a JSON body to a URL. Returns null on success, or the reason for the failure. */
export type Webhook = (url: string, body: object, mediaType: string) => Promise<string | null>;
