/** @module Defines a few minimal kinds, so that compiler tests do not depend on the real ones. */
import { buildHostResourceSchema, onRemove } from "../../resources/framework/settings.ts";
import { dynamic, string } from "../../values/schema/schema.ts";
import type { KindRegistry, ResourceTypeDeclaration } from "../declare/declaration.ts";

const file: ResourceTypeDeclaration = {
  role: "step",
  name: "file",
  type: "conn3x_file",
  schema: buildHostResourceSchema("A file.", {
    path: string({ required: true, identity: true, description: "Absolute path." }),
    content: string({ optional: true, oneOf: "body", description: "Text." }),
    content_base64: string({ optional: true, oneOf: "body", description: "Bytes." }),
    mode: string({ optional: true, observed: true, description: "Permissions." }),
    sha256: string({ computed: true, description: "Hash." }),
    on_remove: onRemove,
  }),
};

const widget: ResourceTypeDeclaration = {
  role: "step",
  name: "widget",
  type: "conn3x_widget",
  schema: {
    ...buildHostResourceSchema("A thing with a block of its own.", {
      name: string({ required: true, description: "Name." }),
    }),
    blocks: {
      ...buildHostResourceSchema("", {}).blocks,
      limits: {
        description: "Limits.",
        attributes: { soft: string({ required: true, description: "Soft limit." }) },
        blocks: {},
      },
    },
  },
};

const service: ResourceTypeDeclaration = {
  role: "action",
  name: "service",
  type: "conn3x_service_action",
  schema: buildHostResourceSchema("An action.", {
    name: string({ required: true, description: "Unit." }),
    action: string({ required: true, description: "The action to perform." }),
    triggers: dynamic({ optional: true, description: "The values that trigger the action." }),
  }),
};

const commandSettings = { run: string({ required: true, description: "The command to run." }) };

const command: ResourceTypeDeclaration = {
  role: "step",
  name: "command",
  type: "conn3x_command",
  schema: buildHostResourceSchema("A command.", {
    ...commandSettings,
    stdout: string({ computed: true, description: "The output of the command." }),
  }),
};

const commandAction: ResourceTypeDeclaration = {
  role: "action",
  name: "command",
  type: "conn3x_command_action",
  schema: buildHostResourceSchema("A command of a handler.", {
    ...commandSettings,
    triggers: dynamic({ optional: true, description: "The values that trigger the action." }),
  }),
};

const facts: ResourceTypeDeclaration = {
  role: "step",
  name: "facts",
  type: "conn3x_facts",
  schema: buildHostResourceSchema("Host facts.", {
    os: dynamic({ computed: true, description: "Operating system." }),
  }),
};

export const testKinds: KindRegistry = new Map(
  [file, widget, command, facts, service, commandAction].map((kind) => [kind.type, kind]),
);
