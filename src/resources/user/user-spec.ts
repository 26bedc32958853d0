export interface UserSpec {
  readonly type: "user";
  readonly id: string;
  readonly name: string;
  readonly system: boolean;
  readonly uid?: number | undefined;
  readonly create_home?: boolean | undefined;
  readonly group?: string | undefined;
  readonly comment?: string | undefined;
  readonly append?: boolean | undefined;
  /** The home directory. Like `shell`, `groups` and `authorized_keys`, it is not managed if omitted. */
  readonly home?: string | undefined;
  readonly shell?: string | undefined;
  readonly groups?: readonly string[] | undefined;
  readonly authorized_keys?: readonly string[] | undefined;
  readonly state: "present" | "absent";
}

/** Returns the declaration if it is of this type. */
export function asUser(spec: { readonly type: string }): UserSpec | undefined {
  return spec.type === "user" ? (spec as UserSpec) : undefined;
}
