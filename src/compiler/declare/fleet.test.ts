import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { emitHcl } from "../emit/hcl.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { testErrors } from "../testing/error-cases.ts";
import { testKinds } from "../testing/kinds.ts";
import { compileText, validStep } from "../testing/marked-source.ts";

const backend = 'terraform {\nbackend "pg" {}\n}\n';
const fleet = (body: string): string => `${backend}fleet {\n${body}\n}\n`;
const circuit = (host: string): string => `circuit "c" {\nhosts = { h = ${host} }\n${validStep("a")}\n}\n`;
const compileFile = (name: string, text: string, isModule = false) =>
  compileFiles([new SourceFile(name, text)], { directory: ".", kinds: testKinds, isModule });

test("applies the defaults of the fleet block", () => {
  expect(compileText(fleet('temporal {\naddress = "[::1]:7233"\n}')).fleet).toMatchObject({
    shardSize: 250,
    temporal: { address: "[::1]:7233", namespace: "default" },
  });
  expect(compileText(backend)).not.toHaveProperty("fleet");
});

test("reads the fleet block in JSON syntax", () => {
  const json = {
    terraform: { backend: { s3: {} } },
    fleet: { shard_size: 5, temporal: { address: "t:1", namespace: "n" } },
  };
  expect(compileFile("main.circuit.hcl.json", JSON.stringify(json))).toMatchObject({
    diagnostics: [],
    fleet: { shardSize: 5, temporal: { address: "t:1", namespace: "n" } },
  });
});

test("rejects a fleet block in a module and in an OpenTofu file", () => {
  expect(compileFile("main.circuit.hcl", "fleet {}", true).diagnostics).toMatchObject([
    { code: "fleet-in-module" },
  ]);
  expect(compileFile("main.tf", fleet("")).diagnostics).toMatchObject([
    { code: "extension-in-opentofu-file" },
  ]);
});

test("omits the zone from the compiled files", () => {
  const emit = (host: string) => emitHcl(compileText(circuit(host)));
  expect(emit('{ address = "h", zone = "dmz" }')).toEqual(emit('{ address = "h" }'));
});

testErrors("fleet", {
  "rejects a local state": {
    text: "«fleet» {}\n",
    summary: "Unsupported backend for a fleet",
    detail: "has no backend block",
  },
  "rejects the http backend": {
    text: 'terraform {\nbackend "http" {}\n}\n«fleet» {}\n',
    summary: "Unsupported backend for a fleet",
    detail: 'uses the "http" backend',
  },
  "rejects a second block": {
    text: `${fleet("")}«fleet» {}\n`,
    summary: 'Duplicate "fleet" block',
    detail: "Merge",
  },
  "rejects a shard size of zero": {
    text: fleet("shard_size = «0»"),
    summary: "Invalid value",
    detail: "at least 1",
  },
  "rejects a computed shard size": {
    text: fleet("shard_size = «1 + 1»"),
    summary: "Invalid value",
    detail: "literal",
  },
  "requires an address": {
    text: fleet("«temporal» {}"),
    summary: 'Missing argument "address"',
    detail: "7233",
  },
  "requires a port": {
    text: fleet('temporal {\naddress = «"temporal"»\n}'),
    summary: "Invalid value",
    detail: "a host and a port",
  },
  "rejects an invalid zone": {
    text: circuit('{ address = "h", zone = «"DMZ"» }'),
    summary: "Invalid host zone",
    detail: "lower-case",
  },
});
