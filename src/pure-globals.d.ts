// The few globals that the pure folders may use. They are compiled with `types: []` (tsconfig.pure.json), so that
// the compiler itself refuses `process`, `fetch`, `console`, timers and everything else there.
interface TextEncoder {
  encode(text: string): Uint8Array;
}
declare var TextEncoder: { new (): TextEncoder };
interface TextDecoder {
  decode(bytes: Uint8Array): string;
}
declare var TextDecoder: { new (label?: string, options?: { fatal?: boolean; ignoreBOM?: boolean }): TextDecoder };
declare function btoa(binary: string): string;
declare function atob(base64: string): string;

// For the template sandbox alone, which has to stop a runaway template. The architecture test limits who imports them.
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
