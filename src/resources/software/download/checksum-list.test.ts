import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { raw, script } from "../../../host/shell/script.ts";
import { lookUpChecksum } from "./fetch.ts";

test.for([
  ["tool", "bb  other\nAA  tool\r\n", "aa"],
  ["tool?version=1", "aa *tool", "aa"],
  ["tool", "aa  /build/out/tool", "aa"],
  ["tool", "aa\n", "aa"],
  ["tool", "aa  -\n", "aa"],
  ["tool", "# tool: 12 bytes\nSHA256 (tool) = aa", "aa"],
  ["tool", "SHA2-256(tool)= aa", "aa"],
  ["jdk-17%2B35.tgz", "aa  jdk-17+35.tgz", "aa"],
  ["My%20Tool%20(1).zip", "bb  My\nSHA256 (My Tool (1).zip) = aa", "aa"],
  ["My%20Tool.zip", "bb  Tool.zip\naa  My Tool.zip", "aa"],
  ["netboot/mini.iso", "bb  ./netboot/gtk/mini.iso\naa  ./netboot/mini.iso", "aa"],
  ["netboot/gtk/mini.iso", "bb  ./netboot/mini.iso\naa  ./netboot/gtk/mini.iso", "aa"],
  ["mini.iso", "bb  gtk/mini.iso\naa  mini.iso", "aa"],
  ["1.10", "bb  1.1\naa  1.10", "aa"],
  ["tool", "aa  tool.sig\n<html>tool", ""],
])("looks up the checksum of %s in the list %j", ([path, list, digest]) => {
  const { text } =
    script`printf %s ${list!} | { ${lookUpChecksum(`https://example.com/${path}`, raw("&0"))}; printf %s "$c3x_digest"; }`;
  expect(execFileSync("sh", ["-c", text], { encoding: "utf8" })).toBe(digest);
});
