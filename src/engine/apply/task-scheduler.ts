/**
 * @module Runs groups of tasks in dependency order, with a limit on concurrent tasks.
 */

export interface TaskGroup<T> {
  readonly name: string;
  /** The names of the groups that must finish before this group starts. Unknown names are ignored. */
  readonly after: readonly string[];
  readonly tasks: readonly T[];
  /** Set for a group that never has tasks, and only makes its dependents wait for several other groups. */
  readonly isBarrier?: true;
}

/**
 * Runs all tasks and resolves when they have finished. Groups start in the given order, as their dependencies allow.
 *
 * @param groups the task groups, which must not form a cycle because the groups in a cycle would never start
 * @param run runs one task, and must handle the task's errors instead of rejecting
 */
export function runGroups<T>(
  groups: readonly TaskGroup<T>[],
  parallelism: number,
  run: (task: T) => Promise<void>,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const known = new Set(groups.map(({ name }) => name));
    const waiting = new Map<string, number>();
    const dependents = new Map<string, TaskGroup<T>[]>();
    const left = new Map(groups.map(({ name, tasks }) => [name, tasks.length]));
    const ready: { readonly group: TaskGroup<T>; next: number }[] = [];
    let unfinished = groups.length;
    let running = 0;
    let first = 0;

    /**
     * Marks task groups as finished and unblocks their dependents. It loops instead of recursing, because a long chain
     * of empty groups would overflow the stack.
     */
    const finish = (...done: TaskGroup<T>[]): void => {
      for (const group of done) {
        unfinished--;
        for (const dependent of dependents.get(group.name) ?? []) {
          const count = waiting.get(dependent.name)! - 1;
          waiting.set(dependent.name, count);
          if (count > 0) continue;
          if (dependent.tasks.length === 0) done.push(dependent);
          else ready.push({ group: dependent, next: 0 });
        }
      }
    };
    const begin = (group: TaskGroup<T>): void => {
      if (group.tasks.length === 0) finish(group);
      else ready.push({ group, next: 0 });
    };
    const ended = (group: TaskGroup<T>): void => {
      running--;
      const count = left.get(group.name)! - 1;
      left.set(group.name, count);
      if (count === 0) finish(group);
      fill();
    };
    const fill = (): void => {
      while (running < parallelism && first < ready.length) {
        const from = ready[first]!;
        const task = from.group.tasks[from.next++]!;
        if (from.next === from.group.tasks.length) first++;
        running++;
        run(task).then(() => ended(from.group), reject);
      }
      if (unfinished === 0) resolve();
    };

    for (const group of groups) {
      const after = new Set(group.after.filter((name) => known.has(name) && name !== group.name));
      waiting.set(group.name, after.size);
      for (const name of after) {
        dependents.getOrInsert(name, []).push(group);
      }
    }
    // Collect the groups without dependencies before starting any of them. An empty group finishes immediately and
    // unblocks others, which would otherwise be started twice.
    for (const group of groups.filter(({ name }) => waiting.get(name) === 0)) begin(group);
    fill();
  });
}
