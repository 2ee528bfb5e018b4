import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseCircuitImportId, parseSshImportId } from "./import-id.ts";

test.each([
  ["ssh://10.0.1.5/etc/motd", { address: "10.0.1.5", bastion: [] }, "/etc/motd"],
  ["ssh://deploy@web1:2222/nginx", { address: "web1", user: "deploy", port: 2222, bastion: [] }, "/nginx"],
  ["ssh://[fd00::1]:22/a b:c", { address: "fd00::1", port: 22, bastion: [] }, "/a b:c"],
])("parses the SSH import ID %s", (id, ssh, identity) => {
  expect(parseSshImportId(id)).toEqual({ ssh, identity });
  expect(parseCircuitImportId(id)).toBeUndefined();
});

test.each([
  ["web/web1:/etc/motd", "web", "web1", "/etc/motd"],
  ["web/web1:nginx", "web", "web1", "/nginx"],
  ["web/a.b-c_d:/x:y/z", "web", "a.b-c_d", "/x:y/z"],
  ['module.site["blog"].web/web1:/x', 'module.site["blog"].web', "web1", "/x"],
])("parses the circuit import ID %s", (id, circuit, host, identity) => {
  expect(parseCircuitImportId(id)).toEqual({ circuit, host, identity });
  expect(parseSshImportId(id)).toBeUndefined();
});

test.each([
  "",
  "web",
  "web/web1",
  "web/web1:",
  "/web1:x",
  "web/:x",
  "web1:/etc/motd",
  "web/we b:x",
  "ssh://web1",
])("rejects the invalid import ID %j", (id) => {
  expect(parseCircuitImportId(id)).toBeUndefined();
  expect(parseSshImportId(id)).toBeUndefined();
});

test("never parses an ID as both forms", async () => {
  const part = fc.string({ unit: fc.constantFrom("s", "h", "/", ":", "@", "[", "]", "1", ".") });
  const id = fc.tuple(fc.constantFrom("", "ssh://", "web/web1:"), part).map((parts) => parts.join(""));
  await fc.assert(
    fc.property(id, (text) => {
      expect([parseSshImportId(text), parseCircuitImportId(text)]).toContain(undefined);
    }),
  );
});
