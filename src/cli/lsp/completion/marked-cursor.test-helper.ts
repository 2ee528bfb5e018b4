import { type Cursor, Workspace } from "../workspace.ts";

/** Opens files in a directory that does not exist. The character `‸` marks the cursor. */
export function openAtMark(files: Readonly<Record<string, string>>): readonly [Workspace, Cursor] {
  const workspace = new Workspace();
  for (const [name, text] of Object.entries(files))
    workspace.setText(`/nonexistent/${name}`, text.replace("‸", ""));
  const [name, text] = Object.entries(files).find(([, one]) => one.includes("‸"))!;
  return [workspace, { document: workspace.getDocument(`/nonexistent/${name}`)!, offset: text.indexOf("‸") }];
}

/** Returns a circuit whose third step has the given body. */
export const withStep = (body: string): string => `circuit "web" {
  locals {
    limits = { files = 10 }
  }
  step "config" {
    file {
      path = "/etc/web.conf"
    }
  }
  step "sites" {
    for_each = var.sites
    directory {
      path = each.key
    }
  }
  module "app" {
    source = "./app"
  }
  step "current" {
${body}
  }
  step "later" {}
  handler "reload" {}
}
`;
