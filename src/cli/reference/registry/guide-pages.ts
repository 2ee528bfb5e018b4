/** @module Generates the guides of the registry documentation, whose readers write resources by hand. */
import { sshBlock } from "../../../host/login/index.ts";
import { page } from "../markdown.ts";
import { renderFrontMatter } from "./front-matter.ts";
import { renderSchemaSections } from "./schema-sections.ts";

/** Returns the path and the content of each guide. */
export function guidePages(readPage: (path: string) => string): readonly [string, string][] {
  const guides: (readonly [string, string])[] = [
    ["plain-resources.md", readPage("guides/plain-resources.md").replace(/^```hcl.*/gm, "```terraform")],
    ["ssh.md", page(sshGuide, ...renderSchemaSections(sshBlock))],
    ["triggers.md", triggersGuide],
    ["existing-objects.md", importGuide],
  ];
  return guides.map(([name, text]) => {
    const [heading = "", introduction = ""] = text.split("\n\n");
    return [`guides/${name}`, page(renderFrontMatter(heading.slice("# ".length), introduction), text)];
  });
}

const sshGuide = `# SSH settings

Every resource and data source connects to its host with the settings on this page. Put the settings that all hosts share in the provider's \`ssh\` block, and the others in the \`ssh\` argument of each resource:

\`\`\`terraform
provider "conn3x" {
  ssh {
    user   = "deploy"
    become = true
  }
}

locals {
  web1 = {
    address = "192.0.2.5"
    bastion = [{ address = "bastion.example.org" }]
  }
}

resource "conn3x_package" "nginx" {
  ssh  = local.web1
  name = "nginx"
}
\`\`\`

In the provider, \`ssh\` and \`bastion\` are blocks. In a resource, \`ssh\` is an object and \`bastion\` is a list of objects. A resource's settings take precedence. The *controller* is the machine that runs OpenTofu or Terraform.

~> OpenTofu and Terraform ignore a misspelled name in the \`ssh\` object without a warning. Check that the plan shows every setting that you wrote.

~> The state stores a resource's \`ssh\` object, including any key or password in it. Set secrets in the provider's block, or use \`private_key_file\` or the SSH agent.`;

const triggersGuide = `# Run an action after a change

Every resource has a \`revision\`, which changes whenever the resource changes its host. This includes reverting a manual edit. To act on such a change, put the revision in the \`triggers\` of another resource:

\`\`\`terraform
locals {
  web1 = { address = "192.0.2.5" }
}

resource "conn3x_file" "config" {
  ssh     = local.web1
  path    = "/etc/nginx/conf.d/gzip.conf"
  content = "gzip_comp_level 5;\\n"
}

resource "conn3x_service_action" "reload" {
  ssh      = local.web1
  name     = "nginx"
  action   = "reload"
  triggers = [conn3x_file.config.revision]
}

resource "conn3x_command" "clear_cache" {
  ssh      = local.web1
  run      = "rm -rf /var/cache/nginx/pages"
  triggers = { config = conn3x_file.config.revision }
}
\`\`\`

Both resources run in the first apply, and after each change of the file. If one of them fails, the next apply runs it again.

## The two forms of triggers

A handler exists only to react to other resources, so it takes a plain list of their revisions. Other resources use \`triggers\` as additional named inputs, like \`null_resource\`.

| | Handlers | Other resources |
|---|---|---|
| Types | Those that end in \`_action\`, such as [\`conn3x_service_action\`](../resources/service_action.md) | [\`conn3x_command\`](../resources/command.md), [\`conn3x_reboot\`](../resources/reboot.md) and others |
| \`triggers\` | A list | A map of strings |
| A trigger changes | The resource is replaced. Destroying it does nothing on the host. | The resource is updated in place. |
| The command changes | \`conn3x_command_action\` does not run. | \`conn3x_command\` runs again. |

## Several hosts

With \`for_each\`, refer to the instance on the same host, as in \`conn3x_file.config[each.key].revision\`. The action then runs only on the hosts that changed. To run it on demand, pass the address of its instance to \`apply -replace=ADDRESS\`.`;

const importGuide = `# Manage existing objects

You rarely need an import, because creating a resource adopts a file, package or other object that already exists. The plan still says that the resource "will be created". To see how the object differs from your configuration first, import it:

\`\`\`terraform
import {
  to = conn3x_file.motd
  id = "ssh://deploy@192.0.2.5/etc/motd"
}

resource "conn3x_file" "motd" {
  ssh     = { address = "192.0.2.5", user = "deploy" }
  path    = "/etc/motd"
  content = "Welcome\\n"
}
\`\`\`

To generate the resource block, omit it and run \`plan -generate-config-out=generated.tf\`.

By default, destroying the resource keeps an adopted or imported object. To delete the object, apply \`on_remove = "delete"\` first.

## Import IDs

An ID has the form \`ssh://USER@ADDRESS:PORT/OBJECT\`, in which the user and the port are optional. The page of each resource describes \`OBJECT\`. It needs no URL encoding, and an absolute path shares its leading slash with the URL.

An import does not receive the resource's arguments. Put any other [SSH settings](ssh.md) that it needs, such as \`become\`, in the provider's \`ssh\` block. Let a resource with \`secret_content\` or another secret adopt its object instead, so that the state never stores the secret.

An imported resource gets a new \`revision\`, so the apply runs its [handlers](triggers.md).`;
