/**
 * Checks for every kind that the settings listed in C3 have no host effect, so that they change no revision and run no
 * handler.
 */
import { describe, expect, test } from "vitest";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { kinds } from "../index.ts";

/**
 * Returns the names of the settings that affect the host. Nested settings have dotted names, such as `bastion.address`.
 */
const listHostSettings = ({ attributes, blocks }: BlockSchema): readonly string[] => [
  ...Object.entries(attributes).flatMap(([name, { hostEffect }]) => (hostEffect === false ? [] : [name])),
  ...Object.entries(blocks).flatMap(([name, block]) =>
    block.hostEffect === false ? [] : listHostSettings(block).map((inner) => `${name}.${inner}`),
  ),
];

describe.each([...kinds.values()])("C3: $type", ({ schema }) => {
  test("gives a host effect only to the SSH settings that identify the host", () => {
    expect(listHostSettings(schema.blocks.ssh!).toSorted()).toEqual(["address", "port", "ssh_config_file"]);
  });

  test("gives no host effect to on_remove or the drift settings", () => {
    const counted = listHostSettings(schema);
    expect(counted).not.toContain("on_remove");
    expect(counted.filter((name) => name.startsWith("drift"))).toEqual([]);
  });
});

test.each(["conn3x_reboot", "conn3x_wait_for"])("C3: the timeout of %s has no host effect", (type) => {
  expect(kinds.get(type)!.schema.attributes.timeout).toBeDefined();
  expect(listHostSettings(kinds.get(type)!.schema)).not.toContain("timeout");
});
