/**
 * Writes text that may come from nodes or the repository. It disables GitHub workflow commands and all terminal escapes
 * except colours.
 */
export function writeText(stream: NodeJS.WritableStream, text: string): void {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the character that begins a sequence is what is looked for
  const plain = text.replace(/\u001b(?!\[[\d;]*m)/g, "");
  stream.write(process.env.GITHUB_ACTIONS === "true" ? withoutCommands(plain) : plain);
}

function withoutCommands(text: string): string {
  return text.replace(/^(\s*:)(?=:)/gm, "$1 ").replaceAll("##[", "## [");
}
