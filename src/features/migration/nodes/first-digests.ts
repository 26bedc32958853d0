import { cached } from "../../../kit/cached.ts";
import { type ComposeSpec, modelOf } from "../../../resources/compose/compose-spec.ts";
import { type ComposeMap, composeMap } from "../../../resources/compose/project/compose-value.ts";
import { digestOfObject, lookUpIn } from "../../../resources/compose/project/read-stack.ts";
import { engineName, inputsOf, type Project } from "../../../resources/compose/project/service-inputs.ts";
import { digestOf, withoutScale } from "../../../resources/compose/project/service-model.ts";
import type { ServiceDigest, ServiceModel, StackOrigin } from "../../../resources/compose/project/stack-model.ts";
import { firstReading } from "./first-reading.ts";

/** The digests that version 0.4.0 computed for a stack. All releases up to 0.10.0 have recorded them on nodes. */
export interface FirstDigests {
  /** Returns the digest of a service, which covers its scale. */
  ofService(service: ServiceModel): ServiceDigest;
  /** Returns its digests if it had this scale, in each way of writing that. */
  atScale(service: ServiceModel, replicas: number): readonly string[];
  /** The digests of the volumes and networks, under `KIND NAME`. */
  readonly objects: ReadonlyMap<string, string>;
}

const known = new WeakMap<() => StackOrigin, FirstDigests>();

/** Returns null for a stack whose files could not be read. */
export function firstDigestsOf(spec: ComposeSpec): FirstDigests | null {
  const { origin } = modelOf(spec);
  return origin === undefined ? null : cached(known, origin, () => computeDigests(spec, origin()));
}

function computeDigests(spec: ComposeSpec, { includesVariables, ...read }: StackOrigin): FirstDigests {
  const project: Project = { ...read, name: spec.name, directory: spec.directory };
  const roots = modelOf(spec).files.map((file) => `${spec.directory}/${file}`);
  // Version 0.4.0 refused an included project's own variables, so no node has its reading of those.
  const first = includesVariables
    ? project
    : { ...project, value: firstReading(roots, project.files, lookUpIn(project, project.variables)) };

  const definitionOf = ({ name }: ServiceModel): ComposeMap => composeMap(composeMap(first.value.services)[name]);
  const digestFor = ({ build }: ServiceModel, definition: ComposeMap): ServiceDigest => {
    const { settings, paths } = inputsOf({ ...definition, ...(build && { image: build.image }) }, first);
    // That version missed the order of mounts, and `export NAME` in an `env_file`.
    const { targets: _targets, exported: _exported, ...covered } = settings;
    return digestOf({ settings: covered, paths }, first, spec);
  };

  const ofServices = new Map<string, ServiceDigest>();
  return {
    ofService: (service) => cached(ofServices, service.name, () => digestFor(service, definitionOf(service))),
    atScale: (service, replicas) =>
      withScale(definitionOf(service), replicas).map((definition) => digestFor(service, definition).digest),
    objects: digestObjects(project, first),
  };
}

function withScale(service: ComposeMap, count: number): readonly ComposeMap[] {
  const bare = withoutScale(service);
  const deploy = { ...composeMap(bare.deploy), replicas: String(count) };
  const replicated = service.deploy === undefined ? [] : [{ ...bare, deploy }];
  return [...(count === 1 ? [bare] : []), { ...bare, scale: String(count) }, ...replicated];
}

function digestObjects(project: Project, first: Project): ReadonlyMap<string, string> {
  const digests = new Map<string, string>();
  for (const kind of ["volume", "network"] as const) {
    for (const [key, definition] of Object.entries(composeMap(first.value[`${kind}s`])))
      digests.set(`${kind} ${engineName(project, `${kind}s`, key)}`, digestOfObject(composeMap(definition)));
  }
  return digests;
}
