import { sha256Hex } from "../../kit/digest.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { RoleFile } from "../roles/read-role.ts";

/** The last expansion of each manifest, with everything else that it was made from. */
export type ExpansionCache<Result> = WeakMap<
  object,
  { readonly roster: string; readonly files: readonly RoleFileEntry[]; readonly result: Result }
>;

type RoleFileEntry = readonly [path: string, content: FileContent | undefined];

/** Finds the roles that an earlier load of this process has expanded from the same inputs, as a plan does for its base. */
export class EarlierExpansions<Result> {
  readonly #draft: FleetDraft;
  readonly #cache: ExpansionCache<Result>;
  #roster: string | undefined;

  constructor(draft: FleetDraft, cache: ExpansionCache<Result>) {
    this.#draft = draft;
    this.#cache = cache;
  }

  find(role: DraftEntry<RoleFile>): Result | undefined {
    const known = this.#cache.get(manifestOf(role));
    if (known?.roster !== this.#rosterDigest()) return undefined;
    const files = this.#filesOf(role);
    const isSame = ([path, content]: RoleFileEntry, index: number): boolean =>
      known.files[index]?.[0] === path && known.files[index][1] === content;
    return files.length === known.files.length && files.every(isSame) ? known.result : undefined;
  }

  keep(role: DraftEntry<RoleFile>, result: Result): void {
    this.#cache.set(manifestOf(role), { roster: this.#rosterDigest(), files: this.#filesOf(role), result });
  }

  #filesOf({ value }: DraftEntry<RoleFile>): readonly RoleFileEntry[] {
    return Object.keys(value.unexpanded?.files ?? {}).map((path) => [path, this.#draft.files.read(path)]);
  }

  /** Covers all that a template or a selector can read. The texts count too, because quotes decide what is ambiguous. */
  #rosterDigest(): string {
    const { fleet, groups, nodes, names } = this.#draft;
    this.#roster ??= sha256Hex(
      JSON.stringify([
        fleet?.value.vars,
        fleet?.source.text.replace(/^generation: .*$/m, ""),
        [...groups, ...nodes].map(({ stem, value, source }) => [stem, value, source.text]),
        [names.roles, names.profiles].map((set) => [...set]),
      ]),
    );
    return this.#roster;
  }
}

/** Loads share the parsed resources of a manifest for as long as its file is unchanged. */
function manifestOf({ value }: DraftEntry<RoleFile>): object {
  return value.unexpanded?.resources ?? value;
}
