/**
 * Quotes any text as one POSIX shell word. A leading dash still needs a preceding `--`. Throws for NUL, which no
 * argument can contain.
 */
export function quote(text: string): string {
  if (text.includes("\0")) throw new Error("a shell word cannot hold a NUL character");
  if (/^[A-Za-z0-9_./:@%+,-]+$/.test(text)) return text;
  return `'${text.replaceAll("'", "'\\''")}'`;
}
