import type { Frame } from "../frame.ts";
import { ExpansionError } from "../migration-error.ts";
import { locate, type YamlNode } from "../project/yaml-node.ts";

/** The limits for the steps in one circuit, and for the tasks and role calls in the project. */
const limits = { members: 5000, tasks: 50_000 };

/**
 * Counts a task or a role call, because includes and dependencies can multiply without limit.
 *
 * @param isTooDeep whether it is at the depth limit. It then counts as 200, so that branching recursion stops early.
 * @throws ExpansionError if there are too many
 */
export function countTask({ run, body }: Frame, node: YamlNode, isTooDeep: boolean): void {
  run.progress.tasks += isTooDeep ? 200 : 1;
  if (run.progress.tasks > limits.tasks || body.unit.members.length > limits.members)
    throw new ExpansionError(
      `The includes, loops and roles around ${locate(node)} expand to too many tasks. Remove the recursion, or migrate the roles separately.`,
    );
}
