import type { Duplex } from "node:stream";

const HEADER_BYTES = 12;
const TYPE_A = 1;
const NO_SUCH_NAME = 3;

/** Answers DNS queries on a TCP stream. `addressOf` returns the IPv4 address of a name, or null if it has none. */
export function serveNames(stream: Duplex, addressOf: (name: string) => string | null): void {
  let pending: Buffer = Buffer.alloc(0);
  stream.on("end", () => stream.end());
  stream.on("data", (piece: Buffer) => {
    pending = Buffer.concat([pending, piece]);
    // Over TCP, each message follows its length in two bytes.
    while (pending.length >= 2 && pending.length >= 2 + pending.readUInt16BE(0)) {
      const end = 2 + pending.readUInt16BE(0);
      const reply = replyTo(pending.subarray(2, end), addressOf);
      pending = pending.subarray(end);
      if (reply === null) return void stream.destroy();
      stream.write(Buffer.concat([Buffer.from([reply.length >> 8, reply.length & 255]), reply]));
    }
  });
}

/** Returns the reply to the first question of a query, or null if the query is malformed. */
function replyTo(query: Buffer, addressOf: (name: string) => string | null): Buffer | null {
  const labels: string[] = [];
  let offset = HEADER_BYTES;
  for (let length = query[offset]; length !== 0; length = query[offset]) {
    if (length === undefined || length > 63 || offset > HEADER_BYTES + 255) return null;
    labels.push(query.toString("latin1", offset + 1, offset + 1 + length));
    offset += 1 + length;
  }

  const end = offset + 5;
  if (query.length < end) return null;

  const address = addressOf(labels.join(".").toLowerCase());
  const hasAnswer = address !== null && query.readUInt16BE(offset + 1) === TYPE_A;
  const flags = [0x81, 0x80 | (address === null ? NO_SUCH_NAME : 0)];
  const counts = [0, 1, 0, Number(hasAnswer), 0, 0, 0, 0];

  // The answer points to the name in the question, and may not be cached.
  const record = [0xc0, HEADER_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 0, 0, 4];
  return Buffer.concat([
    query.subarray(0, 2),
    Buffer.from([...flags, ...counts]),
    query.subarray(HEADER_BYTES, end),
    Buffer.from(hasAnswer ? [...record, ...address.split(".").map(Number)] : []),
  ]);
}
