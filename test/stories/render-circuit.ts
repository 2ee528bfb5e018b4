/** @module Renders the steps of a story as a circuit. */
import type { LabHost } from "../support/lab/host.ts";
import type { Step } from "./story.ts";

/** The file that the handler creates when it runs. */
export const handlerMarker = "/run/story-handler";

/** Renders a step block. The settings are written as JSON, which is valid HCL if no string contains a template. */
function renderStep({ name, kind, settings, when, notifies }: Step): string {
  const lines = Object.entries(settings).map(([key, value]) => `      ${key} = ${JSON.stringify(value)}\n`);
  const condition = when === undefined ? "" : `    when = ${when}\n`;
  const notify = notifies ? "    notify = [handler.record]\n" : "";
  return `  step "${name}" {\n${condition}${notify}    ${kind} {\n${lines.join("")}    }\n  }\n`;
}

/** Renders a circuit that applies `steps` to `host` through sudo. */
export function renderCircuit(steps: readonly Step[], host: LabHost, keyFile: string): string {
  const handler = `  handler "record" {\n    command { run = "touch ${handlerMarker}" }\n  }\n`;
  return `circuit "story" {
  hosts = { ${host.name} = { address = "${host.address}", host_key = "${host.hostKey}" } }
  ssh {
    user             = "deploy"
    private_key_file = "${keyFile}"
    agent            = false
    become           = true
  }
${steps.map(renderStep).join("")}${steps.some((step) => step.notifies) ? handler : ""}}
`;
}
