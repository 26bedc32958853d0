/** Truncates text with an ellipsis, without splitting a surrogate pair. */
export function truncateText(text: string, characters: number): string {
  if (text.length <= characters) return text;
  const kept = text.slice(0, characters - 1).replace(/[\ud800-\udbff]$/, "");
  return `${kept}…`;
}
