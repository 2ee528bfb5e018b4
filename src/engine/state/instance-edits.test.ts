/** Tests the destination addresses that `state mv` computes for modules and their resources. */
import { describe, expect, test } from "vitest";
import { parseAddress } from "../../values/address.ts";
import { planMoves } from "./instance-edits.ts";
import type { StoredInstance } from "./stored-instances.ts";

const stored = (address: string): StoredInstance => {
  const { type, name, key } = parseAddress(address)!;
  const resource = key === undefined ? address : address.slice(0, address.lastIndexOf("["));
  return {
    address,
    resource,
    type,
    name,
    stored: {
      key,
      tainted: false,
      schemaVersion: 0,
      attributes: "{}",
      sensitivePaths: "[]",
      private: new Uint8Array(),
      dependencies: [],
      createBeforeDestroy: false,
    },
  };
};

const instances = [
  'module.a["x"].conn3x_file.f["h1"]',
  'module.a["x"].module.b.conn3x_file.g',
  'module.a["y"].conn3x_file.f["h1"]',
  "module.c.conn3x_file.f",
  "conn3x_file.f",
].map(stored);

const moves = (source: string, destination: string) => {
  const { moves: found, problem } = planMoves(instances, source, destination);
  return problem === undefined ? found.map(({ from, to }) => [from.address, to]) : problem.summary;
};

describe("state mv", () => {
  test.each([
    [
      "moves a module with all of its instances",
      "module.a",
      "module.d",
      [
        ['module.a["x"].conn3x_file.f["h1"]', 'module.d["x"].conn3x_file.f["h1"]'],
        ['module.a["x"].module.b.conn3x_file.g', 'module.d["x"].module.b.conn3x_file.g'],
        ['module.a["y"].conn3x_file.f["h1"]', 'module.d["y"].conn3x_file.f["h1"]'],
      ],
    ],
    [
      "moves one instance of a module",
      'module.a["x"]',
      "module.d[0]",
      [
        ['module.a["x"].conn3x_file.f["h1"]', 'module.d[0].conn3x_file.f["h1"]'],
        ['module.a["x"].module.b.conn3x_file.g', "module.d[0].module.b.conn3x_file.g"],
      ],
    ],
    [
      "moves a module to an instance key",
      "module.c",
      'module.c["k"]',
      [["module.c.conn3x_file.f", 'module.c["k"].conn3x_file.f']],
    ],
    [
      "moves a resource into a module",
      "conn3x_file.f",
      "module.d.conn3x_file.f",
      [["conn3x_file.f", "module.d.conn3x_file.f"]],
    ],
    [
      "moves an instance out of a module",
      'module.a["y"].conn3x_file.f["h1"]',
      "conn3x_file.other",
      [['module.a["y"].conn3x_file.f["h1"]', "conn3x_file.other"]],
    ],
    [
      "rejects moving several instances to one address",
      "module.a",
      'module.d["k"]',
      "Source address matches multiple instances",
    ],
    ["rejects moving a module to a resource address", "module.c", "conn3x_file.x", "Invalid module address"],
    [
      "rejects moving a resource to a module address",
      "conn3x_file.f",
      "module.d",
      "Invalid resource address",
    ],
    [
      "rejects a destination that is already in the state",
      "conn3x_file.f",
      "module.c.conn3x_file.f",
      "Address already in use",
    ],
  ])("%s", (_, source, destination, expected) => expect(moves(source, destination)).toEqual(expected));
});
