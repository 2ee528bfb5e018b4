import { expect, test } from "vitest";
import { getListeningPorts, mainFile } from "./config.ts";
import { findBlockingKeywords } from "./lockout.ts";

const config = (text: string) => new Map([[mainFile, text.split("\n")]]);

test.each([
  ["#Port 2", [22]],
  ["Port 2\nport=3", [2, 3]],
  ["Port 2\nListenAddress [::1]:4\nListenAddress 10.0.0.1:5", [4, 5]],
  ["Port 2\nListenAddress ::1", [2]],
])("finds that the configuration %j listens on the ports %j", (text, ports) =>
  expect(getListeningPorts(config(text))).toEqual(ports),
);

test.each([
  ["AllowUsers a\nAllowUsers r??t@10.*", "key", []],
  ["DenyGroups wh*", "key", ["DenyGroups"]],
  ["PermitRootLogin prohibit-password", "key", []],
  [
    "PermitRootLogin prohibit-password\nPasswordAuthentication no",
    null,
    ["PermitRootLogin", "PasswordAuthentication"],
  ],
  ["PermitRootLogin yes\nPermitRootLogin no", "key", []],
  ["Match User a\nForceCommand internal-sftp", "key", []],
])(
  "finds that the configuration %j blocks a root login (key: %s) through the keywords %j",
  (text, key, keywords) => {
    expect(findBlockingKeywords(config(text), { user: "root", port: 22, key }, ["wheel"])).toEqual(keywords);
  },
);
