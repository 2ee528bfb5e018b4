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
      "A file that is rendered from a template on the controller. The plan shows the rendered text. In `drift.ignore` and in references that text is `content`, as for a `file`.",
    attributes: {
      path: path!,
      source: string({
        required: true,
        description:
          "Path of the template on the controller, in the syntax of `templatefile`. Relative paths start where Conn3x is run.",
      }),
      vars: dynamic({
        optional: true,
        description:
          "The template's variables, as an object; it sees no others. For what is found on the host pass `host.facts`.",
      }),
      secret: bool({
        optional: true,
        description:
          "Whether the text is kept out of plans and state, as a file's `secret_content`. Must be written out. Default false.",
      }),
      ...shared,
    },
  },
};
