export interface Turns {
  /** Lets other tasks run. */
  pause(): Promise<void>;
  /** Also waits until something has happened, or until all other tasks wait too. */
  sleep(): Promise<void>;
}

interface Task {
  readonly group: string | undefined;
  resume: () => void;
  isAsleep: boolean;
}

/** Runs one task at a time, up to its next pause. The seed alone decides the order. */
export class Interleaving {
  readonly #random: () => number;
  #tasks: Task[] = [];
  #turn: { resolve: () => void; reject: (error: unknown) => void };

  constructor(random: () => number) {
    this.#random = random;
  }

  get isIdle(): boolean {
    return this.#tasks.length === 0;
  }

  /** The tasks of one group run one after another. */
  start(work: (turns: Turns) => Promise<void>, group?: string): void {
    const suspend = (isAsleep: boolean) =>
      new Promise<void>((resume) => {
        Object.assign(task, { resume, isAsleep });
        this.#turn.resolve();
      });
    const end = () => {
      this.#tasks = this.#tasks.filter((other) => other !== task);
      for (const other of this.#tasks) other.isAsleep = false;
      this.#turn.resolve();
    };

    const turns = { pause: () => suspend(false), sleep: () => suspend(true) };
    const task = { group, isAsleep: false, resume: () => work(turns).then(end, (error) => this.#turn.reject(error)) };
    this.#tasks.push(task);
  }

  step(): Promise<void> {
    const isFirst = (task: Task) => !task.group || this.#tasks.find(({ group }) => group === task.group) === task;
    const ready = this.#tasks.filter(isFirst);
    const awake = ready.filter(({ isAsleep }) => !isAsleep);
    const choice = awake.length > 0 ? awake : ready;

    return new Promise((resolve, reject) => {
      this.#turn = { resolve, reject };
      choice[Math.floor(this.#random() * choice.length)].resume();
    });
  }
}
