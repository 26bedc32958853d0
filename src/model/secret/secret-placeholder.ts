/** Returns the text that is displayed in place of a secret. The same reference always gives the same text. */
export function secretPlaceholder(reference: string): string {
  return `value of ${reference}`;
}
