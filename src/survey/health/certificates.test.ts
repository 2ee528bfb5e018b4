import { execFileSync } from "node:child_process";
import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { raw } from "../../host/shell/script.ts";
import { buildSectionsScript, parseSections } from "../../resources/framework/query-output-sections.ts";
import { buildCertificatesScript, type CandidateFile, checkCertificates } from "./certificates.ts";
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
  const { output, results } = check("a=b c\nd", content);
  expect(output).not.toContain(key.split("\n")[1]);
  expect(results).toEqual([expected]);
});

const der = new X509Certificate(certificate).raw;

test.each([
  ["der.cer", der, ["finding"]],
  ["it's $(a) \\b\n.der", der, ["finding"]],
  ["chain.crt", Buffer.concat([der, der]), ["finding"]],
  ["cut.cer", der.subarray(0, 200), ["gap"]],
  ["text.crt", "0 certificates", ["gap"]],
  ["empty.crt", "", []],
  ["blank.crt", " \r\n", []],
])("judges the file %j", (name, content, expected) => {
  expect(check(name, content).results).toEqual(expected);
});

test("does not take an empty file of an ACME client for a placeholder", () => {
  expect(check("fullchain.pem", "", { path: "fullchain.pem", remedy: "Renew it" }).results).toEqual(["gap"]);
});

test.each([
  { type: "sec1" },
  { type: "pkcs8" },
  { type: "pkcs8", cipher: "aes-128-cbc", passphrase: "x" },
] as const)("leaves a DER key on the host: %j", (options) => {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-384" });
  const derKey = privateKey.export({ ...options, format: "der" });
  expect(check("key.der", derKey)).toEqual({ output: expect.not.stringContaining("der:"), results: [] });
  const { output, results } = check("both.der", Buffer.concat([der, derKey]));
  expect(output).toContain(`der:${der.toString("hex")} `);
  expect(output.match(/der:/g)).toHaveLength(1);
  expect(results).toEqual(["finding"]);
});

test.runIf(existsSync("/usr/bin/busybox"))(
  "reads PEM, DER and empty files with the programs of BusyBox",
  () => {
    const programs = mkdtempSync(join(tmpdir(), "conn3x-busybox-"));
    onTestFinished(() => {
      vi.unstubAllEnvs();
      rmSync(programs, { recursive: true });
    });
    for (const name of ["awk", "find", "od", "timeout"])
      symlinkSync("/usr/bin/busybox", join(programs, name));
    vi.stubEnv("PATH", `${programs}:${process.env.PATH}`);
    const results = [certificate, der, ""].map((content) => check("a.crt", content).results);
    expect(results).toEqual([["finding"], ["finding"], []]);
  },
);

function check(name: string, content: string | Buffer, renewal?: CandidateFile["renewal"]) {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-health-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const files = [{ path: join(directory, name), step: undefined, renewal }];
  writeFileSync(files[0]!.path, content);
  const input = buildSectionsScript(raw(healthLibrary), buildCertificatesScript(files)).text;
  const output = execFileSync("sh", { input });
  const context = { findByType: () => [], now: new Date("2200-01-01") };
  const results = checkCertificates(parseSections(output), files, context);
  return { output: output.toString(), results: results.map((one) => ("reason" in one ? "gap" : "finding")) };
}
