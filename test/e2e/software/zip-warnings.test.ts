/** Tests `archive` with zip files for which unzip exits with its warning status. */
import { execFileSync } from "node:child_process";
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { setUpSoftwareTests, unpackScript } from "./software-fixture.ts";

/** Writes a zip as Windows PowerShell 5 does, with the system FAT and without attributes. */
const program = String.raw`import io, sys, zipfile
data = io.BytesIO()
with zipfile.ZipFile(data, "w") as archive:
    for name in sys.argv[1:]:
        entry = zipfile.ZipInfo(name)
        entry.create_system = 0
        archive.writestr(entry, "" if name.endswith("\\") else "content")
        entry.external_attr = 0
sys.stdout.buffer.write(data.getvalue())`;

describeLab("zip warnings", () => {
  const { sh, settled, fails } = setUpSoftwareTests();
  beforeAll(() => sh(unpackScript("zip unzip")));

  /** Creates a zip on the host, runs `edit` on it, and returns the settings that extract it. */
  async function createZip(name: string, entries: readonly string[], edit = ":") {
    const data = execFileSync("python3", ["-c", program, ...entries]).toString("base64");
    await sh(`mkdir /srv/${name}; cd /srv/${name}; echo ${data} | base64 -d >a.zip; ${edit}`);
    return { host_source: `/srv/${name}/a.zip`, path: `/opt/${name}` };
  }

  test("extracts names with backslashes into directories that every user can enter", async () => {
    const archive = await createZip("windows", ["app\\", "app\\bin\\", "app\\bin\\run", "app\\lib\\a"]);
    await settled("archive", { ...archive, strip: 1 });
    expect(await sh("cd /opt/windows; find * -printf '%p %m\\n' | sort")).toBe(
      "bin 755\nbin/run 644\nlib 755\nlib/a 644",
    );
  });

  test("uses the name in the central directory if the local header has another one", async () => {
    await settled("archive", await createZip("renamed", ["first"], "sed -i s/first/other/ a.zip"));
    expect(await sh("ls /opt/renamed")).toBe("first");
  });

  test.for<[name: string, entries: readonly string[], error: RegExp, edit?: string]>([
    ["parent", ["a\\b", "a\\..\\..\\c"], /points outside the directory/],
    ["absolute", ["\\a"], /is an absolute path/],
    ["through", ["a", "a\\b"], /would be written through/],
    ["damaged", ["a\\b"], /bad CRC/, "sed -i s/content/CONTENT/ a.zip"],
    ["encrypted", ["a\\b"], /password/, "echo x >secret; zip -q -P word a.zip secret"],
  ])("refuses the archive %s, which also has backslashes", async ([name, entries, error, edit]) => {
    expect(await fails("archive", await createZip(name, entries, edit))).toMatch(error);
    await sh(`[ ! -e /opt/${name} ]`);
  });
});
