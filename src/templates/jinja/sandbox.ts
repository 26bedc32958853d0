import { compileFunction } from "node:vm";
import type { Environment } from "minijinja-js";
import BINDINGS from "minijinja-js/dist/wasm/minijinja_js.js?text";
import WASM_BASE64 from "minijinja-js/dist/wasm/minijinja_js_bg.wasm?base64";
import { TemplateError } from "./template-error.ts";

/** The engine's memory limit, in WebAssembly pages of 64 KiB. */
const MEMORY_PAGES = 1536;

/** Node reserves 10 GiB of address space for each WebAssembly memory, which `ulimit -v` may forbid. */
const ADDRESS_SPACE_LIMITED = {
  code: "template-limit",
  message: "templates cannot run, because the address space of this process is limited",
  hint: "Set NODE_OPTIONS=--disable-wasm-trap-handler, or allow 16 GiB with ulimit -v.",
};

/** The classes that the bindings import. */
const SUPPORT = { SafeString: class extends String {}, TemplateError: class extends Error {} };

/** A plan depends on the repository alone, so nothing may be random. `debug` would pass for a variable that is set. */
const REMOVED_FUNCTIONS = ["lipsum", "randrange", "debug"];

interface Bindings {
  readonly Environment: typeof Environment;
  initSync(options: { readonly module: Uint8Array }): void;
}

/**
 * Creates a new MiniJinja instance. The bindings are evaluated from source, because an instance is unusable after
 * running out of memory or time, and the package cannot create another.
 */
export function createJinjaEnvironment(): Environment {
  const script = BINDINGS.replace(/^import .*|^export \{.*|^export |import\.meta\./gm, "");
  const load = compileFunction(`"use strict"; ${script}; return { Environment, initSync };`, [
    "SafeString",
    "TemplateError",
    "console",
  ]);
  const bindings = load(SUPPORT.SafeString, SUPPORT.TemplateError, { error: () => {} }) as Bindings;
  try {
    bindings.initSync({ module: boundedModule() });
  } catch (error) {
    throw error instanceof RangeError ? new TemplateError(ADDRESS_SPACE_LIMITED) : error;
  }

  const environment = new bindings.Environment();
  environment.removeFilter("random");
  for (const name of REMOVED_FUNCTIONS) environment.removeGlobal(name);
  return environment;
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
