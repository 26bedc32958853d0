// These are the only globals that pure code may use. It is compiled with `types: []` (tsconfig.pure.json), so the
// compiler rejects `process`, `fetch`, `console` and timers.
interface TextEncoder {
  encode(text: string): Uint8Array;
}
declare var TextEncoder: { new (): TextEncoder };
interface TextDecoder {
  decode(bytes: Uint8Array, options?: { stream?: boolean }): string;
}
declare var TextDecoder: { new (label?: string, options?: { fatal?: boolean; ignoreBOM?: boolean }): TextDecoder };
declare function btoa(binary: string): string;
declare function atob(base64: string): string;

// Only the template sandbox may import these modules, to stop runaway templates. The architecture test enforces that.
declare module "node:vm" {
  export function compileFunction(code: string, parameters: readonly string[]): (...args: unknown[]) => unknown;
  export function createContext<Context extends object>(context: Context): Context;
  export class Script {
    constructor(code: string);
    runInContext(context: object, options: { timeout: number }): unknown;
  }
}
declare module "node:process" {
  export function cpuUsage(before?: { user: number; system: number }): { user: number; system: number };
}
