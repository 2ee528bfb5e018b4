/** Tests the state upgrade and the validation of repeated blocks. */

import { expect, test } from "vitest";
import { sshBlock } from "../host/login/index.ts";
import { buildHostResourceSchema } from "../resources/framework/settings.ts";
import { fromPlain, type PlainObject, toPlain } from "../values/plain-data.ts";
import { schemaType } from "../values/schema/schema.ts";
import { upgradeState } from "./stored/upgrade-state.ts";
import { validateBlock } from "./validate/validate.ts";

const schema = buildHostResourceSchema("", {});
const stored = (ssh: unknown) => upgradeState("conn3x_x", schema, 0, JSON.stringify({ id: "x", ssh }));
const sshOf = (ssh: unknown) => (toPlain(stored(ssh).value!) as PlainObject).ssh;

test("upgrades a missing repeated block to an empty list", () => {
  expect(sshOf({ address: "a" })).toMatchObject({ address: "a", bastion: [] });
  expect(sshOf(null)).toBeNull();
});

test("sets new settings of a repeated block to null, and drops removed settings", () => {
  const read = sshOf({ address: "a", bastion: [{ address: "b", lost: 1 }] }) as PlainObject;
  expect(read.bastion).toMatchObject([{ address: "b", port: null }]);
  expect(Object.keys((read.bastion as PlainObject[])[0]!)).not.toContain("lost");
});

const problems = (ssh: PlainObject) =>
  validateBlock(sshBlock, fromPlain(ssh, schemaType(sshBlock)), []).map(({ detail }) => detail);

test("validates each element and reports its index", () => {
  const good = { address: "a", bastion: [{ address: "b" }] };
  expect(problems(good)).toEqual([]);
  expect(problems({ ...good, bastion: [{ address: "b" }, { address: "c", port: 0 }] })).toEqual([
    "bastion[1].port must be a whole number from 1 to 65535, not 0.",
  ]);
});

test("allows only one of bastion, proxy_jump and proxy_command", () => {
  const bastion = [{ address: "b" }];
  expect(problems({ proxy_jump: "x", bastion })).toEqual(["Only one of proxy_jump and bastion may be set."]);
  expect(problems({ proxy_command: "x", bastion })).toHaveLength(1);
  expect(problems({ proxy_command: "x", proxy_jump: "y" })).toHaveLength(1);
  expect(problems({ proxy_jump: "x", bastion: [] })).toEqual([]);
});
