import { cached } from "../../../kit/cached.ts";
import { Template } from "../../../templates/jinja/template.ts";
import { TemplateError } from "../../../templates/jinja/template-error.ts";
import type { TemplateValueMap } from "../../../templates/jinja/value.ts";

const DEBIAN = { os_family: "Debian", pkg_mgr: "apt" };
const RED_HAT = { os_family: "RedHat" };

/** Ansible's facts for each distribution, by the name that rollcall's facts use. */
const DISTRIBUTIONS: ReadonlyMap<string, TemplateValueMap> = new Map(
  Object.entries({
    debian: { ...DEBIAN, distribution: "Debian" },
    ubuntu: { ...DEBIAN, distribution: "Ubuntu" },
    rhel: { ...RED_HAT, distribution: "RedHat" },
    centos: { ...RED_HAT, distribution: "CentOS" },
    rocky: { ...RED_HAT, distribution: "Rocky" },
    almalinux: { ...RED_HAT, distribution: "AlmaLinux" },
    fedora: { ...RED_HAT, distribution: "Fedora" },
  }),
);

export const DISTRIBUTION_NAMES: readonly string[] = [...DISTRIBUTIONS.keys()];

const CODENAMES: Readonly<Record<string, string>> = {
  "debian-11": "bullseye",
  "debian-12": "bookworm",
  "debian-13": "trixie",
  "ubuntu-20.04": "focal",
  "ubuntu-22.04": "jammy",
  "ubuntu-24.04": "noble",
};

/** Returns the facts that a name such as `debian` or `ubuntu-24.04` determines, or undefined for an unknown name. */
export function factsOfSystem(system: string): TemplateValueMap | undefined {
  const [, name = "", release] = /^([a-z]+)(?:-(\d[\d.]*))?$/.exec(system) ?? [];
  const facts = DISTRIBUTIONS.get(name);
  const codename = CODENAMES[system];
  if (facts === undefined) return undefined;

  return {
    ...facts,
    system: "Linux",
    service_mgr: "systemd",
    ...(release !== undefined && { distribution_major_version: release.replace(/\..*/, "") }),
    ...(release !== undefined && (name === "debian" || release.includes(".")) && { distribution_version: release }),
    ...(codename !== undefined && { distribution_release: codename }),
  };
}

/** The operating systems of a fleet's nodes, which decide the conditions that read nothing else. */
export class FleetSystems {
  /** False if nothing names the systems. They are then assumed to be Debian and Ubuntu. */
  readonly areKnown: boolean;
  readonly #variables: readonly TemplateValueMap[];
  readonly #results = new Map<string, boolean | undefined>();

  constructor(names: readonly string[]) {
    this.areKnown = names.length > 0;
    this.#variables = (this.areKnown ? names : ["debian", "ubuntu"]).map((name) => {
      const facts = factsOfSystem(name) ?? {};
      const prefixed = Object.entries(facts).map(([key, value]) => [`ansible_${key}`, value]);
      return { ...Object.fromEntries(prefixed), ansible_facts: facts };
    });
  }

  /** Returns the value of an untranslated condition if it is the same on all systems, and otherwise undefined. */
  decide(condition: string): boolean | undefined {
    if (!condition.includes("ansible_")) return undefined;
    return cached(this.#results, condition, () => {
      const [first, ...others] = this.#variables.map((variables) => evaluate(condition, variables));
      if (first !== undefined && others.every((other) => other === first)) return first;
      // Without brackets, strings with spaces or operators of lower precedence, each `and` joins whole conditions.
      const terms = /[([]\S*\s|\b(or|if)\b/.test(condition) ? [] : condition.split(/\s+and\s+/);
      return terms.length > 1 && terms.some((term) => this.decide(term) === false) ? false : undefined;
    });
  }
}

function evaluate(condition: string, variables: TemplateValueMap): boolean | undefined {
  const isKnown = ([name = "", key]: readonly string[]): boolean =>
    Object.hasOwn(variables, name === "ansible_facts" ? `ansible_${key}` : name);
  try {
    const template = new Template({ text: `{{ true if (${condition}) else false }}`, file: "" }, { keepsType: true });
    const result = template.reads.every(isKnown) ? template.render(variables) : undefined;
    return result !== undefined && "value" in result ? result.value === true : undefined;
  } catch (error) {
    if (error instanceof TemplateError) return undefined;
    throw error;
  }
}
