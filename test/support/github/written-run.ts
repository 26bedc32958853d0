import type { Annotation, WorkflowRun } from "../../../src/ports/workflow-run.ts";

/** Collects everything that a workflow step writes. */
export class WrittenRun implements WorkflowRun {
  readonly pages = "https://github.com/acme/fleet";
  readonly url = `${this.pages}/actions/runs/17`;
  readonly actor: string;
  commit: string | null = null;
  readonly summaries: string[] = [];
  readonly outputs = new Map<string, string>();
  readonly documents = new Map<string, unknown>();
  readonly annotations: Annotation[] = [];
  readonly groups = new Map<string, string>();

  constructor(actor = "octocat") {
    this.actor = actor;
  }

  async summary(markdown: string): Promise<void> {
    this.summaries.push(markdown);
  }
  async output(name: string, value: string): Promise<void> {
    this.outputs.set(name, value);
  }
  async document(file: string, content: unknown): Promise<void> {
    this.documents.set(file, content);
  }
  annotate(annotation: Annotation): void {
    this.annotations.push(annotation);
  }
  group(title: string, text: string): void {
    this.groups.set(title, text);
  }
  mask(): void {}
}
