/** Escapes the character sequences that would start a Jinja tag. */
export function escapeJinjaTags(text: string): string {
  return text.replace(/\{[{%]|(?<!\$)\{#/g, "{{ '$&' }}");
}
