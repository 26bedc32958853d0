import { compileFunction } from "node:vm";
import type { Environment } from "minijinja-js";
import BINDINGS from "minijinja-js/dist/node/minijinja_js.js?text";
import WASM_BASE64 from "minijinja-js/dist/node/minijinja_js_bg.wasm?base64";
import { TemplateError } from "./template-error.ts";

/** The engine's memory limit, in WebAssembly pages of 64 KiB. */
const MEMORY_PAGES = 1536;

/** Node reserves 10 GiB of address space for each WebAssembly memory, which `ulimit -v` may forbid. */
const ADDRESS_SPACE_LIMITED = {
  code: "template-limit",
  message: "templates cannot run, because the address space of this process is limited",
  hint: "Set NODE_OPTIONS=--disable-wasm-trap-handler, or allow 16 GiB with ulimit -v.",
};

/**
 * Creates a new MiniJinja instance. The bindings are evaluated from source, because an instance is unusable after
 * running out of memory or time, and the package cannot create another.
 */
export function createJinjaEnvironment(): Environment {
  const modules: Readonly<Record<string, object>> = {
    util: { TextDecoder, TextEncoder },
    path: { join: () => "" },
    fs: { readFileSync: boundedModule },
  };

  const module = { exports: {} as { Environment: typeof Environment } };
  const load = compileFunction(BINDINGS, ["module", "require", "__dirname", "console"]);
  try {
    load(module, (name: string) => modules[name], "", { error: () => {} });
  } catch (error) {
    throw error instanceof RangeError ? new TemplateError(ADDRESS_SPACE_LIMITED) : error;
  }
  return new module.exports.Environment();
}

const MEMORY_SECTION = 5;

/** Returns MiniJinja's WebAssembly module, patched to declare a maximum memory size. */
function boundedModule(): Uint8Array {
  const binary = atob(WASM_BASE64);
  let offset = 8;
  const readSize = (): number => {
    const byte = binary.charCodeAt(offset++);
    return byte < 128 ? byte : byte - 128 + 128 * readSize();
  };
  while (binary.charCodeAt(offset++) !== MEMORY_SECTION) offset = readSize() + offset;

  const head = binary.slice(0, offset);
  const end = readSize() + offset;
  // The new section declares one memory, the flag for a maximum, the original minimum, and the maximum.
  const section = `\x01\x01${binary.slice(offset + 2, end)}${String.fromCharCode((MEMORY_PAGES % 128) + 128, MEMORY_PAGES >> 7)}`;
  const patched = `${head}${String.fromCharCode(section.length)}${section}${binary.slice(end)}`;
  const bytes = new Uint8Array(patched.length);
  for (let index = 0; index < bytes.length; index++) bytes[index] = patched.charCodeAt(index);
  return bytes;
}
