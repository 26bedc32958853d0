export interface PackageSpec {
  readonly type: "package";
  readonly id: string;
  /** Package name: `curl`, or `libc6:i386` for one architecture. */
  readonly name: string;
  /** An exact package version, or `present` for any version. */
  readonly version: string;
  readonly names?: readonly string[] | undefined;
  readonly hold?: boolean | undefined;
  readonly purge?: boolean | undefined;
  readonly recommends?: boolean | undefined;
  readonly state: "present" | "absent";
}

/** Returns the declaration if it is of this type. */
export function asPackage(spec: { readonly type: string }): PackageSpec | undefined {
  return spec.type === "package" ? (spec as PackageSpec) : undefined;
}
