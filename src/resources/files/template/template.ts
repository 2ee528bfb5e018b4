/**
 * @module The `template` step, which compiles to a `file` whose content is `templatefile(source, vars)`. Each engine
 * therefore renders the template with its own functions and tracks sensitive and unknown values through it. A step can
 * also switch between `template` and `file` without changing the host.
 *
 * It avoids these problems of Ansible's `template`, as tested in test/contract/template.test.ts:
 * - The template can access variables from any scope, and a missing variable is only detected when the task runs.
 * - A trailing newline is removed or added (ansible/ansible#4633, #69270).
 * - Two lines are joined after an `endif` (#22531, #16344).
 */
import { bool, dynamic, type KindReference, string } from "../../framework/index.ts";
import { fileKind } from "../file/file.ts";

const { path, content, content_base64, secret_content, secret_encoding, source, ...shared } =
  fileKind.schema.attributes;

export const templateStep: KindReference = {
  role: "step",
  name: "template",
  type: fileKind.type,
  compiledAs: "with `content = templatefile(source, vars)`",
  example: `step "motd" {
  template {
    path   = "/etc/motd"
    source = "\${path.module}/motd.tftpl"
    vars   = { name = host.name, facts = host.facts }
  }
}`,
  schema: {
    ...fileKind.schema,
    description:
      "Manages a file whose content is rendered from a template on the controller. The plan shows the rendered text. In `drift.ignore` and in references, the rendered text is called `content`, as it is for a `file` step.",
    attributes: {
      path: path!,
      source: string({
        required: true,
        description:
          "The path of the template on the controller. The template uses the same syntax as `templatefile`. A relative path is resolved from the working directory.",
      }),
      vars: dynamic({
        optional: true,
        description:
          "An object with the variables for the template. The template cannot access any other variables. To use facts about the host, pass `host.facts`.",
      }),
      secret: bool({
        optional: true,
        description:
          "Whether to keep the rendered text out of plans and the state, like the `secret_content` of a file. The value must be a literal. Defaults to `false`.",
      }),
      ...shared,
    },
  },
};
