import { addToGroup } from "../../kit/add-to-group.ts";
import type { ForgeIssue, NewLabel } from "../../model/github/forge.ts";
import type { Clock } from "../../ports/clock.ts";
import type { GitHubReporter } from "./github-reporter.ts";

/** The desired content of a GitHub issue that rollcall maintains. At most one issue per marker is open. */
export interface ManagedIssue {
  /** The hidden marker that identifies the issue, on the first line of its body. */
  readonly mark: string;
  /** The title, or null to keep the existing one. An issue without a title is updated but never created. */
  readonly title: string | null;
  /** The body of the issue, which must start with the marker. */
  readonly body: string;
  readonly state: "open" | "closed";
  /** A description of the issue for error messages. */
  readonly what: string;
}

export interface IssueKind {
  /** The label by which these issues are found, which keeps the search small. */
  readonly label: NewLabel;
  /** True to reopen a closed issue instead of creating a new one. */
  readonly reopens: boolean;
}

const ROLLCALL_LABEL = { name: "rollcall", color: "0e8a16", description: "Written by rollcall" } as const;
const AUDIT_LABEL = { name: "rollcall-audit", color: "d93f0b", description: "What rollcall's audit found" } as const;

/** All issues that rollcall maintains: those for rollouts, incidents and the audit. */
export const ALL_ISSUES: IssueKind = { label: ROLLCALL_LABEL, reopens: false };
export const AUDIT_ISSUE: IssueKind = { label: AUDIT_LABEL, reopens: true };

/** The minimum time between two edits of an issue in milliseconds, because GitHub rate-limits writes. */
const EDIT_EVERY = 30_000;

/** The error codes for a deleted or locked issue, which is then replaced with a new one. */
const ENDED: ReadonlySet<string> = new Set(["gone", "not-found", "forbidden"]);

/** Creates and updates rollcall's GitHub issues, each identified by a hidden marker. */
export class IssueSync {
  readonly #reporter: GitHubReporter;
  readonly #clock: Clock;
  readonly #kind: IssueKind;
  /** The known issues by marker, oldest first, or null until they are loaded. */
  #known: Map<string, ForgeIssue[]> | null = null;
  readonly #edited = new Map<string, number>();
  #labelled = false;

  constructor(reporter: GitHubReporter, clock: Clock, kind: IssueKind) {
    this.#reporter = reporter;
    this.#clock = clock;
    this.#kind = kind;
  }

  /** Returns the markers of all open issues, or null if they could not be listed. */
  async open(): Promise<readonly string[] | null> {
    const known = await this.#load();
    return known && [...known].flatMap(([mark, issues]) => (issues.some(isOpen) ? mark : []));
  }

  /** Returns the open issue with this marker, if there is one. */
  async find(mark: string): Promise<ForgeIssue | undefined> {
    return (await this.#load())?.get(mark)?.find(isOpen);
  }

  /** Creates or updates the issue. `last` marks a final update, which ignores the edit rate limit. */
  async keep(issue: ManagedIssue, last: boolean): Promise<void> {
    const known = await this.#load();
    // Without the list of existing issues, creating one could produce a duplicate.
    if (known === null) return;
    const own = known.get(issue.mark) ?? [];
    const open = own.filter(isOpen);
    const closed = this.#kind.reopens && issue.state === "open" ? own.slice(-1) : [];
    for (const there of open.length > 0 ? open : closed) if (await this.#edit(there, issue, last)) return;
    if (issue.state === "open") await this.#create(issue);
  }

  /** Updates an issue if needed. Returns false if it has been deleted or locked. */
  async #edit(there: ForgeIssue, { mark, body, state, what, ...issue }: ManagedIssue, last: boolean): Promise<boolean> {
    const title = issue.title ?? there.title;
    if (there.body === body && there.title === title && there.state === state) return true;

    const now = this.#clock.now().getTime();
    if (!last && now - (this.#edited.get(mark) ?? Number.NEGATIVE_INFINITY) < EDIT_EVERY) return true;

    this.#edited.set(mark, now);
    const changed = await this.#reporter.report<ForgeIssue | "ended">(what, async (forge) => {
      const answer = await forge.updateIssue(there.number, { title, body, state });
      return answer.kind === "failed" && ENDED.has(answer.code) ? { kind: "ok", value: "ended" } : answer;
    });
    if (changed === null) return true;

    const own = this.#known?.get(mark) ?? [];
    own.splice(own.indexOf(there), 1, ...(changed === "ended" ? [] : [changed]));
    return changed !== "ended";
  }

  async #create(issue: ManagedIssue): Promise<void> {
    const { mark, title, body, what } = issue;
    if (title === null) return;

    const labels = [...new Set([ROLLCALL_LABEL, this.#kind.label])];
    for (const label of this.#labelled ? [] : labels)
      await this.#reporter.report(`the label ${label.name}`, (forge) => forge.ensureLabel(label));
    this.#labelled = true;

    const names = labels.map(({ name }) => name);
    const made = await this.#reporter.report(what, (forge) => forge.createIssue({ title, body, labels: names }));
    if (made === null) return;

    this.#edited.set(mark, this.#clock.now().getTime());
    this.#known = null;
    const known = await this.#load();
    if (known === null) return;

    const others = (known.get(mark) ?? []).filter(({ number }) => number !== made.number);
    known.set(mark, [...others, made]);

    // Two concurrent runs may both have created the issue. The older one is kept, and the newer is closed as a
    // duplicate.
    for (const older of others.filter((issue) => isOpen(issue) && issue.number < made.number)) {
      if (!(await this.#edit(older, issue, true))) continue;
      await this.#edit(made, { ...issue, body: `${mark}\nThe same as #${older.number}.\n`, state: "closed" }, true);
      return;
    }
  }

  async #load(): Promise<Map<string, ForgeIssue[]> | null> {
    if (this.#known !== null) return this.#known;

    const { label, reopens } = this.#kind;
    const search = { label: label.name, mark: null, state: reopens ? "all" : "open" } as const;
    const found = await this.#reporter.report("reading the issues", (forge) => forge.findIssues(search));
    if (found === null) return null;

    this.#known = new Map();
    for (const issue of found) {
      const [mark = ""] = issue.body.split(/\r?\n/, 1);
      if (/^<!-- rollcall:.* -->$/.test(mark)) addToGroup(this.#known, mark, issue);
    }
    return this.#known;
  }
}

function isOpen({ state }: ForgeIssue): boolean {
  return state === "open";
}
