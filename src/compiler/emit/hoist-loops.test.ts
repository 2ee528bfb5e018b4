import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { emitHcl } from "./hcl.ts";

const source = `circuit "web" {
  hosts = { a = "a" }
  # The pages.
  step "page" {
    for_each = toset(["x"])
    file {
      path    = "/srv/\${each.key}"
      content = "page"
    }
    notify = [handler.reload]
  }
  step "sum" {
    for_each = toset(["x"])
    file {
      path    = "\${step.page[each.key].path}.sum"
      content = step.page[each.key].sha256
    }
  }
  handler "reload" {
    command { run = "true" }
  }
}
`;

function emit(text = source, ...others: SourceFile[]): string {
  const configuration = compileFiles([new SourceFile("main.circuit.hcl", text), ...others], {
    directory: ".",
    kinds,
  });
  expect(configuration.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  return emitHcl(configuration).get("main.circuit.tf")!.replace(/ +/g, " ");
}

test("refers directly to a step with for_each only in one local value, in depends_on and in triggers", () => {
  expect(emit().match(/.*conn3x_file\.web__page.*/g)).toEqual([
    " conn3x_web__page_instances = conn3x_file.web__page",
    " depends_on = [conn3x_file.web__page]",
    expect.stringContaining("k => v.revision"),
  ]);
});

test("reveals a concealed attribute that is read through the local value", () => {
  expect(emit()).toContain("nonsensitive(v.sha256)");
});

test("moves for_each to a local value, and keeps the step's comment above its resource", () => {
  expect(emit()).toContain(
    '# The pages.\nresource "conn3x_file" "web__page" {\n for_each = local.conn3x_web__page_for_each\n',
  );
});

test("iterates over the keys alone in a module, unless an override file may use each.value", () => {
  const module = source.replace('hosts = { a = "a" }', "");
  const override = 'resource "conn3x_file" "web__page" { content = each.value.host.name }';
  expect(emit(module)).toContain("ssh = local.conn3x_web__page_items[each.key].host.ssh");
  expect(emit(module, new SourceFile("override.tf", override))).toContain("ssh = each.value.host.ssh");
});
