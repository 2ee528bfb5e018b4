import type { Expr } from "../expression/expr.ts";
import type { Run } from "../frame.ts";
import { listMemberValues, listUsed } from "../output/print-directory.ts";
import { placeholderCall, type Unit } from "../output/unit.ts";
import type { YamlNode } from "../project/yaml-node.ts";

/** Records the tasks that use each placeholder, directly or through an input variable of their module. */
export function markPlaceholders({ plays, modules, outcomes }: Run): void {
  const units = modules.map(({ body }) => body.unit);
  const mark = (unit: Unit, values: readonly Expr[], listTasks: () => readonly YamlNode[]) => {
    for (const name of listUsed("local", unit, values)) {
      const quoted = placeholderCall.exec(unit.locals.get(name)?.value.source ?? "")?.[1];
      if (quoted === undefined) continue;
      const key = `local.${name} of ${unit.directory || unit.name}`;
      const reason = quoted.slice(1, -1).replace(/\\(.)/g, "$1");
      const placeholder = outcomes.placeholders.getOrInsertComputed(key, () => ({
        reason,
        tasks: new Set(),
      }));
      for (const task of listTasks()) {
        placeholder.tasks.add(task);
        outcomes.differ(task, "manual-value", `It uses local.${name}.`);
      }
    }
  };
  for (const unit of [...plays, ...units]) {
    mark(
      unit,
      unit.blocks.flatMap(({ settings }) => [...settings.values()]),
      () => [],
    );
    for (const member of unit.members) {
      const called = units.find(
        ({ directory }) => member.options.get("source")?.source === `"./${directory}"`,
      );
      const listUsers = (input?: string) =>
        called!.members
          .filter((one) => input === undefined || listUsed("var", called!, listMemberValues(one)).has(input))
          .map(({ task }) => task);
      if (called === undefined) mark(unit, listMemberValues(member), () => [member.task]);
      else
        for (const [input, value] of [[undefined, member.when] as const, ...member.settings])
          mark(unit, [value], () => listUsers(input));
    }
  }
}
