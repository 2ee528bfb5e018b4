import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { rootCertificates } from "node:tls";
import { expect, test } from "vitest";
import { prepareDirectory, readLocally } from "../../framework/testing/read-locally.ts";
import { explainPrivateFile, readFileKind } from "./read-file.ts";

test("returns binary content only as Base64, and nothing for a missing file", () => {
  const root = prepareDirectory("printf '\\377' >binary");
  expect(readLocally(readFileKind, { path: `${root}/binary`, sensitive: false })).toMatchObject({
    exists: true,
    content: null,
    content_base64: "/w==",
  });
  expect(readLocally(readFileKind, { path: `${root}/missing` })).toMatchObject({
    exists: false,
    content_base64: null,
  });
});

test("puts a secret only into the sensitive attributes", () => {
  const path = `${prepareDirectory("printf abc >secret")}/secret`;
  expect(readLocally(readFileKind, { path, sensitive: true })).toMatchObject({
    content: null,
    content_base64: null,
    sensitive_content: "abc",
  });
});

const sshKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl root@web1\n";
const certificate = `${rootCertificates[0]}\n`;
const pair = generateKeyPairSync("ed25519", {
  publicKeyEncoding: { type: "spki", format: "pem" },
  privateKeyEncoding: { type: "pkcs8", format: "pem" },
});

test.each<[title: string, content: string | Buffer, isRead: boolean]>([
  ["SSH public keys", `${sshKey}\n${sshKey}`, true],
  ["a public key in PEM format", pair.publicKey, true],
  ["a certificate chain with CRLF", certificate.repeat(2).replaceAll("\n", "\r\n"), true],
  ["a certificate in DER format", new X509Certificate(certificate).raw, true],
  ["a certificate and its private key", certificate + pair.privateKey, false],
  [
    "a private key inside an unclosed certificate",
    certificate.replace("-----END", `${pair.privateKey}$&`),
    false,
  ],
  [
    "a binary certificate and more data",
    Buffer.concat([new X509Certificate(certificate).raw, Buffer.of(1)]),
    false,
  ],
  ["a public key and a password", `${sshKey}password=a\n`, false],
  ["a key with options", `environment="TOKEN=a" ${sshKey}`, false],
  ["a line that only starts like a key", "ssh-password hunter2\n", false],
  ["nothing", "", false],
])("decides by the whole content whether a private file with %s needs sensitive", (_, content, isRead) => {
  const file = {
    kind: "file",
    link: false,
    size: content.length,
    names: 1,
    mode: 0o644,
    enclosed: true,
    uid: 0,
    gid: 0,
    owner: "root",
    group: "root",
  } as const;
  expect(explainPrivateFile({ file, content: Buffer.from(content) }, null) === undefined).toBe(isRead);
});
