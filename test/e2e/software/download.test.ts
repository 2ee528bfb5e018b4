/** Tests `download` with curl, GNU wget and BusyBox against a server on the same host. */
import { beforeAll, describe, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";
import {
  busyboxSwitch,
  installScript,
  serverUrl,
  setUpSoftwareTests,
  startServerScript,
} from "./software-fixture.ts";

/** The output of `echo one | sha256sum`. */
const one = "2c8b08da5ce60398e1f19af0e5dccc744df274b826abe585eaba68c525434806";

describeLab("download", () => {
  const { lab, sh, made, fails, settled, converge, imported, again, object } = setUpSoftwareTests();
  beforeAll(() =>
    sh(String.raw`${installScript("curl wget openssl")}
${startServerScript}
echo one >one; echo two >two; cp one mirror; sha512sum two one >SUMS; sha256sum --tag two one >TAGGED
cgi() { printf '#!/bin/sh\n%s\n' "$2" >cgi-bin/$1; chmod +x cgi-bin/$1; }
cgi short 'printf "Content-Length: 99\r\n\r\npart"'
cgi flaky 'if [ -e /tmp/tried ]; then printf "\r\nat last"; else touch /tmp/tried; printf "Status: 503 Busy\r\n\r\n"; fi'
cgi spy 'printf "Content-Type: text/plain\r\n\r\n%s|%s" "$HTTP_AUTHORIZATION" "$HTTP_X_NAME"; cat /proc/[0-9]*/cmdline >/tmp/arguments'
cgi near 'printf "Status: 302 Found\r\nLocation: /cgi-bin/spy\r\n\r\n"'
cgi local 'printf "Status: 302 Found\r\nLocation: file:///etc/passwd\r\n\r\n"'
printf 'HTTP/1.0 302 Found\r\nLocation: ${serverUrl}/one\r\n\r\n' >downgrade
printf 'HTTP/1.0 302 Found\r\nLocation: https://localhost:4433/secure\r\n\r\n' >moved
printf 'HTTP/1.0 200 OK\r\nContent-Length: 6\r\n\r\nsecure' >secure
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout key.pem -out server.pem
systemd-run -qd openssl s_server -quiet -HTTP -key key.pem -accept 127.0.0.1:4433
cgi away 'printf "Status: 302 Found\r\nLocation: http://127.0.0.2:8080/cgi-bin/spy\r\n\r\n"'`),
  );

  describe.each([
    ["curl", "", ""],
    ["wget", "mv /usr/bin/curl /usr/bin/curl.off", "mv /usr/bin/curl.off /usr/bin/curl"],
    [
      "busybox",
      `mv /usr/bin/curl /usr/bin/curl.off; ${busyboxSwitch.on}`,
      `${busyboxSwitch.off}; mv /usr/bin/curl.off /usr/bin/curl`,
    ],
  ])("%s", (tool, on, off) => {
    beforeAll(async () => {
      await sh(on);
      return () => sh(off);
    });

    if (tool !== "busybox")
      test("does not follow a redirect from HTTPS to HTTP", async () => {
        const file = { path: `/srv/secure-${tool}`, ca_file: "/srv/www/server.pem" };
        const stored = await made("download", { ...file, url: "https://localhost:4433/moved" });
        expect(
          await fails("download", { ...file, url: "https://localhost:4433/downgrade", attempts: 1 }, stored),
        ).toMatch(/protocol/i);
        expect(await sh(`cat ${file.path}`)).toBe("secure");
      });

    test("keeps the existing file if a new download fails or cannot be verified", async () => {
      const file = { path: `/srv/${tool}/it's`, url: `${serverUrl}/one`, attempts: 1 };
      const stored = await settled("download", { ...file, checksum_url: `${serverUrl}/SUMS` });
      expect(await fails("download", { ...file, url: `${serverUrl}/none` }, stored)).toContain("404");
      expect(await fails("download", { ...file, url: `${serverUrl}/cgi-bin/short` }, stored)).toContain(
        "could not download",
      );
      expect(await fails("download", { ...file, checksum: "0".repeat(64) }, stored)).toContain(
        `found    sha256:${one}`,
      );
      expect(
        await fails(
          "download",
          { ...file, url: `${serverUrl}/mirror`, checksum_url: `${serverUrl}/SUMS` },
          stored,
        ),
      ).toContain("has no checksum");
      expect(await sh(`cd /srv/${tool}; ls -A; cat *`)).toBe("it's\none");
    });
  });

  test("does not download again when only the URL changes and the checksum matches", async () => {
    const file = { path: "/srv/pinned", url: `${serverUrl}/one` };
    const stored = await made("download", { ...file, checksum_url: `${serverUrl}/TAGGED` });
    const moved = await made(
      "download",
      { ...file, url: `${serverUrl}/none`, checksum: `SHA256:${one}` },
      stored,
    );
    expect(object(moved).revision).toBe(object(stored).revision);
  });

  test("retries when the server is busy", async () => {
    await made("download", { path: "/srv/flaky", url: `${serverUrl}/cgi-bin/flaky` });
    expect(await sh("cat /srv/flaky")).toBe("at last");
  });

  test("sends credentials only to their server and keeps them out of process arguments and the state", async () => {
    const file = {
      path: "/srv/private",
      url: `${serverUrl}/cgi-bin/near`,
      authorization: "Bearer t0ps3cret",
      headers: { "X-Name": 'a "b" \\c' },
    };
    const stored = await settled("download", file);
    expect(await sh("cat /srv/private")).toBe('Bearer t0ps3cret|a "b" \\c');
    const processArguments = await sh("cat /tmp/arguments");
    expect(processArguments).toMatch(/curl|wget/);
    expect(`${processArguments}${JSON.stringify(object(stored))}`).not.toContain("t0ps3cret");
    const rotated = await made("download", { ...file, authorization: "Bearer an0ther" }, stored);
    expect(object(rotated).revision).toBe(object(stored).revision);
    expect(
      await fails("download", { ...file, url: `${serverUrl}/cgi-bin/local`, attempts: 1 }, stored),
    ).toContain("could not download");
    await made("download", { ...file, url: `${serverUrl}/cgi-bin/away` }, stored);
    expect(await sh("cat /srv/private")).toBe("|");
  });

  test("does not follow a link in a user's directory, and changes the mode without downloading", async () => {
    await sh("echo safe >/etc/victim; ln -s /etc/victim /home/plain/tool; cp /srv/www/one /srv/www/once");
    const file = { path: "/home/plain/tool", url: `${serverUrl}/once`, owner: "plain" };
    const stored = await made("download", file);
    await sh("rm /srv/www/once");
    await converge("download", { ...file, mode: "0750" }, stored);
    expect(await sh("cat /etc/victim /home/plain/tool; stat -c '%U %a' /home/plain/tool")).toBe(
      "safe\none\nplain 750",
    );
  });

  test("keeps changed content in drift mode warn", async () => {
    const file = { path: "/srv/warned", url: `${serverUrl}/one`, checksum: one, drift: { mode: "warn" } };
    const stored = await made("download", file);
    await sh("echo theirs >/srv/warned");
    expect(await again("download", file, stored)).toBe("none");
    await converge("download", { ...file, mode: "0600" }, stored);
    expect(await sh("cat /srv/warned")).toBe("theirs");
  });

  test("does not download an imported file whose checksum matches", async () => {
    await sh("echo one >/srv/imported");
    await converge(
      "download",
      { path: "/srv/imported", url: `${serverUrl}/none`, checksum: one },
      await imported("download", "/srv/imported"),
    );
  });

  labContractSuite(lab, import.meta.filename);
});
