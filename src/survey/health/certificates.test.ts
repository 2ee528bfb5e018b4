import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { raw } from "../../host/shell/script.ts";
import { buildSectionsScript, parseSections } from "../../resources/framework/query-output-sections.ts";
import { buildCertificatesScript, checkCertificates } from "./certificates.ts";
import healthLibrary from "./health.sh";

const certificate = rootCertificates[0]!.trim();
const key = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }).toString();
const truncated = certificate.split("\n").slice(0, 3).join("\n");

test.each([
  ["a key before it", `${key}${certificate}\n`, "finding"],
  ["a key after it", `${certificate}\n${key}`, "finding"],
  ["no newline before the next block", `${certificate}${certificate}${key}`, "finding"],
  ["indentation and CRLF", `tls: |\r\n  ${`${certificate}\n${key}`.replaceAll("\n", "\r\n  ")}`, "finding"],
  ["a key in place of its end", `${truncated}\n${key}-----END CERTIFICATE-----\n`, "gap"],
  ["no end", truncated, "gap"],
])("reads a certificate with %s, and leaves the key on the host", (_, content, expected) => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-health-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const files = [{ path: join(directory, "a=b c\nd"), step: undefined, remedy: "" }];
  writeFileSync(files[0]!.path, content);
  const input = buildSectionsScript(raw(healthLibrary), buildCertificatesScript(files)).text;
  const output = execFileSync("sh", { input });
  expect(output.toString()).not.toContain(key.split("\n")[1]);
  const results = checkCertificates(parseSections(output), files, new Date("2200-01-01"));
  expect(results.map((one) => ("reason" in one ? "gap" : "finding"))).toEqual([expected]);
});
