/**
 * @module The rule `unguarded-command`.
 */
import { asObject, isJsonObject } from "../../values/json/json-tree.ts";
import { isSet, isWanted } from "./instance.ts";
import { exampleStep, type ShippedRule } from "./rule.ts";

export const unguardedCommand: ShippedRule = {
  id: "unguarded-command",
  description: "A command does not say when it has to run",
  severity: "warning",
  help:
    "Such a command runs once, and only the state remembers that: nothing notices when its work is undone, and with a new state it runs again. " +
    "Give it `creates`, `unless`, `only_if` or `triggers`. Handlers need none.",
  example: {
    wrong: exampleStep("init", "command", { run: '"shop init"' }),
    right: exampleStep("init", "command", { run: '"shop init"', creates: '"/var/lib/shop/db"' }),
  },
  *analyzeResource(resource) {
    if (!isWanted(resource, "command")) return;
    const { after, after_unknown } = resource.change;
    const isEmpty = (name: string) =>
      isJsonObject(after?.[name]) &&
      Object.keys({ ...after[name], ...asObject(asObject(after_unknown)[name]) }).length === 0;
    if (!["creates", "unless", "only_if", "triggers"].some((name) => isSet(resource, name) && !isEmpty(name)))
      yield { message: "Only the state knows whether it has run. Add creates, unless, only_if or triggers." };
  },
};
