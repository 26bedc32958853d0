import { sha256Hex } from "../../kit/digest.ts";
import type { FileContent } from "../../model/file-content.ts";
import { LazyYamlSource } from "../../model/yaml/read-yaml.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import type { RoleFile } from "../roles/read-role.ts";
import { nodesByRole } from "../rules/rule.ts";
import type { RenderedRoleFile } from "./expanded-role.ts";

type RoleContents = readonly (FileContent | undefined)[];

/** The last expansion of each role, with everything else that it was made from. */
const expansions = new WeakMap<
  RoleFile,
  { readonly roster: string; readonly contents: RoleContents; readonly result: RenderedRoleFile }
>();

/** Finds the roles that an earlier load of this process has expanded from the same inputs, as a plan does for its base. */
export class EarlierExpansions {
  readonly #draft: FleetDraft;
  #roster: string | undefined;

  constructor(draft: FleetDraft) {
    this.#draft = draft;
  }

  find(role: DraftEntry<RoleFile>): RenderedRoleFile | undefined {
    const known = expansions.get(role.value);
    if (known === undefined || known.roster !== this.#rosterFor(role, known.result)) return undefined;

    const isSame = this.#contentsOf(role).every((content, index) => content === known.contents[index]);
    return isSame ? known.result : undefined;
  }

  keep(role: DraftEntry<RoleFile>, result: RenderedRoleFile): void {
    expansions.set(role.value, { roster: this.#rosterFor(role, result), contents: this.#contentsOf(role), result });
  }

  #contentsOf({ value }: DraftEntry<RoleFile>): RoleContents {
    return Object.keys(value.files).map((path) => this.#draft.files.read(path));
  }

  /** Without `byNode`, the roster decides only whether the findings of a role count, and one with findings is not kept. */
  #rosterFor(role: DraftEntry<RoleFile>, { byNode }: RenderedRoleFile): string {
    return byNode === undefined ? String(nodesByRole(this.#draft).has(role.stem)) : this.#rosterDigest();
  }

  /** Covers all that a template or a selector can read. The texts count too, because quotes decide what is ambiguous. */
  #rosterDigest(): string {
    const { fleet, groups, nodes, names } = this.#draft;
    this.#roster ??= sha256Hex(
      JSON.stringify([
        fleet?.value.vars,
        fleet?.source.text.replace(/^generation: .*$/m, ""),
        [...groups, ...nodes].map(({ stem, value, source }) => [
          stem,
          value,
          source instanceof LazyYamlSource ? source.content.sha256 : source.text,
        ]),
        [names.roles, names.profiles].map((set) => [...set]),
      ]),
    );
    return this.#roster;
  }
}
