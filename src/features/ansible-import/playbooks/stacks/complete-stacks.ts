import { isTemplateName } from "../../../../desired/roles/written-keys.ts";
import { baseName } from "../../../../kit/paths.ts";
import { normalizeProjectName } from "../../../../resources/compose/project/project-name.ts";
import type { TemplateValue } from "../../../../templates/jinja/value.ts";
import { tryTranslate, Untranslatable, untranslatable } from "../findings.ts";
import type { ImportedResourceFields } from "../modules/module.ts";
import type { ShippedSource } from "../shipped-files.ts";
import { addCaveat, type RoleContext, type TaskTranslation } from "../translate-step.ts";
import { ansibleList, availableName, containsJinja, slugify, withJinjaFilters } from "../values.ts";
import { definitionFile } from "./definition-file.ts";
import { envVariables } from "./env-variables.ts";
import { comparablePath, findProjectFiles, type ProjectFile } from "./project-files.ts";

type StackContext = Pick<RoleContext, "project" | "shipped">;

const MAIN_FILES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

/**
 * Turns the drafts of a role's stacks into `compose` resources. The first task for a project declares it, with the
 * files that earlier tasks write. A later handler for it becomes a restart.
 */
export function completeStacks(translations: readonly TaskTranslation[], context: StackContext): void {
  const declared = new Map<string, ImportedResourceFields>();
  for (const [index, translation] of translations.entries()) {
    if (translation.obstacle !== null || translation.resources[0]?.type !== "compose") continue;

    const earlier = translations.slice(0, index).filter(({ obstacle, triggers }) => obstacle === null && !triggers);
    const known = new Map(declared);
    const result = tryTranslate(() =>
      translation.resources.flatMap((draft) => {
        if (draft.for_each !== undefined)
          untranslatable("its loop is not a fixed list", "Write one compose resource for each project.");
        const key = comparablePath(draft.path ?? draft.name, translation);
        const stack = known.get(key);
        if (stack !== undefined) return repeatStack(draft, stack, translation);
        const declaration = declareStack(draft, translation, earlier, context);
        known.set(key, declaration);
        return [declaration];
      }),
    );
    if (result instanceof Untranslatable) Object.assign(translation, { resources: [], caveats: [], obstacle: result });
    else translation.resources = result;
    if (translation.obstacle === null) for (const [key, stack] of known) declared.set(key, stack);
  }
}

/** Returns the restart that a further task for a declared stack asks for. The stack already follows its files. */
function repeatStack(
  draft: ImportedResourceFields,
  stack: ImportedResourceFields,
  { triggers }: TaskTranslation,
): ImportedResourceFields[] {
  if (triggers === undefined)
    untranslatable(
      "an earlier task already runs this project",
      "Check that its compose resource has these settings too.",
    );
  return draft.state === "restarted"
    ? [{ type: "compose", name: stack.name, when: draft.when, state: "restarted" }]
    : [];
}

function declareStack(
  draft: ImportedResourceFields,
  translation: TaskTranslation,
  earlier: readonly TaskTranslation[],
  context: StackContext,
): ImportedResourceFields {
  const { definition, state, ...fields } = draft;
  const { files, env } =
    definition === undefined ? absorbFiles(draft, translation, earlier, context) : inlineFiles(definition);
  const { COMPOSE_PROJECT_NAME: nameInEnv, ...variables } = env;

  const mainName = ansibleList(draft.files)[0] ?? MAIN_FILES.find((file) => files.has(file));
  const main =
    files.get(String(mainName)) ??
    untranslatable(
      "no earlier task of its role writes the Compose file with copy or template",
      "Put the project below the role's files/, and write a compose resource with source.",
    );
  const name = draft.name ?? nameInEnv ?? projectNameIn(textOf(main, context)) ?? nameOfDirectory(draft, translation);
  const source = ship(`stack-${slugify(translation.settle(String(name)))}`, files, translation, context);

  if (translation.triggers !== undefined) {
    delete translation.triggers;
    context.project.note(translation.task, {
      reason: "the stack is declared as running, so it is also started where nothing has changed",
      instead: "If it must stay stopped on some nodes, give it a condition.",
    });
  } else if (state === "restarted")
    addCaveat(translation, {
      reason: "the stack is kept running, and no longer restarted by every run",
      instead: "Add restarts to what it reads without mounting it.",
    });

  const templates = [...files].flatMap(([file, { isTemplate }]) => (isTemplate ? file : []));
  const modes = [...files].flatMap(([file, { mode, isTemplate }]) =>
    mode === undefined || (!isTemplate && /^0?644$/.test(String(mode))) ? [] : [[file, mode] as const],
  );

  return {
    ...fields,
    name,
    source,
    ...([...files].some(([file, { isTemplate }]) => !isTemplate && isTemplateName(file)) && { template: false }),
    templates: templates.length === 0 ? undefined : templates,
    modes: modes.length === 0 ? undefined : Object.fromEntries(modes),
    env: Object.keys(variables).length === 0 ? undefined : variables,
  };
}

