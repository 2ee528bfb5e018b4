import { describe, expect, it } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseExpression } from "../../lang/hcl/parse/parse.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { inferElementShape, inferShape } from "./infer-shape.ts";

const parse = (text: string): Expression => {
  const { expression, diagnostics } = parseExpression(new SourceFile("x.tf", text));
  expect(diagnostics).toEqual([]);
  return expression;
};

const variable = (type?: string) => ({
  sensitive: false,
  type: type === undefined ? undefined : parse(type),
});

const values = {
  variables: new Map([
    ["text", variable("string")],
    ["texts", variable("map(string)")],
    ["hosts", variable("map(object({ address = string, port = optional(number, 22) }))")],
    ["pair", variable("object({ a = string, b = object({ address = string, user = string }) })")],
    ["maybe", variable("optional(map(string), {})")],
    ["any", variable("any")],
    ["untyped", variable()],
    ["per_host", variable("map(object({ value = any }))")],
  ]),
  locals: new Map([
    ["texts", parse('{ a = "10.0.0.1" }')],
    ["mixed", parse('{ a = "10.0.0.1", b = { address = "10.0.0.2", user = "x" } }')],
    ["through", parse("local.mixed")],
    ["circle", parse("local.circle")],
    ["per_host", parse("{ for name in var.any : name => { a = { user = name } } }")],
    ["conn3x_web_hosts", parse('{ a = "10.0.0.1" }')],
  ]),
  hostValues: { variables: new Set(["per_host"]), locals: new Set(["per_host"]), calls: new Map() },
};

/**
 * Formats a shape as `text` (if it may be a string) followed by its possible attributes, or as `?` if it is unknown.
 */
const formatShape = (shape: ReturnType<typeof inferShape>): string =>
  shape === undefined
    ? "?"
    : [...(shape.mayBeString ? ["text"] : []), ...[...shape.attributes].sort()].join(" ") || "nothing";

describe("inferring the shape of a value", () => {
  it.each([
    ['"10.0.0.1"', "text"],
    ['"${var.any}.5"', "text"],
    ['"${var.any}"', "?"],
    ['"${var.text}"', "text"],
    ["var.text", "text"],
    ["var.any", "?"],
    ["var.untyped", "?"],
    ["var.missing", "?"],
    ["{ address = var.any, port = 22 }", "address port"],
    ["{ (var.any) = 1 }", "?"],
    ['cidrhost("10.0.0.0/24", 5)', "text"],
    ["f(1)", "?"],
    ["var.any ? var.text : { address = 1 }", "text address"],
    ["var.any ? var.any : { address = 1 }", "?"],
    ["aws_instance.web.public_ip", "text"],
    ["aws_instance.web[0].public_ip", "text"],
    ["data.aws_instance.web.public_ip", "text"],
    ["module.web.address", "?"],
    ["terraform_data.x.output", "?"],
    ["conn3x_command.web__a.stdout", "?"],
    ["aws_instance.web.tags.address", "?"],
    ["local.mixed.a", "text"],
    ['local.mixed["b"]', "address user"],
    ["local.mixed[var.any]", "text address user"],
    ["local.mixed.missing", "?"],
    ["local.circle.a", "?"],
    ["var.pair.b", "address user"],
    ["var.hosts.a", "address port"],
    ["merge(local.mixed.b, { port = 22 })", "address port user"],
    ["merge(data.external.a.result, data.external.b.result)", "?"],
    ["tomap(data.external.a.result)", "?"],
    ["var.per_host.a", "?"],
    ["local.per_host.a", "?"],
    ["local.conn3x_web_hosts.a", "?"],
  ])("infers the shape of %s as %s", (text, expected) => {
    expect(formatShape(inferShape(parse(text), values))).toBe(expected);
  });
});

describe("inferring the shape of a map's elements", () => {
  it.each([
    ["{}", "nothing"],
    ["var.texts", "text"],
    ["var.maybe", "text"],
    ["var.hosts", "address port"],
    ["var.pair", "text address user"],
    ["var.text", "?"],
    ["local.mixed", "text address user"],
    ["local.through", "text address user"],
    ["local.circle", "?"],
    ["merge(local.texts, var.hosts)", "text address port"],
    ["merge(local.texts, var.any)", "?"],
    ["merge([local.texts]...)", "?"],
    ["{ for k, v in local.texts : k => v }", "text"],
    ["{ for k, v in var.any : k => v }", "?"],
    ["{ for k, v in local.texts : k => { address = v, vars = {} } }", "address vars"],
    ["{ for i in aws_instance.web : i.name => i.public_ip }", "text"],
    ["{ for i in aws_instance.web : i.name => i }", "?"],
    ["{ for i in var.any : i.name => i.public_ip }", "?"],
    ["{ for k, v in var.any : k => k }", "text"],
    ["{ for k, v in var.any : v.name => k }", "?"],
    ["{ db = local.mixed.b }", "address user"],
    ["{ for name in var.any : name => var.hosts[name] }", "address port"],
    ["{ for k, v in local.texts : k => v... }", "?"],
    ["zipmap(var.any, aws_instance.web[*].public_ip)", "text"],
    ["zipmap(var.any, var.any)", "?"],
    ["var.any ? var.texts : local.mixed", "text address user"],
  ])("infers the element shape of %s as %s", (text, expected) => {
    expect(formatShape(inferElementShape(parse(text), values))).toBe(expected);
  });
});
