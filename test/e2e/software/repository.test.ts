/** Tests `repository` with apt and a signed repository. managers.test.ts covers the other package managers. */
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { packageBuildFunctions } from "../kinds/apt-test-repository.ts";
import { labContractSuite } from "../lab-contract.ts";
import {
  installScript,
  makePgpKey,
  serverUrl,
  setUpSoftwareTests,
  startServerScript,
} from "./software-fixture.ts";

/** Returns a script that signs the test repository. apt skips the download of a release file whose time has not advanced. */
const signRelease = (key: string, origin: string) => `cd /srv/x-apt; time=$(stat -c %Y InRelease || date +%s)
printf 'Origin: ${origin}\\nDate: %s\\nSHA256:\\n %s %s Packages\\n' "$(date -Ru)" $(sha256sum <Packages | cut -c-64) $(wc -c <Packages) | gpg -u ${key} --clearsign >InRelease
touch -d @$((time + 1)) InRelease`;

describeLab("repository", () => {
  const { lab, sh, made, fails, settled, converge, imported, remove, planned, driver } = setUpSoftwareTests();
  beforeAll(() =>
    sh(`${installScript("gpg gpg-agent")}
ln -s /usr/bin/busybox /usr/bin/wget
${startServerScript}
${makePgpKey("vendor")} >key.asc; ${makePgpKey("stranger")} >stranger.asc; gpg --export vendor >key.gpg; ln -s ../x-apt apt
${packageBuildFunctions}
c3x_pk x-tool 1.0; c3x_pk conn3x-lib 3.0; c3x_index
${signRelease("vendor", "Vendor")}`),
  );

  const vendor = { name: "vendor", url: `${serverUrl}/apt`, suites: ["./"] };
  const files = () => sh("find /etc/apt -name 'vendor*' | sort");

  test("installs from a new repository even if the package lists were fresh, and rolls back a broken edit", async () => {
    await made("package", { name: "tree" });
    const signed = { ...vendor, key: await sh("cat /srv/www/key.asc") };
    const stored = await settled("repository", signed);
    await made("package", { name: "conn3x-lib" });
    expect(await sh("dpkg-query -W conn3x-lib")).toBe("conn3x-lib\t3.0");
    expect(
      await fails("repository", { ...vendor, key: await sh("cat /srv/www/stranger.asc") }, stored),
    ).toContain("NO_PUBKEY");
    expect(await fails("repository", { ...signed, name: "vendor2" })).toContain(
      "Conflicting values set for option Signed-By",
    );
    await sh(
      "cmp -n 300 /srv/www/key.asc /etc/apt/keyrings/vendor.asc; apt-get -o APT::Update::Error-Mode=any update",
    );
    await remove("repository", stored);
    expect(await files()).toBe("");
  });

  test("downloads and armors a binary key, and restores it after drift", async () => {
    const signed = {
      ...vendor,
      key_url: `${serverUrl}/key.gpg`,
      key_checksum: await sh("sha256sum /srv/www/key.gpg | cut -c-64"),
    };
    const stored = await settled("repository", signed);
    await sh("cp /srv/www/stranger.asc /etc/apt/keyrings/vendor.asc");
    const repaired = await converge("repository", signed, stored);
    await sh("gpg --dearmor </etc/apt/keyrings/vendor.asc >/tmp/key; cmp /tmp/key /srv/www/key.gpg");
    // apt does not replace a verified release file with an unverified one, even for a trusted repository.
    await sh("rm -f /var/lib/apt/lists/127.*");
    const trusted = await converge("repository", { ...vendor, trusted: true }, repaired);
    expect(await files()).toBe("/etc/apt/sources.list.d/vendor.sources");
    await remove("repository", trusted);
  });

  test("reports a new key and a new Origin, and accepts them only when told to", async () => {
    const withKey = async (file: string) => ({
      ...vendor,
      key_url: `${serverUrl}/vendor.asc`,
      key_checksum: await sh(`cd /srv/www; cp ${file} vendor.asc; sha256sum vendor.asc | cut -c-64`),
    });
    const update = "apt-get -o APT::Update::Error-Mode=any update";
    const stored = await settled("repository", await withKey("key.asc"));
    await sh(`${update}; ${signRelease("stranger", "Buyer")}`);
    const rotated = await driver("repository").read(stored);
    expect(rotated.diagnostics[0]?.detail).toMatch(/NO_PUBKEY .* set key_checksum/);
    const settings = await withKey("stranger.asc");
    const renamed = await driver("repository").read(await made("repository", settings, rotated));
    expect(renamed.diagnostics[0]?.detail).toMatch(
      /from 'Vendor' to 'Buyer'.* accept_release = \{ Origin = "Buyer" \}/,
    );
    // Neither an adoption nor another value accepts the change.
    await fails("repository", { ...settings, accept_release: { Origin: "Other" } });
    await sh(`! ${update}`);
    const accepted = await settled("repository", { ...settings, accept_release: { Origin: "Buyer" } });
    await sh(update);
    await remove("repository", accepted);
    await sh(`rm /var/lib/apt/lists/127.*; ${signRelease("vendor", "Vendor")}`);
  });

  test("leaves no files behind if the repository does not exist", async () => {
    expect(await planned("repository", { ...vendor, suites: null })).toContain(
      "apt, which requires the suites setting",
    );
    expect(await fails("repository", { ...vendor, suites: ["bookwrom"] })).toContain(
      "does not have a Release file",
    );
    expect(await files()).toBe("");
  });

  test("the plan suggests a similar package name", async () => {
    expect(await planned("package", { name: "ngnix-light" })).toContain('Did you mean "nginx-light"?');
  });

  test("updates and removes an imported repository", async () => {
    await sh(
      "printf 'Types: deb\\nURIs: file:/srv/x-apt\\nSuites: ./\\nSigned-By: /srv/www/key.asc\\n' >/etc/apt/sources.list.d/vendor.sources",
    );
    await remove(
      "repository",
      await converge(
        "repository",
        { ...vendor, trusted: true, on_remove: "delete" },
        await imported("repository", "vendor"),
      ),
    );
    expect(await files()).toBe("");
  });

  labContractSuite(lab, import.meta.filename);
});
