import { attempt, MigrationError } from "../migration-error.ts";
import type { Play } from "../project/project.ts";
import { flattenBlocks, isBlock, parseTask, type Task } from "../project/task.ts";
import { getEntries, getScalar, listItems, type YamlNode } from "../project/yaml-node.ts";

const handlesErrors = (node: YamlNode): boolean =>
  isBlock(node) &&
  (["rescue", "always"].some((name) => getEntries(node).has(name)) ||
    listItems(getEntries(node).get("block")).some(handlesErrors));

const neutralModule =
  /^(debug|assert|fail|set_fact|include_vars|meta|setup|stat|find|getent|slurp|wait_for(_connection)?|ping|\w+_facts)$/;

/**
 * Checks whether a play describes work instead of a desired state. That is the case if it uses no roles or includes, and
 * if it has `rescue` or `always`, reboots, stops a service that it also starts, or consists only of actions.
 */
export function isProcedure({ keywords }: Play): boolean {
  const nodes = ["pre_tasks", "tasks", "post_tasks"].flatMap((name) => listItems(keywords.get(name)));
  const tasks = flattenBlocks(nodes)
    .map((node) => attempt(() => parseTask(node)))
    .filter((task): task is Task => !(task instanceof MigrationError));
  if (
    listItems(keywords.get("roles")).length > 0 ||
    tasks.some(({ module }) => /^(include|import)(_tasks|_role)?$/.test(module))
  )
    return false;
  const read = (task: Task, name: string) => getScalar(task.parameters.get(name));
  const listServices = (state: string) =>
    tasks
      .filter(
        (task) =>
          /^(service|systemd)/.test(task.module) &&
          read(task, "state") === state &&
          !task.keywords.has("when"),
      )
      .map((task) => read(task, "name"));
  const isAction = (task: Task) =>
    (/^(command|shell|raw|script|uri|pause)$/.test(task.module) &&
      !task.parameters.has("creates") &&
      !task.parameters.has("removes")) ||
    /^(restarted|reloaded)$/.test(String(read(task, "state"))) ||
    task.parameters.has("upgrade") ||
    read(task, "name") === "*";
  const changing = tasks.filter(({ module }) => !neutralModule.test(module));
  return (
    nodes.some(handlesErrors) ||
    tasks.some(({ module }) => module === "reboot") ||
    listServices("stopped").some((name) => listServices("started").includes(name)) ||
    (changing.length > 0 && changing.every(isAction))
  );
}
