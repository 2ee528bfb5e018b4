/** @module Translates the modules that run on the controller and check or print values. */

import { type Expr, literal, literalValue, template } from "../expression/expr.ts";
import { attempt, MigrationError } from "../migration-error.ts";
import type { StepDraft } from "../modules/module-translator.ts";
import { sh } from "../modules/parameters/shell-words.ts";
import { getScalar, listItems } from "../project/yaml-node.ts";
import { convertConditions } from "../variables/convert-value.ts";
import { nameTask } from "./add-member.ts";
import { temporaryDirectory } from "./resolve-conflicts.ts";
import type { TaskContext } from "./task-context.ts";

/** Takes an error message. One that cannot be translated is kept as it is written. */
function takeMessage(task: TaskContext, ...names: readonly string[]): Expr | undefined {
  const message = attempt(() => task.take(...names));
  const written = listItems(task.takeNode(...names))
    .map(getScalar)
    .join(" ");
  return message instanceof MigrationError || (message && message.type !== "string")
    ? literal(written)
    : message;
}

function skipSetup(task: TaskContext): readonly StepDraft[] {
  if (task.frame.body.unit.members.length > 0) task.differ("facts-not-refreshed");
  return [];
}

export const controlModules: ReadonlyMap<string, (task: TaskContext) => readonly StepDraft[]> = new Map<
  string,
  (task: TaskContext) => readonly StepDraft[]
>([
  [
    "assert",
    (task) => {
      const that = task.takeNode("that") ?? task.manual("The assertion has no condition.");
      const condition = convertConditions(task.scope, that);
      const expected = listItems(that).map((one) => String(getScalar(one)).trim().replace(/\s+/g, " "));
      const message = takeMessage(task, "fail_msg", "msg") ?? literal(`Expected: ${expected.join("; ")}`);
      return literalValue(condition) === true ? [] : [{ kind: "assert", settings: { condition, message } }];
    },
  ],
  [
    "fail",
    (task) => [
      {
        kind: "assert",
        settings: { condition: false, message: takeMessage(task, "msg") ?? "Failed as requested." },
      },
    ],
  ],
  [
    "debug",
    (task) => {
      const text = getScalar(task.takeNode("msg", "var"));
      task.differ("message-omitted");
      task.frame.body.unit.pendingComments.push(
        ` Ansible printed: ${String(text ?? "a list")
          .trim()
          .replace(/\s+/g, " ")}`,
      );
      return [];
    },
  ],
  [
    "pause",
    (task) => {
      const [seconds, minutes] = [task.take("seconds"), task.take("minutes")];
      if (!seconds && !minutes) task.manual("The task waits for input. Split the play into two procedures.");
      return [
        {
          kind: "command",
          settings: { run: sh`sleep ${seconds ?? template(minutes!, "m")}` },
        },
      ];
    },
  ],
  [
    "tempfile",
    (task) => {
      const kind = literalValue(task.take("state") ?? literal("file"));
      const [prefix = "", suffix = ""] = ["prefix", "suffix"].map((name) => task.takeString(name));
      const path = template(
        `${temporaryDirectory}/`,
        prefix,
        `${task.frame.body.unit.name}_${nameTask(task.task.node)}`,
        suffix,
      );
      if (task.hasLoop || kind === undefined)
        task.manual("The temporary path is computed. Use a directory step with a fixed path.");
      task.differ("temporary-path");
      const result = () => ({ path });
      if (kind === "directory") return [{ kind, settings: { path, mode: "0700" }, result }];
      return [
        { kind: "directory", suffix: "parent", isAuxiliary: true, settings: { path: temporaryDirectory } },
        {
          kind: "file",
          settings: { path, content: "", mode: "0600", on_remove: "delete" },
          ignoreDrift: ["content"],
          result,
        },
      ];
    },
  ],
  ["setup", skipSetup],
  ["gather_facts", skipSetup],
]);
