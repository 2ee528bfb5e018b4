/** Tests that the warnings which Conn3x adds to a plan do not depend on the engine. */
import { expect, test } from "vitest";
import { allEngines, openSecretSite } from "./decryption/secret-site.ts";

const module = `variable "file" {
  type = object({ path = string, mode = optional(string) })
}
circuit "child" {
  step "token" {
    file {
      path    = var.file.path
      mode    = var.file.mode
      content = sensitive("HUSH-token")
    }
  }
}
`;

test.each(allEngines)(
  "%s warns once about a dropped attribute and a stored secret",
  { timeout: 120_000 },
  async (_, engine) => {
    const site = await openSecretSite(engine, { "child/main.circuit.hcl": module });
    const call = 'module "child" {\nsource = "./child"\nfile = local.file\n}';
    const locals = `locals {\nfile = { path = "${site.path("a")}", mdoe = "0600" }\n}`;
    site.write(`${locals}\ncircuit "web" {\n${site.login()}\n${call}\n}\n`);
    const { status, output } = await site.conn3x({}, "apply", "-auto-approve");
    expect(status, output).toBe(0);
    expect(output.match(/(?<=Warning: )\w+ \w+/g)).toEqual(["Unknown attribute", "Secret in"]);
    expect(output).not.toContain("HUSH");
  },
);
