/**
 * @module The `template` step, which compiles to a `file` whose content is `templatefile(source, vars)`, or a
 * call of `provider::conn3x::jinja` for a Jinja template. Each engine
 * therefore renders the template with its own functions and tracks sensitive and unknown values through it. A step can
 * also switch between `template` and `file` without changing the host.
 *
 * It avoids these problems of Ansible's `template`, as tested in test/contract/template.test.ts:
 * - The template can access variables from any scope, and a missing variable is only detected when the task runs.
 * - A trailing newline is removed or added (ansible/ansible#4633, #69270).
 * - Two lines are joined after an `endif` (#22531, #16344).
 */
import { bool, dynamic, type KindReference, oneOf, string, stringList } from "../../framework/index.ts";
import { fileKind } from "../file/file.ts";

const { path, content, content_base64, secret_content, secret_encoding, source, ...shared } =
  fileKind.schema.attributes;

export const templateStep: KindReference = {
  role: "step",
  name: "template",
  type: fileKind.type,
  compiledAs:
    "with `content = templatefile(source, vars)`, or `provider::conn3x::jinja` for a Jinja template",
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
          "The path of the template on the controller. A file whose name ends in `.j2` is a Jinja template, as in Ansible. Other files use the syntax of `templatefile`. A literal relative path starts in its module's directory, and a computed one in the root module's.",
      }),
      vars: dynamic({
        optional: true,
        description:
          "An object with the variables for the template. A Jinja template can also read `host.vars`, Ansible's special variables and the facts. Other templates cannot access any further variables, so pass `host.facts` to use facts.",
      }),
      syntax: oneOf(["jinja", "hcl"], {
        optional: true,
        description:
          "The language of the template. The value must be a literal. Defaults to `jinja` if the expression in `source` ends in `.j2`, and to `hcl` otherwise.",
      }),
      hosts: dynamic({
        optional: true,
        description:
          "The hosts that a Jinja template sees in `groups` and `hostvars`, such as the result of `ansible_inventory` or `circuit.NAME.hosts`. Defaults to the hosts of the circuit.",
      }),
      search_path: stringList({
        optional: true,
        description:
          "The directories in which a Jinja template can include, import and read other files. Defaults to the directory of the template.",
      }),
      optional_vars: stringList({
        optional: true,
        description: "The names in `vars` that a Jinja template treats as not set if their value is null.",
      }),
      uses: stringList({
        optional: true,
        description:
          "The names of further variables and facts that a Jinja template reads indirectly, such as through a computed key of `hostvars`. An error reports a missing name. The value must be a literal.",
      }),
      trim_blocks: bool({
        optional: true,
        description:
          "Whether a Jinja template drops the first newline after a block tag. Defaults to `true`.",
      }),
      lstrip_blocks: bool({
        optional: true,
        description:
          "Whether a Jinja template drops the indentation before a block tag. Defaults to `false`.",
      }),
      secret: bool({
        optional: true,
        description:
          "Whether to keep the rendered text out of plans and the state, like the `secret_content` of a file. A new file then gets mode `0600` by default. The value must be a literal. Defaults to `false`.",
      }),
      ...shared,
    },
  },
};
