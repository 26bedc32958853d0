/** Nobody reads these pages here, and each push would make them anew: search.ts has them made once of each world. */
export function observedPages(): ReadonlyMap<string, string> {
  return new Map();
}
