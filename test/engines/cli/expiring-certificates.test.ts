/** Tests the plan's warning about certificates with every engine. OpenSSL judges which certificate is about to expire. */
import { spawnSync } from "node:child_process";
import { rootCertificates } from "node:tls";
import { expect, test } from "vitest";
import { selfSignedCertificate } from "../../../src/platform/grpc/certificate.ts";
import { useCheckout } from "../../integration/cli/checkout.ts";
import { findEngines } from "../engine.ts";

const { add, circuit, host, run } = useCheckout();

const day = 86_400_000;
const createCertificate = (daysLeft: number) =>
  selfSignedCertificate(new Date(Date.now() - (365 - daysLeft) * day));
const openssl = (input: string, ...args: string[]) =>
  spawnSync("openssl", ["x509", "-noout", ...args], { input, encoding: "utf8" });

test.for([{ name: "embedded", program: "embedded" }, ...findEngines()])(
  "warns about each new or unchanged step that delivers one with the engine $name",
  { timeout: 120_000 },
  async (engine) => {
    const { certificatePem: old, privateKeyPem: key } = createCertificate(2);
    const fresh = createCertificate(60).certificatePem;
    expect([old, fresh].map((pem) => openssl(pem, "-checkend", "259200").status)).toEqual([1, 0]);
    const [date] = /\d{4}-\d\d-\d\d/.exec(openssl(old, "-enddate", "-dateopt", "iso_8601").stdout)!;
    const step = (name: string, kind: string, setting: string, options = "") =>
      `step "${name}" {\n${options}\n${kind} {\npath = "${host().root}/${engine.name}-${name}"\n${setting}\n}\n}\n`;
    const steps = [
      step("literal", "file", 'content = file("old.pem")'),
      step("encoded", "file", 'content_base64 = filebase64("old.pem")'),
      step("secret", "file", 'secret_content = sensitive(file("combined.pem"))'),
      step("copied", "file", 'source = "combined.pem"'),
      step("directory", "tree", 'source = "site"'),
      step("fresh", "file", 'source = "fresh.pem"'),
      step("bundle", "file", 'content = file("bundle.pem")'),
      step("authorities", "tree", 'source = "authorities"'),
      step("skipped", "file", 'content = file("old.pem")', "when = false"),
    ];
    add({
      "main.circuit.hcl": circuit(steps.join("")),
      "old.pem": old,
      "fresh.pem": fresh,
      "combined.pem": key + old,
      "bundle.pem": [old, ...rootCertificates].join("\n"),
      "site/tls/server.crt": old,
      "authorities/old.crt": old,
      "authorities/new.crt": fresh,
    });
    const listWarnings = async (...args: string[]) => {
      const { status, output } = await run([...args, `-engine=${engine.program}`]);
      expect(status, output).toBe(0);
      expect(output).not.toContain("CN=");
      return [...output.matchAll(/The certificate in (.*?) expires on (\S+)/g)]
        .map(([, place, expiry]) => `${place} ${expiry}`)
        .sort();
    };
    const expected = [
      '"content"',
      '"content_base64"',
      '"secret_content"',
      'the file in "source"',
      'the file tls/server.crt of "source"',
    ].map((place) => `${place} ${date}`);
    expect(await listWarnings("apply", "-auto-approve")).toEqual(expected);
    expect(await listWarnings("plan")).toEqual(expected);
  },
);
