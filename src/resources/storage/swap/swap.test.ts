import { expect, test } from "vitest";
import type { ReadResult, SharedFactLookup } from "../../framework/fact-query.ts";
import { toReadRequest } from "../../framework/hook-requests.ts";
import type { Operation } from "../../framework/operation.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { textFile } from "../../framework/text/testing/files.ts";
import { swapKind } from "./swap.ts";

const path = "/dev/sdb";
const entry = "UUID=aa none swap sw,pri=5 0 0\n";
const swap = (values = {}) => testObject(swapKind, { path, ...values });

/** Returns the facts of a simulated host, using the formats of `blkid -o export` and of /proc/swaps in proc(5). */
function host({ tags = "UUID=aa\nTYPE=swap", fstab = entry, priority = "5" } = {}) {
  const inUse = priority === "" ? [] : [`${path}   partition\t1048572\t\t0\t\t${priority}`];
  const output = encodeResponse({
    [`node ${path}`]: "block",
    [`probed ${path}`]: tags === "" ? "STATUS=2\n" : `DEVNAME=${path}\n${tags}\n`,
    "/proc/swaps": ["Filename\tType\tSize\tUsed\tPriority", ...inUse],
  });
  const { lookups, join } = swapKind.read.query.split!(path);
  // The first lookup reads fstab, and the second one runs the kind's script.
  const found = join(<A>(lookup: SharedFactLookup<A>) =>
    lookup === lookups[0]
      ? (present(textFile(fstab)) as ReadResult<A>)
      : lookup.query.parse(output, [path])[0]!,
  );
  if (found.state !== "present") throw new Error("The output was not parsed.");
  return found;
}

const summarize = (operations: readonly Operation[]) =>
  operations
    .map((one) => {
      if (one.do === "script") return one.purpose.split(" ")[0];
      return one.do === "put" ? String(one.content) : one.do === "refuse" ? one.code : one.do;
    })
    .filter((word) => word !== "reload");

test.each([
  ["an area in use", {}, { priority: 5, active: null, uuid: "aa" }],
  ["an area that is not in use", { priority: "" }, { priority: 5, active: false }],
  ["a live priority that differs from fstab", { priority: "9" }, { priority: 9 }],
  ["an entry with noauto", { fstab: "/dev/sdb none swap noauto,pri=5\n" }, { active: false }],
])("reads %s", (_, state, expected) => {
  expect(observeObject(swapKind, swap({ priority: 5 }), host(state).facts)).toMatchObject(expected);
});

test.each([
  ["does not change an area that is up to date", {}, { priority: 5 }, []],
  [
    "formats a blank device",
    { tags: "", fstab: "", priority: "" },
    {},
    ["format", "activate", "/dev/sdb none swap sw 0 0\n"],
  ],
  [
    "reactivates the area when its priority changes",
    {},
    { priority: 7 },
    ["deactivate", "activate", "UUID=aa none swap sw,pri=7 0 0\n"],
  ],
  [
    "deactivates the area and adds noauto to its entry",
    {},
    { priority: 5, active: false },
    ["deactivate", "UUID=aa none swap sw,pri=5,noauto 0 0\n"],
  ],
  ["keeps an externally managed priority", { priority: "9" }, { drift: { ignore: ["priority"] } }, []],
  [
    "does not activate an externally managed area",
    { priority: "" },
    { priority: 5, drift: { ignore: ["active"] } },
    [],
  ],
  ["does not format a file system", { tags: "UUID=bb\nTYPE=ext4" }, {}, ["unusable-swap-space"]],
])("%s", (_, state, values, expected) => {
  expect(
    summarize(buildApplyOperations(swapKind, { object: swap(values), found: host(state), prior: swap() })),
  ).toEqual(expected);
});

test("reports an identity mismatch for a different disk with the same name, instead of advising to erase it", () => {
  const [found, prior] = [host({ tags: "UUID=bb\nTYPE=ext4" }), swap({ uuid: "aa" })];
  expect(observeObject(swapKind, prior, found.facts)).toMatchObject({
    uuid: "aa",
    identity_error: expect.stringContaining("UUID bb"),
  });
  expect(summarize(buildApplyOperations(swapKind, { object: swap(), found, prior }))).toEqual([
    "device-identity-mismatch",
  ]);
  expect(summarize(buildDeleteOperations(swapKind, { prior, found }))).toEqual(["device-identity-mismatch"]);
});

test("deactivates the area and removes its fstab entry on removal", () => {
  const found = host({ fstab: `/dev/sda / ext4 defaults 0 1\n${entry}` });
  expect(summarize(buildDeleteOperations(swapKind, { prior: swap({ uuid: "aa" }), found }))).toEqual([
    "deactivate",
    "/dev/sda / ext4 defaults 0 1\n",
  ]);
});

test("reports a deleted swap file as drift, so that a removal still deletes its entry", () => {
  const facts = { ...(host().facts as object), device: { state: "missing" }, livePriority: undefined };
  const file = swap({ path: "/swapfile", size: "1G" });
  expect(swapKind.read.exists!({ ...toReadRequest(swapKind, file, facts), wasCreated: true })).toBe(true);
  expect(swapKind.read.exists!({ ...toReadRequest(swapKind, file, facts), wasCreated: undefined })).toBe(
    false,
  );
  expect(observeObject(swapKind, file, facts).size).toBeNull();
});
