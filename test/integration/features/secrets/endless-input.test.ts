import { spawn } from "node:child_process";
import { once } from "node:events";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { expect, it } from "vitest";

const LOADER = new URL("../../../support/loader/register.mjs", import.meta.url).href;
const INPUT = new URL("../../../../src/adapters/secrets/secret-input.ts", import.meta.url).href;

it.each(["readSecretInput", "readSecretFileInput"])("%s refuses 64 MiB without reading them all", async (name) => {
  const script = `(await import("${INPUT}")).${name}().catch(({ refusal }) => console.log(refusal.code));`;
  const child = spawn(process.execPath, ["--import", LOADER, "--input-type=module", "-e", script]);

  let sent = 0;
  function* chunks(): Generator<Buffer> {
    for (; sent < 1024; sent++) yield Buffer.alloc(65_536, "y");
  }
  const sending = pipeline(Readable.from(chunks()), child.stdin).catch(() => "closed");

  const [output] = await Promise.all([text(child.stdout), once(child, "exit"), sending]);
  expect([output.trim(), sent < 100]).toEqual(["too-large", true]);
});
