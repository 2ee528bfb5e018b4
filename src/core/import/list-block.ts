/** @module Defines the settings of a `list` block, which `terraform query` reads. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { sshBlock } from "../../host/login/index.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { validateBlock } from "../validate/validate.ts";

const { address, port } = sshBlock.attributes;

/**
 * The schema of the `config` block. It selects a host as a resource identity does, and has no other login settings,
 * because the generated `import` blocks could not repeat them.
 */
export const listBlockSchema: BlockSchema = {
  description:
    "Lists the objects in which a host differs from a fresh installation. The provider's `ssh` block supplies the login.",
  attributes: {
    ssh_address: {
      ...address!,
      required: true,
      optional: false,
      description: "The host name or IP address of the host.",
    },
    ssh_port: port!,
  },
  blocks: {},
};

/** Validates the `config` block without contacting a host. Unknown values are accepted. */
export const validateListBlock = (config: Value): readonly Diagnostic[] =>
  validateBlock(listBlockSchema, config, []);
