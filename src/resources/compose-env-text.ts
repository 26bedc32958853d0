/**
 * Renders variables as a `.env` file from which Compose reads each value exactly, for interpolation and as `env_file`.
 * The caller validates them with `findEnvironmentProblems`.
 */
export function composeEnvText(vars: ReadonlyMap<string, string>): string {
  return [...vars].map(([name, value]) => `${name}=${quoteValue(value)}\n`).join("");
}

/** Single quotes are preferred, because readers of `.env` files disagree about the escapes in double quotes. */
function quoteValue(value: string): string {
  if (/^[A-Za-z0-9_./:@%+,=-]+$/.test(value)) return value;
  if (!/['\\\r\n]/.test(value)) return `'${value}'`;
  return `"${value
    .replace(/["\\$]/g, "\\$&")
    .replaceAll("\n", "\\n")
    .replaceAll("\r", "\\r")}"`;
}
