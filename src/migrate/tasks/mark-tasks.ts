import { dirname } from "node:path";
import { type Frame, getOwner } from "../frame.ts";
import { attempt, MigrationError } from "../migration-error.ts";
import { flattenBlocks, parseTask, type Task } from "../project/task.ts";
import { getScalar, listItems, type YamlNode } from "../project/yaml-node.ts";
import { findPath } from "../variables/controller-files.ts";

export const taskIncludes: ReadonlySet<string> = new Set(["include", "include_tasks", "import_tasks"]);

/** Records an outcome for tasks that get no steps, and for the tasks in their blocks and included files. Returns them. */
export function markTasks(
  frame: Frame,
  nodes: readonly YamlNode[],
  status: "manual" | "left out",
  reason: string,
  seen = new Set<string>(),
): readonly Task[] {
  const tasks: Task[] = [];
  for (const node of flattenBlocks(nodes)) {
    frame.run.outcomes.record(node, getOwner(frame), status, reason);
    const task = attempt(() => parseTask(node));
    if (task instanceof MigrationError) continue;
    tasks.push(task);
    if (!taskIncludes.has(task.module)) continue;
    const path = findPath(
      frame,
      "tasks",
      String(getScalar(task.parameters.get("file") ?? task.parameters.get("_raw_params"))),
    );
    if (path === undefined || seen.has(path)) continue;
    seen.add(path);
    attempt(() =>
      tasks.push(
        ...markTasks(
          { ...frame, directory: dirname(path) },
          listItems(frame.run.project.files.readYaml(path)),
          status,
          reason,
          seen,
        ),
      ),
    );
  }
  return tasks;
}
