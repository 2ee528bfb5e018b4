/**
 * @module The `unguarded-command` rule reports command steps that lack a guard such as `creates`, `unless` or
 * `only_if`.
 */
import { asObject, isJsonObject } from "../../values/json/json-tree.ts";
import { isPresentResource, isSet } from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

export const unguardedCommand: BuiltInRule = {
  id: "unguarded-command",
  description: "Command has no run condition",
  severity: "warning",
  help:
    "A command without a condition runs once and is then recorded as complete in the state. Conn3x cannot detect whether the command's changes were later undone. If the state is lost, the command may run again. " +
    "Set `creates`, `unless`, `only_if` or `triggers`. Handlers and the steps of procedures do not need a condition.",
  example: {
    wrong: exampleStep("init", "command", { run: '"shop init"' }),
    right: exampleStep("init", "command", { run: '"shop init"', creates: '"/var/lib/shop/db"' }),
  },
  *analyzeResource(resource) {
    if (!isPresentResource(resource, "command") || resource.conn3x.procedure !== undefined) return;
    const { after, after_unknown } = resource.change;
    const isEmpty = (name: string) =>
      isJsonObject(after?.[name]) &&
      Object.keys({ ...after[name], ...asObject(asObject(after_unknown)[name]) }).length === 0;
    if (!["creates", "unless", "only_if", "triggers"].some((name) => isSet(resource, name) && !isEmpty(name)))
      yield {
        message:
          "Conn3x cannot check on the host whether this command needs to run. Add creates, unless, only_if or triggers.",
      };
  },
};
