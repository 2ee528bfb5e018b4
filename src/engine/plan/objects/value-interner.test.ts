import { expect, test } from "vitest";
import { isEntries } from "../../../values/compact-entries.ts";
import { stringType } from "../../../values/type.ts";
import { boolValue, nullValue, objectValue, stringValue, type Value } from "../../../values/value.ts";
import { createValueInterner, internLogin } from "./value-interner.ts";

const login = (user: string): Value => objectValue({ user: stringValue(user), agent: nullValue(stringType) });
const object = (path: string, user: string): Value =>
  objectValue({ path: stringValue(path), ssh: login(user) });
const ssh = ({ data }: Value): Value | undefined => (isEntries(data) ? data.get("ssh") : undefined);

test("reuses one value for equal logins of a host and leaves different logins unchanged", () => {
  const share = createValueInterner();
  const first = internLogin(object("/a", "root"), "web1", share);
  const second = internLogin(object("/b", "root"), "web1", share);
  expect(second).toEqual(object("/b", "root"));
  expect(ssh(second)).toBe(ssh(first));
  expect(ssh(internLogin(object("/c", "deploy"), "web1", share))).toEqual(login("deploy"));
  expect(ssh(internLogin(object("/d", "deploy"), "web2", share))).not.toBe(ssh(first));
});

test("reuses the same object for typed nulls and booleans", () => {
  expect(nullValue(stringType)).toBe(nullValue(stringType));
  expect(boolValue(true)).toBe(boolValue(true));
});
