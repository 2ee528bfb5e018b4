import { describe, expect, it } from "vitest";
import { complete } from "../completion/complete.ts";
import { openAtMark, withStep } from "../completion/marked-cursor.test-helper.ts";
import { findHover } from "./hover.ts";
import { findSignatureHelp } from "./signature-help.ts";

const port = 'variable "port" {\n  type = number\n  default = 8080\n  description = "The TCP port."\n}\n';

function hover(text: string, files: Readonly<Record<string, string>> = {}): string | undefined {
  const found = findHover(
    ...openAtMark({ "main.circuit.hcl": text, "port.tf": port, "app/a.tf": port, ...files }),
  );
  return (found?.contents as { value: string } | undefined)?.value;
}

describe("findHover", () => {
  it.each([
    [withStep("fi‸le {}"), /Manages a regular file.*step "config"/s],
    [withStep('file {\npa‸th = "/a"\n}'), /path \(string, required, forces replacement\)/],
    [withStep("file {\nback‸up = true\n}"), /backup \(bool\).*Defaults to `false`/s],
    [withStep("run_o‸nce = true"), /the step runs on one host only/],
    ['circuit "a" {\n  han‸dler "b" {}\n}', /runs after a step has made a change/],
    ['circuit "a" {\n  hosts = { web1 = { gro‸ups = [] } }\n}', /The host's groups/],
    ['circuit "a" {\n  hosts = { web1 = { po‸rt = 22 } }\n}', /The TCP port of the SSH server/],
    [withStep("when = host.facts.init_sy‸stem"), /init_system \(string\).*The init system/s],
    [withStep("when = var.po‸rt"), /port \(number\).*The TCP port.*8080/s],
    ['module "a" {\n  source = "./app"\n  po‸rt = 1\n}', /port \(number\).*The TCP port.*8080/s],
    [withStep('when = up‸per("a")'), /upper\(\w+: string\): string/],
  ])("explains name %#", (text, expected) => {
    expect(hover(text)).toMatch(expected);
  });

  const plain = 'variable "key" {\n  default = "hunter2"\n}\n';
  it.each<Record<string, string>>([
    { "key.tf": 'variable "key" {\n  default = "hunter2"\n  sensitive = true\n}' },
    { "key.tf": 'variable "key" {\n  default = "hunter2"\n  ephemeral = true\n}' },
    { "key.tf": 'variable "key" {\n  default = "hunter2"\n  sensitive =\n}' },
    {
      "key.tf":
        'variable "key" {\n  type = object({ a = optional(string, "hunter2") })\n  sensitive = true\n}',
    },
    { "key.tf": plain, "override.tf": 'variable "key" {\n  sensitive = true\n}' },
    { "key.tf": plain, "override.tf.json": '{"variable": {"key": {"sensitive": true}}}' },
  ])("hides the default in %j", (files) => {
    const text = withStep("when = var.k‸ey");
    const shown = JSON.stringify([
      hover(text, files),
      complete(...openAtMark({ "main.circuit.hcl": text, ...files })),
    ]);
    expect(hover(text, files)).toContain("key (");
    expect(shown).not.toContain("hunter2");
  });

  // The escapes follow section 2.4 of CommonMark.
  it.each([
    ["![a](http://192.0.2.1/a)", "![a]\\(http://192.0.2.1/a)"],
    ["[[a](b)](command:c)", "[[a]\\(b)]\\(command:c)"],
    ["[a]: command:b", "[a]\\: command:b"],
    ["\\<img src=a>", "\\\\\\<img src=a>"],
    ["~~~", "\\~~~"],
    ["````", "\\`\\```"],
    ["Use `a`.", "Use `a`."],
  ])("shows the description %s without links, images, HTML or fences", (description, expected) => {
    const files = { "key.tf": `variable "key" {\n  description = ${JSON.stringify(description)}\n}` };
    expect(hover(withStep("when = var.k‸ey"), files)?.split("\n\n")[1]).toBe(expected);
  });
});

describe("findSignatureHelp", () => {
  it.each([
    ["substr(‸", "substr(", 0],
    ['substr(lower("a,b"), [1, 2], ‸', "substr(", 2],
    ['substr("a", max(1, 2, 3, ‸), 1)', "max(", 0],
    ['provider::conn3x::sops("‸")', "provider::conn3x::sops(", 0],
  ])("finds the argument in %s", (call, start, index) => {
    const help = findSignatureHelp(openAtMark({ "main.circuit.hcl": withStep(`when = ${call}`) })[1]);
    expect([help?.signatures[0]?.label.slice(0, start.length), help?.activeParameter]).toEqual([
      start,
      index,
    ]);
  });
});

it("responds in a file whose start or end is missing", () => {
  const text =
    'circuit "a" {\n step "b" {\n  when = [for x in f(a[0].b, "${c::d(<<E\n%{if e}\nE\n)}") : { g = x }] # h\n }\n}';
  for (let at = 0; at <= text.length; at += 2)
    for (const marked of [`${text.slice(0, at)}‸`, `${text.slice(at)}.‸`, `‸${text.slice(at)}`]) {
      const [workspace, cursor] = openAtMark({ "main.circuit.hcl": marked });
      expect(() => [
        complete(workspace, cursor),
        findHover(workspace, cursor),
        findSignatureHelp(cursor),
      ]).not.toThrow();
    }
});
