/** @module Defines `conn3x_wait_for_action`, the resource of a handler or maintenance action with a `wait_for` block. */

import { actionTriggers, defineAction, runAgainOnTriggers } from "../../framework/index.ts";
import { waitConditionSettings } from "../wait_for/schema.ts";
import { buildWaitOperation, describeTarget, validateCondition } from "../wait_for/wait-for.ts";

export const waitForActionKind = defineAction({
  name: "wait_for",
  inImage: "skip",
  description:
    "Waits for a port, path, command or URL, as a handler or as an action of a `maintenance` block. As a standalone resource, it waits on creation and whenever `triggers` changes. Changing only the condition does not repeat the wait.",
  example: `step "config" {
  file {
    path    = "/etc/shop.conf"
    content = "port = 8080\\n"
  }
  notify = [handler.listening]
}

handler "listening" {
  wait_for {
    port    = 8080
    timeout = 30
  }
}`,
  settings: { ...waitConditionSettings, triggers: actionTriggers },
  validate: validateCondition,
  id: { from: ["port", "path", "command", "http"], format: ({ settings }) => describeTarget(settings) },
  plan: { modify: runAgainOnTriggers },
  run: ({ settings }) => [buildWaitOperation(settings)],
});
