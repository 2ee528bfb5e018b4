import { expect, test } from "vitest";
import { parseAssignments, procPath } from "./syntax.ts";

test.each(["net.ipv4.conf.eth0/2.forwarding", "net/ipv4/conf/eth0.2/forwarding"])(
  "maps %s to the path of a VLAN interface",
  (name) => {
    expect(procPath(name)).toBe("/proc/sys/net/ipv4/conf/eth0.2/forwarding");
  },
);

test("uses the last assignment of a parameter, regardless of its notation", () => {
  const text = "a.b=1\n -a/b = 2\r\n#a.b=3\n;a.b=4\n-a.b\nkernel.core_pattern = |/bin/x a=b #c";
  expect(Object.fromEntries(parseAssignments(text))).toEqual({
    "a.b": "2",
    "kernel.core_pattern": "|/bin/x a=b #c",
  });
});
