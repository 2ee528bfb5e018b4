/** The sample data uses the 822 format of debconf.conf(5), and the commands are defined in debconf-devel(7). */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { asRemoval, scriptContaining, withHostOutput } from "../shared/host-output.test-helper.ts";
import { debconfKind as kind } from "./debconf.ts";

const hostOutput = encodeResponse({
  questions: [
    "Name: shop/name\nValue: corner\nFlags: seen\n",
    "Name: shop/parts\nValue: a, b\nFlags: seen\n",
    "Name: shop/unseen\nValue: x\n",
    "Name: shop/secret\nPassword: yes\nValue: \n",
  ],
});
const { read, observe } = withHostOutput(kind, hostOutput);

test.each<[PlainObject, string | null]>([
  [{ question: "shop/name", value: "other" }, "corner"],
  [{ question: "shop/parts", type: "multiselect", value: "b,a" }, "b,a"],
  [{ question: "shop/parts", value: "b,a" }, "a, b"],
  [{ question: "shop/secret" }, null],
])("reads %j as %j", (settings, value) => {
  expect(observe(settings)).toMatchObject({ value });
});

test.each<[PlainObject, readonly unknown[]]>([
  [{ question: "shop/name", value: "corner" }, []],
  [{ question: "shop/name", drift: { ignore: ["value"] } }, []],
  [{ question: "shop/name", value: "other" }, [scriptContaining('"SET $question "other')]],
  [{ question: "shop/name", value: "other", reconfigure: true }, [scriptContaining("dpkg-reconfigure")]],
  [{ question: "shop/unseen", value: "x" }, [scriptContaining("FSET $question seen true")]],
  [{ question: "shop/new", value: "x" }, [scriptContaining("debconf-set-selections")]],
  [{ question: "shop/secret", value: "x" }, [{ do: "refuse", code: "debconf-password-required" }]],
  [{ question: "shop/name", password: "x" }, [{ do: "refuse", code: "debconf-password-unexpected" }]],
])("returns the expected operations for %j", (settings, operations) => {
  expect(buildApplyOperations(kind, read(settings))).toMatchObject(operations);
});

test("resets a question on deletion only if it exists in the debconf database", () => {
  expect(buildDeleteOperations(kind, asRemoval(read({ question: "shop/name" })))).toMatchObject([
    scriptContaining("RESET $question"),
  ]);
  expect(buildDeleteOperations(kind, asRemoval(read({ question: "shop/new" })))).toEqual([]);
});
