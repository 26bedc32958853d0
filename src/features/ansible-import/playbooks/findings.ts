export interface SourcePlace {
  readonly file: string;
  readonly line: number;
}

export interface TranslationObstacle {
  readonly reason: string;
  /** Advice on what the user can write or do instead. */
  readonly instead: string;
}

export type ImportNote = SourcePlace & TranslationObstacle;

/** Thrown when a task cannot be translated. The task is then kept as a comment. */
export class Untranslatable extends Error implements TranslationObstacle {
  readonly reason: string;
  readonly instead: string;

  constructor(reason: string, instead: string) {
    super(reason);
    this.reason = reason;
    this.instead = instead;
  }
}

const USE_COMMAND = "Write a command with unless or creates.";

export function untranslatable(reason: string, instead = USE_COMMAND): never {
  throw new Untranslatable(reason, instead);
}

export function tryTranslate<Result>(translate: () => Result): Result | Untranslatable {
  try {
    return translate();
  } catch (error) {
    if (error instanceof Untranslatable) return error;
    throw error;
  }
}

/**
 * The outcomes of translating a task, from best to worst. A task that is used several times is reported with its worst
 * outcome.
 */
export const TASK_STATUSES = ["not-needed", "translated", "command", "partial", "untranslated"] as const;

export interface TaskReport extends ImportNote {
  readonly name: string;
  readonly module: string;
  readonly kind: "task" | "handler";
  readonly status: (typeof TASK_STATUSES)[number];
}

export interface TemplateReport {
  readonly file: string;
  readonly translated: boolean;
}

export interface SecretReport {
  /** The secret's name, as passed to `rollcall secret set`. */
  readonly name: string;
  readonly source: string;
  /** The arguments of `--not-secret` that keep the value as it is. A value that Ansible keeps secret has none. */
  readonly notSecret: readonly string[];
}
