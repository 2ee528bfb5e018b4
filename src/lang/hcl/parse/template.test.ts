// The expected parts match the output of hashicorp/hcl for the same source.
import { describe, expect, test } from "vitest";
import { SourceFile } from "../../../diagnostics/source.ts";
import { outline, outlineParts } from "../outline.test-helper.ts";
import { parseFile, parseTemplate } from "./parse.ts";

function attribute(text: string): string {
  const { body, diagnostics } = parseFile(new SourceFile("test.hcl", text));
  expect(diagnostics).toEqual([]);
  const [item] = body.items;
  if (item?.kind !== "attribute") throw new Error("no attribute");
  return outline(item.expression);
}

const template = (text: string): string => {
  const { parts, diagnostics } = parseTemplate(new SourceFile("test.tftpl", text));
  expect(diagnostics).toEqual([]);
  return outlineParts(parts);
};

describe("quoted templates", () => {
  test.each([
    ['""', "``"],
    ['"a"', '`"a"`'],
    ['"${a}"', "`${a}`"],
    ['"a${b}c"', '`"a" ${b} "c"`'],
    ['"${"${a}"}"', "`${`${a}`}`"],
    ['"${ {a = 1} }"', "`${{a=1}}`"],
    ['"\\n\\r\\t\\"\\\\\\u00e9\\U0001f600"', `\`${JSON.stringify('\n\r\t"\\é😀')}\``],
    ['"$${a} %%{b} $a %b $$ %% $$a"', '`"${a} %{b} $a %b $$ %% $$a"`'],
    ['"$$${a}"', '`"$${a}"`'],
    ['"%${a}"', '`"%" ${a}`'],
    ['"a$"', '`"a$"`'],
    ['"e\u0301"', '`"\u00e9"`'],
    ['"# no // comment"', '`"# no // comment"`'],
    ['"${\na\n}"', "`${a}`"],
  ])("parses %s", (text, expected) => {
    expect(attribute(`x = ${text}\n`)).toBe(expected);
  });

  test("keeps a stripped literal next to a single interpolation, so that the result is a string", () => {
    expect(attribute('x = " ${~ a}"\n')).toBe('`"" ${~a}`');
    expect(attribute('x = "b ${~ a ~} c"\n')).toBe('`"b" ${~^a} "c"`');
  });

  test("parses if and for directives", () => {
    expect(attribute('x = "%{ if a }b%{ else }c%{ endif }"')).toBe('`(if a "b" else "c" end)`');
    expect(attribute('x = "%{ if a ~} b %{~ endif ~} c"')).toBe('`(if^ a "b" end~^) "c"`');
    expect(attribute('x = "%{ for k, v in m }${k}=${v}%{ endfor }"')).toBe(
      '`(for k,v in m ${k} "=" ${v} end)`',
    );
    expect(attribute('x = "%{ for v in m }%{ if v }a%{ endif }%{ endfor }"')).toBe(
      '`(for v in m (if v "a" end) end)`',
    );
  });
});

describe("heredocs", () => {
  test.each([
    ["<<EOT\na\n  b\nEOT\n", '<<EOT "a\\n  b\\n">>'],
    ["<<EOT\nEOT\n", "<<EOT >>"],
    ["<<EOT\n\n  EOT  \n", '<<EOT "\\n">>'],
    ["<<EOT\nEOTX\n EOT.\nEOT\n", '<<EOT "EOTX\\n EOT.\\n">>'],
    ["<<EOT\n${a}EOT\nEOT\n", '<<EOT ${a} "EOT\\n">>'],
    ['<<EOT\n\\n "$${x} $x\nEOT\n', '<<EOT "\\\\n \\"${x} $x\\n">>'],
    ["<<EOT\n${<<IN\nb\nIN\n}c\nEOT\n", '<<EOT ${<<IN "b\\n">>} "c\\n">>'],
    ["<<a-b\nx\na-b\n", '<<a-b "x\\n">>'],
  ])("parses %j", (text, expected) => {
    expect(attribute(`x = ${text}`)).toBe(expected);
  });

  test.each([
    ["<<-EOT\n    a\n      b\n\n    c\n  EOT\n", '<<-EOT "a\\n  b\\n\\nc\\n">>'],
    ["<<-EOT\n  a\n   \n  b\nEOT\n", '<<-EOT "a\\n   \\nb\\n">>'],
    ["<<-EOT\n    ${a}\n  b\nEOT\n", '<<-EOT "  " ${a} "\\nb\\n">>'],
    ["<<-EOT\n    a\n${b}\nEOT\n", '<<-EOT "    a\\n" ${b} "\\n">>'],
    ["<<-EOT\n\ta\n\t\tb\nEOT\n", '<<-EOT "a\\n\\tb\\n">>'],
    ["<<-EOT\n  \u00a0a\n   b\nEOT\n", '<<-EOT "a\\nb\\n">>'],
  ])("removes the common indentation from %j", (text, expected) => {
    expect(attribute(`x = ${text}`)).toBe(expected);
  });

  test.each([
    ["<<EOT\na ${~ b ~}\n  c\nEOT\n", '<<EOT "a" ${~^b} "  c\\n">>'],
    ["<<EOT\na\n  ${~ b}\nEOT\n", '<<EOT "a\\n" ${~b} "\\n">>'],
    ["<<EOT\n%{ for x in y ~}\n${x}\n%{ endfor ~}\nEOT\n", '<<EOT (for^ x in y ${x} "\\n" end^)>>'],
    ["<<-EOT\n  ${a ~}\n    b\n  c\nEOT\n", '<<-EOT ${^a} "    b\\nc\\n">>'],
  ])("strips at most one line for each strip marker in %j", (text, expected) => {
    expect(attribute(`x = ${text}`)).toBe(expected);
  });

  test.each([
    ["x = <<EOT\r\na\r\nb\r\nEOT\r\n", '<<EOT "a\\r\\nb\\r\\n">>'],
    ["x = <<EOT\na\r\nb\nEOT\n", '<<EOT "a\\r\\nb\\n">>'],
    ["x = <<EOT\na\nEOT\r\n", '<<EOT "a\\n">>'],
    ["x = <<-EOT\r\n  a\r\n\r\n  b\r\n  EOT\r\n", '<<-EOT "a\\r\\n\\r\\nb\\r\\n">>'],
  ])("handles the CRLF line endings in %j", (text, expected) => {
    expect(attribute(text)).toBe(expected);
  });
});

describe("template files", () => {
  test.each([
    ["", ""],
    ["a\nb", '"a\\nb"'],
    ["${a}", "${a}"],
    ['a " \\n ${b}\n', '"a \\" \\\\n " ${b} "\\n"'],
    ["%{ for h in hosts ~}\nserver ${h}\n%{ endfor ~}\n", '(for^ h in hosts "server " ${h} "\\n" end^)'],
    ["cost 5$", '"cost 5$"'],
    ["a\r\n${b}\r\n", '"a\\r\\n" ${b} "\\r\\n"'],
    ["a\r${b}", '"a\\r${b}"'],
  ])("parses %j", (text, expected) => {
    expect(template(text)).toBe(expected);
  });
});
