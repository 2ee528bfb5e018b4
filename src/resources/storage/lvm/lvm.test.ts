import { expect, test } from "vitest";
import { withDefaults } from "../../framework/hook-requests.ts";
import type { Operation } from "../../framework/operation.ts";
import { soleOwnership } from "../../framework/ownership.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { lvmKind } from "./lvm.ts";

const gibibyte = 1024 ** 3;
const group = (values = {}) => testObject(lvmKind, { name: "data", devices: ["/dev/sdb"], ...values });

// The output describes a 10 GiB group with 4 MiB extents and one 2 GiB volume, in the format of lvmreport(7).
const member = `/dev/sdb|data|${10 * gibibyte}|${8 * gibibyte}|4194304|vg-1|pv-1`;
const output = encodeResponse({
  pvs: `  ${member}`,
  lvs: `  data|db|${2 * gibibyte}|lv-1`,
  "member /dev/sdb": member,
  "node /dev/sdc": "block",
  "probed /dev/sdc": "STATUS=2\n",
  "node /dev/sdd": "block",
  "probed /dev/sdd": "DEVNAME=/dev/sdd\nTYPE=xfs\n",
});
const found = lvmKind.read.query.parse(output, [["/dev/sdb", "/dev/sdc", "/dev/sdd"]])[0]!;
const facts = found.state === "present" ? found.facts : undefined;

const summarize = (operations: readonly Operation[]) =>
  operations.map((one) => (one.do === "script" ? one.purpose : one.do === "refuse" ? one.code : one.do));

test.each([
  [{ volumes: { db: "2048M" } }, { volumes: { db: "2048M" }, uuid: "vg-1", volume_uuids: { db: "lv-1" } }],
  [{ volumes: { db: "1G" } }, { volumes: { db: "1G" } }],
  [{ volumes: { db: "50%VG" } }, { volumes: { db: "2G" } }],
  [{ devices: ["/dev/sdb", "/dev/sdc"] }, { devices: ["/dev/sdb"], device_uuids: { "/dev/sdb": "pv-1" } }],
  [{ devices: null }, { devices: null, volumes: null }],
])("reads %j as %j", (values, expected) => {
  expect(observeObject(lvmKind, group(values), facts)).toMatchObject(expected);
});

test.each([
  ["never shrinks a volume", { volumes: { db: "1G" } }, []],
  ["extends a volume", { volumes: { db: "3G" } }, ["extend the logical volume data/db"]],
  [
    "allocates the free space last",
    { volumes: { a: "100%FREE", b: "1G" } },
    ["create the logical volume data/b", "create the logical volume data/a"],
  ],
  ["adds a blank device", { devices: ["/dev/sdb", "/dev/sdc"] }, ["extend the volume group data"]],
  ["does not change externally managed volumes", { drift: { ignore: ["volumes"] } }, []],
  ["refuses a device with a file system", { devices: ["/dev/sdd"] }, ["unusable-physical-volume"]],
  ["refuses volumes that do not fit", { volumes: { db: "11G" } }, ["insufficient-space"]],
])("%s", (_, values, expected) => {
  expect(summarize(buildApplyOperations(lvmKind, { object: group(values), found, prior: group() }))).toEqual(
    expected,
  );
});

const removesVolume = ["search /etc/fstab for /dev/data/db", "remove the logical volume data/db"];

test.each([
  [
    "removes the named volumes and then the group",
    { volumes: { db: "2G" } },
    [...removesVolume, "remove the volume group data"],
  ],
  ["keeps a group whose devices it does not manage", { devices: null, volumes: { db: "2G" } }, removesVolume],
  ["keeps a group with other volumes", {}, ["keep the volume group"]],
  ["refuses a group with the same name but a different UUID", { uuid: "vg-2" }, ["device-identity-mismatch"]],
  [
    "refuses a volume with the same name but a different UUID",
    { uuid: "vg-1", volumes: { db: "2G" }, volume_uuids: { db: "lv-2" } },
    ["device-identity-mismatch"],
  ],
])("on removal, %s", (_, values, expected) => {
  expect(summarize(buildDeleteOperations(lvmKind, { prior: group(values), found }))).toEqual(expected);
});

test("names the unlisted volumes that a removal keeps", () => {
  expect(
    lvmKind.removal!.describe!({ prior: withDefaults(lvmKind, group()), facts, ownership: soleOwnership }),
  ).toEqual([expect.stringMatching(/^keeps \/dev\/data\/db /)]);
  expect(
    lvmKind.removal!.describe!({
      prior: withDefaults(lvmKind, group({ volumes: { db: "2G" } })),
      facts,
      ownership: soleOwnership,
    }),
  ).toEqual([]);
});
