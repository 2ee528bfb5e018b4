import { readFileSync } from "node:fs";
import { join } from "node:path";
import protobuf from "protobufjs";
import { expect, test, vi } from "vitest";
import type { Message } from "../../platform/grpc/protobuf.ts";
import { cachingAnswers } from "./answer-cache.ts";
import { service } from "./service.ts";
import { protoFile } from "./testing/fake-kind.ts";

const source = readFileSync(protoFile, "utf8");
const root = protobuf.parse(source).root.resolveAll();

/** A message with every field set. */
function filled({ fieldsArray }: protobuf.Type): object {
  const sample = ({ resolvedType, type, name }: protobuf.Field) =>
    resolvedType instanceof protobuf.Type
      ? filled(resolvedType)
      : ({ string: name, bytes: Buffer.from(name), bool: true }[type] ?? 2);
  return Object.fromEntries(fieldsArray.map((one) => [one.name, one.repeated ? [sample(one)] : sample(one)]));
}

test.each(root.lookupService("Resource").methodsArray)(
  "the messages of $name are those of the .proto",
  (method) => {
    const { request, response } = Object.values(service).find(
      ({ path }) => path === `/conn3x.resource.v1.Resource/${method.name}`,
    )!;
    const sides: [Message<unknown>, protobuf.Type][] = [
      [request, method.resolvedRequestType!],
      [response, method.resolvedResponseType!],
    ];
    for (const [ours, theirs] of sides) {
      const bytes = Buffer.from(theirs.encode(filled(theirs)).finish());
      expect(ours.decode(bytes)).toEqual(filled(theirs));
      expect(ours.encode(filled(theirs))).toEqual(bytes);
    }
  },
);

test("docs/plugins.md has each field as the .proto describes it", () => {
  const page = readFileSync(join(protoFile, "../../docs/plugins.md"), "utf8");
  const fields = [...source.matchAll(/^ +((?:repeated )?\w+) (\w+) = (\d+);(?: \/\/ (.*))?/gm)];
  const rows = fields
    .filter(([, type]) => type !== "Error")
    .map(([, type, name, number, comment]) => `| ${number} \`${name}\` | ${type} | ${comment} |`);
  expect(rows.length).toBeGreaterThan(80);
  expect(rows.filter((row) => !page.includes(row))).toEqual([]);
});

test("an equal request is sent once", () => {
  const send = vi.fn((path: string, request: Uint8Array) => Buffer.from(`${path}${request}`));
  const cached = cachingAnswers(send);
  const calls = ["a1", "a2", "b1", "a1"];
  expect(calls.map(([path, request]) => String(cached(path!, Buffer.from(request!))))).toEqual(calls);
  expect(send).toHaveBeenCalledTimes(3);
});
