/** Package versions that an operator should know about, such as those that a stage skipped. */
export interface PackageList {
  readonly title: string;
  readonly entries: readonly string[];
}

export function describePackageList({ title, entries }: PackageList): string {
  return entries.length === 0 ? title : `${title}: ${entries.join(", ")}`;
}
