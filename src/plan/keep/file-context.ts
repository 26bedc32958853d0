import { isWithin } from "../../kit/paths.ts";
import { type ComposeSpec, modelOf } from "../../resources/compose/compose-spec.ts";
import { presentStack } from "../../resources/compose/find-stack.ts";
import type { DeclaredResource } from "../../resources/contract.ts";

/** What the fleet's files say about the writers of a file on a node. */
export interface FileContext {
  /** The account with which rollcall logs in. It can become root, and so is trusted like root. */
  readonly login: string;
  /** The group that only the login has, if any. */
  readonly privateGroup: string | null;
  /** Whether a stack ships or reads the file. */
  readonly isOfStack: boolean;
  /** The services that mount it for writing, as `STACK/SERVICE`. */
  readonly writingServices: readonly string[];
}

/** `resources` are all those of the node. */
export function findStackUse(
  path: string,
  resources: readonly DeclaredResource[],
): Pick<FileContext, "isOfStack" | "writingServices"> {
  const stacks = resources.map(presentStack).filter((stack) => stack !== undefined);
  const isOfStack = stacks
    .map(modelOf)
    .some(({ shipped, sources }) => shipped.includes(path) || sources.includes(path));

  const writersIn = (stack: ComposeSpec): readonly string[] =>
    modelOf(stack)
      .services.filter(({ mounts }) =>
        mounts.some(({ source, isWritable }) => isWritable && source.startsWith("/") && isWithin(path, source)),
      )
      .map(({ name }) => `${stack.name}/${name}`);
  return { isOfStack, writingServices: isOfStack ? stacks.flatMap(writersIn) : [] };
}
