import { expect, test } from "vitest";
import { stringType } from "../../values/type.ts";
import { listValue, nullValue, objectValue, stringValue, type Value } from "../../values/value.ts";
import { RemovalEvidence } from "./removal-evidence.ts";

const type = "conn3x_file";

/** Returns a stored or planned `/etc/a.conf`. */
function file(ssh: Readonly<Record<string, string>>, scopes: readonly string[] = []): Value {
  return objectValue({
    id: stringValue("/etc/a.conf"),
    ssh: objectValue(
      Object.fromEntries(Object.entries(ssh).map(([name, text]) => [name, stringValue(text)])),
    ),
    removal_scopes: listValue(stringType, scopes.map(stringValue)),
  });
}

const stored = file({ address: "10.0.0.1", host_id: "i-1" });
const none = nullValue(stored.type);

function findReason(prior: Value, ...planned: readonly (readonly [Value, Value])[]) {
  const evidence = new RemovalEvidence();
  for (const [before, after] of planned) evidence.recordPlanned(before, after);
  return evidence.findKeepReason(type, prior);
}

test("does not infer a replaced machine from an equal ID or host name at another address", () => {
  const other = file({ address: "10.0.0.2", host_id: "i-2", login: "web/web1" });
  expect(findReason(stored, [other, other])).toBeUndefined();
  const named = file({ address: "10.0.0.1", host_id: "i-1", login: "web/web1" });
  expect(findReason(named, [other, other])).toBeUndefined();
});

test("does not infer a replaced machine from a resource that moves to another host", () => {
  expect(findReason(stored, [stored, file({ address: "10.0.0.2", host_id: "i-2" })])).toBeUndefined();
});

test("infers a replaced machine from another host_id at its address, or for its host in a circuit", () => {
  expect(findReason(stored, [none, file({ address: "10.0.0.1", host_id: "i-2" })])).toBe("host_replaced");
  const named = file({ address: "10.0.0.1", host_id: "i-1", login: "web/web1" });
  const next = file({ address: "10.0.0.2", host_id: "i-2", login: "web/web1" });
  expect(findReason(named, [named, next])).toBe("host_replaced");
});

test("keeps a deposed object only if the apply has created nothing on its host", () => {
  const evidence = new RemovalEvidence();
  const create = (object: Value) => {
    evidence.recordPlanned(none, object);
    evidence.recordCreated(type, object);
  };
  create(file({ address: "10.0.0.2", host_id: "i-2" }));
  expect(evidence.findKeepReason(type, stored)).toBe("host_replaced");
  create(stored);
  expect(evidence.findKeepReason(type, stored)).toBeUndefined();
});

test("does not take a module on another machine with the same host name as the stored one", () => {
  const rule = file({ address: "10.0.0.1" }, ["firewall/allow/web"]);
  const first = (address: string) => file({ address }, ["firewall/package/web", "firewall/allow/web"]);
  expect(findReason(rule, [first("10.0.0.2"), first("10.0.0.2")])).toBe("module_kept");
  expect(findReason(rule, [first("10.0.0.1"), first("10.0.0.2")])).toBeUndefined();
});

test("keeps the objects of a step that a renamed module no longer has", () => {
  const [allow, block] = ["allow", "block"].map((step) =>
    file({ address: "a" }, [`web/old/fw/${step}/web1`]),
  );
  const before = file(
    { address: "a" },
    ["package", "allow", "block"].map((step) => `web/old/fw/${step}/web1`),
  );
  const after = file(
    { address: "a" },
    ["package", "allow"].map((step) => `web/new/fw/${step}/web1`),
  );
  expect([allow!, block!].map((rule) => findReason(rule, [before, after]))).toEqual([
    undefined,
    "module_kept",
  ]);
});
