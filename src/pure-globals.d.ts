// These are the only globals outside cli/ and the adapters. That code is compiled with `types: []` (tsconfig.pure.json),
// so the compiler rejects `process`, `fetch`, `console` and timers.
interface TextEncoder {
  encode(text: string): Uint8Array;
}
declare var TextEncoder: { new (): TextEncoder };
interface TextDecoder {
  decode(bytes?: Uint8Array, options?: { stream?: boolean }): string;
}
declare var TextDecoder: { new (label?: string, options?: { fatal?: boolean; ignoreBOM?: boolean }): TextDecoder };
declare function btoa(binary: string): string;
declare function atob(base64: string): string;
declare var URLSearchParams: { new (values: Record<string, string>): { toString(): string } };
interface AbortSignal {
  readonly aborted: boolean;
}
declare var AbortSignal: { any(signals: readonly AbortSignal[]): AbortSignal };
declare var AbortController: { new (): { readonly signal: AbortSignal; abort(): void } };

// Only sessions and the progress of a restore may import timers. The architecture test enforces that.
declare module "node:timers" {
  interface Timeout {
    unref(): this;
  }
  export function setTimeout(run: (value?: never) => void, ms: number): Timeout;
  export function clearTimeout(timer: Timeout | undefined): void;
  export function setInterval(run: () => void, ms: number): Timeout;
  export function clearInterval(timer: Timeout): void;
}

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

// Plans only parse certificates with it.
declare module "node:crypto" {
  export class X509Certificate {
    constructor(pem: string);
    readonly subject: string | undefined;
    readonly subjectAltName: string | undefined;
    readonly validToDate: Date;
    readonly fingerprint256: string;
  }
}
