/** @module Issues certificates with the `openssl` program. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

interface CertificateRequest {
  readonly days: number;
  /** The name of the certificate that signs it. Without it, the certificate is self-signed. */
  readonly issuer?: string;
  readonly isCa?: boolean;
  /** The name of the key. It defaults to the name of the certificate. */
  readonly key?: string;
}

/** Returns a function that issues a PEM certificate. Its files are deleted after the test. */
export function createIssuer(): (name: string, request: CertificateRequest) => string {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-chain-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "empty.cnf"), "");
  const openssl = (line: string) => execFileSync("openssl", line.split(" "), { cwd, stdio: "pipe" });
  return (name, { days, issuer, isCa = false, key = name }) => {
    if (!existsSync(join(cwd, `${key}.key`))) openssl(`genpkey -algorithm ED25519 -out ${key}.key`);
    const signer = issuer === undefined ? "" : ` -CA ${issuer}.crt -CAkey ${issuer}.key`;
    const extensions = `-addext basicConstraints=CA:${isCa} -addext subjectKeyIdentifier=hash`;
    const subject = `-subj /CN=${name} -key ${key}.key -out ${name}.crt`;
    openssl(`req -x509 -config empty.cnf -days ${days} ${subject} ${extensions}${signer}`);
    return readFileSync(join(cwd, `${name}.crt`), "utf8");
  };
}
