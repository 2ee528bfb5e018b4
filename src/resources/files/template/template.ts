/**
 * @module The step `template`: a `file` whose content is `templatefile(source, vars)`. The compiler writes it as that, so that
 * each engine renders it with its own functions and follows sensitive and unknown values through it, and so that a step can
 * change from one to the other without anything happening on a host.
 *
 * Faults of Ansible's `template` that this avoids: variables that reach the template from anywhere, and one that is missing
 * found only when the task runs; a last line end that is trimmed or added (ansible/ansible#4633, #69270); two lines run together
 * after an `endif` (#22531, #16344). Tested in test/contract/template.test.ts.
 */
import { bool, dynamic, type KindReference, string } from "../../framework/index.ts";
import { fileKind } from "../file/file.ts";

const { path, content, content_base64, secret_content, source, ...shared } = fileKind.schema.attributes;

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
