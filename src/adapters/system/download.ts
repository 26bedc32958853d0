import { createHash } from "node:crypto";
import type { Download } from "../../ports/download.ts";
import { sendRequest } from "./send-request.ts";

/** The maximum size of a download, which is held in memory until the run ends. */
const MAX_BYTES = 150 * 1024 * 1024;
const WITHIN_MS = 10 * 60_000;

/** Returns a downloader that fetches each artifact only once per run, however many nodes need it. */
export function createDownloader(): Download {
  const known = new Map<string, ReturnType<Download>>();
  return (artifact) => {
    const before = known.get(artifact.sha256);
    if (before !== undefined) return before;
    const fetched = fetchFile(artifact);
    known.set(artifact.sha256, fetched);
    return fetched;
  };
}

async function fetchFile({ url, sha256 }: Parameters<Download>[0]): ReturnType<Download> {
  try {
    const response = await sendRequest(url, { signal: AbortSignal.timeout(WITHIN_MS) });
    const type = response.headers.get("content-type") ?? "";
    const what = /^text\/html/.test(type) ? "got a web page " : "";
    if (!response.ok) return `${url}: ${what}(status ${response.status})`;

    const bytes = await boundedBytes(response);
    if (bytes === null) return `${url}: larger than ${MAX_BYTES / 1024 / 1024} MB`;

    const found = createHash("sha256").update(bytes).digest("hex");
    return found === sha256
      ? { sha256, size: bytes.length, bytes: () => bytes }
      : `${url}: ${what}its sha256 is ${found}, not ${sha256}`;
  } catch (error) {
    const { message, cause } = error as Error;
    return `${url}: ${cause instanceof Error ? cause.message : message}`;
  }
}

async function boundedBytes({ body }: Response): Promise<Uint8Array | null> {
  const pieces: Uint8Array[] = [];
  let size = 0;
  for await (const piece of body ?? []) {
    size += piece.length;
    if (size > MAX_BYTES) return null;
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
}
