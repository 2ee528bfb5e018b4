/** @module Defines `conn3x_command_action`, the resource that implements a handler with a `command` block (rules C6–C10). */

import {
  actionTriggers,
  defineAction,
  migrationScope,
  networkRollbackSettings,
  runAgainOnTriggers,
} from "../../framework/index.ts";
import { configuredCommand, runCommand } from "../command/operation.ts";
import { commandTitle } from "../command/plan-title.ts";
import { commandSettings, writeOnlyEnvironment, writeOnlyStdin } from "../command/settings.ts";
import { checkCommand } from "../command/validate-settings.ts";

const flags = { hostEffect: false } as const;
/** A `before` action of a `maintenance` block runs when its instance is deleted (rule C16). */
const use = { delete: ["maintenance"] };
const rotation = "A new value does not run the handler.";

export const commandActionKind = defineAction({
  name: "command",
  example: `step "aliases" {
  file {
    path    = "/etc/aliases"
    content = "root: admin@example.org\\n"
  }
  notify = [handler.rebuild]
}

handler "rebuild" {
  command {
    run = "newaliases"
  }
}`,
  description:
    "Runs a command. As a standalone resource, the handler runs on creation and whenever `triggers` changes. Changing only the command does not run the handler. The handler reads nothing from the host, and removing it does not change the host.",
  settings: {
    ...commandSettings(flags),
    ...writeOnlyEnvironment(flags, use, rotation),
    ...writeOnlyStdin(flags, use, rotation),
    ...networkRollbackSettings,
    triggers: actionTriggers,
    migration_scope: migrationScope,
  },
  validate: checkCommand,
  id: { from: [], format: () => "command" },
  plan: { modify: runAgainOnTriggers },
  run: ({ settings, isSet }) => [runCommand(configuredCommand(settings, isSet))],
  effectKey: ({ settings: { run, argv, script, cwd, environment } }) =>
    JSON.stringify([run, argv, script, cwd, environment]),
  display: { title: commandTitle },
});