interface StackSource {
  readonly files: ReadonlyMap<string, ProjectFile>;
  readonly env: Readonly<Record<string, TemplateValue>>;
}

function inlineFiles(definition: TemplateValue): StackSource {
  const { text, isTemplate, env } = definitionFile(definition);
  return { files: new Map([["compose.yaml", { content: { text }, isTemplate, mode: undefined }]]), env };
}

/** Takes over the files of earlier tasks. Those tasks keep their resources, which return if the stack proves invalid. */
function absorbFiles(
  draft: ImportedResourceFields,
  translation: TaskTranslation,
  earlier: readonly TaskTranslation[],
  context: StackContext,
): StackSource {
  const { files, absorbed, altered } = findProjectFiles(draft, comparablePath(draft.path, translation), earlier);
  for (const { fields, from } of absorbed) {
    translation.absorbed.add(fields);
    for (const name of from.reads) translation.reads.add(name);
    for (const [name, obstacle] of from.awaited) translation.awaited.set(name, obstacle);
  }

  if (altered.length > 0)
    addCaveat(translation, {
      reason: `the stack does not keep the owner, directory mode or validate of ${[...new Set(altered)].join(", ")}`,
      instead: "Its files belong to root, in directories of mode 0755. Check that the containers can use them.",
    });

  const envFile = files.get(".env");
  const env = envFile === undefined ? {} : envVariables(textOf(envFile, context), envFile.isTemplate);
  if (containsJinja(env))
    context.project.note(translation.task, {
      reason: "the values of .env now reach Compose unchanged, even if a variable brings in $, # or a quote",
      instead: "Remove any escaping, such as $$, from those variables.",
    });
  return { files: new Map([...files].filter(([name]) => name !== ".env")), env };
}

function textOf({ content }: ProjectFile, { project }: StackContext): string {
  return "text" in content ? content.text : project.text(content.path);
}

function projectNameIn(composeFile: string): string | undefined {
  const name = /^name:[ \t]*(["']?)(.+?)\1[ \t]*(?: #.*)?$/m.exec(composeFile)?.[2];
  return name === undefined || /[{$]/.test(name) ? name : normalizeProjectName(name);
}

/** Derives the name as Compose does, because the project's volumes are named after it. */
function nameOfDirectory({ path }: ImportedResourceFields, translation: TaskTranslation): string {
  const name = baseName(comparablePath(path, translation));
  if (!/[{}]/.test(name)) return normalizeProjectName(name);
  return withJinjaFilters(path ?? "", "basename | lower | regex_replace('^[^a-z0-9]+|[^a-z0-9_-]', '')");
}

/** Adds the files to the role in a directory of their own, and returns its name. */
function ship(
  wanted: string,
  files: ReadonlyMap<string, ProjectFile>,
  translation: TaskTranslation,
  { shipped }: StackContext,
): string {
  const source = availableName(
    wanted,
    (candidate) => ![...shipped.keys()].some((name) => `${name}/`.startsWith(`${candidate}/`)),
  );
  const added = [...files].map(([name, { content }]): [string, ShippedSource] => [`${source}/${name}`, content]);
  for (const [name, content] of added) shipped.set(name, content);
  translation.files = new Map([...translation.files, ...added]);
  return source;
}
