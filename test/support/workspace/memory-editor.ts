import { overlayWrites } from "../../../src/desired/edit/overlay.ts";
import { contentText } from "../../../src/model/text-content.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import { textFiles } from "../desired/text-files.ts";

/** A working tree in memory, with the ports of the commands that edit it. */
export class MemoryTree {
  files;
  readonly repository = { workingTree: async () => this.files };
  readonly editor = {
    exclusively: async (edit) => {
      const { writes, result } = edit(this.#view(this.files), "0".repeat(32));
      this.files = overlayWrites(this.files, writes);
      return { kind: "done", result };
    },
  };

  readonly #view;

  /** `view` selects the desired state, if the tree has other files too. */
  constructor(files: Readonly<Record<string, string>>, view = (all) => all) {
    this.#view = view;
    this.files = textFiles(files);
  }

  write(files: Readonly<Record<string, string | null>>): void {
    this.files = overlayWrites(
      this.files,
      Object.entries(files).map(([path, text]) => ({ path, text })),
    );
  }

  read(path: string): string | undefined {
    const content = this.files.read(path);
    return content && contentText(content);
  }

  get all(): Record<string, string> {
    return Object.fromEntries(this.files.paths.map((path) => [path, this.read(path)]));
  }
}

/** Returns a command's result with its text as a terminal without colors shows it. */
export function shown({ exitCode, document, text }) {
  return { exitCode, document, text: text(PLAIN) };
}
