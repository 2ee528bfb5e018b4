import { expect, test } from "vitest";
import { parseAddress } from "../../values/address.ts";
import { instanceData, modulesJson, sortInstances } from "./modules-json.ts";

const place = (address: string) => ({ address, ...parseAddress(address)! });
const naming = { urnOf: () => undefined, providerName: "example.com/acme/conn3x" };

test("nests instances under their modules", () => {
  const places = [
    'module.m["x.y"].module.n.conn3x_file.b[0]',
    'module.m["x.y"].conn3x_file.c["k"]',
    "conn3x_file.a",
    "module.l.conn3x_file.d",
  ].map(place);
  expect(JSON.parse(modulesJson(places, ({ name }) => `"${name}"`))).toEqual({
    resources: ["a"],
    child_modules: [
      { resources: ["d"], address: "module.l" },
      {
        resources: ["c"],
        address: 'module.m["x.y"]',
        child_modules: [{ resources: ["b"], address: 'module.m["x.y"].module.n' }],
      },
    ],
  });
});

test("formats an empty list as an empty module", () => expect(modulesJson([], () => "")).toBe("{}"));

// OpenTofu compares numeric keys by value and sorts them before string keys.
test("sorts instances in the same order as OpenTofu", () => {
  const sorted = [
    "conn3x_directory.z",
    "conn3x_file.a",
    "conn3x_file.a[2]",
    "conn3x_file.a[10]",
    'conn3x_file.a["1"]',
    "conn3x_file.b",
    "module.l.conn3x_file.a",
    "module.l[2].conn3x_file.a",
    "module.l[10].conn3x_file.a",
    "module.a.module.a.conn3x_directory.a",
  ];
  const places = sortInstances([...sorted].reverse().map(place));
  expect(places.map(({ address }) => address)).toEqual(sorted);
});

test("omits module_address for the root module", () => {
  expect(instanceData(place('conn3x_file.a["module.x"]'), naming).module_address).toBe(undefined);
  expect(instanceData(place('module.m[0].conn3x_file.a["k"]'), naming).module_address).toBe("module.m[0]");
});
