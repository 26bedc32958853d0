export interface CollectedReferences {
  readonly payload: Set<string>;
  readonly relative: Set<string>;
  readonly home: Set<string>;
  readonly programs: Set<string>;
}

export const noReferences = (): CollectedReferences => ({
  payload: new Set(),
  relative: new Set(),
  home: new Set(),
  programs: new Set(),
});

const HOME = /(?:\/(?:home|Users)\/[\w.-]+|\b[A-Za-z]:[\\/]Users[\\/][\w.-]+)[\\/][^\s"'`;:,|)]*/g;

/** Collects paths inside home directories from anywhere in a text, including options, assignments and quotes. */
export function collectHomePaths(text: string, found: CollectedReferences): void {
  for (const match of text.matchAll(HOME)) if (!/[\w.~]/.test(text.charAt(match.index - 1))) found.home.add(match[0]);
}
