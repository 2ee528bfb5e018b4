import { expect, it } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { testKinds } from "../testing/kinds.ts";
import { emitHcl } from "./hcl.ts";

const source = `circuit "web" {
  # above hosts
  hosts = {
    # above a host
    a = "10.0.0.1"
    b = "10.0.0.2" # after a host
  }
  ssh {
    # above a login setting
    user = "deploy"
  }
  # above rollout
  rollout {
    batch = 1
  }
  /* above
     a step */
  step "one" {
    // above when
    when = host.name == "a"
    # above the kind
    file {
      path = "/one" # after a setting
      content = jsonencode({
        # above an entry
        a = 1
        b = [
          # in a list
          2,
        ]
        c = "\${jsonencode({ d = 1 /* in a template */ })}!"
      })
    }
  }
  step "two" {
    file {
      path = "/two"
      # at the end of a block
    }
  }
}
`;

const configuration = compileFiles([new SourceFile("web.circuit.hcl", source)], {
  directory: ".",
  kinds: testKinds,
});
const compiled = emitHcl(configuration).get("web.circuit.tf")!;

it.each([
  ["# above hosts", "locals {"],
  ["# above a host", "a = {"],
  ["# after a host", "b = {"],
  ["# above a login setting", "user  = "],
  ["# above rollout", "# web.circuit.hcl:3"],
  ["/* above\n     a step */\n# above the kind", 'resource "conn3x_file" "web__one"'],
  ["// above when", "when "],
  ["# after a setting", "path "],
  ["# above an entry", "a = 1"],
  ["# in a list", "b = [2]"],
  ["/* in a template */", "c = "],
  ["# at the end of a block", 'resource "conn3x_file" "web__two"'],
])("prints %j once, above %j", (comment, next) => {
  expect(configuration.diagnostics).toEqual([]);
  const [, after, ...more] = compiled.split(`${comment}\n`);
  expect(more).toEqual([]);
  expect(after?.trimStart().slice(0, next.length), compiled).toBe(next);
});
